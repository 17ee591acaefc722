package io.balsa.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.ActorTransport;
import io.balsa.client.Connection;
import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.client.delivery.InFlightRequests;
import io.balsa.client.link.LocalFirstDialer;
import io.balsa.config.HttpSettings;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.node.HttpProvider;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.role.NodeView;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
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
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that serves HTTP for one node, with a client of the cluster as its child.
 *
 * <p>Fails when it cannot listen at its address. The actor that spawns it must watch it: a node without the HTTP that
 * it is configured for has not started.
 */
public final class HttpServer {
    /** The name of this actor. */
    public static final String NAME = HttpProvider.NAME;

    static final String DISPATCHER = "raft.http-dispatcher";

    /** The client for queries that wait. Thousands of them would slow down every request of the other client. */
    private static final String WAITING_CLIENT = "waiting-client";

    private static final String WAITING_DISPATCHER = "raft.client-dispatcher";

    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

    private HttpServer() {}

    /**
     * What an HTTP server needs.
     *
     * @param view the state that the node shares with other threads
     * @param listener must {@link EventListener#listen} before the node is started
     * @param keyValues whether the node's state machine is the built-in one, which alone knows keys and values
     */
    public record Setup(NodeConfig config, NodeView view, EventListener listener, boolean keyValues) {}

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
            Connection connection = connect(context, setup.config(), server, requestQueue, RaftClient.NAME);
            RequestQueue waitingQueue = new RequestQueue(setup.config().client(), System::nanoTime);
            Connection waiting = connect(context, setup.config(), server, waitingQueue, WAITING_CLIENT);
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
        List<Route> routes = routes(setup, gateway, httpAddresses, connections);
        Router router = new Router(system, setup, routes, httpAddresses::isOwn, connections::isOverrun);
        ConnectionStage stage = new ConnectionStage(
                http.limits().idleTimeout(), new CrossOriginPolicy(httpAddresses).around(router::handle));
        ServerSettings settings = ServerSettings.create(pekkoConfig(setup.config(), system));
        return new HttpPort(system, http, connections).listen(settings, stage);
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
            NodeConfig config,
            ActorRef<RaftMessage> server,
            RequestQueue requestQueue,
            String name) {
        Settings settings = config.settings();
        LocalFirstDialer dialer = new LocalFirstDialer(settings, server);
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
                DispatcherSelector.fromConfig(name.equals(WAITING_CLIENT) ? WAITING_DISPATCHER : DISPATCHER));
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
                system.dispatchers().lookup(DispatcherSelector.fromConfig(DISPATCHER)));
    }

    /**
     * Returns all routes.
     *
     * @param connections while they are crowded, only {@link HealthRoutes} answer
     */
    static List<Route> routes(Setup setup, Gateway gateway, HttpAddresses httpAddresses, ConnectionTable connections) {
        NodeConfig config = setup.config();
        HttpSettings.Limits limits = config.http().limits();
        NodeMeters meters = setup.listener().meters();
        WaitingRequests waiting =
                new WaitingRequests(limits.waiting(), config.client().maxPendingBytes(), connections::hasBacklog);
        meters.waiting(waiting::count);
        TunnelRoutes tunnels = new TunnelRoutes(gateway, config, setup.view(), waiting);
        meters.tunnels(tunnels::count);
        meters.measures(setup.view().measures());
        Stream<Route> ordinary = Stream.of(
                        keyValues(setup, gateway, waiting),
                        new CommandRoutes(gateway, setup.keyValues()).routes(),
                        new LockRoutes(gateway, waiting).routes(),
                        config.http().courtesy()
                                ? new AliasRoutes(gateway, setup.keyValues()).routes()
                                : List.<Route>of(),
                        new ClusterRoutes(gateway, config.actorSystemConfig()).routes(),
                        page(config.settings(), httpAddresses),
                        new AdminRoutes(gateway, config.client().timeout()).routes(),
                        new BackupRoutes(gateway).routes(),
                        tunnels.routes(),
                        events(setup))
                .flatMap(List::stream)
                .map(new BodyLimit(2 * config.client().maxPendingBytes())::around)
                .map(route -> route.unless(connections::isCrowded));
        return Stream.concat(ordinary, probes(setup, gateway, connections)).toList();
    }

    private static List<Route> events(Setup setup) {
        HttpSettings.Limits limits = setup.config().http().limits();
        Duration keepAlive = limits.idleTimeout().dividedBy(3);
        EventRoutes events = new EventRoutes(setup.listener().ring(), limits.eventStreams(), keepAlive);
        setup.listener().meters().streams(events::streams);
        return events.routes();
    }

    private static Stream<Route> probes(Setup setup, Gateway gateway, ConnectionTable connections) {
        EventListener listener = setup.listener();
        HealthRoutes health = new HealthRoutes(gateway, listener.health(), listener.meters(), setup.view());
        return health.routes(connections::isOverrun).stream();
    }

    private static List<Route> keyValues(Setup setup, Gateway gateway, WaitingRequests waiting) {
        int maxValueBytes = setup.config().settings().limits().maxCommandBytes();
        return Stream.of(
                        new KeyValueRoutes(gateway, waiting, maxValueBytes).routes(),
                        new PrefixRoutes(gateway, waiting).routes())
                .flatMap(List::stream)
                .map(route -> setup.keyValues() ? route : route.forOtherMachine())
                .toList();
    }

    private static List<Route> page(Settings settings, HttpAddresses httpAddresses) {
        Page page = new Page(httpAddresses);
        return List.of(
                Route.get("/", routed -> page.index()).withoutAuthentication().ignoringParameters(),
                Route.get("/page/{file}", routed -> file(page, routed))
                        .withoutAuthentication()
                        .ignoringParameters(),
                Route.get("/api/v1/directory", routed -> directory(settings, httpAddresses)));
    }

    private static CompletionStage<HttpResponse> file(Page page, RoutedRequest routed) {
        HttpResponse file = page.file(routed.word("file"))
                .orElseThrow(() -> HttpProblem.of(ProblemType.NO_SUCH_RESOURCE, "the page has no such file"));
        return CompletableFuture.completedFuture(file);
    }

    private static CompletionStage<HttpResponse> directory(Settings settings, HttpAddresses httpAddresses) {
        record Directory(String clusterId, String group, String node, long electionTimeoutMax, Map<String, ?> http) {}
        String node = settings.nodeId().name();
        long timeout = settings.timing().electionMax().toMillis();
        return httpAddresses
                .look()
                .thenApply(http ->
                        Responses.json(new Directory(settings.clusterId(), settings.group(), node, timeout, http)));
    }

    /**
     * Returns the settings for Pekko HTTP. Its own request timeout is off: each request has limits of its own, which
     * end with a {@link HttpProblem}. The parser of a connection caches only the few values that are slow to parse.
     */
    private static Config pekkoConfig(NodeConfig config, ActorSystem<?> system) {
        HttpSettings.Limits limits = config.http().limits();
        Map<String, Integer> cached =
                Map.of("default", 0, "User-Agent", 0, "Host", 1, "Content-Type", 2, "Connection", 3);
        return ConfigFactory.parseMap(Map.ofEntries(
                        Map.entry("pekko.http.server.server-header", "balsa"),
                        Map.entry("pekko.http.server.request-timeout", "infinite"),
                        Map.entry("pekko.http.server.parsing.header-cache", cached),
                        Map.entry("pekko.http.server.transparent-head-requests", "off"),
                        Map.entry("pekko.http.server.raw-request-uri-header", "on"),
                        // HTTP/1.0 needs no Host, and load balancers send none.
                        Map.entry("pekko.http.server.default-host-header", "localhost"),
                        Map.entry("pekko.http.server.parsing.max-uri-length", limits.headerBytes()),
                        Map.entry("pekko.http.server.parsing.max-header-value-length", limits.headerBytes()),
                        Map.entry("pekko.http.server.parsing.max-header-count", limits.headers()),
                        Map.entry(
                                "pekko.http.server.parsing.tls-session-info-header",
                                config.http().access().tls()),
                        Map.entry("pekko.http.server.parsing.modeled-header-parsing", "off"),
                        Map.entry("pekko.http.server.parsing.illegal-header-warnings", "off"),
                        Map.entry("pekko.http.server.parsing.error-logging-verbosity", "off"),
                        Map.entry("pekko.http.server.parsing.error-handler", HttpProblem.OfParser.class.getName()),
                        Map.entry("pekko.http.server.parsing.max-chunk-size", limits.bodyBytes()),
                        Map.entry("pekko.http.server.parsing.max-content-length", limits.bodyBytes())))
                .withFallback(system.settings().config());
    }
}
