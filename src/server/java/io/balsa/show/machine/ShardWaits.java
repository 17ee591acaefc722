package io.balsa.show.machine;

import io.balsa.InternalApi;
import io.balsa.threads.TimerThread;
import io.balsa.typed.protocol.Bookmark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Waits until any shard of a set has news. A query that waits cannot be taken back, so those in the other shards stay
 * open, and the next wait for the same subject uses them again. While there is no news, a subject costs each shard one
 * query a minute. Thread-safe.
 */
@InternalApi
public final class ShardWaits {
    private static final Duration SHORTEST_QUERY = Duration.ofMinutes(1);

    /** Has only subjects with a query that waits. */
    private final Map<String, Open> subjects = new HashMap<>();

    /** The queries of one subject. */
    private static final class Open {
        /** The earliest bookmark after which a query waits, by shard. */
        private final Map<Integer, Bookmark> after = new HashMap<>();

        /** Completes when the next query ends, with true if the shards must be read. */
        private CompletableFuture<Boolean> nextEnd = new CompletableFuture<>();
    }

    /** The shards of a set. */
    interface Source<T> {
        /** Asks all shards for their news, and does not wait. */
        CompletionStage<List<T>> read();

        /** Asks one shard, which answers when it has news or the time is over. */
        CompletionStage<List<T>> await(int shard, Duration wait);
    }

    /**
     * Returns the news as soon as there are any. Returns none when the time is over, and perhaps earlier. Only a call
     * without a time is certain to ask all shards, and so to fail if one of them is down.
     *
     * @param subject equal for sources that differ only in their bookmarks
     * @param after where each shard's news begin
     */
    <T> CompletionStage<List<T>> next(String subject, List<Bookmark> after, Duration wait, Source<T> source) {
        CompletionStage<List<T>> none = CompletableFuture.completedFuture(List.of());
        CompletionStage<List<T>> first = !wait.isZero() && isWaiting(subject, after) ? none : source.read();
        return first.thenCompose(found -> !found.isEmpty() || wait.isZero()
                ? first
                : any(subject, after, wait, source).thenCompose(mustRead -> mustRead ? source.read() : none));
    }

    /** Does the same for a caller that waits only once. It asks all shards before it returns none. */
    static <T> CompletionStage<List<T>> once(List<Bookmark> after, Duration wait, Source<T> source) {
        return new ShardWaits()
                .next("", after, wait, source)
                .thenCompose(found ->
                        found.isEmpty() && !wait.isZero() ? source.read() : CompletableFuture.completedFuture(found));
    }

    /** Returns whether queries are open, and all for these bookmarks. A new one finds the news of any other shard. */
    private synchronized boolean isWaiting(String subject, List<Bookmark> after) {
        return subjects.containsKey(subject)
                && subjects.get(subject).after.entrySet().stream()
                        .allMatch(open -> open.getValue().equals(after.get(open.getKey())));
    }

    /** Completes with true when a query for the subject has found news or has failed. */
    private CompletionStage<Boolean> any(String subject, List<Bookmark> after, Duration wait, Source<?> source) {
        List<Integer> unasked = new ArrayList<>();
        CompletableFuture<Boolean> any = enter(subject, after, unasked);
        Duration ofQuery = Collections.max(List.of(wait, SHORTEST_QUERY));
        for (int shard : unasked) {
            source.await(shard, ofQuery)
                    .handle((news, failure) ->
                            leave(subject, shard, after.get(shard)).complete(failure != null || !news.isEmpty()));
        }
        return TimerThread.completeAfter(any, false, wait);
    }

    /** Adds the shards that need a new query. An open one after a later position would miss the news in between. */
    private synchronized CompletableFuture<Boolean> enter(String subject, List<Bookmark> after, List<Integer> unasked) {
        Open open = subjects.computeIfAbsent(subject, first -> new Open());
        for (int shard = 0; shard < after.size(); shard++) {
            Bookmark known = open.after.get(shard);
            if (known == null || known.position() > after.get(shard).position()) {
                open.after.put(shard, after.get(shard));
                unasked.add(shard);
            }
        }
        return open.nextEnd.copy();
    }

    /** Returns the stage of those that wait for the subject. */
    private synchronized CompletableFuture<Boolean> leave(String subject, int shard, Bookmark after) {
        Open open = Objects.requireNonNullElseGet(subjects.get(subject), Open::new);
        open.after.remove(shard, after);
        if (open.after.isEmpty()) {
            subjects.remove(subject);
        }
        CompletableFuture<Boolean> ended = open.nextEnd;
        open.nextEnd = new CompletableFuture<>();
        return ended;
    }
}
