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
 */
final class SocketStage extends GraphStage<BidiShape<ByteString, ByteString, ByteString, ByteString>> {
    /** The most bytes that the socket gets at once. It takes two pieces before it shows that its client is slow. */
    private static final int PIECE = 32 * 1024;

    /** How long a closing connection may send nothing. TLS would wait for ever for the end of a handshake. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final Inlet<ByteString> fromServer = Inlet.create("Socket.fromServer");
    private final Outlet<ByteString> toClient = Outlet.create("Socket.toClient");
    private final Inlet<ByteString> fromClient = Inlet.create("Socket.fromClient");
    private final Outlet<ByteString> toServer = Outlet.create("Socket.toServer");
    private final BidiShape<ByteString, ByteString, ByteString, ByteString> shape =
            BidiShape.of(fromServer, toClient, fromClient, toServer);
    private final ConnectionTable table;
    private final Duration idleTimeout;

    /**
     * @param idleTimeout how long the client of a closing connection may read nothing of its last answer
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
        private static final String CLOSE = "close";

        private final OpenConnection connection;
        private ByteString unsent = ByteString.emptyByteString();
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
                restartTimer();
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
            restartTimer();
            if (!blocked && isClosed(fromServer)) {
                complete(toClient);
            } else if (!blocked && !hasBeenPulled(fromServer)) {
                pull(fromServer);
            }
        }

        private void setBlocked(boolean now) {
            if (now && !blocked) {
                table.markBlocked(connection, Math.max(unsent.size(), connection.answerBytes()));
            } else if (!now && blocked) {
                table.markUnblocked(connection);
            }
            blocked = now;
        }

        private void restartTimer() {
            if (closing) {
                scheduleOnce(CLOSE, blocked ? idleTimeout : CLOSE_TIMEOUT);
            }
        }

        @Override
        public void onTimer(Object close) {
            if (connection.isUnderWay() && !isClosed(fromServer)) {
                restartTimer();
            } else if (blocked) {
                abort();
            } else {
                completeStage();
            }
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
