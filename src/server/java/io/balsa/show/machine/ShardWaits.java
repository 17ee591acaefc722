package io.balsa.show.machine;

import io.balsa.InternalApi;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Waits until any shard of a set has news. A query that waits cannot be taken back, so those in the other shards stay
 * open, and the next wait for the same subject uses them again. Thread-safe.
 */
@InternalApi
public final class ShardWaits {
    /** The queries outlast several waits, so that these cost nothing while no shard has news. */
    private static final Duration SHORTEST_QUERY = Duration.ofMinutes(1);

    /** The earliest position after which a query waits. */
    private final Map<Subject, Long> open = new HashMap<>();

    private final Map<String, CompletableFuture<Boolean>> nextEnds = new HashMap<>();

    private record Subject(String name, int shard) {}

    /** The shards of a set. */
    interface Source<T> {
        /** Asks all shards for their news, and does not wait. */
        CompletionStage<List<T>> read();

        /** Sends a query to one shard, which answers when it has news or the time is over. */
        CompletionStage<?> await(int shard, Duration wait);
    }

    /**
     * Returns the news as soon as there are any. Returns none when the time is over, and perhaps earlier. Without a
     * time, it always asks all shards.
     *
     * @param subject equal for sources that differ only in their positions
     * @param positions after which each shard's news begin
     */
    <T> CompletionStage<List<T>> next(String subject, List<Long> positions, Duration wait, Source<T> source) {
        CompletionStage<List<T>> none = CompletableFuture.completedFuture(List.of());
        CompletionStage<List<T>> first = !wait.isZero() && isQuiet(subject, positions) ? none : source.read();
        return first.thenCompose(found -> !found.isEmpty() || wait.isZero()
                ? first
                : any(subject, positions, wait, source).thenCompose(hasEnded -> hasEnded ? source.read() : none));
    }

    /** Returns whether each shard still keeps a query for just this position. */
    private synchronized boolean isQuiet(String subject, List<Long> positions) {
        return IntStream.range(0, positions.size())
                .allMatch(shard -> positions.get(shard).equals(open.get(new Subject(subject, shard))));
    }

    /** Completes with true when a query for the subject has ended, and with false when the time is over. */
    private CompletionStage<Boolean> any(String subject, List<Long> positions, Duration wait, Source<?> source) {
        CompletableFuture<Boolean> any = nextEndOf(subject).copy();
        Duration ofQuery = Collections.max(List.of(wait, SHORTEST_QUERY));
        for (int shard = 0; shard < positions.size(); shard++) {
            Subject own = new Subject(subject, shard);
            long after = positions.get(shard);
            if (enter(own, after)) {
                source.await(shard, ofQuery)
                        .handle((news, failure) -> leave(own, after).complete(true));
            }
        }
        return TimerThread.completeAfter(any, false, wait);
    }

    private synchronized CompletableFuture<Boolean> nextEndOf(String subject) {
        return nextEnds.computeIfAbsent(subject, first -> new CompletableFuture<>());
    }

    /** Returns whether a new query is needed. An open one after a later position would miss the news in between. */
    private synchronized boolean enter(Subject subject, long after) {
        boolean isNeeded = !open.containsKey(subject) || open.get(subject) > after;
        open.merge(subject, after, Math::min);
        return isNeeded;
    }

    /** Returns the stage of those that wait for the subject. */
    private synchronized CompletableFuture<Boolean> leave(Subject subject, long after) {
        open.remove(subject, after);
        return Objects.requireNonNullElseGet(nextEnds.remove(subject.name()), CompletableFuture::new);
    }
}
