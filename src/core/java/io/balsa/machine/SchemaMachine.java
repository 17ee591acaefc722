package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.model.DateStamp;
import io.balsa.model.EffectReport;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.function.Supplier;

/**
 * A state machine that can describe its commands, queries and state, so that the host notices code that has changed
 * them without a new version.
 */
@InternalApi
public interface SchemaMachine extends Versioned {

    /** Returns a line for each request and for the state of a version that it supports. Any thread may call this. */
    SortedSet<String> schemas(int version);

    /** Returns what the codecs of a version that it supports do. Any thread may call this. */
    Encoding encodingOfVersion(int version);

    /**
     * Returns the version that gives this reply to a command that it cannot read, or whose routing key belongs to
     * another shard; empty for any other reply.
     */
    OptionalInt versionThatRefused(byte[] reply);

    /** Returns what the machine keeps beside its state. It is the same object at each call. */
    default Optional<KeptEffects> keptEffects() {
        return Optional.empty();
    }

    /** Returns what measures a state on the heap. It is the same object at each call. */
    default Optional<Measurable> measurable() {
        return Optional.empty();
    }

    /**
     * Captures the current state, in a time that does not depend on its size, to try whether it would come back from a
     * snapshot.
     *
     * @return a function for any thread that writes and reads that state, and says what is lost; empty when nothing is
     */
    default Supplier<Optional<String>> captureReadBack() {
        return Optional::empty;
    }

    /** Returns false once {@link #captureReadBack} has given up for lack of heap. Any thread may call this. */
    default boolean hasRoomToReadBack() {
        return true;
    }

    /** Returns the most that any of its versions needs. Any thread may call this. */
    default DateUse useOfDateStamps() {
        return DateUse.NONE;
    }

    /** Takes the date of an entry, before anything expires at that entry. */
    default void applyDateStamp(SessionMachine.Origin origin, DateStamp stamp) {}

    /** Describes its {@link #keptEffects} at the log time of the last entry. It may read from disk. */
    default Optional<EffectReport> reportOnEffects(SessionMachine.Origin last) {
        return Optional.empty();
    }
}
