package io.balsa.http.api;

import io.balsa.InternalApi;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.kv.KvCommand;
import io.balsa.model.Scope;
import io.balsa.show.ClusterView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Short aliases of routes, for the address line of a browser. Some append to the log with GET, so they exist only with
 * {@code raft.http.courtesy}.
 *
 * @param keyValues whether the state machine is the built-in one, which can append a text
 */
@InternalApi
public record AliasRoutes(Gateway gateway, boolean keyValues) {
    private static final long MAX_ENTRIES = 1000;

    public List<Route> routes() {
        Stream<Route> appending = Stream.of(
                        Route.get(
                                        Scope.GROUP,
                                        "/req",
                                        routed -> append(routed, "age", "age=", "OK\n", ContentTypes.TEXT_PLAIN_UTF8))
                                .withParameters("age"),
                        Route.get(
                                        Scope.GROUP,
                                        "/commit",
                                        routed -> append(routed, "data", "", "true\n", ContentTypes.APPLICATION_JSON))
                                .withParameters("data"))
                .map(Route::forWriters)
                .map(route -> keyValues ? route : route.forOtherMachine());
        return Stream.concat(
                        appending,
                        Stream.of(
                                Route.get(Scope.GROUP, "/info", this::info),
                                Route.get(Scope.GROUP, "/logs", this::logs).withParameters("n")))
                .toList();
    }

    /** Appends a text to the log. Only for GET: a HEAD request, for example, must not add an entry. */
    private CompletionStage<HttpResponse> append(
            RoutedRequest routed, String parameter, String before, String answer, ContentType type) {
        String text = routed.query(parameter).filter(value -> !value.isEmpty()).orElse("");
        if (text.isEmpty() || !routed.request().method().value().equals("GET")) {
            throw HttpProblem.badRequest(
                    "only GET " + routed.request().getUri().path() + "?" + parameter + "=… appends");
        }
        byte[] command = new KvCommand.Append((before + text).getBytes(StandardCharsets.UTF_8)).encode();
        return gateway.submit(Optional.empty(), command).thenApply(applied -> {
            KvReplies.checked(applied.reply());
            return Responses.bytes(Responses.OK, type, answer.getBytes(StandardCharsets.UTF_8));
        });
    }

    private CompletionStage<HttpResponse> info(RoutedRequest routed) {
        return gateway.view().thenApply(view -> Responses.json(view.toAnswer().json()));
    }

    /** Returns the first n entries; with -n the last ones, newest first; without n the first ones up to the limit. */
    private CompletionStage<HttpResponse> logs(RoutedRequest routed) {
        long wanted = routed.number("n", -Integer.MAX_VALUE).orElse(0);
        long count = wanted == 0 ? MAX_ENTRIES : Math.min(MAX_ENTRIES, Math.abs(wanted));
        return gateway.view().thenCompose(view -> {
            ClusterView.Node source = ClusterRoutes.source(view, Optional.empty());
            return gateway.ask(nodes -> nodes.log(source.address(), 1, 1)).thenCompose(extent -> {
                long first = wanted < 0
                        ? Math.max(extent.firstIndex(), extent.lastIndex() - count + 1)
                        : extent.firstIndex();
                return gateway.ask(nodes -> nodes.log(source.address(), first, first + count - 1))
                        .thenApply(page -> Responses.json(ClusterRoutes.json(source.id(), page, wanted < 0)));
            });
        });
    }
}
