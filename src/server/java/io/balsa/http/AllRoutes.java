package io.balsa.http;

import io.balsa.config.HttpSettings;
import io.balsa.config.NodeConfig;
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
import io.balsa.http.handler.Gateway;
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
import io.balsa.tls.CredentialFiles;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Puts the routes of all subjects together, with the limits that they share. */
final class AllRoutes {
    private AllRoutes() {}

    /**
     * @param connections while they are crowded, only {@link HealthRoutes} answer
     */
    static List<Route> of(
            Setup setup,
            Gateway gateway,
            HttpAddresses httpAddresses,
            ConnectionTable connections,
            CredentialFiles files) {
        NodeConfig config = setup.config();
        HttpSettings.Limits limits = config.http().limits();
        NodeMeters meters = setup.listener().meters();
        WaitingRequests waiting =
                new WaitingRequests(limits.waiting(), config.client().maxPendingBytes(), connections::hasBacklog);
        meters.waiting(waiting::count);
        TunnelRoutes tunnels = new TunnelRoutes(gateway, config, setup.view(), waiting, files);
        meters.tunnels(tunnels::count);
        meters.measures(setup.view().measures());
        Stream<Route> ordinary = Stream.of(
                        keyValues(setup, gateway, waiting),
                        new CommandRoutes(gateway, setup.keyValues()).routes(),
                        new MachineRoutes(gateway, waiting).routes(),
                        new ReaderRoutes(gateway, waiting).routes(),
                        new LockRoutes(gateway, waiting).routes(),
                        aliases(setup, gateway),
                        new ClusterRoutes(gateway, config.actorSystemConfig()).routes(),
                        new DashboardRoutes(config.settings(), httpAddresses).routes(),
                        new DiagnosisRoutes(gateway).routes(),
                        new AdminRoutes(gateway, config.client().timeout()).routes(),
                        new BackupRoutes(gateway).routes(),
                        tunnels.routes(),
                        events(setup))
                .flatMap(List::stream)
                .map(new BodyLimit(2 * config.client().maxPendingBytes())::around)
                .map(route -> route.unless(connections::isCrowded));
        return Stream.concat(ordinary, probes(setup, gateway, connections)).toList();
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
}
