package io.balsa.http.api;

import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.IdempotencyKey;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.model.Scope;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.show.machine.SetSession;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Routes that open, renew and close the sessions of a group, or those of a set. A command in a session is applied once,
 * however often it is sent.
 */
@InternalApi
public record SessionRoutes(PerShard<Gateway> groups) {
    /** The shortest time to live of a session: a shorter one could end between two renewals. */
    private static final Duration SHORTEST = Duration.ofSeconds(1);

    private static final String SESSIONS = "/api/v1/sessions";

    public List<Route> routes() {
        return List.of(
                Route.post(Scope.GROUP, SESSIONS, this::open).withParameters("ttl"),
                Route.put(Scope.GROUP, SESSIONS + "/{session}", routed -> inAll(routed, Gateway::renewSession))
                        .withHeaders(IdempotencyKey.HEADER),
                Route.delete(Scope.GROUP, SESSIONS + "/{session}", routed -> inAll(routed, Gateway::closeSession))
                        .withHeaders(IdempotencyKey.HEADER));
    }

    private CompletionStage<HttpResponse> open(RoutedRequest routed) {
        Optional<Duration> ttl = routed.query("ttl").map(text -> RoutedRequest.duration("ttl", text));
        if (ttl.isEmpty()) {
            return groups.openAll(Gateway::openSession, Gateway::closeSession)
                    .thenApply(ids -> Responses.json(Responses.CREATED, Map.of("session", name(ids))));
        }
        if (ttl.get().compareTo(SHORTEST) < 0) {
            throw HttpProblem.badRequest("ttl must be at least " + SHORTEST.toSeconds() + "s");
        }
        return groups.openAll(
                        group -> group.openSession(ttl.get()), (group, opened) -> group.closeSession(opened.session()))
                .thenApply(opened -> Responses.json(Responses.CREATED, fields(opened)));
    }

    private Object name(List<Long> ids) {
        return groups.set().isPresent() ? new SetSession(ids).toString() : ids.get(0);
    }

    private Map<String, Object> fields(List<SessionOpened> opened) {
        Duration ttl = Duration.ofMillis(opened.stream()
                .mapToLong(one -> one.expireAfterMillis().orElseThrow())
                .min()
                .orElseThrow());
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("session", name(opened.stream().map(SessionOpened::session).toList()));
        json.put("ttlMs", ttl.toMillis());
        json.put("safeMs", groups.get(0).certain(ttl).toMillis());
        return json;
    }

    private CompletionStage<HttpResponse> inAll(
            RoutedRequest routed, BiFunction<Gateway, Long, CompletionStage<Void>> request) {
        List<Long> ids = ids(routed);
        return groups.askEach((shard, group) -> request.apply(group, ids.get(shard)))
                .thenApply(done -> Responses.json(Map.of("ok", true)));
    }

    /** Renewing and closing may be repeated anyway, so a key of the same session asks for nothing more. */
    private List<Long> ids(RoutedRequest routed) {
        String text = routed.word("session");
        List<Long> ids = groups.set().isPresent()
                ? SetSession.parse(text, groups.count()).ids()
                : List.of(RoutedRequest.number("the session", text, 1));
        RoutedRequest ofFirst = groups.set().isPresent() ? IdempotencyKey.inShard(routed, 0, groups.count()) : routed;
        if (IdempotencyKey.of(ofFirst)
                .filter(key -> key.session() != ids.get(0))
                .isPresent()) {
            throw HttpProblem.badRequest("the Idempotency-Key names another session than the path; leave it out");
        }
        return ids;
    }
}
