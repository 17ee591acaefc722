package io.balsa.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.coordination.LargePages;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.model.Scope;
import io.balsa.show.ChangeLine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * The route for all keys that begin with a prefix: a list of them, and their changes. A client lists the keys once and
 * then asks for the changes after the index of that answer.
 */
@InternalApi
public record PrefixRoutes(Gateway gateway, WaitingRequests waiting) {
    static final String PATH = "/api/v1/kv";
    static final String GENERATION = "generation";

    static final String PREFIX = "prefix";
    static final String LIMIT = "limit";
    static final String MAX_VALUE_BYTES = "maxValueBytes";
    static final String LIST_AGAIN = "; list the keys again without after=, and continue from the index of that answer";

    public List<Route> routes() {
        return List.of(Route.get(Scope.SET, PATH, this::keys)
                .withParameters(PREFIX, LIMIT, MAX_VALUE_BYTES, PageToken.NEXT, "after", GENERATION, "wait"));
    }

    private CompletionStage<HttpResponse> keys(RoutedRequest routed) {
        long generation = generation(routed);
        return WaitingRequests.after(routed).isPresent() ? changes(routed, generation) : list(routed);
    }

    private CompletionStage<HttpResponse> list(RoutedRequest routed) {
        return LargePages.WHOLE
                .ask(listing(routed), bytes -> gateway.read(bytes, Consistency.LINEARIZABLE))
                .thenApply(applied -> page(applied.index(), KvReplies.decoded(KvReplies.answer(applied)::listing)));
    }

    static KvQuery.ScanWithExpiry listing(RoutedRequest routed) {
        KvQuery.Scan scan = new KvQuery.Scan(prefix(routed), PageToken.read(routed), limit(routed));
        long maxValueBytes = routed.number(MAX_VALUE_BYTES, 0).orElse(Long.MAX_VALUE);
        return new KvQuery.ScanWithExpiry(scan, (int) Math.min(maxValueBytes, KvQuery.ScanWithExpiry.WHOLE));
    }

    static HttpResponse page(Object index, KvReply.Listing page) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("index", index);
        json.put("entries", page.pairs().stream().map(ChangeLine::fields).toList());
        json.put(PageToken.NEXT, page.next().map(PageToken::of).orElse(null));
        json.put("knowsExpiries", page.knowsExpiries());
        return Responses.json(json);
    }

    static void refuseOptionsOfLists(RoutedRequest routed) {
        if (routed.query(PageToken.NEXT).isPresent()) {
            throw HttpProblem.badRequest(
                    "next is for a list of keys; for more changes, send the index of the last answer as after");
        }
        if (routed.query(MAX_VALUE_BYTES).isPresent()) {
            throw HttpProblem.badRequest("maxValueBytes is for a list of keys; changes have whole values");
        }
    }

    private CompletionStage<HttpResponse> changes(RoutedRequest routed, long generation) {
        refuseOptionsOfLists(routed);
        long after = WaitingRequests.after(routed).orElseThrow();
        KvQuery.Changes query = new KvQuery.Changes(prefix(routed), true, after, limit(routed));
        return awaitChanges(gateway, waiting, routed, new KvQuery.ChangesInGeneration(query, generation))
                .thenApply(applied -> response(after, generation, applied));
    }

    /** Asks until there are changes, or the client has waited long enough. */
    static CompletionStage<Applied> awaitChanges(
            Gateway gateway, WaitingRequests waiting, RoutedRequest routed, KvQuery.ChangesInGeneration asked) {
        return waiting.handle(
                routed,
                limit -> limit.until(
                        PrefixRoutes::isNews, wait -> gateway.await(CoordinationMachines.KEYS, asked.encode(), wait)));
    }

    /** Returns the generation that the index in {@code after} is from. */
    static long generation(RoutedRequest routed) {
        OptionalLong generation = routed.number(GENERATION, 0);
        if (generation.isPresent() && WaitingRequests.after(routed).isEmpty()) {
            throw HttpProblem.badRequest("generation needs after=, the index that it belongs to");
        }
        return generation.orElse(KvQuery.ChangesInGeneration.ANY);
    }

    /** Returns whether an answer to a query for changes has any, or cannot have all of them. */
    private static boolean isNews(Applied applied) {
        KvReply.Changes changes = KvReplies.decoded(KvReplies.answer(applied)::changes);
        return changes.gap() || !changes.changes().isEmpty();
    }

    private static HttpResponse response(long after, long generation, Applied applied) {
        KvReply.Changes changes = KvReplies.decoded(KvReplies.answer(applied)::changes);
        if (generation != KvQuery.ChangesInGeneration.ANY && generation != changes.generation()) {
            throw HttpProblem.of(
                    ProblemType.OUT_OF_RANGE,
                    "the cluster was restored or recovered, and has generation " + changes.generation() + " instead of "
                            + generation + LIST_AGAIN);
        }
        if (changes.gap()) {
            String why = after > applied.index()
                    ? "the cluster has not reached index " + after + ", so it may have been restored or set up anew"
                    : "the cluster no longer has all changes after " + after;
            throw HttpProblem.of(ProblemType.OUT_OF_RANGE, why + LIST_AGAIN);
        }
        return changed(changes.next(), changes.changes());
    }

    static HttpResponse changed(Object index, List<KvReply.Change> changes) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("index", index);
        json.put(
                "changes",
                changes.stream().map(change -> ChangeLine.of(change).json()).toList());
        return Responses.json(json);
    }

    static byte[] prefix(RoutedRequest routed) {
        return routed.text(PREFIX).orElse("").getBytes(UTF_8);
    }

    static int limit(RoutedRequest routed) {
        return routed.integer(LIMIT, KvQuery.Scan.MAX_PAIRS);
    }
}
