package io.balsa.persistence.machine;

import io.balsa.InternalApi;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The commands and queries for events and durable states, and their replies. */
@InternalApi
public final class HistoryRequests {
    /** The generation of a writer that has not read the journal. */
    public static final long ANY_GENERATION = -1;

    /** The revision of a deletion that applies to whichever revision is stored. */
    public static final long ANY_REVISION = 0;

    /** Why a closed journal refuses a request. */
    public static final String IMPORT_IS_OPEN =
            "an import into this journal is unfinished: complete or discard it before the application starts";

    private HistoryRequests() {}

    /** What the name in {@link ReadIndex} is. */
    public enum Index {
        TAG,
        ENTITY_TYPE
    }

    /**
     * Events of one entity, of which all are stored or none.
     *
     * @param after the highest number that the writer knows to be taken. A higher one in the journal is a conflict. A
     *     classic actor skips the number of a rejected event, so its next event need not follow this number directly
     */
    public record Write(long after, List<Entry> events) {
        public Write {
            requireEvents(events);
            require(after < events.getFirst().sequenceNr(), "a write must begin above the number that it follows");
        }

        public String persistenceId() {
            return events.getFirst().persistenceId();
        }
    }

    /**
     * Stores the writes of different entities, each one by itself.
     *
     * @param generation that in which the writer first read the journal. In a later one, a lower number than a write
     *     follows is a conflict too: it shows that the writer has events which a forced recovery has lost
     */
    public record AppendAll(long generation, List<Write> writes) implements Command<List<Written>> {
        public AppendAll {
            Set<String> ids = new HashSet<>();
            writes.forEach(write -> require(ids.add(write.persistenceId()), "a command has one write of an entity"));
        }
    }

    /** The write of version 1, which follows the number before its first. */
    public record Append(long generation, List<Entry> events) implements Command<Written> {
        public Append {
            requireEvents(events);
        }
    }

    /** Replaces a state, or deletes it if the entry has no value. Its revision must follow the stored one. */
    public record PutState(Entry state) implements Command<Written> {}

    /** @param highest the highest sequence number or revision before the command */
    public record Written(boolean stored, long highest) {
        /** The reply while an import has closed the journal. */
        public static final Written CLOSED = new Written(false, -1);
    }

    /** Deletes some of the oldest events up to a sequence number. The highest number stays. */
    public record DeleteEvents(String persistenceId, long through) implements Command<Deleted> {}

    /** @param through what to repeat the command with until it is done, so that it spares later events */
    public record Deleted(boolean done, long through) {}

    /** Asks for the highest sequence number of an entity. */
    public record ReadHighest(String persistenceId) implements Query<Highest> {}

    /** @param sequenceNr 0 if the entity has never had an event */
    public record Highest(long sequenceNr, long generation) {}

    /** Asks for entries in a range of sequence numbers. It can wait for a number above {@code after}. */
    public record ReadEntity(Kind kind, String persistenceId, long after, long through) implements Query<Entries> {}

    /** Asks for events as {@link ReadEntity} does, and gets them as they are stored. */
    public record ReadEvents(String persistenceId, long after, long through) implements Query<Rows> {}

    /**
     * Asks for entries in a range of offsets and of slices. It can wait for an offset above {@code after}. If that is
     * not an offset of this journal, the page reaches beyond its {@link Page#newest}.
     */
    public record ReadIndex(Kind kind, Index index, String name, int minSlice, int maxSlice, long after, long through)
            implements Query<Entries> {
        public ReadIndex {
            require(
                    0 <= minSlice && minSlice <= maxSlice && maxSlice < Entry.SLICES,
                    "a range of slices must lie within 0 to 1023; take one from sliceRanges");
        }
    }

    /** Asks for the ids whose first event is in a range of offsets. It can wait for one above {@code after}. */
    public record ReadIds(long after, long through) implements Query<Ids> {}

    /** The beginning of a range of sequence numbers or offsets. It may have no items although more follow. */
    public interface Page<T> {
        /** The most rows that a page examines. */
        int MOST_ROWS = 1000;

        /** The most bytes of its items, unless a single one is larger. */
        int MOST_BYTES = 256 * 1024;

        List<T> items();

        /** Returns the position after which the next page begins. */
        long reached();

        /** Returns the end of what the journal has now. Each later write gets a position above it. */
        long newest();
    }

    /** A page of entries. */
    public record Entries(List<Stored> items, long reached, long newest) implements Page<Stored> {}

    /**
     * A page of events, each as the bytes of an {@link EventRow}.
     *
     * @param isErased whether the event before the page belongs to a history that was erased
     */
    public record Rows(List<byte[]> items, long reached, long newest, long generation, boolean isErased)
            implements Page<byte[]> {}

    /** A page of persistence ids. */
    public record Ids(List<String> items, long reached, long newest) implements Page<String> {}

    /** An entry with its offset. */
    public record Stored(long offset, Entry entry) {}

    private static void requireEvents(List<Entry> events) {
        requireRising(events);
        events.forEach(event -> require(event.value().isPresent(), "an event needs a value"));
    }

    static void requireRising(List<Entry> entries) {
        require(!entries.isEmpty(), "a write needs an event");
        long before = 0;
        for (Entry entry : entries) {
            require(entry.persistenceId().equals(entries.getFirst().persistenceId()), "a write is for one entity");
            if (entry.sequenceNr() <= before) {
                throw new IllegalArgumentException("the sequence numbers of " + entry.persistenceId()
                        + " must rise, but " + entry.sequenceNr() + " follows " + before);
            }
            before = entry.sequenceNr();
        }
    }

    static void require(boolean condition, String rule) {
        if (!condition) {
            throw new IllegalArgumentException(rule);
        }
    }
}
