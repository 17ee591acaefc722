package io.balsa.kv;

import io.balsa.kv.KvReply.Change;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The newest changes of the key-value machine, for clients that follow some of its keys.
 *
 * <p>The changes are not part of snapshots, so they may begin at another index on each server. The index of the last
 * change is: a machine that was restored from a snapshot knows all changes after that index.
 *
 * <p>Thousands of clients may wait while other keys change all the time. So {@link #isReady} looks up a key in a map,
 * and compares a prefix only with new changes. The map is updated only when a client asks.
 */
final class ChangeLog {
    /** Largest number of changes. */
    static final int MAX_CHANGES = 100_000;

    /** Largest size of all changes in bytes, as they are encoded in replies. */
    static final long MAX_BYTES = 8L * 1024 * 1024;

    /** The heap of a change and its places in the collections, in bytes. */
    private static final int CHANGE_BYTES = 200;

    /** Oldest first. */
    private final Deque<Change> changes = new ArrayDeque<>();

    private final UnchangedKeys unchanged = new UnchangedKeys();

    /** The index of the newest change of each key. Later changes than {@code newestUpTo} are not in this map yet. */
    private final Map<ByteBuffer, Long> newest = new HashMap<>();

    private long newestUpTo;
    private long bytes;

    /** This log has all changes with a larger index. */
    private long knownAfter;

    private long last;

    /** Creates an empty log, which will have all changes after {@code index}. */
    ChangeLog(long index) {
        knownAfter = index;
        last = index;
    }

    /** Returns the index of the last change, or the index at which the log begins if there was none. */
    long last() {
        return last;
    }

    /** Adds a change, and removes the oldest ones when there are too many. */
    void add(Change change) {
        last = change.index();
        changes.addLast(change);
        bytes += change.bytes();
        while (changes.size() > MAX_CHANGES || bytes > MAX_BYTES) {
            removeOldest();
        }
    }

    /** Removes the oldest changes until the others fit into so many bytes of heap. Large arrays may take double. */
    void trim(long heap) {
        while ((long) CHANGE_BYTES * changes.size() + 2 * bytes > heap) {
            removeOldest();
        }
    }

    void forgetUpTo(long index) {
        while (!changes.isEmpty() && changes.getFirst().index() <= index) {
            removeOldest();
        }
    }

    /** Returns the changes that a query asks for, in their order; empty when this log does not have all of them. */
    Optional<List<Change>> find(KvQuery.Changes query) {
        long from = unchangedUntil(query);
        return from < knownAfter ? Optional.empty() : Optional.of(findAfter(from, query));
    }

    /** Returns whether there are changes that a query asks for, or this log does not have all of them. */
    boolean isReady(KvQuery.Changes query) {
        long from = unchangedUntil(query);
        if (from >= last) {
            return false;
        }
        if (from < knownAfter || !findAfter(from, query).isEmpty()) {
            return true;
        }
        unchanged.add(query, last);
        return false;
    }

    /** Watchers may have waited together for a shorter prefix. That is worth a search only to avoid a gap. */
    private long unchangedUntil(KvQuery.Changes query) {
        long from = unchanged.until(query);
        for (int length = query.key().length - 1; length >= 0 && from >= 0 && from < knownAfter; length--) {
            from = unchanged.until(new KvQuery.Changes(Arrays.copyOf(query.key(), length), true, from, 1));
        }
        return from;
    }

    private List<Change> findAfter(long index, KvQuery.Changes query) {
        List<Change> found = new ArrayList<>();
        if (query.prefix() || newest(query.key()) > index) {
            newestFirst(index, change -> {
                if (query.covers(change.key())) {
                    found.add(change);
                }
            });
        }
        Collections.reverse(found);
        return found;
    }

    /** Returns the index of the newest change of a key; 0 when this log has none. */
    private long newest(byte[] key) {
        newestFirst(newestUpTo, change -> newest.merge(ByteBuffer.wrap(change.key()), change.index(), Math::max));
        newestUpTo = last;
        return newest.getOrDefault(ByteBuffer.wrap(key), 0L);
    }

    /** Passes on the changes with an index above {@code after}, the newest first. */
    private void newestFirst(long after, Consumer<Change> receiver) {
        Iterator<Change> rest = changes.descendingIterator();
        while (rest.hasNext()) {
            Change change = rest.next();
            if (change.index() <= after) {
                return;
            }
            receiver.accept(change);
        }
    }

    private void removeOldest() {
        Change oldest = changes.removeFirst();
        bytes -= oldest.bytes();
        knownAfter = oldest.index();
        if (!newest.isEmpty()) {
            newest.remove(ByteBuffer.wrap(oldest.key()), oldest.index());
        }
    }
}
