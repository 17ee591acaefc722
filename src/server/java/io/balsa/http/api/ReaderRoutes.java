package io.balsa.http.api;

import static io.balsa.http.api.MachineRoutes.MACHINE;

import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.machine.JsonClient;
import io.balsa.show.machine.JsonShards;
import io.balsa.show.machine.ReaderAnswers;
import io.balsa.show.machine.ShardWaits;
import io.balsa.typed.protocol.Bookmarks;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the events of typed machines, and for their readers. Each request may be repeated. */
@InternalApi
public record ReaderRoutes(PerShard<Gateway> groups, WaitingRequests waiting, ShardWaits waits) {
    private static final String READERS = "/api/v1/readers";
    private static final String READER = READERS + "/{reader}";
    private static final String AFTER = "after";
    private static final String POSITION = "position";

    public List<Route> routes() {
        return List.of(
                Route.get(Scope.SET, READERS, this::list).withParameters(MACHINE),
                Route.put(Scope.GROUP, READER, this::add).withParameters(MACHINE, AFTER),
                Route.delete(Scope.GROUP, READER, this::remove).withParameters(MACHINE),
                Route.get(Scope.GROUP, READER + "/events", this::read).withParameters(MACHINE, AFTER, "wait"),
                Route.post(Scope.GROUP, READER + "/confirm", this::confirm).withParameters(MACHINE, POSITION));
    }

    private CompletionStage<HttpResponse> list(RoutedRequest routed) {
        return ask(routed, JsonShards::readers);
    }

    private CompletionStage<HttpResponse> add(RoutedRequest routed) {
        String reader = reader(routed);
        Bookmarks after = after(routed);
        return change(routed, machine -> machine.addReader(reader, after));
    }

    private CompletionStage<HttpResponse> remove(RoutedRequest routed) {
        String reader = reader(routed);
        return change(routed, machine -> machine.removeReader(reader));
    }

    private CompletionStage<HttpResponse> confirm(RoutedRequest routed) {
        String reader = reader(routed);
        if (routed.query(POSITION).isEmpty()) {
            throw HttpProblem.badRequest("position is missing: give that of the last handled event");
        }
        Bookmarks position = JsonClient.bookmark(routed.query(POSITION));
        return change(routed, machine -> machine.confirm(reader, position));
    }

    private CompletionStage<HttpResponse> read(RoutedRequest routed) {
        String reader = reader(routed);
        Bookmarks after = JsonShards.fitted(after(routed), groups);
        return ask(
                routed,
                machine -> groups.get(0)
                        .offClientThread(waiting.handle(
                                routed,
                                limit -> limit.until(
                                        found -> !found.isEmpty(), wait -> machine.events(reader, after, wait, waits))))
                        .thenApply(events -> ReaderAnswers.of(events, groups.set())));
    }

    private static String reader(RoutedRequest routed) {
        return JsonClient.reader(routed.word("reader"));
    }

    private static Bookmarks after(RoutedRequest routed) {
        return JsonClient.bookmark(routed.query(AFTER));
    }

    private CompletionStage<HttpResponse> change(
            RoutedRequest routed, Function<JsonShards, CompletionStage<Answer>> request) {
        return ask(routed, request).exceptionally(failure -> {
            throw HttpProblem.of(failure).repeatable();
        });
    }

    private CompletionStage<HttpResponse> ask(
            RoutedRequest routed, Function<JsonShards, CompletionStage<Answer>> request) {
        CompletionStage<Answer> answer = groups.askAll(group -> group.typedMachine(routed.query(MACHINE)))
                .thenCompose(machines -> request.apply(new JsonShards(new PerShard<>(groups.set(), machines))));
        return groups.get(0).offClientThread(answer).thenApply(result -> Responses.json(result.json()));
    }
}
