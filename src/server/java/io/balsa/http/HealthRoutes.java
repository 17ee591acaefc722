package io.balsa.http;

import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.role.NodeView;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("ready", reasons.isEmpty());
            json.put("reasons", reasons);
            return Responses.json(status(checks), json);
        });
    }

    private CompletionStage<HttpResponse> healthOf(RoutedRequest routed) {
        return gateway.self().thenApply(status -> {
            List<Health.Check> checks = checks(status);
            return Responses.json(status(checks), json(status, checks));
        });
    }

    private List<Health.Check> checks(Status status) {
        Stream<Health.Check> refusal = view.refusal().stream().map(why -> new Health.Check("admitted", false, why));
        return Stream.concat(health.checks(status).stream(), refusal).toList();
    }

    private static int status(List<Health.Check> checks) {
        return checks.stream().allMatch(Health.Check::ok) ? Responses.OK : ProblemType.NOT_READY.status();
    }

    private static Map<String, Object> json(Status status, List<Health.Check> checks) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("node", status.node());
        json.put("role", status.role());
        json.put("term", status.term());
        json.put("leader", status.leader().orElse(null));
        json.put("ready", checks.stream().allMatch(Health.Check::ok));
        json.put("checks", checks.stream().map(HealthRoutes::json).toList());
        return json;
    }

    private static Map<String, Object> json(Health.Check check) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", check.name());
        json.put("ok", check.ok());
        json.put("detail", check.detail());
        return json;
    }

    private CompletionStage<HttpResponse> metrics(RoutedRequest routed) {
        return gateway.self()
                .thenApply(status -> Responses.bytes(
                        Responses.OK, EXPOSITION, meters.scrape(status).getBytes(StandardCharsets.UTF_8)));
    }
}
