package io.balsa.model;

import io.balsa.InternalApi;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The term of every entry of a log, stored as the first index of each term, so that looking up a term never reads the
 * disk.
 *
 * <p>Terms never decrease along a log (§5.3), so a few ranges describe millions of entries.
 */
@InternalApi
public final class TermRanges {
    private final NavigableMap<Long, Long> termByFirstIndex = new TreeMap<>();
    private EntryId base;
    private EntryId last;

    /**
     * The terms of an empty log that begins after {@code base}; {@link EntryId#NONE} for a log that begins at index 1.
     */
    public TermRanges(EntryId base) {
        termByFirstIndex.put(base.index(), base.term());
        this.base = base;
        last = base;
    }

    public TermRanges(TermRanges other) {
        termByFirstIndex.putAll(other.termByFirstIndex);
        base = other.base;
        last = other.last;
    }

    public EntryId last() {
        return last;
    }

    /** The id of the entry just before the first one. */
    public EntryId base() {
        return base;
    }

    /** The base, and then the first entry of each later term. */
    public List<EntryId> starts() {
        return termByFirstIndex.entrySet().stream()
                .map(range -> new EntryId(range.getKey(), range.getValue()))
                .toList();
    }

    public boolean covers(long index) {
        return index >= base.index() && index <= last.index();
    }

    /**
     * The term of the entry at {@code index}; the base counts as an entry.
     *
     * @throws Invariant.Violated when the index is not covered
     */
    public long termAt(long index) {
        if (index >= termByFirstIndex.lastKey() && index <= last.index()) {
            return last.term(); // the common case, without boxing
        }
        Invariant.check(covers(index), "index %s is outside the log that ends at %s", index, last);
        return termByFirstIndex.floorEntry(index).getValue();
    }

    /** Adds entries that follow the last one. */
    public void append(Entries entries) {
        if (entries.isEmpty()) {
            return;
        }
        append(entries.first());
        for (long index = last.index() + 1; last.term() < entries.last().term(); index++) {
            append(entries.id(index));
        }
        last = entries.last();
    }

    /** Adds one entry that follows the last one. */
    public void append(EntryId id) {
        Invariant.check(id.index() == last.index() + 1 && id.term() >= last.term(), "%s cannot follow %s", id, last);
        if (id.term() != last.term()) {
            termByFirstIndex.put(id.index(), id.term());
        }
        last = id;
    }

    /** Adds all entries up to {@code id}, which have the term of the last one. */
    public void extendTo(EntryId id) {
        Invariant.check(id.index() >= last.index() && id.term() == last.term(), "%s cannot extend %s", id, last);
        last = id;
    }

    /** Removes the entry at {@code index} and all that follow it. */
    public void truncateFrom(long index) {
        if (index <= last.index()) {
            last = new EntryId(index - 1, termAt(index - 1));
            termByFirstIndex.tailMap(index, true).clear();
        }
    }

    /** Removes the terms of all entries before {@code newBase}, which must be an entry of this log or its base (§7). */
    public void compact(EntryId newBase) {
        Invariant.check(
                covers(newBase.index()) && termAt(newBase.index()) == newBase.term(),
                "%s cannot be the base of a log that ends at %s",
                newBase,
                last);
        termByFirstIndex.headMap(newBase.index(), true).clear();
        termByFirstIndex.put(newBase.index(), newBase.term());
        base = newBase;
    }

    /**
     * The last entry at or before {@code bound.index()} whose term does not exceed {@code bound.term()} (§5.3, conflict
     * hint).
     */
    public EntryId lastNotAbove(EntryId bound) {
        long index = Math.min(bound.index(), last.index());
        Map.Entry<Long, Long> range = termByFirstIndex.floorEntry(index);
        while (range != null && range.getValue() > bound.term()) {
            index = range.getKey() - 1;
            range = termByFirstIndex.lowerEntry(range.getKey());
        }
        return range == null ? base() : new EntryId(index, range.getValue());
    }
}
