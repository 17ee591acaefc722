package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.client.PerShard;
import io.balsa.client.Timers;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.threads.Backoff;
import io.balsa.threads.Log;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Follows the changes in one group for a {@link Watch}. */
final class GroupWatch {
    private static final Log LOG = new Log(Watch.class);

    private static final Duration WAIT = Duration.ofSeconds(30);

    private static final Backoff PAUSE = Backoff.ofMillis(200, 1600);

    private static final int MOST = 1000;

    /** The index that asks for the present pairs instead of the changes after an index. */
    private static final long PRESENT = -1;

    private final Watch watch;
    private final KeyClient keys;
    private final Context.Group group;
    private final Watch.Range range;

    /** The pairs that the listener knows. After a gap, they show which keys were removed in the meantime. */
    private final Map<String, String> known = new HashMap<>();

    private long after = PRESENT;

    private long generation = KvQuery.ChangesInGeneration.ANY;

    /** The queries that have failed in a row. Only one is open at a time. */
    private int failures;

    /** Whether the log has a line about one of those failures. */
    private boolean logged;

    private boolean hasValues;

    private volatile Optional<ChangeFeeds.Wait> waiting = Optional.empty();

    GroupWatch(Watch watch, KeyClient keys, Context.Group group, Watch.Range range) {
        this.watch = watch;
        this.keys = keys;
        this.group = group;
        this.range = range;
    }

    /** Frees what the feeds keep for this watch, which has ended. */
    void stopWaiting() {
        waiting.ifPresent(ChangeFeeds.Wait::cancel);
    }

    /** Returns all present pairs, as they were at one moment. */
    CompletionStage<KvReply.Changes> readPresent() {
        return KeyClient.await(group, query(), Duration.ZERO)
                .thenApply(GroupWatch::decode)
                .thenCompose(page -> page.more() ? scanPresent() : CompletableFuture.completedFuture(page));
    }

    private CompletionStage<KvReply.Changes> scanPresent() {
        ConsistentScan scan = new ConsistentScan(
                PerShard.single(KeyClient.storeOf(group)), KeyClient.bytes(range.key()), ConsistentScan.Purpose.WATCH);
        return KeyClient.copy(scan)
                .thenApply(pairs -> {
                    ChangeFeeds.Place place = scan.places().get(0);
                    List<KvReply.Change> values = pairs.stream()
                            .map(pair -> new KvReply.Change(place.index(), pair.key(), Optional.of(pair.value())))
                            .toList();
                    return new KvReply.Changes(values, place.index(), true, false, place.generation());
                })
                .whenComplete((page, failure) -> {
                    if (scan.hasGivenUp()) {
                        LOG.warn("the watch of {} lacks current values: they change too fast", range.key());
                    }
                });
    }

    private static KvReply.Changes decode(Applied answer) {
        return Watch.changes(KeyClient.checked(answer));
    }

    private KvQuery.ChangesInGeneration query() {
        return new KvQuery.ChangesInGeneration(
                new KvQuery.Changes(KeyClient.bytes(range.key()), range.prefix(), after, MOST), generation);
    }

    void next() {
        if (watch.hasEnded()) {
            return;
        }
        // The present state is never taken from a shared query, whose answer could be older than what the listener
        // already knows.
        if (after == PRESENT) {
            handle(readPresent(), Function.identity());
        } else {
            handle(awaitChanges(), GroupWatch::decode);
        }
    }

    private <T> void handle(CompletionStage<T> asked, Function<T, KvReply.Changes> decode) {
        asked.whenComplete((answer, failure) -> {
            if (!watch.hasEnded()) {
                watch.inTurn(() -> onAnswer(() -> decode.apply(answer), failure));
            }
        });
    }

    /** A prefix has a watch in each shard of a set, so there all watches of this client wait together. */
    private CompletionStage<Applied> awaitChanges() {
        if (!range.prefix() || !keys.context().isOfSet()) {
            return keys.awaitTogether(group, query(), WAIT);
        }
        byte[] prefix = KeyClient.bytes(range.key());
        ChangeFeeds.Wait wait = keys.feedsOf(group).await(prefix, new ChangeFeeds.Place(after, generation));
        waiting = Optional.of(wait);
        if (watch.hasEnded()) {
            stopWaiting();
        }
        return wait.ended().thenCompose(known -> {
            after = known.place().index();
            return known.answer().isPresent()
                    ? CompletableFuture.completedFuture(known.answer().get())
                    : keys.awaitTogether(group, query(), Duration.ZERO);
        });
    }

    /** A watch that is behind a busy feed must catch up without a pause, in which the feed would move on. */
    private boolean hasCaughtUp(long before) {
        return after > before && waiting.filter(ChangeFeeds.Wait::isRefused).isPresent();
    }

    private void onAnswer(Supplier<KvReply.Changes> answer, Throwable failure) {
        try {
            if (failure != null) {
                throw Operation.unchecked(failure);
            }
            long before = after;
            boolean changed = deliver(answer.get());
            failures = 0;
            logged = false;
            if (changed || hasCaughtUp(before)) {
                next();
            } else {
                nextAfterPause(); // A leader with too many waiting queries answers at once.
            }
        } catch (RuntimeException problem) {
            onFailure(problem);
        }
    }

    private void onFailure(RuntimeException problem) {
        if (Operation.isFinal(problem)) {
            watch.fail(problem);
        } else if (!Operation.isOutage(problem) && !logged) { // the client logs a long outage
            logged = true;
            LOG.error("the watch of {} gets no changes, and keeps asking", range.key(), problem);
        }
        failures = Math.min(failures + 1, Short.MAX_VALUE);
        nextAfterPause();
    }

    /** Passes on the changes. Returns false when there are none. */
    boolean deliver(KvReply.Changes page) {
        if (page.gap() && page.more()) {
            after = PRESENT;
        } else if (page.gap()) {
            deliverState(page);
        } else {
            page.changes()
                    .forEach(change ->
                            report(KeyClient.text(change.key()), change.value().map(KeyClient::text), change.index()));
            goOnAfter(page);
        }
        return page.gap() || !page.changes().isEmpty();
    }

    private void goOnAfter(KvReply.Changes page) {
        after = page.next();
        generation = page.generation();
        if (!hasValues) {
            hasValues = true;
            watch.onCurrentValues();
        }
    }

    /** Passes on what the listener does not know of the state after a gap: new values, and keys without a value. */
    private void deliverState(KvReply.Changes page) {
        Set<String> gone = new HashSet<>(known.keySet());
        for (KvReply.Change change : page.changes()) {
            String key = KeyClient.text(change.key());
            gone.remove(key);
            reportIfNew(key, change.value().map(KeyClient::text), page.next());
        }
        gone.forEach(key -> report(key, Optional.empty(), page.next()));
        goOnAfter(page);
    }

    /** Reports a value that was read after a gap, unless the listener knows it. */
    private void reportIfNew(String key, Optional<String> value, long index) {
        if (!value.equals(Optional.ofNullable(known.get(key)))) {
            report(key, value, index);
        }
    }

    private void nextAfterPause() {
        Timers timers = keys.context().timers();
        timers.resume(PAUSE.after(failures, timers.nanos()), this::next);
    }

    private void report(String key, Optional<String> value, long index) {
        value.ifPresentOrElse(text -> known.put(key, text), () -> known.remove(key));
        watch.report(key, value, index);
    }
}
