package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.coordination.ChangeFeeds.Known;
import io.balsa.coordination.ChangeFeeds.Place;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The changes of one prefix in one shard, and the watchers that wait for a part of them. See {@link ChangeFeeds}. */
final class ChangeFeed {
    /** So many of the newest changes are kept without their values, for watchers that are between two waits. */
    private static final int RECENT = 64;

    private final byte[] prefix;
    private final long generation;
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private final Deque<KvReply.Change> recent = new ArrayDeque<>();

    /** {@link #recent} has all changes after this index, up to {@link #reached}. */
    private long since;

    private volatile long reached;

    /** The highest index that the shard is known to have. */
    private long confirmed;

    /** A watcher that has missed no change up to its place. */
    static final class Waiter {
        private final byte[] prefix;
        private final CompletableFuture<Known> ended = new CompletableFuture<>();
        private Place place;

        Waiter(byte[] prefix, Place place) {
            this.prefix = prefix;
            this.place = place;
        }

        Place place() {
            return place;
        }

        CompletableFuture<Known> ended() {
            return ended;
        }
    }

    ChangeFeed(byte[] prefix, Place after) {
        this.prefix = prefix;
        this.generation = after.generation();
        this.since = after.index();
        this.reached = since;
        this.confirmed = since;
    }

    byte[] prefix() {
        return prefix;
    }

    KvQuery.ChangesInGeneration query() {
        return new Place(reached, generation).query(prefix, KvQuery.Scan.MAX_PAIRS);
    }

    boolean covers(byte[] longer, Place after) {
        return after.generation() == generation && startsWith(longer, prefix);
    }

    /** Returns false for a place that a client may have invented, or kept from another cluster. */
    boolean hasConfirmed(Place place) {
        return place.index() <= confirmed;
    }

    Known known(byte[] wanted, Place after) {
        return after.index() < since ? Known.askAfter(after) : known(wanted, after, recent.stream());
    }

    private Known known(byte[] wanted, Place after, Stream<KvReply.Change> changes) {
        return changes.filter(change -> change.index() > after.index() && startsWith(change.key(), wanted))
                .findFirst()
                .map(first -> Known.askAfter(new Place(first.index() - 1, generation)))
                .orElseGet(() -> new Known(later(after), true, Optional.empty()));
    }

    private Place later(Place place) {
        return place.index() >= reached ? place : new Place(reached, generation);
    }

    /** Returns false if the watcher must ask the shard first. Its wait, which has no callbacks yet, has then ended. */
    boolean admit(Waiter waiter) {
        confirmed = Math.max(confirmed, waiter.place.index());
        Known known = known(waiter.prefix, waiter.place);
        waiter.place = known.place();
        if (known.isQuiet()) {
            waiters.add(waiter);
        } else {
            waiter.ended.complete(known);
        }
        return known.isQuiet();
    }

    void remove(Waiter waiter) {
        waiters.remove(waiter);
    }

    boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    /**
     * Takes the answer to {@link #query}, and returns what ends the waits that it concerns. Without a page, or after a
     * gap, it concerns all.
     */
    List<Runnable> take(Optional<KvReply.Changes> page, Optional<Applied> answer) {
        long askedAfter = reached;
        Optional<KvReply.Changes> whole = page.filter(changes -> !changes.gap());
        NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        whole.ifPresent(changes -> advance(changes, keys));
        List<Runnable> wakeUps = new ArrayList<>();
        for (Waiter waiter : List.copyOf(waiters)) {
            boolean isOwnQuery = waiter.place.index() == askedAfter && Arrays.equals(waiter.prefix, prefix);
            Known known = whole.map(changes -> known(waiter.prefix, waiter.place, candidates(changes, keys, waiter)))
                    .orElse(Known.askAfter(waiter.place));
            Known told = isOwnQuery ? new Known(waiter.place, false, answer) : known;
            waiter.place = known.place();
            if (!known.isQuiet()) {
                waiters.remove(waiter);
                wakeUps.add(() -> waiter.ended.complete(told));
            }
        }
        return wakeUps;
    }

    /** Most watchers want none of the changes, and one lookup shows that. */
    private static Stream<KvReply.Change> candidates(KvReply.Changes page, NavigableSet<byte[]> keys, Waiter waiter) {
        byte[] nearest = keys.ceiling(waiter.prefix);
        return nearest != null && startsWith(nearest, waiter.prefix) ? page.changes().stream() : Stream.empty();
    }

    private void advance(KvReply.Changes page, Set<byte[]> keys) {
        for (KvReply.Change change : page.changes()) {
            keys.add(change.key());
            recent.add(new KvReply.Change(change.index(), change.key(), Optional.empty()));
            if (recent.size() > RECENT) {
                since = recent.remove().index();
            }
        }
        reached = page.next();
        confirmed = Math.max(confirmed, reached);
    }

    private static boolean startsWith(byte[] key, byte[] beginning) {
        return key.length >= beginning.length
                && Arrays.equals(key, 0, beginning.length, beginning, 0, beginning.length);
    }
}
