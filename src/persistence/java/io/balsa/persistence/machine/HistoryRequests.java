package io.balsa.persistence.machine;

import io.balsa.InternalApi;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import java.util.List;

/** The commands and queries for events and durable states, and their replies. */
@InternalApi
public final class HistoryRequests {
    /** The generation of a writer that has not read the journal. */
    public static final long ANY_GENERATION = -1;

    /** The revision of a deletion that applies to whichever revision is stored. */
    public static final long ANY_REVISION = 0;

    private HistoryRequests() {}

    /** The two histories. Each has its own persistence ids and offsets. */
    public enum Kind {
        EVENTS,
        STATES
    }

    /** What the name in {@link ReadIndex} is. */
    public enum Index {
        TAG,
        ENTITY_TYPE
    }

    /**
     * Stores all events or none. The first number must be above the highest. It may leave a gap, because a classic
     * actor skips the number of a rejected event.
     *
     * @param generation that in which the writer first read the journal. In a later one, a gap is a conflict too: it
     *     shows that the writer has events which a forced recovery has lost
     */
    public record Append(long generation, List<Entry> events) implements Command<Written> {
        public Append {
            require(!events.isEmpty(), "a write needs an event");
            long before = 0;
            for (Entry event : events) {
                require(event.persistenceId().equals(events.get(0).persistenceId()), "a write is for one entity");
                require(event.value().isPresent(), "an event needs a value");
                if (event.sequenceNr() <= before) {
                    throw new IllegalArgumentException("the sequence numbers of " + event.persistenceId()
                            + " must rise, but " + event.sequenceNr() + " follows " + before);
                }
                before = event.sequenceNr();
            }
        }
    }

    /** Replaces a state, or deletes it if the entry has no value. Its revision must follow the stored one. */
    public record PutState(Entry state) implements Command<Written> {}

    /** @param highest the highest sequence number or revision before the command */
    public record Written(boolean stored, long highest) {}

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

    /** Asks for entries in a range of offsets and of slices. It can wait for an offset above {@code after}. */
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
        List<T> items();

        /** Returns the position after which the next page begins. */
        long reached();

        /** Returns the end of what the journal has now. Each later write gets a position above it. */
        long newest();
    }

    /** A page of entries. */
    public record Entries(List<Stored> items, long reached, long newest) implements Page<Stored> {}

    /** A page of persistence ids. */
    public record Ids(List<String> items, long reached, long newest) implements Page<String> {}

    /** An entry with its offset. */
    public record Stored(long offset, Entry entry) {}

    private static void require(boolean condition, String rule) {
        if (!condition) {
            throw new IllegalArgumentException(rule);
        }
    }
}
