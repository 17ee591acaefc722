package io.balsa.http.socket;

import io.balsa.InternalApi;
import io.balsa.config.HttpSettings;
import io.balsa.dispatch.ActorLog;
import io.balsa.threads.TimerThread;
import io.balsa.tls.AdmittedConnections;
import io.balsa.tls.CredentialFiles;
import io.balsa.tls.Credentials;
import io.balsa.tls.RateLimitedLogger;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.util.ByteString;

/**
 * Listens at the HTTP port. Each connection that the {@link Acceptor} takes is a stream from a {@link SocketStage}
 * through TLS and Pekko's HTTP layer to a {@link ConnectionStage}.
 *
 * <p>Pekko's own binding has no room for a stage that sees the bytes of a connection. Without one, each of thousands
 * of connections could hold the largest head of a request.
 */
@InternalApi
public record HttpPort(ActorSystem<?> system, HttpSettings http, ConnectionTable table) {
    public static final String DISPATCHER = "raft.http-dispatcher";

    /** How long requests under way may take when the node stops. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** How long the answers to unfinished requests may take after that. A busy node needs some tenths of a second. */
    private static final Duration LAST_ANSWER_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration CLOSE_POLL = Duration.ofMillis(10);

    /** Room for a TLS handshake with the certificate of a client. */
    private static final int HANDSHAKE_BYTES = 8192;

    /**
     * Listens until the actor system ends. The kernel may queue a connection for each slot, as far as it allows.
     *
     * @param upgrades sits between HTTP and TLS, and takes over a connection that a route has upgraded
     */
    public CompletionStage<InetSocketAddress> listen(
            ServerSettings settings,
            ConnectionStage requests,
            GraphStage<BidiShape<SslTlsOutbound, SslTlsOutbound, SslTlsInbound, SslTlsInbound>> upgrades) {
        Flow<ByteString, ByteString, NotUsed> server = Flow.fromGraph(requests)
                .join(Http.get(system)
                        .serverLayer(settings)
                        .atop(BidiFlow.fromGraph(upgrades))
                        .atop(encryption()));
        Acceptor.Binding binding = new Acceptor.Binding(
                new InetSocketAddress(http.host(), http.port()),
                Math.max(settings.getBacklog(), table.slots()),
                settings.getSocketOptions(),
                new CompletableFuture<>(),
                new CompletableFuture<>());
        ActorRef tcp = Tcp.get(system).manager();
        Props props = Props.create(
                        Acceptor.class,
                        () -> new Acceptor(tcp, binding, table.slots(), socket -> serve(socket, server)))
                .withDispatcher(DISPATCHER);
        ActorRef acceptor =
                ((ExtendedActorSystem) system.classicSystem()).systemActorOf(props, "http-" + UUID.randomUUID());
        return binding.bound().thenApply(address -> {
            closeAtShutdown(acceptor, binding.unbound());
            return address;
        });
    }

    private CompletionStage<Done> serve(ActorRef socket, Flow<ByteString, ByteString, NotUsed> server) {
        OpenConnection connection = new OpenConnection(table, http.access().tls() ? HANDSHAKE_BYTES : 0);
        try {
            server.join(new SocketStage(socket, table, http.limits().idleTimeout()))
                    .addAttributes(Attributes.apply(connection))
                    .run(system);
            return connection.ended();
        } catch (RuntimeException failure) {
            ActorLog.always(system.log()).warn("An HTTP connection could not be served", failure);
            socket.tell(TcpMessage.abort(), ActorRef.noSender());
            return CompletableFuture.completedFuture(Done.getInstance());
        }
    }

    private BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> encryption() {
        if (!http.access().tls()) {
            // Pekko's TLSPlacebo does the same, but starts the JDK's TLS and reads its trust store for a dummy session.
            return BidiFlow.fromFunctions(
                    out -> out instanceof SendBytes sent ? sent.bytes() : ByteString.emptyByteString(),
                    in -> new SessionBytes(null, in));
        }
        RateLimitedLogger refusals = new RateLimitedLogger("io.balsa.http.HttpServer");
        Credentials credentials =
                new Credentials(CredentialFiles.of(system.classicSystem()).keys(), refusals);
        AdmittedConnections admitted = new AdmittedConnections(system.classicSystem(), credentials, refusals);
        Supplier<SSLEngine> engines = () -> {
            SSLEngine engine = credentials.server();
            engine.setWantClientAuth(true);
            return admitted.add(engine);
        };
        return TLS.create(engines, admitted::verify, TLSClosing.eagerClose());
    }

    private void closeAtShutdown(ActorRef acceptor, CompletionStage<Done> unbound) {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
        shutdown.addTask(CoordinatedShutdown.PhaseServiceUnbind(), "unbind HTTP", () -> {
            acceptor.tell(Acceptor.Signal.UNBIND, ActorRef.noSender());
            return unbound;
        });
        shutdown.addTask(CoordinatedShutdown.PhaseServiceRequestsDone(), "close HTTP connections", () -> {
            table.forEach(ConnectionTable.Connection::close);
            return untilEmpty(CLOSE_TIMEOUT).thenCompose(late -> {
                table.forEach(ConnectionTable.Connection::giveUp);
                return untilEmpty(LAST_ANSWER_TIMEOUT);
            });
        });
    }

    private CompletionStage<Done> untilEmpty(Duration left) {
        return table.isEmpty() || left.isNegative()
                ? CompletableFuture.completedFuture(Done.getInstance())
                : TimerThread.pause(CLOSE_POLL).thenCompose(later -> untilEmpty(left.minus(CLOSE_POLL)));
    }
}
