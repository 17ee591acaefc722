package io.balsa.persistence.machine;

import io.balsa.InternalApi;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import java.util.Optional;

/** The commands and queries for the snapshots of entities, and their replies. */
@InternalApi
public final class SnapshotRequests {
    /** The upload of a first part. The reply has the number for the other parts. */
    public static final long NEW_UPLOAD = 0;

    private SnapshotRequests() {}

    /** All of a snapshot but its bytes. */
    public record Header(
            String persistenceId,
            long sequenceNr,
            long timestamp,
            int serializer,
            String manifest,
            Optional<Payload> metadata) {}

    /** Selects snapshots of one entity. All limits are inclusive. */
    public record Criteria(String persistenceId, long minNumber, long maxNumber, long minTime, long maxTime) {
        /** Selects all snapshots up to a sequence number. */
        public static Criteria through(String persistenceId, long maxNumber) {
            return new Criteria(persistenceId, Long.MIN_VALUE, maxNumber, Long.MIN_VALUE, Long.MAX_VALUE);
        }

        Criteria from(long number) {
            return new Criteria(persistenceId, number, maxNumber, minTime, maxTime);
        }
    }

    /** Adds a part that is not the last. The reply is the number of the upload; empty if that has expired. */
    public record AddPart(long upload, byte[] bytes) implements Command<Optional<Long>> {}

    /**
     * Adds the last part, and makes the snapshot visible in place of one with the same sequence number. The reply is
     * that of {@link AddPart}.
     */
    public record SaveSnapshot(Header header, AddPart last) implements Command<Optional<Long>> {}

    /** Removes the parts of an upload that will not be completed. */
    public record AbortUpload(long upload) implements Command<Void> {}

    /** Deletes the first of the selected snapshots. The reply selects the rest; empty if there is none. */
    public record DeleteSnapshots(Criteria criteria) implements Command<Optional<Criteria>> {}

    /** Asks for the selected snapshot with the highest sequence number. */
    public record FindSnapshot(Criteria criteria) implements Query<Optional<Found>> {}

    /** Asks for a snapshot as {@link FindSnapshot} does, and for the first events after it. */
    public record Recover(Criteria criteria) implements Query<SnapshotAndEvents> {}

    /**
     * @param after the sequence number after which the events begin
     * @param events empty if the first one is too large to share an answer
     */
    public record SnapshotAndEvents(Optional<Found> snapshot, long after, Optional<HistoryRequests.Rows> events) {}

    /** A visible snapshot, and where its parts are. */
    public record Saved(Header header, long upload, int parts) {}

    /** A snapshot with its first part, which is all of most snapshots. */
    public record Found(Saved saved, byte[] firstPart) {}

    /** Asks for a part, counted from 0. The answer is empty if the snapshot has been deleted. */
    public record ReadPart(long upload, int number) implements Query<Optional<byte[]>> {}
}
