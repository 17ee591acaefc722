package io.balsa.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.IdempotencyKey;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.kv.KeyRouting;
import io.balsa.show.machine.JsonShards;
import io.balsa.show.machine.ShardWaits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * The routes below {@code /sets/NAME}. A request about one key, lock or record goes to the same route of its shard.
 *
 * @param ofShards the routes of each shard, in the same order for all
 * @param keyValues whether the state machine is the built-in one
 */
@InternalApi
public record SetRoutes(
        PerShard<Gateway> shards, PerShard<List<Route>> ofShards, WaitingRequests waiting, boolean keyValues) {
    private static final String ALL = "all";

    /** Finds the shard of a request, whose body may be read more than once. */
    @FunctionalInterface
    private interface Choice {
        CompletionStage<Integer> shardOf(RoutedRequest routed);
    }

    public List<Route> routes() {
        Route keys = new SetPrefixRoutes(shards, waiting).route();
        return Stream.of(
                        IntStream.range(0, ofShards.get(0).size())
                                .mapToObj(this::routed)
                                .flatMap(Optional::stream)
                                .toList(),
                        List.of(keyValues ? keys : keys.forOtherMachine(), LockRoutes.listOf(shards)),
                        new SessionRoutes(shards).routes(),
                        new ReaderRoutes(shards, waiting, new ShardWaits()).routes())
                .flatMap(List::stream)
                .toList();
    }

    private Optional<Route> routed(int number) {
        return switch (ofShards.get(0).get(number).template()) {
            case "/api/v1/kv/{key}" -> Optional.of(passing(number, byWord("key")));
            case "/api/v1/locks/{name}", "/api/v1/locks/{name}/holders" -> Optional.of(passing(number, byWord("name")));
            case CommandRoutes.COMMANDS -> Optional.of(afterBody(passing(number, this::byCommand)));
            case "/api/v1/commands/{name}" -> Optional.of(afterBody(passing(number, byRecord(true))));
            case "/api/v1/queries/{name}" -> Optional.of(orAll(afterBody(passing(number, byRecord(false)))));
            default -> Optional.empty();
        };
    }

    private Route passing(int number, Choice choice) {
        return ofShards.get(0)
                .get(number)
                .withHandler(routed -> choice.shardOf(routed)
                        .thenCompose(shard -> ofShards.get(shard)
                                .get(number)
                                .handler()
                                .answer(IdempotencyKey.inShard(routed, shard, shards.count()))));
    }

    private static Route afterBody(Route route) {
        return route.withHandler(
                routed -> routed.body().thenCompose(body -> route.handler().answer(routed.with(body))));
    }

    private Choice byWord(String word) {
        return routed -> CompletableFuture.completedFuture(
                shards.shardOfName(routed.word(word).getBytes(UTF_8)));
    }

    private CompletionStage<Integer> byCommand(RoutedRequest routed) {
        if (!keyValues || routed.mediaType().equals(CommandRoutes.RAW)) {
            throw HttpProblem.badRequest(
                    "a set cannot tell the shard of this command; send it to /shards/SET/KEY" + CommandRoutes.COMMANDS);
        }
        return CommandRoutes.command(routed, true)
                .thenApply(command -> shards.shardOfName(HttpProblem.checked(() -> KeyRouting.keyOf(command))));
    }

    private Choice byRecord(boolean isCommand) {
        return routed -> MachineRoutes.request(routed)
                .thenCompose(
                        request -> shards.get(0).offClientThread(machine(routed).shardOf(request, isCommand)));
    }

    private Route orAll(Route query) {
        return query.withParameters(Stream.concat(query.inputs().parameters().stream(), Stream.of(ALL))
                        .toArray(String[]::new))
                .withHandler(routed ->
                        routed.flag(ALL) ? readAll(routed) : query.handler().answer(routed));
    }

    private CompletionStage<HttpResponse> readAll(RoutedRequest routed) {
        return MachineRoutes.request(routed)
                .thenCompose(query -> {
                    if (routed.query("wait").isPresent()) {
                        throw HttpProblem.badRequest("wait is for the query of one shard; leave out wait or all");
                    }
                    return shards.get(0)
                            .offClientThread(machine(routed).readAll(query, KeyValueRoutes.freshness(routed)));
                })
                .thenApply(answer -> Responses.json(answer.json()));
    }

    private JsonShards machine(RoutedRequest routed) {
        return new JsonShards(shards.map(shard -> shard.machine(routed.query(MachineRoutes.MACHINE))));
    }
}
