package io.balsa.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Consistency;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.model.Scope;
import io.balsa.protocol.SessionList;
import io.balsa.show.Json;
import io.balsa.show.SessionTable;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Routes with which an administrator sees who holds what, and breaks a lock. With an id from the list, the route that
 * closes a session ends that of any client.
 */
record HolderRoutes(Gateway gateway) {
    List<Route> routes() {
        return List.of(
                Route.get(Scope.SET, "/api/v1/sessions", this::list)
                        .withParameters("limit", PageToken.NEXT, "lock", "session", "skip")
                        .forAdministrators(),
                Route.delete(Scope.GROUP, "/api/v1/locks/{name}/holders", this::breakLock)
                        .withParameters("fence")
                        .forAdministrators());
    }

    private CompletionStage<HttpResponse> list(RoutedRequest routed) {
        OptionalLong session = routed.number("session", 1);
        if (session.isPresent()) {
            return show(session.getAsLong(), routed);
        }
        if (routed.query("skip").isPresent()) {
            throw HttpProblem.badRequest("skip is for the holdings of one session; add session=ID");
        }
        SessionList.Query query = new SessionList.Query(
                routed.number(PageToken.NEXT, 1).orElse(0),
                routed.text("lock").orElse("").getBytes(UTF_8));
        int limit = routed.integer("limit", Integer.MAX_VALUE);
        return page(query).thenApply(whole -> {
            SessionList page = whole.sessions().size() > limit
                    ? new SessionList(whole.sessions().subList(0, limit), true)
                    : whole;
            Map<String, Object> json =
                    Json.fields(SessionTable.of(page.sessions()).json());
            json.put(
                    PageToken.NEXT,
                    page.next(query).map(next -> Long.toString(next.after())).orElse(null));
            return Responses.json(json);
        });
    }

    private CompletionStage<HttpResponse> show(long session, RoutedRequest routed) {
        if (routed.query("lock").isPresent() || routed.query(PageToken.NEXT).isPresent()) {
            throw HttpProblem.badRequest("session names one session; leave out lock and next");
        }
        return page(new SessionList.Query(
                        session - 1, new byte[0], routed.number("skip", 0).orElse(0)))
                .thenApply(page -> page.sessions().stream()
                        .filter(row -> row.id() == session)
                        .toList())
                .thenApply(rows -> Responses.json(SessionTable.of(rows).json()));
    }

    private CompletionStage<HttpResponse> breakLock(RoutedRequest routed) {
        String name = routed.word("name");
        OptionalLong fence = routed.number("fence", 1);
        return all(new SessionList.Query(0, name.getBytes(UTF_8))).thenCompose(all -> {
            List<SessionList.Row> holders = all.stream()
                    .filter(holder -> fence.isEmpty() || holder.hasFence(fence.getAsLong()))
                    .toList();
            if (holders.isEmpty()) {
                throw HttpProblem.of(
                        ProblemType.NOT_HELD, name + " has no such holder; GET /api/v1/locks shows the holders");
            }
            return close(holders)
                    .thenApply(closed -> Responses.json(SessionTable.of(holders).json()));
        });
    }

    /** The failure for one of several sessions says nothing about the others. */
    private CompletionStage<Void> close(List<SessionList.Row> sessions) {
        CompletableFuture<Void> all = CompletableFuture.allOf(sessions.stream()
                .map(session -> gateway.closeSession(session.id()).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
        return sessions.size() == 1
                ? all
                : all.exceptionally(failure -> {
                    throw HttpProblem.of(
                            ProblemType.OUTCOME_UNKNOWN,
                            HttpProblem.of(failure).getMessage() + "; some of the holders may have lost the lock");
                });
    }

    private CompletionStage<List<SessionList.Row>> all(SessionList.Query query) {
        return page(query)
                .thenCompose(page -> page.next(query)
                        .map(this::all)
                        .orElseGet(() -> CompletableFuture.completedFuture(List.of()))
                        .thenApply(rest -> Stream.concat(page.sessions().stream(), rest.stream())
                                .toList()));
    }

    private CompletionStage<SessionList> page(SessionList.Query query) {
        return gateway.read(query.encode(), Consistency.LINEARIZABLE)
                .thenApply(answer -> SessionList.decode(answer.reply()));
    }
}
