package io.balsa.http.socket;

import io.balsa.InternalApi;
import java.time.Duration;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import scala.runtime.BoxedUnit;

/**
 * The stream stage that reads and writes the socket of a connection, through Pekko's actor for that socket. It has the
 * connection's slot in the {@link ConnectionTable}, and tells the table what no request shows: how many bytes have
 * arrived, and whether the client reads its answers.
 *
 * <p>The stage writes more only when the kernel has all earlier bytes. It keeps the slot until then, so no socket with
 * an unread answer is left without a time limit. It reads one piece ahead of the server, because the server asks for
 * nothing while a request waits, and would otherwise not notice that the client has closed the connection.
 */
@InternalApi
public final class SocketStage extends GraphStage<FlowShape<ByteString, ByteString>> {
    /** The most bytes that the socket gets at once. Each piece that it takes shows that its client reads. */
    public static final int PIECE = 32 * 1024;

    /**
     * After so long without progress, a client counts as stalled, and a closing connection that has had no request is
     * closed. Without this limit, TLS would wait for ever for the end of a handshake.
     */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    /** Time without progress is counted in ticks, so that one long pause of this process does not count in full. */
    private static final Duration TICK = Duration.ofMillis(500);

    private final Inlet<ByteString> fromServer = Inlet.create("Socket.fromServer");
    private final Outlet<ByteString> toServer = Outlet.create("Socket.toServer");
    private final FlowShape<ByteString, ByteString> shape = FlowShape.of(fromServer, toServer);
    private final ActorRef socket;
    private final ConnectionTable table;
    private final Duration idleTimeout;

    /**
     * @param idleTimeout how long a client may read nothing of an answer, and a closing connection may send nothing
     */
    SocketStage(ActorRef socket, ConnectionTable table, Duration idleTimeout) {
        this.socket = socket;
        this.table = table;
        this.idleTimeout = idleTimeout;
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic(OpenConnection.of(attributes));
    }

    /** The socket's message that the kernel has taken a piece. */
    private enum Written implements Tcp.Event {
        PIECE
    }

    /** One connection. */
    private final class Logic extends TimerGraphStageLogic {
        private final OpenConnection connection;
        private ByteString unsent = ByteString.emptyByteString();
        private ByteString readAhead = ByteString.emptyByteString();
        private Duration withoutProgress = Duration.ZERO;
        private boolean writing;
        private boolean blocked;
        private boolean closing;

        /** Whether the socket has been told to close in order. */
        private boolean finished;

        Logic(OpenConnection connection) {
            super(shape);
            this.connection = connection;
            setHandlers(fromServer, toServer, new Server());
        }

        private final class Server extends AbstractInOutHandler {
            @Override
            public void onPush() {
                unsent = grab(fromServer);
                send();
            }

            @Override
            public void onUpstreamFinish() {
                closing = true;
                send();
            }

            @Override
            public void onPull() {
                deliver();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
                // The server reads no more, but may be in the middle of an answer.
            }
        }

        @Override
        public void preStart() {
            AsyncCallback<Done> close = createAsyncCallback(done -> {
                closing = true;
                startTimer();
            });
            AsyncCallback<Done> abort = createAsyncCallback(done -> abort());
            connection.onClose(() -> close.invoke(Done.getInstance()));
            connection.onAbort(() -> abort.invoke(Done.getInstance()));
            table.opened(connection);
            setKeepGoing(true); // The server may end before the socket has its last answer.
            getStageActor(senderAndMessage -> {
                        onSocket(senderAndMessage._2());
                        return BoxedUnit.UNIT;
                    })
                    .watch(socket);
            tell(TcpMessage.register(stageActor().ref(), true, false));
            tell(TcpMessage.resumeReading());
            pull(fromServer);
        }

        private void tell(Tcp.Command command) {
            socket.tell(command, stageActor().ref());
        }

        private void onSocket(Object event) {
            if (event instanceof Tcp.Received received) {
                receive(received.data());
            } else if (event == Written.PIECE) {
                writing = false;
                send();
            } else if (event instanceof Tcp.ConnectionClosed closed && closed.isPeerClosed()) {
                complete(toServer);
            } else if (event instanceof Tcp.ConnectionClosed && finished) {
                completeStage();
            } else if (event instanceof Tcp.ConnectionClosed
                    || event instanceof Tcp.CommandFailed
                    || event instanceof Terminated) {
                failStage(new StreamTcpException("the connection has ended: " + event));
            }
        }

        private void receive(ByteString bytes) {
            if (!isClosed(toServer)) {
                connection.received(bytes.size());
                readAhead = bytes;
                deliver();
            }
        }

        private void deliver() {
            if (readAhead.nonEmpty() && isAvailable(toServer)) {
                push(toServer, readAhead);
                readAhead = ByteString.emptyByteString();
                tell(TcpMessage.resumeReading());
            }
        }

        private void send() {
            if (unsent.nonEmpty() && !writing) {
                // A copy, so that the last piece does not keep the whole answer in memory.
                tell(TcpMessage.write(unsent.take(PIECE).compact(), Written.PIECE));
                writing = true;
                unsent = unsent.drop(PIECE);
            }
            setBlocked(unsent.nonEmpty());
            withoutProgress = isTimerActive(TICK) ? TICK.negated() : Duration.ZERO;
            if (isFlushed() && isClosed(fromServer)) {
                close();
                return;
            }
            startTimer();
            if (!blocked && !isClosed(fromServer) && !hasBeenPulled(fromServer)) {
                pull(fromServer);
            }
        }

        /** Returns whether the kernel has all that the server has sent so far. */
        private boolean isFlushed() {
            return unsent.isEmpty() && !writing;
        }

        private void setBlocked(boolean now) {
            if (now && !blocked) {
                table.markBlocked(connection, Math.max(unsent.size(), connection.answerBytes()));
            } else if (!now && blocked) {
                table.markUnblocked(connection);
            }
            blocked = now;
        }

        private void startTimer() {
            if ((closing || !isFlushed()) && !isTimerActive(TICK)) {
                scheduleOnce(TICK, TICK);
            }
        }

        @Override
        public void onTimer(Object tick) {
            withoutProgress = withoutProgress.plus(TICK);
            startTimer();
            if (!isFlushed()) {
                checkReader();
            } else if (!closing || connection.isUnderWay()) {
                withoutProgress = Duration.ZERO;
            } else if (hasPassed(connection.hadRequest() ? idleTimeout : SHORT_TIMEOUT)) {
                close();
            }
        }

        private void checkReader() {
            if (hasPassed(idleTimeout)) {
                abort();
            } else if (hasPassed(SHORT_TIMEOUT)) {
                setBlocked(true);
                table.stalled(connection);
            }
        }

        private boolean hasPassed(Duration timeout) {
            return withoutProgress.compareTo(timeout) >= 0;
        }

        /**
         * Keeps the slot until the socket is closed. A shutdown waits for all slots, and then resets each socket that
         * is still open, which may cost its client the last answer.
         */
        private void close() {
            if (!finished) {
                finished = true;
                tell(TcpMessage.close());
                cancel(fromServer);
                complete(toServer);
            }
        }

        private void abort() {
            completeStage();
        }

        @Override
        public void postStop() {
            if (!finished) {
                // A reset tells the client that its answer is incomplete.
                socket.tell(TcpMessage.abort(), ActorRef.noSender());
            }
            table.closed(connection);
            connection.ended().complete(Done.getInstance());
        }
    }
}
