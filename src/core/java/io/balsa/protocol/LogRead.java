package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Requests to the actor that reads log files and snapshots. They are never sent to another process.
 *
 * <p>Only this actor reads entries back from disk. Its threads may block. It handles one request of each requester at a
 * time.
 */
@InternalApi
public sealed interface LogRead {

    /**
     * A leader's request for entries that a follower needs and that are no longer in memory.
     *
     * @param epoch of the log, repeated in the answer
     * @param toIndex the last index wanted, inclusive
     * @param maxBytes the answer contains as many entries as fit, but at least one
     */
    record Fetch(
            long epoch,
            NodeId follower,
            long fromIndex,
            long toIndex,
            int maxBytes,
            ActorRef<? super Local.Fetched> replyTo)
            implements LogRead {}

    /**
     * A request for committed entries. Entries in the files that a pending truncation will delete are not read.
     *
     * @param toIndex the last index wanted, inclusive
     * @param maxBytes the answer contains as many entries as fit, but at least one
     */
    record Read(long fromIndex, long toIndex, int maxBytes, ActorRef<? super Found> replyTo) implements LogRead {}

    /**
     * An operator's request for a page of the log. The reader answers the operator directly.
     *
     * @param lastIndex the last index on disk
     */
    record Page(AdminRequest.GetLog request, long lastIndex, long commitIndex) implements LogRead {}

    /**
     * A leader's request for a chunk of a snapshot that a follower needs (Figure 13).
     *
     * @param snapshot the snapshot's last included entry
     * @param offset in the snapshot's file
     */
    record Chunk(
            NodeId follower, EntryId snapshot, long offset, int maxBytes, ActorRef<? super Local.ChunkRead> replyTo)
            implements LogRead {}

    /** An operator's request for the list of snapshots. The reader answers the operator directly. */
    record Snapshots(AdminRequest.ListSnapshots request) implements LogRead {}

    /**
     * An operator's request for the first piece of a backup. The reader answers the operator directly.
     *
     * @param term the current term of this server
     * @param committed the last committed entry when a majority had confirmed this leader, after the request arrived
     */
    record BeginBackup(AdminRequest.GetBackup request, long term, EntryId committed) implements LogRead {}

    /** An operator's request for a further piece of a backup. The reader answers the operator directly. */
    record ContinueBackup(AdminRequest.GetBackup request) implements LogRead {}

    /**
     * A snapshot for the waiting backups is valid.
     *
     * @param cleanUpTo it has nothing that the entries up to this index have deleted
     */
    record BackupSnapshotSaved(EntryId last, long cleanUpTo) implements LogRead {}

    /** No snapshot without deleted data can be taken. The backups that wait for one are refused. */
    record BackupSnapshotFailed(String reason) implements LogRead {}

    /** The reader's own timer, which answers a request that waits for the snapshot of its backup. */
    record BackupStillWaiting(long backup) implements LogRead {}

    /** The reader's own timer, which ends a backup whose operator asks for no more pieces. */
    record BackupAbandoned(long backup) implements LogRead {}

    /**
     * The answer to a {@link Read}.
     *
     * @param fromIndex the same as in the request
     * @param entries the first of them has the index {@code fromIndex}; empty when that entry is not on disk
     * @param firstIndex the first index on disk; earlier entries were compacted and will not come back (§7)
     */
    record Found(long fromIndex, Entries entries, long firstIndex) {
        /** Whether the requested entry was compacted. */
        public boolean isGone() {
            return fromIndex < firstIndex;
        }
    }
}
