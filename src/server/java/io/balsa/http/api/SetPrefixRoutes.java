package io.balsa.http.api;

import io.balsa.Consistency;
import io.balsa.client.PerShard;
import io.balsa.coordination.LargePages;
import io.balsa.coordination.MergedScan;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.kv.KvQuery;
import io.balsa.model.Scope;
import io.balsa.show.machine.SetChanges;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Does for a set what {@link PrefixRoutes} does for a group. Its {@code index} is a position of {@link SetChanges}. */
record SetPrefixRoutes(PerShard<Gateway> shards, WaitingRequests waiting, PerShard<SetChanges.Shard> changes) {
    SetPrefixRoutes(PerShard<Gateway> shards, WaitingRequests waiting) {
        this(shards, waiting, shards.map(shard -> new SetChanges.Shard(shard::awaitKeys)));
    }

    Route route() {
        return Route.get(
                        Scope.SET,
                        PrefixRoutes.PATH,
                        routed -> routed.query("after")
                                .map(position -> changes(routed, position))
                                .orElseGet(() -> list(routed)))
                .withParameters(
                        PrefixRoutes.PREFIX,
                        PrefixRoutes.LIMIT,
                        PrefixRoutes.MAX_VALUE_BYTES,
                        PageToken.NEXT,
                        "after",
                        "wait");
    }

    /** The position is read first, so that no change after it can be missing from the page. */
    private CompletionStage<HttpResponse> list(RoutedRequest routed) {
        WaitingRequests.after(routed); // refuses a wait
        KvQuery.ScanWithExpiry query = PrefixRoutes.listing(routed);
        LargePages size = LargePages.among(shards.ofPrefix(query.scan().prefix()));
        MergedScan scan = new MergedScan(
                shards.map(shard -> part -> size.ask(
                                new KvQuery.ScanWithExpiry(part, query.maxValueBytes()),
                                asked -> shard.read(asked, Consistency.LINEARIZABLE))
                        .thenApply(applied -> KvReplies.decoded(KvReplies.answer(applied)::listing))),
                query.scan());
        return changesOf(routed)
                .position()
                .thenCompose(position -> scan.next().thenApply(page -> PrefixRoutes.page(position, page)));
    }

    private CompletionStage<HttpResponse> changes(RoutedRequest routed, String position) {
        PrefixRoutes.refuseOptionsOfLists(routed);
        int most = Math.min(PrefixRoutes.limit(routed), KvQuery.Scan.MAX_PAIRS);
        return waiting.handle(routed, limit -> {
                    SetChanges.Poll poll = changesOf(routed).poll(position, most);
                    boolean mayWait = !WaitingRequests.wait(routed).isZero();
                    return limit.until(SetChanges.Page::isNews, wait -> mayWait ? poll.next(wait) : poll.now())
                            .whenComplete((page, failure) -> poll.close());
                })
                .thenApply(page -> {
                    if (page.gap()) {
                        throw HttpProblem.of(
                                ProblemType.OUT_OF_RANGE,
                                "a shard no longer has all changes after this position" + PrefixRoutes.LIST_AGAIN);
                    }
                    return PrefixRoutes.changed(page.position(), page.changes());
                });
    }

    private SetChanges changesOf(RoutedRequest routed) {
        return new SetChanges(changes, PrefixRoutes.prefix(routed));
    }
}
