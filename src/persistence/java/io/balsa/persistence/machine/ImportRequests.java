package io.balsa.persistence.machine;

import io.balsa.InternalApi;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The commands and queries of an import, and their replies. */
@InternalApi
public final class ImportRequests {
    /** The offset of an entry whose journal does not tell one. */
    public static final long NO_OFFSET = 0;

    /**
     * The id of a copy without an entity. While its digest is {@link #VALID}, the journal continues the offsets of
     * another one. That may have given out higher offsets than it still had, to entries that were deleted since.
     */
    public static final String OLD_OFFSETS = "\0offsets";

    /** See {@link #OLD_OFFSETS}. */
    public static final String VALID = "valid";

    private ImportRequests() {}

    /**
     * Closes a journal that has never been written, until {@link EndImport}. The entries that are copied meanwhile keep
     * their offsets. The reply says whether the journal is closed, which it still is after an import has failed.
     */
    public record BeginImport() implements Command<Boolean> {}

    /**
     * Opens the journal if it has this number of copied entities. The reply is the newest offset of its events, or
     * empty if it stays closed.
     */
    public record EndImport(long entities) implements Command<Optional<Long>> {}

    /** Removes a part of what an unfinished first import has copied. The reply says whether that has been all. */
    public record DiscardImport() implements Command<Boolean> {}

    /** Asks whether the journal is closed, because the refusal of a query does not tell its cause. */
    public record IsClosed() implements Query<Boolean> {}

    /** Begins or resumes a copy. The reply is empty if the entity has a history that no import has written. */
    public record BeginCopy(String persistenceId) implements Command<Optional<Copied>> {}

    /**
     * What an import has written of an entity.
     *
     * @param digest that of the whole entity in the other journal; empty until the copy has been compared
     */
    public record Copied(long highest, long revision, Optional<String> digest) {}

    /**
     * Adds to a copy, unless something else has written the entity. An event without a value is a deleted one, whose
     * number stays taken. It is refused too if an offset is taken.
     *
     * @param attempt a random text, so that two copies of one journal get different new offsets
     */
    public record CopyEntries(Kind kind, List<Stored> entries, String attempt) implements Command<Boolean> {
        public CopyEntries {
            HistoryRequests.requireRising(entries.stream().map(Stored::entry).toList());
            for (Stored stored : entries) {
                HistoryRequests.require(
                        stored.offset() >= 0 && stored.offset() < Offsets.LOWEST_BASE,
                        "an offset of another journal must be between 0 and 2 to the 49th");
            }
            List<Long> kept = entries.stream()
                    .map(Stored::offset)
                    .filter(offset -> offset != NO_OFFSET)
                    .toList();
            HistoryRequests.require(Set.copyOf(kept).size() == kept.size(), "two events have one offset");
            HistoryRequests.require(kind == Kind.EVENTS || entries.size() == 1, "an entity has one durable state");
        }
    }

    /** Notes that a copy equals its original. */
    public record EndCopy(String persistenceId, String digest) implements Command<Void> {}

    /** Asks for the copy of an entity. */
    public record ReadCopied(String persistenceId) implements Query<Optional<Copied>> {}

    /** Reads entries even while the journal is closed. */
    public record ReadBack(ReadEntity read) implements Query<Entries> {}
}
