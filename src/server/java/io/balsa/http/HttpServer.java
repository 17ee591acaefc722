package io.balsa.http;

import io.balsa.InternalApi;
import io.balsa.client.ActorTransport;
import io.balsa.client.Connection;
import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.client.delivery.InFlightRequests;
import io.balsa.client.dialer.LocalFirstDialer;
import io.balsa.config.HttpSettings;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.http.access.CrossOriginPolicy;
import io.balsa.http.access.HttpAddresses;
import io.balsa.http.handler.Gateway;
import io.balsa.http.monitoring.EventListener;
import io.balsa.http.socket.ConnectionStage;
import io.balsa.http.socket.ConnectionTable;
import io.balsa.http.socket.HttpPort;
import io.balsa.http.tunnel.TunnelStage;
import io.balsa.node.HttpProvider;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.role.NodeView;
import io.balsa.shard.LocalShards;
import io.balsa.threads.QueuedLogger;
import io.balsa.tls.CredentialFiles;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * The actor that serves HTTP for one node, with a client of the cluster as its child.
 *
 * <p>Fails when it cannot listen at its address. The actor that spawns it must watch it: a node without the HTTP that
 * it is configured for has not started.
 */
@InternalApi
public final class HttpServer {
    /** The name of this actor. */
    public static final String NAME = HttpProvider.NAME;

    /** The client for queries that wait. Thousands of them would slow down every request of the other client. */
    private static final String WAITING_CLIENT = "waiting-client";

    private static final String WAITING_DISPATCHER = "raft.client-dispatcher";

    private static final Logger LOG = QueuedLogger.of(HttpServer.class);

    private HttpServer() {}

    /**
     * What an HTTP server needs.
     *
     * @param view the state that the node shares with other threads
     * @param listener must {@link EventListener#listen} before the node is started
     * @param keyValues whether the node's state machine is the built-in one, which alone knows keys and values
     */
    public record Setup(
            NodeConfig config, NodeView view, EventListener listener, boolean keyValues, LocalShards shards) {}

    /** Published on the event stream of the actor system when the server listens at its address. */
    public record Started() {}

    /** Messages from the server's own parts. */
    sealed interface Event {}

    private record Listening(InetSocketAddress address) implements Event {}

    private record Failed(Throwable reason) implements Event {}

    /** Thrown when the server cannot listen at its address. */
    public static final class AddressRefused extends RuntimeException {
        private AddressRefused(HttpSettings http, Throwable reason) {
            super(
                    "cannot listen at raft.http.host and raft.http.port (%s:%s): %s. Does another program use the port?"
                                    .formatted(http.host(), http.port(), innermost(reason))
                            + " Set another, or raft.http.enabled = off",
                    null,
                    false,
                    false);
        }

        private static String innermost(Throwable failure) {
            Throwable cause = failure;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            return cause.getMessage();
        }
    }

    /**
     * @param server the raft actor of this node
     */
    public static Behavior<?> create(Setup setup, ActorRef<RaftMessage> server) {
        return Behaviors.<Event>setup(context -> {
            RequestQueue requestQueue = new RequestQueue(setup.config().client(), System::nanoTime);
            Connection connection = connect(context, setup, server, requestQueue, RaftClient.NAME);
            RequestQueue waitingQueue = new RequestQueue(setup.config().client(), System::nanoTime);
            Connection waiting = connect(context, setup, server, waitingQueue, WAITING_CLIENT);
            setup.listener().meters().pendingBytes(requestQueue::pendingBytes);
            Gateway gateway = gateway(context, setup, connection, waiting);
            HttpSettings http = setup.config().http();
            ConnectionTable connections = new ConnectionTable(
                    http.limits().connections(),
                    http.limits().open(),
                    setup.config().client().maxPendingBytes());
            context.pipeToSelf(
                    listen(context.getSystem(), setup, gateway, connections),
                    (address, failure) -> failure == null ? new Listening(address) : new Failed(failure));
            return behavior(context, setup, List.of(connection, waiting));
        });
    }

    /** Serves all routes at the configured address. */
    static CompletionStage<InetSocketAddress> listen(
            ActorSystem<?> system, Setup setup, Gateway gateway, ConnectionTable connections) {
        HttpSettings http = setup.config().http();
        HttpAddresses httpAddresses = new HttpAddresses(setup.config(), gateway::members);
        AllRoutes routes =
                new AllRoutes(setup, gateway, httpAddresses, connections, CredentialFiles.of(system.classicSystem()));
        Router router =
                new Router(system, setup, new GroupRoutes(setup, routes), httpAddresses::isOwn, connections::isOverrun);
        ConnectionStage stage = new ConnectionStage(
                http.limits().idleTimeout(), new CrossOriginPolicy(httpAddresses).around(router::handle));
        return new HttpPort(system, http, connections)
                .listen(PekkoHttpSettings.of(setup.config(), system), stage, new TunnelStage());
    }

    private static Behavior<Event> behavior(ActorContext<Event> context, Setup setup, List<Connection> clients) {
        ActorSystem<?> system = context.getSystem();
        return Behaviors.receive(Event.class)
                .onMessage(Listening.class, listening -> {
                    LOG.info(
                            "{} serves {} at {}",
                            setup.config().settings().nodeId(),
                            setup.config().http().access().tls() ? "HTTPS" : "HTTP",
                            listening.address());
                    LOG.info(
                            "{} HTTP requests may wait for a lock or a change",
                            setup.config().http().limits().waiting());
                    Adapter.toClassic(system).eventStream().publish(new Started());
                    return Behaviors.same();
                })
                .onMessage(Failed.class, failed -> {
                    throw new AddressRefused(setup.config().http(), failed.reason());
                })
                .onSignal(PostStop.class, stopped -> {
                    setup.listener().ring().close();
                    clients.forEach(Connection::close);
                    return Behaviors.same();
                })
                .build();
    }

    private static Connection connect(
            ActorContext<Event> context,
            Setup node,
            ActorRef<RaftMessage> server,
            RequestQueue requestQueue,
            String name) {
        NodeConfig config = node.config();
        Settings settings = config.settings();
        LocalFirstDialer dialer =
                new LocalFirstDialer(settings, server, node.view()::target, node.shards()::positionOf);
        Target target = new Target(settings.clusterId(), settings.group());
        RaftClient.Setup setup = new RaftClient.Setup(
                target,
                dialer.endpoints(),
                config.client(),
                System::nanoTime,
                dialer,
                InFlightRequests.randomFirstNumber());
        ActorRef<RaftClient.Command> client = context.spawn(
                RaftClient.create(setup, requestQueue),
                name,
                DispatcherSelector.fromConfig(name.equals(WAITING_CLIENT) ? WAITING_DISPATCHER : HttpPort.DISPATCHER));
        context.watch(client);
        return ActorTransport.connection(client, requestQueue);
    }

    private static Gateway gateway(
            ActorContext<Event> context, Setup setup, Connection connection, Connection waiting) {
        ActorSystem<?> system = context.getSystem();
        CoordinatedShutdown.get(system).addTask(CoordinatedShutdown.PhaseServiceUnbind(), "end events", () -> {
            setup.listener().ring().close();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
        return new Gateway(
                connection,
                waiting,
                setup.config(),
                system.dispatchers().lookup(DispatcherSelector.fromConfig(HttpPort.DISPATCHER)));
    }
}
