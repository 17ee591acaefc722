package io.balsa.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.coordination.Decoding;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.IdempotencyKey;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockState;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.Json;
import io.balsa.show.LockList;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Routes for locks, semaphores and elections. They are one thing: a name with permits. Its holders show a value, such
 * as the address of an elected leader.
 */
@InternalApi
public record LockRoutes(Gateway gateway, WaitingRequests waiting) {
    private static final String LOCKS = "/api/v1/locks";
    private static final String LOCK = LOCKS + "/{name}";

    public List<Route> routes() {
        List<Route> ofClients = List.of(
                listOf(PerShard.single(gateway)),
                Route.get(Scope.GROUP, LOCK, this::show).withParameters("after", "wait"),
                Route.put(Scope.GROUP, LOCK, this::acquire)
                        .withParameters("wait", "permits", "limit")
                        .withHeaders(IdempotencyKey.HEADER)
                        .withBody(),
                Route.delete(Scope.GROUP, LOCK, this::release).withHeaders(IdempotencyKey.HEADER));
        return Stream.concat(ofClients.stream(), new HolderRoutes(gateway).routes().stream())
                .toList();
    }

    /** Returns the route that lists the locks of these groups. */
    static Route listOf(PerShard<Gateway> groups) {
        return Route.get(Scope.SET, LOCKS, routed -> list(groups, routed))
                .withParameters("prefix", "limit", PageToken.NEXT);
    }

    private static CompletionStage<HttpResponse> list(PerShard<Gateway> groups, RoutedRequest routed) {
        String prefix = routed.text("prefix").orElse("");
        Optional<String> after = PageToken.read(routed).map(last -> new String(last, UTF_8));
        int limit = routed.integer("limit", LockQuery.Find.MAX_STATES);
        LockQuery query = HttpProblem.checked(() -> new LockQuery.Find(prefix, after, limit));
        return groups.askAll(group -> group.query(CoordinationMachines.LOCKS, query.encode(), Consistency.LINEARIZABLE)
                        .thenApply(answer -> decoded(() -> LockState.Page.decode(answer))))
                .thenApply(pages -> {
                    LockState.Page page = LockState.Page.merge(pages, Math.min(limit, LockQuery.Find.MAX_STATES));
                    Map<String, Object> json =
                            Json.fields(LockList.of(page.states()).json());
                    json.put(PageToken.NEXT, page.next().map(PageToken::of).orElse(null));
                    return Responses.json(json);
                });
    }

    private CompletionStage<HttpResponse> show(RoutedRequest routed) {
        long known = WaitingRequests.after(routed).orElse(0);
        LockQuery query = HttpProblem.checked(() -> new LockQuery.Get(routed.word("name"), known));
        return waiting.handle(routed, limit -> limit.until(state -> state.fence() != known, wait -> state(query, wait)))
                .thenApply(state -> Responses.json(LockList.fields(state)));
    }

    private CompletionStage<LockState> state(LockQuery query, Duration wait) {
        return gateway.await(CoordinationMachines.LOCKS, query.encode(), wait)
                .thenApply((Applied applied) -> decoded(() -> LockState.decode(applied.reply())));
    }

    private CompletionStage<HttpResponse> acquire(RoutedRequest routed) {
        LockClaim claim = claim(routed);
        int limit = routed.integer("limit", 1);
        int permits = routed.integer("permits", 1);
        boolean waits = !WaitingRequests.wait(routed).isZero();
        return routed.body()
                .thenCompose(value -> {
                    LockCommand command = HttpProblem.checked(() -> new LockCommand.Acquire(
                            claim.name(), claim.owner(), limit, permits, waits, requireText(value)));
                    return waiting.handle(routed, waitLimit -> claim.acquire(command, waitLimit));
                })
                .thenApply(fence -> Responses.json(new Acquired(true, fence)))
                .exceptionally(failure -> {
                    throw HttpProblem.of(failure).repeatable();
                });
    }

    private record Acquired(boolean ok, long fence) {}

    private CompletionStage<HttpResponse> release(RoutedRequest routed) {
        return claim(routed).release().thenApply(released -> Responses.json(Map.of("ok", true)));
    }

    private LockClaim claim(RoutedRequest routed) {
        IdempotencyKey key = IdempotencyKey.of(routed)
                .orElseThrow(() -> HttpProblem.badRequest(
                        "a lock needs the header Idempotency-Key: SESSION:SEQUENCE, the same to acquire and to release"
                                + " it; POST /api/v1/sessions?ttl=10s opens a session"));
        return HttpProblem.checked(() -> new LockClaim(gateway, key, routed.word("name")));
    }

    /** Refuses a value that is no text, because people read it. */
    private static byte[] requireText(byte[] value) {
        if (Answer.isBinary(value)) {
            throw HttpProblem.badRequest("the body must be a text in UTF-8 that says who holds the lock");
        }
        return value;
    }

    /** Decodes an answer of the lock machine. */
    static <T> T decoded(Decoding<T> decoding) {
        return Decoding.orThrow(
                decoding,
                invalid -> new IllegalStateException("the lock machine has given an unknown answer", invalid));
    }
}
