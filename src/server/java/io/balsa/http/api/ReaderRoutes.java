package io.balsa.http.api;

import static io.balsa.http.api.MachineRoutes.MACHINE;

import io.balsa.InternalApi;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.machine.JsonClient;
import io.balsa.show.machine.ReaderAnswers;
import io.balsa.typed.Event;
import io.balsa.typed.protocol.Bookmark;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the events of typed machines, and for their readers. Each request may be repeated. */
@InternalApi
public record ReaderRoutes(Gateway gateway, WaitingRequests waiting) {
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
        return ask(routed, machine -> machine.readers(false).list(), ReaderAnswers::of);
    }

    private CompletionStage<HttpResponse> add(RoutedRequest routed) {
        String reader = reader(routed);
        Bookmark after = after(routed);
        return change(routed, machine -> machine.addReader(reader, after), ReaderAnswers::confirmed);
    }

    private CompletionStage<HttpResponse> remove(RoutedRequest routed) {
        String reader = reader(routed);
        return change(
                routed, machine -> machine.readers(false).remove(reader), was -> ReaderAnswers.removed(reader, was));
    }

    private CompletionStage<HttpResponse> confirm(RoutedRequest routed) {
        String reader = reader(routed);
        if (routed.query(POSITION).isEmpty()) {
            throw HttpProblem.badRequest("position is missing: give that of the last handled event");
        }
        Bookmark position = JsonClient.bookmark(routed.query(POSITION));
        return change(routed, machine -> machine.readers(false).confirm(reader, position), ReaderAnswers::confirmed);
    }

    private CompletionStage<HttpResponse> read(RoutedRequest routed) {
        String reader = reader(routed);
        Bookmark after = after(routed);
        Function<JsonClient, CompletionStage<List<Event<byte[]>>>> events = machine -> waiting.handle(
                routed,
                limit -> limit.until(found -> !found.isEmpty(), wait -> machine.readers(!wait.isZero())
                        .read(reader, after, wait)));
        return ask(routed, events, ReaderAnswers::of);
    }

    private static String reader(RoutedRequest routed) {
        return JsonClient.reader(routed.word("reader"));
    }

    private static Bookmark after(RoutedRequest routed) {
        return JsonClient.bookmark(routed.query(AFTER));
    }

    private <T> CompletionStage<HttpResponse> change(
            RoutedRequest routed, Function<JsonClient, CompletionStage<T>> request, Function<T, Answer> answer) {
        return ask(routed, request, answer).exceptionally(failure -> {
            throw HttpProblem.of(failure).repeatable();
        });
    }

    private <T> CompletionStage<HttpResponse> ask(
            RoutedRequest routed, Function<JsonClient, CompletionStage<T>> request, Function<T, Answer> answer) {
        return gateway.offClientThread(
                        gateway.typedMachine(routed.query(MACHINE)).thenCompose(request))
                .thenApply(result -> Responses.json(answer.apply(result).json()));
    }
}
