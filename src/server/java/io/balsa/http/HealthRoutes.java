package io.balsa.http;

import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.role.NodeView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for load balancers, supervisors and Prometheus. They answer for this node only. */
final class HealthRoutes {
    private static final ContentType EXPOSITION = ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");

    private final Gateway gateway;
    private final Health health;
    private final NodeMeters meters;
    private final NodeView view;

    private record Readiness(boolean ready, List<String> reasons) {}

    private record Report(
            String node, String role, long term, Optional<String> leader, boolean ready, List<Health.Check> checks) {}

    HealthRoutes(Gateway gateway, Health health, NodeMeters meters, NodeView view) {
        this.gateway = gateway;
        this.health = health;
        this.meters = meters;
        this.view = view;
    }

    /** The routes also take OPTIONS: HAProxy uses it by default, and must not take a node for ready that is not. */
    List<Route> routes() {
        return Stream.of(
                        Route.get("/alive", this::alive),
                        Route.options("/alive", this::alive),
                        Route.get("/ready", this::ready),
                        Route.options("/ready", this::ready),
                        Route.get("/health", this::healthOf),
                        Route.options("/health", this::healthOf),
                        Route.get("/metrics", this::metrics))
                .map(Route::withoutAuthentication)
                .map(Route::ignoringParameters)
                .toList();
    }

    /**
     * Returns 200 whenever the node answers, even with a full disk: supervisors restart a process that fails here, and
     * a restart frees no space.
     */
    private CompletionStage<HttpResponse> alive(RoutedRequest routed) {
        return gateway.self().thenApply(status -> Responses.json(Map.of("alive", true)));
    }

    private CompletionStage<HttpResponse> ready(RoutedRequest routed) {
        return gateway.self().thenApply(status -> {
            List<Health.Check> checks = checks(status);
            List<String> reasons = checks.stream()
                    .filter(check -> !check.ok())
                    .map(Health.Check::detail)
                    .toList();
            return Responses.json(status(checks), new Readiness(reasons.isEmpty(), reasons));
        });
    }

    private CompletionStage<HttpResponse> healthOf(RoutedRequest routed) {
        return gateway.self().thenApply(status -> {
            List<Health.Check> checks = checks(status);
            boolean ready = status(checks) == Responses.OK;
            Report report = new Report(status.node(), status.role(), status.term(), status.leader(), ready, checks);
            return Responses.json(status(checks), report);
        });
    }

    private List<Health.Check> checks(Status status) {
        Stream<Health.Check> refusal = view.refusal().stream().map(why -> new Health.Check("admitted", false, why));
        return Stream.concat(health.checks(status).stream(), refusal).toList();
    }

    private static int status(List<Health.Check> checks) {
        return checks.stream().allMatch(Health.Check::ok) ? Responses.OK : ProblemType.NOT_READY.status();
    }

    private CompletionStage<HttpResponse> metrics(RoutedRequest routed) {
        return gateway.self()
                .thenApply(status -> Responses.bytes(
                        Responses.OK, EXPOSITION, meters.scrape(status).getBytes(StandardCharsets.UTF_8)));
    }
}
