package io.balsa.http;

import java.time.Duration;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * The stream stage next to the socket of a connection. It has the connection's place in the {@link ConnectionTable},
 * and tells the table what no request shows: how many bytes have arrived, and whether the client reads its answers.
 *
 * <p>The socket must ask for more only when the kernel has all earlier bytes; {@link HttpPort} sees to that. The stage
 * keeps the place until then, so no socket with an unread answer is left without a time limit.
 */
final class SocketStage extends GraphStage<BidiShape<ByteString, ByteString, ByteString, ByteString>> {
    /** The most bytes that the socket gets at once. Each piece that it takes shows that its client reads. */
    static final int PIECE = 32 * 1024;

    /**
     * After so long without progress, a client counts as stalled, and a closing connection that has had no request is
     * closed. TLS would wait for ever for the end of a handshake.
     */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    /** Time without progress is counted in ticks, so that one long pause of this process does not count in full. */
    private static final Duration TICK = Duration.ofMillis(500);

    private final Inlet<ByteString> fromServer = Inlet.create("Socket.fromServer");
    private final Outlet<ByteString> toClient = Outlet.create("Socket.toClient");
    private final Inlet<ByteString> fromClient = Inlet.create("Socket.fromClient");
    private final Outlet<ByteString> toServer = Outlet.create("Socket.toServer");
    private final BidiShape<ByteString, ByteString, ByteString, ByteString> shape =
            BidiShape.of(fromServer, toClient, fromClient, toServer);
    private final ConnectionTable table;
    private final Duration idleTimeout;

    /**
     * @param idleTimeout how long a client may read nothing of an answer, and a closing connection may send nothing
     */
    SocketStage(ConnectionTable table, Duration idleTimeout) {
        this.table = table;
        this.idleTimeout = idleTimeout;
    }

    @Override
    public BidiShape<ByteString, ByteString, ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic(OpenConnection.of(attributes));
    }

    /** One connection. */
    private final class Logic extends TimerGraphStageLogic {
        private final OpenConnection connection;
        private ByteString unsent = ByteString.emptyByteString();
        private Duration withoutProgress = Duration.ZERO;
        private boolean blocked;
        private boolean closing;

        Logic(OpenConnection connection) {
            super(shape);
            this.connection = connection;
            setHandlers(fromClient, toServer, new Receiving());
            setHandlers(fromServer, toClient, new Sending());
        }

        private final class Receiving extends AbstractInOutHandler {
            @Override
            public void onPush() {
                ByteString bytes = grab(fromClient);
                if (!isClosed(toServer)) {
                    connection.received(bytes.size());
                    push(toServer, bytes);
                }
            }

            @Override
            public void onPull() {
                pull(fromClient);
            }

            @Override
            public void onUpstreamFinish() {
                complete(toServer);
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
                // Not passed on: the socket would close after its next write, in the middle of an answer.
            }
        }

        private final class Sending extends AbstractInOutHandler {
            @Override
            public void onPush() {
                unsent = grab(fromServer);
                send();
            }

            @Override
            public void onPull() {
                send();
            }

            @Override
            public void onUpstreamFinish() {
                closing = true;
                send();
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
            pull(fromServer);
        }

        private void send() {
            if (unsent.nonEmpty() && isAvailable(toClient)) {
                // A copy, so that the last piece does not keep the whole answer in memory.
                push(toClient, unsent.take(PIECE).compact());
                unsent = unsent.drop(PIECE);
            }
            setBlocked(unsent.nonEmpty());
            withoutProgress = isTimerActive(TICK) ? TICK.negated() : Duration.ZERO;
            if (isFlushed() && isClosed(fromServer)) {
                completeStage();
                return;
            }
            startTimer();
            if (!blocked && !isClosed(fromServer) && !hasBeenPulled(fromServer)) {
                pull(fromServer);
            }
        }

        /** Returns whether the kernel has all that the server has sent so far. */
        private boolean isFlushed() {
            return unsent.isEmpty() && isAvailable(toClient);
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
                completeStage();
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

        private void abort() {
            fail(toClient, new StreamTcpException("the node has closed the connection"));
            completeStage();
        }

        @Override
        public void postStop() {
            table.closed(connection);
            connection.ended().complete(Done.getInstance());
        }
    }
}
