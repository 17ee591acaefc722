package io.balsa.http.monitoring;

import io.balsa.InternalApi;
import io.balsa.config.HttpSettings;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.model.NodeId;
import io.balsa.model.Scope;
import io.balsa.monitor.Health;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.NodeView;
import io.balsa.shard.ShardHealth;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for load balancers, supervisors and Prometheus. {@code /ready} asks the leader, {@code /health} all. */
@InternalApi
public final class HealthRoutes {
    private static final ContentType EXPOSITION = ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");

    private final Gateway gateway;
    private final Health health;
    private final NodeMeters meters;
    private final NodeView view;
    private final ShardHealth shards;
    private final boolean readsAreOpen;

    /** The question to the node that all requests for {@code /alive} share while it is open. */
    private CompletableFuture<Boolean> aliveAnswer = CompletableFuture.completedFuture(true);

    private record Readiness(boolean ready, List<String> reasons) {}

    private record Report(
            String node,
            String role,
            long term,
            Optional<String> leader,
            boolean ready,
            boolean healthy,
            List<Health.Check> checks,
            List<Alarm> alarms) {}

    public HealthRoutes(
            Gateway gateway,
            Health health,
            NodeMeters meters,
            NodeView view,
            ShardHealth shards,
            HttpSettings.Access access) {
        this.readsAreOpen = !access.asks() || !access.readers();
        this.gateway = gateway;
        this.health = health;
        this.meters = meters;
        this.view = view;
        this.shards = shards;
    }

    /**
     * The routes also take OPTIONS: HAProxy uses it by default, and must not take a node for ready that is not.
     *
     * @param overrun while it returns true, only {@code /alive} answers. Its refusal would get a healthy node killed
     */
    public List<Route> routes(BooleanSupplier overrun) {
        Stream<Route> limited = Stream.of(
                        Route.get(Scope.NODE, "/ready", this::ready),
                        Route.options(Scope.NODE, "/ready", this::ready),
                        Route.get(Scope.CLUSTER, "/health", this::healthOf),
                        Route.options(Scope.CLUSTER, "/health", this::healthOf),
                        Route.get(Scope.NODE, "/metrics", this::metrics))
                .map(route -> route.unless(overrun));
        return Stream.concat(
                        Stream.of(
                                Route.get(Scope.NODE, "/alive", this::alive),
                                Route.options(Scope.NODE, "/alive", this::alive)),
                        limited)
                .map(Route::withoutAuthentication)
                .map(Route::ignoringParameters)
                .toList();
    }

    /**
     * Returns 200 whenever the node answers, even with a full disk: supervisors restart a process that fails here, and
     * a restart frees no space. Nor does it help a busy node, so it is enough that the node handles other messages.
     * A disk that is only slow gets the time of a request.
     */
    private synchronized CompletionStage<HttpResponse> alive(RoutedRequest routed) {
        if (aliveAnswer.isDone()) {
            aliveAnswer = Liveness.check(gateway::self, view::handledMessages).thenApply(_ -> true);
        }
        return unlessDiskHangs(aliveAnswer).thenApply(answer -> {
            if (answer.isEmpty() && view.measures().diskWait().compareTo(gateway.timeout()) >= 0) {
                throw HttpProblem.unavailable(hungDisk().detail());
            }
            return Responses.json(Map.of("alive", true));
        });
    }

    private <T> CompletionStage<Optional<T>> unlessDiskHangs(CompletionStage<T> question) {
        return gateway.offClientThread(HungDisk.cutsShort(question, view.measures()::diskWait));
    }

    private Health.Check hungDisk() {
        long seconds = view.measures().diskWait().toSeconds();
        return new Health.Check("storage", false, "its disk has not answered for " + seconds + " s; check the disk");
    }

    private CompletionStage<HttpResponse> ready(RoutedRequest routed) {
        return unlessDiskHangs(gateway.self().thenCompose(this::checks)).thenApply(answer -> {
            List<Health.Check> checks = answer.orElseGet(() -> List.of(hungDisk()));
            List<String> reasons = checks.stream()
                    .filter(check -> !check.ok())
                    .map(Health.Check::detail)
                    .toList();
            return Responses.json(status(checks), new Readiness(reasons.isEmpty(), reasons));
        });
    }

    /** Also fails while the node is ready but writes are refused, or the replicas differ. */
    private CompletionStage<HttpResponse> healthOf(RoutedRequest routed) {
        CompletionStage<HttpResponse> answer = gateway.self()
                .thenCompose(status -> gateway.ask(nodes -> WriteCheck.ask(status, nodes))
                        .thenCombine(checks(status), (cluster, readiness) -> report(status, readiness, cluster)));
        return unlessDiskHangs(answer).thenApply(report -> report.orElseGet(this::reportOfHungDisk));
    }

    private HttpResponse reportOfHungDisk() {
        List<Health.Check> checks = List.of(hungDisk());
        Optional<String> leader = view.leader().map(NodeId::name);
        return Responses.json(
                status(checks),
                new Report(gateway.nodeName(), view.role(), view.term(), leader, false, false, checks, List.of()));
    }

    private HttpResponse report(Status own, List<Health.Check> readiness, Health.Check cluster) {
        List<Health.Check> checks = new ArrayList<>(readiness);
        boolean ready = status(checks) == Responses.OK;
        checks.add(Health.alarms(own));
        checks.add(health.progress(own, view.measures().syncProgress(), System.nanoTime()));
        checks.add(cluster);
        checks.addAll(shards.health());
        boolean healthy = status(checks) == Responses.OK;
        return Responses.json(
                status(checks),
                new Report(
                        own.node(),
                        own.role(),
                        own.term(),
                        own.leader(),
                        ready,
                        healthy,
                        checks,
                        readsAreOpen ? Health.forAnybody(own) : Health.namesOnly(own)));
    }

    private CompletionStage<List<Health.Check>> checks(Status status) {
        return gateway.ask(nodes ->
                        health.readiness(status, new Health.Sources(view.refusal(), view::appliedIndex, nodes::status)))
                .thenApply(ofMain -> Stream.concat(ofMain.stream(), shards.readiness().stream())
                        .toList());
    }

    private static int status(List<Health.Check> checks) {
        return checks.stream().allMatch(Health.Check::ok) ? Responses.OK : ProblemType.NOT_READY.status();
    }

    private CompletionStage<HttpResponse> metrics(RoutedRequest routed) {
        return gateway.ask(meters::askShards)
                .thenCompose(asked -> unlessDiskHangs(gateway.self()))
                .thenApply(status -> Responses.bytes(
                        Responses.OK,
                        EXPOSITION,
                        status.map(meters::scrape)
                                .orElseGet(meters::scrapeWithoutStatus)
                                .getBytes(StandardCharsets.UTF_8)));
    }
}
