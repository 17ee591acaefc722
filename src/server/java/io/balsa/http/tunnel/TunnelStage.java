package io.balsa.http.tunnel;

import io.balsa.InternalApi;
import io.balsa.http.socket.OpenConnection;
import java.time.Duration;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * The stream stage between HTTP and TLS. It passes all bytes on until a route has opened a {@link Tunnel}. After that
 * route's answer it ends HTTP, and the connection belongs to the tunnel.
 *
 * <p>Pekko's own WebSockets start two streams for each message, and keep a message in memory before its receiver can
 * refuse it.
 */
@InternalApi
public final class TunnelStage
        extends GraphStage<BidiShape<SslTlsOutbound, SslTlsOutbound, SslTlsInbound, SslTlsInbound>> {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final Inlet<SslTlsOutbound> fromHttp = Inlet.create("Tunnel.fromHttp");
    private final Outlet<SslTlsOutbound> toClient = Outlet.create("Tunnel.toClient");
    private final Inlet<SslTlsInbound> fromClient = Inlet.create("Tunnel.fromClient");
    private final Outlet<SslTlsInbound> toHttp = Outlet.create("Tunnel.toHttp");
    private final BidiShape<SslTlsOutbound, SslTlsOutbound, SslTlsInbound, SslTlsInbound> shape =
            BidiShape.of(fromHttp, toClient, fromClient, toHttp);

    @Override
    public BidiShape<SslTlsOutbound, SslTlsOutbound, SslTlsInbound, SslTlsInbound> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic(OpenConnection.of(attributes));
    }

    /** One connection. */
    private final class Logic extends TimerGraphStageLogic {
        private final OpenConnection connection;
        private Tunnel tunnel;

        Logic(OpenConnection connection) {
            super(shape);
            this.connection = connection;
            setHandlers(fromHttp, toClient, new Passing<>(fromHttp, toClient));
            setHandlers(fromClient, toHttp, new Passing<>(fromClient, toHttp));
        }

        /** One direction while the connection is HTTP. It ends independently of the other one. */
        private final class Passing<T> extends AbstractInOutHandler {
            private final Inlet<T> in;
            private final Outlet<T> out;

            Passing(Inlet<T> in, Outlet<T> out) {
                this.in = in;
                this.out = out;
            }

            @Override
            public void onPush() {
                push(out, grab(in));
                if (in.equals(fromHttp)) {
                    connection.tunnel().map(Tunnel.class::cast).ifPresent(Logic.this::upgrade);
                }
            }

            @Override
            public void onPull() {
                pull(in);
            }

            @Override
            public void onUpstreamFinish() {
                complete(out);
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                fail(out, failure);
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
                cancel(in, cause);
            }
        }

        /** Both directions of the tunnel. The end of one of them ends the stage. */
        private final class Tunnelling extends AbstractInOutHandler {
            @Override
            public void onPush() {
                boolean open = !(grab(fromClient) instanceof SessionBytes bytes)
                        || tunnel.receive(bytes.bytes().toArray());
                if (open) {
                    pull(fromClient);
                } else {
                    tunnel.outbox().close();
                }
                write();
            }

            @Override
            public void onPull() {
                write();
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                completeStage();
            }
        }

        private void upgrade(Tunnel opened) {
            tunnel = opened;
            cancel(fromHttp);
            complete(toHttp);
            if (isClosed(fromClient)) {
                completeStage();
                return;
            }
            setHandlers(fromClient, toClient, new Tunnelling());
            AsyncCallback<Done> wake = createAsyncCallback(done -> write());
            tunnel.start(() -> wake.invoke(Done.getInstance()));
            connection.onClose(tunnel.outbox()::close);
            scheduleWithFixedDelay(CHECK_INTERVAL, CHECK_INTERVAL, CHECK_INTERVAL);
            if (!hasBeenPulled(fromClient)) {
                pull(fromClient);
            }
        }

        private void write() {
            if (isAvailable(toClient)) {
                ByteString piece = tunnel.outbox().take();
                if (piece.nonEmpty()) {
                    push(toClient, new SendBytes(piece));
                }
            }
            if (tunnel.outbox().hasEnded()) {
                completeStage();
            }
        }

        @Override
        public void onTimer(Object check) {
            if (!tunnel.check(CHECK_INTERVAL)) {
                // The stage ends without waiting for the Close to be written, because the client may read nothing.
                tunnel.outbox().close();
                write();
                completeStage();
            }
        }

        @Override
        public void postStop() {
            if (connection.tunnel().isPresent()) {
                connection.endTunnel();
            }
        }
    }
}
