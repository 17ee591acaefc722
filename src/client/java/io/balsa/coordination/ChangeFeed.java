package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.coordination.ChangeFeeds.Known;
import io.balsa.coordination.ChangeFeeds.Place;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.model.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The changes of one prefix in one shard, and the watchers that wait for a part of them. See {@link ChangeFeeds}. */
final class ChangeFeed {
    /** So many of the newest changes are kept without their values, for watchers that are between two waits. */
    private static final int RECENT = 64;

    private final byte[] prefix;
    private final long generation;
    private final Map<ByteBuffer, Set<Waiter>> waiters = new LinkedHashMap<>();

    /** The lengths of the waiters' prefixes, by which a change finds its waiters however many there are. */
    private final BitSet lengths = new BitSet();

    private final Deque<KvReply.Change> recent = new ArrayDeque<>();

    /** {@link #recent} has all changes after this index, up to {@link #reached}. */
    private long since;

    private volatile long reached;

    /** The highest index that the shard is known to have. */
    private long confirmed;

    private boolean expectsReturn;

    /** A watcher that has missed no change up to its place, nor up to that of its feed while it waits. */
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
        return after.generation() == generation && Bytes.startsWith(longer, prefix);
    }

    /** Returns false for a place that a client may have invented, or kept from another cluster. */
    boolean hasConfirmed(Place place) {
        return place.index() <= confirmed;
    }

    Known known(byte[] wanted, Place after) {
        if (after.index() < since) {
            return Known.askAfter(after);
        }
        return recent.stream()
                .filter(change -> change.index() > after.index() && Bytes.startsWith(change.key(), wanted))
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
            waiters.computeIfAbsent(ByteBuffer.wrap(waiter.prefix), first -> new LinkedHashSet<>())
                    .add(waiter);
            lengths.set(waiter.prefix.length);
        } else {
            waiter.ended.complete(known);
        }
        return known.isQuiet();
    }

    /** Takes a waiter out, unless its wait has ended, and moves it to the place that this feed has reached. */
    void cancel(Waiter waiter) {
        if (remove(waiter)) {
            waiter.place = later(waiter.place);
            expectsReturn = true;
        }
    }

    private boolean remove(Waiter waiter) {
        ByteBuffer key = ByteBuffer.wrap(waiter.prefix);
        Set<Waiter> same = waiters.get(key);
        boolean wasWaiting = same != null && same.remove(waiter);
        if (wasWaiting && same.isEmpty()) {
            waiters.remove(key);
        }
        return wasWaiting;
    }

    /** Returns whether to ask again after an answer. A long poll that has just left may be about to return. */
    boolean goesOn() {
        boolean isWanted = expectsReturn || !waiters.isEmpty();
        expectsReturn = false;
        return isWanted;
    }

    /** Takes an answer without a gap, and returns what ends the waits that it concerns. */
    List<Runnable> take(KvReply.Changes page, Applied answer) {
        List<Runnable> wakeUps = new ArrayList<>();
        for (KvReply.Change change : page.changes()) {
            for (Waiter waiter : concernedBy(change)) {
                boolean isOwnQuery = waiter.place.index() <= reached && Arrays.equals(waiter.prefix, prefix);
                Place before = new Place(change.index() - 1, generation);
                wakeUps.add(
                        end(waiter, new Known(before, false, Optional.of(answer).filter(any -> isOwnQuery))));
            }
            recent.add(new KvReply.Change(change.index(), change.key(), Optional.empty()));
            since = recent.size() > RECENT ? recent.remove().index() : since;
        }
        reached = page.next();
        confirmed = Math.max(confirmed, reached);
        return wakeUps;
    }

    private List<Waiter> concernedBy(KvReply.Change change) {
        return lengths.stream()
                .takeWhile(length -> length <= change.key().length)
                .mapToObj(length -> waiters.getOrDefault(ByteBuffer.wrap(change.key(), 0, length), Set.of()))
                .flatMap(Set::stream)
                .filter(waiter -> waiter.place.index() < change.index())
                .toList();
    }

    /** Returns what ends all waits, because this feed cannot tell what has changed. */
    List<Runnable> giveUp() {
        List<Waiter> all = waiters.values().stream().flatMap(Set::stream).toList();
        return all.stream()
                .map(waiter -> end(waiter, Known.askAfter(later(waiter.place))))
                .toList();
    }

    private Runnable end(Waiter waiter, Known known) {
        remove(waiter);
        waiter.place = known.place();
        return () -> waiter.ended.complete(known);
    }
}
