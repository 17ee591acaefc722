package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.client.Timers;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.threads.Backoff;
import io.balsa.threads.Log;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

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

    /**
     * The parts of a state that did not fit into one answer: the key before the first one of each part, and the index
     * at which it was read. The part has all changes of its keys up to that index.
     */
    private NavigableMap<byte[], Long> parts = noParts();

    /** Present while further parts of such a state must be read. */
    private Optional<Rest> rest = Optional.empty();

    private long after = PRESENT;

    private long generation = KvQuery.ChangesInGeneration.ANY;

    /** The queries that have failed in a row. Only one is open at a time. */
    private int failures;

    /** Whether the log has a line about one of those failures. */
    private boolean logged;

    private boolean hasValues;

    private volatile Optional<ChangeFeeds.Wait> waiting = Optional.empty();

    /**
     * A state that is read in parts.
     *
     * @param gone the keys of the listener that no part has had so far
     * @param last the key after which the next part begins
     */
    private record Rest(KvReply.Changes page, Set<String> gone, NavigableMap<byte[], Long> parts, byte[] last) {}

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

    CompletionStage<Applied> readPresent() {
        KvQuery.Scan scan = KvQuery.Scan.of(KeyClient.bytes(range.key()));
        return KeyClient.await(group, rest.isPresent() ? scan.after(rest.get().last()) : query(), Duration.ZERO);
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
        CompletionStage<Applied> asked = after == PRESENT ? readPresent() : awaitChanges();
        asked.whenComplete((answer, failure) -> {
            if (!watch.hasEnded()) {
                watch.inTurn(() -> onAnswer(answer, failure));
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

    private void onAnswer(Applied answer, Throwable failure) {
        try {
            if (failure != null) {
                throw Operation.unchecked(failure);
            }
            long before = after;
            boolean changed = deliver(answer);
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
        rest = Optional.empty();
        if (Operation.isFinal(problem)) {
            watch.fail(problem);
        } else if (!Operation.isOutage(problem) && !logged) { // the client logs a long outage
            logged = true;
            LOG.error("the watch of {} gets no changes, and keeps asking", range.key(), problem);
        }
        failures = Math.min(failures + 1, Short.MAX_VALUE);
        nextAfterPause();
    }

    /** Passes on the whole state that begins with this answer, and blocks while it reads further parts. */
    void deliverAll(Applied answer) {
        try {
            deliver(answer);
            while (rest.isPresent()) {
                deliver(keys.context().reading(this::readPresent).awaitUninterruptibly());
            }
        } finally {
            rest = Optional.empty();
        }
    }

    /** Passes on the changes. Returns false when there are none. */
    boolean deliver(Applied answer) {
        if (rest.isPresent()) {
            deliverPart(rest.get(), answer);
            return true;
        }
        KvReply.Changes page = Watch.changes(KeyClient.checked(answer));
        if (page.gap()) {
            after = PRESENT; // If only a part can be read, older changes from another leader must not follow it.
            deliverState(page);
        } else {
            page.changes().stream()
                    .filter(this::isNew)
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

    /**
     * Returns whether a change is new to the listener. It is not if the listener got the key from a part of the state
     * that was read after the change.
     */
    private boolean isNew(KvReply.Change change) {
        Map.Entry<byte[], Long> part = parts.lowerEntry(change.key());
        return part == null || change.index() > part.getValue();
    }

    /** Passes on what the listener does not know of the state after a gap: new values, and keys without a value. */
    private void deliverState(KvReply.Changes page) {
        Set<String> gone = new HashSet<>(known.keySet());
        for (KvReply.Change change : page.changes()) {
            String key = KeyClient.text(change.key());
            gone.remove(key);
            reportIfNew(key, change.value().map(KeyClient::text), page.next());
        }
        if (page.more()) {
            byte[] last = page.changes().get(page.changes().size() - 1).key();
            rest = Optional.of(new Rest(page, gone, noParts(), last));
        } else {
            endState(page, gone, noParts());
        }
    }

    /** Passes on pairs that did not fit into the answer after a gap. */
    private void deliverPart(Rest state, Applied answer) {
        state.parts().put(state.last(), answer.index());
        KvReply.Page part = SharedMap.page(KeyClient.checked(answer));
        for (KvReply.Pair pair : part.pairs()) {
            String key = KeyClient.text(pair.key());
            state.gone().remove(key);
            reportIfNew(
                    key, Optional.of(KeyClient.text(pair.value())), state.page().next());
        }
        rest = part.next().map(last -> new Rest(state.page(), state.gone(), state.parts(), last));
        if (rest.isEmpty()) {
            endState(state.page(), state.gone(), state.parts());
        }
    }

    private void endState(KvReply.Changes page, Set<String> gone, NavigableMap<byte[], Long> others) {
        gone.forEach(key -> report(key, Optional.empty(), page.next()));
        parts = others;
        goOnAfter(page);
    }

    private static NavigableMap<byte[], Long> noParts() {
        return new TreeMap<>(Arrays::compareUnsigned);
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
