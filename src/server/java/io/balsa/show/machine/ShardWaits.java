package io.balsa.show.machine;

import io.balsa.InternalApi;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/**
 * Waits until any shard of a set has news. A query that waits cannot be taken back, so those in the other shards stay
 * open, and the next wait for the same subject uses them again. Thread-safe.
 */
@InternalApi
public final class ShardWaits {
    private final Map<Subject, Open> open = new HashMap<>();

    private record Subject(String name, int shard) {}

    private record Open(long after, CompletableFuture<Boolean> ended) {}

    /**
     * Completes when one of the queries has ended, or the time is over. It does not fail.
     *
     * @param subject equal for queries that differ only in their position
     * @param positions after which each shard's news begin
     * @param query sends the waiting query to a shard
     */
    CompletionStage<?> any(String subject, List<Long> positions, Duration wait, IntFunction<CompletionStage<?>> query) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int shard = 0; shard < positions.size(); shard++) {
            Subject own = new Subject(subject, shard);
            Open fresh = new Open(positions.get(shard), new CompletableFuture<>());
            Open used = enter(own, fresh);
            if (used.equals(fresh)) {
                query.apply(shard).handle((news, failure) -> leave(own, fresh).complete(true));
            }
            all.add(used.ended());
        }
        return TimerThread.completeAfter(
                CompletableFuture.anyOf(all.toArray(CompletableFuture<?>[]::new)), false, wait);
    }

    /** A query after a later position would miss the news in between. */
    private synchronized Open enter(Subject subject, Open fresh) {
        return open.merge(subject, fresh, (known, next) -> known.after() <= next.after() ? known : next);
    }

    private synchronized CompletableFuture<Boolean> leave(Subject subject, Open ended) {
        open.remove(subject, ended);
        return ended.ended();
    }
}
