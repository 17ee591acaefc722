package io.balsa.typed;

import io.balsa.InternalApi;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import io.balsa.typed.protocol.ReaderReply;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An event that a handler has emitted, as a reader gets it.
 *
 * @param position counts the events of the state machine, starting at 1. After a restore or a forced recovery it jumps
 *     above the positions of the lost history, as fences do, so that no position names two events. It stays below 2^53
 * @param index of the log entry at which it was emitted. Several events may have the same index
 * @param time the log time of that entry, in milliseconds
 * @param version of the state machine that emitted it
 * @param value the record that the handler passed to {@code thenEmit}
 * @param dateMillis for Balsa's own use; see {@link #date}
 * @param source for Balsa's own use; see {@link #bookmark}
 * @param shard the number of its shard, for the reader of a set; otherwise 0. Each shard has its own positions, indexes
 *     and log time
 * @param before for Balsa's own use; see {@link #bookmark}
 * @param <E> the type of the events
 */
public record Event<E>(
        long position,
        long index,
        long time,
        int version,
        E value,
        @InternalApi long dateMillis,
        @InternalApi long source,
        int shard,
        @InternalApi Bookmarks before) {
    @InternalApi
    public Event {}

    /** An event without a date, for example for a test. */
    public Event(long position, long index, long time, int version, E value) {
        this(position, index, time, version, value, ReaderReply.NO_DATE, Bookmark.NO_SOURCE, 0, Bookmarks.CONFIRMED);
    }

    /** An event with a date, for example for a test. */
    public Event(long position, long index, long time, int version, E value, Instant date) {
        this(position, index, time, version, value, date.toEpochMilli(), Bookmark.NO_SOURCE, 0, Bookmarks.CONFIRMED);
    }

    /** Returns the date at which it was emitted. It may be empty if the cluster was below format level 6 then. */
    public Optional<Instant> date() {
        return dateMillis == ReaderReply.NO_DATE ? Optional.empty() : Optional.of(Instant.ofEpochMilli(dateMillis));
    }

    /**
     * Returns the string that a reader stores to resume after this event, at most 32 characters of ASCII. For the
     * reader of a set it covers all shards, and has up to 33 characters for each. Unlike a position, it is refused by
     * every other state machine, shard and cluster. It stays valid through a restore.
     */
    public String bookmark() {
        return bookmarks().toString();
    }

    @InternalApi
    public Bookmarks bookmarks() {
        return before.with(shard, new Bookmark(position, source));
    }

    /** Returns this event as one of a shard, for a reader that has got so far in the other shards. */
    @InternalApi
    public Event<E> in(int ownShard, Bookmarks others) {
        return new Event<>(position, index, time, version, value, dateMillis, source, ownShard, others);
    }

    /** Ignores the date and the source, so that an event equals one that a test has created without them. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Event<?> event && compared().equals(event.compared());
    }

    @Override
    public int hashCode() {
        return compared().hashCode();
    }

    private List<Object> compared() {
        return Arrays.asList(position, index, time, version, value, shard);
    }

    <T> Event<T> with(T other) {
        return new Event<>(position, index, time, version, other, dateMillis, source, shard, before);
    }
}
