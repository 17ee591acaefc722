package io.balsa.http.api;

import io.balsa.InternalApi;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.model.Scope;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminQuestion.MoveShards;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.shard.LocalShards;
import io.balsa.shard.ShardMap;
import io.balsa.show.Json;
import io.balsa.show.ShardTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes that list and move the shards. */
@InternalApi
public record ShardRoutes(Gateway main, LocalShards shards) {
    public List<Route> routes() {
        SetSummaries sets = new SetSummaries(System::nanoTime);
        return List.of(
                Route.get(Scope.CLUSTER, "/api/v1/shards", routed -> list(sets)).ignoringParameters(),
                moving("/api/v1/shards/balance", this::balance),
                moving("/api/v1/shards/drain", this::drain),
                Route.post(Scope.CLUSTER, "/api/v1/shards/remove", this::remove)
                        .withBody()
                        .forAdministrators());
    }

    private static Route moving(String path, Route.Handler handler) {
        return Route.post(Scope.CLUSTER, path, handler)
                .withBody()
                .withParameters("wait")
                .forAdministrators();
    }

    /** This node answers by itself, because a dashboard asks each second. */
    private CompletionStage<HttpResponse> list(SetSummaries sets) {
        ShardMap map = shards.map();
        Map<String, Object> json =
                Json.fields(ShardTable.of(map.list(0, map.sharding())).json());
        record Quota(String group, long quotaBytes) {}
        json.put(
                "quotas",
                shards.ceilings().entrySet().stream()
                        .map(one -> new Quota(one.getKey(), one.getValue()))
                        .toList());
        json.put("sets", sets.of(map));
        json.put("fullest", FullestNodes.of(map, shards::usedByMain));
        return CompletableFuture.completedFuture(Responses.json(json));
    }

    private CompletionStage<HttpResponse> balance(RoutedRequest routed) {
        return JsonBody.ofOptional(routed, "include", "dryRun")
                .thenCompose(
                        body -> move(routed, new MoveShards(List.of(), body.texts("include"), body.flag("dryRun"))));
    }

    private CompletionStage<HttpResponse> drain(RoutedRequest routed) {
        return JsonBody.of(routed, "members", "dryRun").thenCompose(body -> {
            if (body.texts("members").isEmpty()) {
                throw HttpProblem.badRequest("name the members to drain, as in {\"members\":[\"node-4\"]}");
            }
            return move(routed, new MoveShards(body.texts("members"), List.of(), body.flag("dryRun")));
        });
    }

    private CompletionStage<HttpResponse> remove(RoutedRequest routed) {
        return JsonBody.of(routed, "set", "acceptDataLoss", "dryRun")
                .thenApply(body -> new AdminQuestion.RemoveShards(
                        body.text("set"), body.flag("acceptDataLoss"), body.flag("dryRun")))
                .thenCompose(question -> main.administer(admin -> admin.shards().remove(question)))
                .thenApply(ShardRoutes::answer);
    }

    private CompletionStage<HttpResponse> move(RoutedRequest routed, MoveShards question) {
        Duration wait = routed.query("wait").isPresent() ? WaitingRequests.wait(routed) : Duration.ZERO;
        return main.administer(admin -> admin.shards().move(question, wait)).thenApply(ShardRoutes::answer);
    }

    private static HttpResponse answer(AdminReply.ShardList list) {
        return Responses.json(ShardTable.of(list).json());
    }
}
