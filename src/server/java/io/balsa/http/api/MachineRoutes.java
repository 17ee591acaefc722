package io.balsa.http.api;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Freshness;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.IdempotencyKey;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.socket.ConnectionStage;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.model.Scope;
import io.balsa.show.machine.JsonClient;
import io.balsa.typed.protocol.StashReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the commands and queries of typed machines, in JSON. */
@InternalApi
public record MachineRoutes(Gateway gateway, WaitingRequests waiting) {
    /** The parameter that names another machine than the main one. */
    static final String MACHINE = "machine";

    private static final String JSON = "application/json";

    /** The leader's timer and this node's clock may differ by a little. */
    private static final Duration MARGIN = Duration.ofMillis(100);

    public List<Route> routes() {
        return List.of(
                Route.post(Scope.GROUP, "/api/v1/commands/{name}", this::submit)
                        .withParameters(MACHINE)
                        .withHeaders(IdempotencyKey.HEADER)
                        .withBody(),
                Route.post(Scope.GROUP, "/api/v1/queries/{name}", this::query)
                        .withParameters(MACHINE, "consistency", "maxAge", "wait")
                        .withBody()
                        .forReaders());
    }

    static CompletionStage<byte[]> request(RoutedRequest routed) {
        if (!routed.request().entity().isKnownEmpty() && !routed.mediaType().equals(JSON)) {
            routed.discardBody();
            throw HttpProblem.of(ProblemType.UNSUPPORTED_MEDIA_TYPE, routed.mediaType() + "; send " + JSON);
        }
        return routed.body().thenApply(json -> JsonClient.request(routed.word("name"), json));
    }

    private CompletionStage<HttpResponse> submit(RoutedRequest routed) {
        return request(routed).thenCompose(command -> {
            Optional<IdempotencyKey> key = IdempotencyKey.of(routed);
            return beforeSending(key, gateway.typedMachine(routed.query(MACHINE)))
                    .thenCompose(machine -> beforeSending(key, machine.command(command))
                            .thenCompose(addressed -> reply(routed, machine, key, addressed))
                            .thenCompose(applied -> response(machine, command, true, applied)));
        });
    }

    /** A failure says nothing about an earlier request with the same key. */
    private static <T> CompletionStage<T> beforeSending(Optional<IdempotencyKey> key, CompletionStage<T> step) {
        return step.exceptionally(failure -> {
            throw key.isPresent() ? HttpProblem.of(failure).repeatable() : HttpProblem.of(failure);
        });
    }

    private CompletionStage<Applied> reply(
            RoutedRequest routed, JsonClient machine, Optional<IdempotencyKey> key, byte[] addressed) {
        CompletionStage<Applied> sent = gateway.submit(key, addressed);
        CompletableFuture<Applied> reply = machine.replyTo(sent, key.isPresent());
        sent.thenAccept(first -> StashReply.in(first.reply()).ifPresent(stashed -> await(routed, reply)));
        return gateway.offClientThread(reply);
    }

    /** Only now is it known that the request waits. To end the reply early takes the command from the stash. */
    private void await(RoutedRequest routed, CompletableFuture<Applied> reply) {
        try {
            waiting.keep(routed.request(), () -> reply);
            ConnectionStage.readerGone(routed.request())
                    .thenRun(() -> reply.completeExceptionally(withdrawn("the client has closed the connection")));
        } catch (HttpProblem full) {
            reply.completeExceptionally(withdrawn(full.getMessage()));
        }
    }

    private static HttpProblem withdrawn(String why) {
        return HttpProblem.of(
                ProblemType.OUTCOME_UNKNOWN,
                "the command is taken from the stash, unless the machine has just answered it, because " + why);
    }

    private CompletionStage<HttpResponse> query(RoutedRequest routed) {
        return request(routed).thenCompose(query -> {
            Freshness freshness = KeyValueRoutes.freshness(routed);
            if (!WaitingRequests.wait(routed).isZero()) {
                return await(routed, query);
            }
            JsonClient machine = gateway.machine(routed.query(MACHINE));
            return gateway.offClientThread(machine.read(query, freshness))
                    .thenCompose(applied -> response(machine, query, false, applied));
        });
    }

    /** @param isEarly whether it has come before its wait was over, which shows that the condition holds */
    private record Awaited(Applied applied, boolean isEarly) {}

    private CompletionStage<HttpResponse> await(RoutedRequest routed, byte[] query) {
        if (routed.query("consistency")
                .filter(word -> !word.equals("linearizable"))
                .isPresent()) {
            throw HttpProblem.badRequest("wait is for consistency=linearizable");
        }
        return gateway.typedMachine(routed.query(MACHINE))
                .thenCompose(machine -> waiting.handle(
                                routed, limit -> limit.until(Awaited::isEarly, wait -> await(machine, query, wait)))
                        .thenCompose(awaited -> response(machine, query, false, awaited.applied())));
    }

    private CompletionStage<Awaited> await(JsonClient machine, byte[] query, Duration wait) {
        long early = System.nanoTime() + wait.minus(MARGIN).toNanos();
        return gateway.offClientThread(machine.await(query, wait))
                .thenApply(applied -> new Awaited(applied, System.nanoTime() - early < 0));
    }

    private static CompletionStage<HttpResponse> response(
            JsonClient machine, byte[] request, boolean isCommand, Applied applied) {
        return machine.answer(request, isCommand, applied).thenApply(answer -> Responses.json(answer.json()));
    }
}
