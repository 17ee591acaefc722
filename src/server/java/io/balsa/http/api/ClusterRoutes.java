package io.balsa.http.api;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.model.Scope;
import io.balsa.protocol.reply.AdminReply.LogPage;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.ClusterView;
import io.balsa.show.EffectiveConfig;
import io.balsa.show.EntryLine;
import io.balsa.show.FollowerTable;
import io.balsa.show.Json;
import io.balsa.show.LogListing;
import io.balsa.show.MemberList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Routes that show the cluster: members, leader, replication, log and configuration. The answers have the same fields
 * as those of {@code client.sh -o json}.
 */
@InternalApi
public final class ClusterRoutes {
    private static final long DEFAULT_ENTRIES = 100;
    private static final long MAX_ENTRIES = 1000;

    private final Gateway gateway;
    private final Config config;

    /**
     * @param config the whole configuration of this node
     */
    public ClusterRoutes(Gateway gateway, Config config) {
        this.gateway = gateway;
        this.config = config;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(Scope.GROUP, "/api/v1/status", this::status),
                Route.get(Scope.GROUP, "/api/v1/members", this::members),
                Route.get(Scope.GROUP, "/api/v1/replication", this::replication),
                Route.get(Scope.GROUP, "/api/v1/log", this::log).withParameters("node", "from", "limit"),
                Route.get(Scope.NODE, "/api/v1/config", this::config),
                Route.get(Scope.NODE, "/api/v1/openapi.json", this::describe).withoutAuthentication());
    }

    private CompletionStage<HttpResponse> status(RoutedRequest routed) {
        return gateway.view().thenApply(view -> Responses.json(view.toAnswer().json()));
    }

    private CompletionStage<HttpResponse> members(RoutedRequest routed) {
        return gateway.view()
                .thenApply(view -> Responses.json(MemberList.of(view).json()));
    }

    private CompletionStage<HttpResponse> replication(RoutedRequest routed) {
        return gateway.view().thenApply(view -> {
            Status leader = view.leading().orElseThrow(noLeader(view));
            return Responses.json(FollowerTable.of(leader).json());
        });
    }

    static Supplier<HttpProblem> noLeader(ClusterView view) {
        return () -> HttpProblem.unavailable(view.whyNoLeader());
    }

    /** Returns one page of a log: the newest entries, or those from an index on. */
    private CompletionStage<HttpResponse> log(RoutedRequest routed) {
        long limit = Math.min(MAX_ENTRIES, routed.number("limit", 1).orElse(DEFAULT_ENTRIES));
        long from = routed.number("from", 1).orElse(0);
        return gateway.view().thenCompose(view -> {
            ClusterView.Node source = source(view, routed.query("node"));
            long last = source.status().orElseThrow().last().index();
            long first = from == 0 ? Math.max(1, last - limit + 1) : from;
            return gateway.ask(nodes ->
                            nodes.log(source.address(), first, first + Math.min(limit - 1, Long.MAX_VALUE - first)))
                    .thenApply(page -> Responses.json(json(source.id(), requireKept(page, from, limit), false)));
        });
    }

    /** Returns the page, unless a snapshot has replaced all entries that the request named. */
    private static LogPage requireKept(LogPage page, long from, long limit) {
        if (from > 0 && page.firstIndex() - from >= limit) {
            throw HttpProblem.of(
                    ProblemType.OUT_OF_RANGE,
                    "a snapshot has replaced the " + limit + " entries from " + from + " on; the log begins at "
                            + page.firstIndex());
        }
        return page;
    }

    static Map<String, ?> json(String node, LogPage page, boolean newestFirst) {
        List<Map<String, Object>> entries = new ArrayList<>();
        EntryLine.of(page.entries(), page.commitIndex()).forEach(line -> entries.add(line.fields()));
        if (newestFirst) {
            Collections.reverse(entries);
        }
        Map<String, Object> json = Json.fields(new LogListing.Extent(node, page));
        json.put("entries", entries);
        return json;
    }

    /** Returns the named member; by default the leader, or without one the member with the most complete log. */
    static ClusterView.Node source(ClusterView view, Optional<String> wanted) {
        return wanted.map(id -> answering(view, id))
                .or(view::logSource)
                .orElseThrow(() -> HttpProblem.unavailable("no member answers"));
    }

    /**
     * Returns the member with this id.
     *
     * @throws HttpProblem when there is none, or it does not answer
     */
    static ClusterView.Node answering(ClusterView view, String id) {
        ClusterView.Node node = view.nodes().get(id);
        if (node == null) {
            throw HttpProblem.of(ProblemType.NO_SUCH_MEMBER, id + " is not a member");
        } else if (node.status().isEmpty()) {
            throw HttpProblem.unavailable(id + " does not answer");
        }
        return node;
    }

    private CompletionStage<HttpResponse> config(RoutedRequest routed) {
        return CompletableFuture.completedFuture(Responses.json(EffectiveConfig.json(config)));
    }

    private CompletionStage<HttpResponse> describe(RoutedRequest routed) {
        return CompletableFuture.completedFuture(
                Responses.bytes(Responses.OK, ContentTypes.APPLICATION_JSON, ApiDescription.served()));
    }
}
