package io.balsa.http;

import io.balsa.client.PerShard;
import io.balsa.config.HttpSettings;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.http.HttpServer.Setup;
import io.balsa.http.access.HttpAddresses;
import io.balsa.http.api.AdminRoutes;
import io.balsa.http.api.AliasRoutes;
import io.balsa.http.api.BackupRoutes;
import io.balsa.http.api.ClusterRoutes;
import io.balsa.http.api.CommandRoutes;
import io.balsa.http.api.KeyValueRoutes;
import io.balsa.http.api.LockRoutes;
import io.balsa.http.api.MachineRoutes;
import io.balsa.http.api.PrefixRoutes;
import io.balsa.http.api.ReaderRoutes;
import io.balsa.http.api.SessionRoutes;
import io.balsa.http.api.SetRoutes;
import io.balsa.http.api.ShardRoutes;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.monitoring.DashboardRoutes;
import io.balsa.http.monitoring.DiagnosisRoutes;
import io.balsa.http.monitoring.EventListener;
import io.balsa.http.monitoring.EventRoutes;
import io.balsa.http.monitoring.HealthRoutes;
import io.balsa.http.monitoring.NodeMeters;
import io.balsa.http.socket.ConnectionTable;
import io.balsa.http.tunnel.TunnelRoutes;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.model.Scope;
import io.balsa.model.ShardSet;
import io.balsa.shard.ShardHealth;
import io.balsa.show.machine.ShardWaits;
import io.balsa.tls.CredentialFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Puts the routes of all subjects together, with the limits that they share. */
final class AllRoutes {
    private final Setup setup;
    private final Gateway main;
    private final HttpAddresses httpAddresses;
    private final ConnectionTable connections;
    private final WaitingRequests waiting;
    private final TunnelRoutes tunnels;
    private final BodyLimit bodies;

    /** @param connections while they are crowded, only {@link HealthRoutes} answer */
    AllRoutes(
            Setup setup,
            Gateway main,
            HttpAddresses httpAddresses,
            ConnectionTable connections,
            CredentialFiles files) {
        NodeConfig config = setup.config();
        this.setup = setup;
        this.main = main;
        this.httpAddresses = httpAddresses;
        this.connections = connections;
        this.waiting = new WaitingRequests(
                config.http().limits().waiting(), config.client().maxPendingBytes(), connections::hasBacklog);
        this.tunnels = new TunnelRoutes(config, waiting, files, this::forTunnels);
        this.bodies = new BodyLimit(2 * config.client().maxPendingBytes());
        NodeMeters meters = setup.listener().meters();
        meters.waiting(waiting::count);
        meters.tunnels(tunnels::count);
        meters.measures(setup.view().measures(), setup.shards());
    }

    /** Returns the routes of the main group and of the node. Call it once. */
    List<Route> ofMain() {
        Settings settings = setup.config().settings();
        Stream<Route> ordinary = limited(Stream.of(
                ofAnyGroup(main, setup.keyValues()),
                aliases(setup, main),
                new DashboardRoutes(settings, httpAddresses, withKeyValues()).routes(),
                tunnels.routes(settings.group()),
                events(setup),
                new ShardRoutes(main, setup.shards()).routes()));
        return Stream.concat(ordinary.map(route -> naming(settings.group(), route)), probes(setup, main, connections))
                .toList();
    }

    private List<String> withKeyValues() {
        Stream<String> sets = setup.shards().declared().sets().stream()
                .filter(set -> setup.shards().declared().machines().get(set).isKeyValues())
                .map(ShardSet::name);
        return Stream.concat(Stream.of(setup.config().settings().group()).filter(group -> setup.keyValues()), sets)
                .toList();
    }

    /** Returns the routes of a shard, with new clients. The shard need not run on this node. */
    List<Route> ofShard(ShardSet set, String group) {
        Gateway gateway = main.ofShard(set, group);
        return limited(Stream.of(
                        ofAnyGroup(
                                gateway,
                                setup.shards().declared().machines().get(set).isKeyValues()),
                        tunnels.routes(group)))
                .map(route -> naming(group, route))
                .toList();
    }

    /** Returns the routes of a whole set. */
    List<Route> ofSet(ShardSet set) {
        boolean keyValues = setup.shards().declared().machines().get(set).isKeyValues();
        PerShard<Gateway> shards = PerShard.of(set, group -> main.ofShard(set, group));
        PerShard<List<Route>> ofShards = shards.map((number, shard) -> ofAnyGroup(shard, keyValues).stream()
                .map(route -> naming(set.group(number), route))
                .toList());
        return limited(Stream.of(new SetRoutes(shards, ofShards, waiting, keyValues).routes()))
                .toList();
    }

    private Optional<TunnelRoutes.Group> forTunnels(String group) {
        if (group.equals(setup.config().settings().group())) {
            return Optional.of(
                    new TunnelRoutes.Group(main, () -> setup.view().leader().isPresent()));
        }
        return setup.shards().declared().sets().stream()
                .filter(set -> set.groups().contains(group))
                .findFirst()
                .map(set -> new TunnelRoutes.Group(
                        main.ofShard(set, group),
                        () -> setup.shards().leaderOf(group).isPresent()));
    }

    private List<Route> ofAnyGroup(Gateway gateway, boolean keyValues) {
        return Stream.of(
                        keyValues(gateway, keyValues),
                        new CommandRoutes(gateway, keyValues).routes(),
                        new SessionRoutes(PerShard.single(gateway)).routes(),
                        new MachineRoutes(gateway, waiting).routes(),
                        new ReaderRoutes(PerShard.single(gateway), waiting, new ShardWaits()).routes(),
                        new LockRoutes(gateway, waiting).routes(),
                        new ClusterRoutes(gateway, setup.config().actorSystemConfig()).routes(),
                        new DiagnosisRoutes(gateway).routes(),
                        new AdminRoutes(gateway).routes(),
                        new BackupRoutes(gateway).routes())
                .flatMap(List::stream)
                .toList();
    }

    /** With shards, the answer of one group says which that is, so that it cannot pass for the whole cluster. */
    private Route naming(String group, Route route) {
        boolean isOfOneGroup = route.scope() == Scope.GROUP || route.scope() == Scope.SET;
        return isOfOneGroup && !setup.shards().declared().machines().isEmpty()
                ? route.withHandler(routed ->
                        route.handler().answer(routed).thenApply(answer -> Responses.with(answer, "Raft-Group", group)))
                : route;
    }

    private Stream<Route> limited(Stream<List<Route>> routes) {
        return routes.flatMap(List::stream).map(bodies::around).map(route -> route.unless(connections::isCrowded));
    }

    private static List<Route> aliases(Setup setup, Gateway gateway) {
        return setup.config().http().courtesy() ? new AliasRoutes(gateway, setup.keyValues()).routes() : List.of();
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
        ShardHealth shards =
                new ShardHealth(setup.shards(), setup.config().http().readyMaxLag());
        HealthRoutes health = new HealthRoutes(
                gateway,
                listener.health(),
                listener.meters(),
                setup.view(),
                shards,
                setup.config().http().access());
        return health.routes(connections::isOverrun).stream();
    }

    private List<Route> keyValues(Gateway gateway, boolean served) {
        int maxValueBytes = setup.config().settings().limits().maxCommandBytes();
        return Stream.of(
                        new KeyValueRoutes(gateway, waiting, maxValueBytes).routes(),
                        new PrefixRoutes(gateway, waiting).routes())
                .flatMap(List::stream)
                .map(route -> served ? route : route.forOtherMachine())
                .toList();
    }
}
