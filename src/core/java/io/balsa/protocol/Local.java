package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.model.SkipCause;
import io.balsa.model.Snapshot;
import io.balsa.protocol.reply.Digests;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The messages that a server's own actors and timers send to its raft actor. They are never sent to another process.
 */
@InternalApi
public sealed interface Local extends RaftMessage {

    /** The timers of a server: the two of Raft, and the slow one for {@link Hello} messages. */
    enum Tick implements Local {
        ELECTION,
        HEARTBEAT,
        HELLO
    }

    /**
     * The journal has synced the log up to {@code last}.
     *
     * @param epoch of the log when these entries were handed to the journal; with an older epoch, they may have been
     *     truncated since
     */
    record Persisted(long epoch, EntryId last) implements Local {}

    /** The disk has no room for another segment, or has room again. */
    record StorageFull(boolean full) implements Local {}

    /** The applier has applied all committed entries up to {@code index}. */
    record Applied(long index) implements Local {}

    /**
     * Entries read from disk for a follower that needs older ones than memory holds; empty when there were none.
     *
     * @param epoch of the log when the entries were requested
     * @param damaged whether they are in a damaged segment that a snapshot covers
     */
    record Fetched(long epoch, NodeId follower, Entries entries, boolean damaged) implements Local {
        public Fetched(long epoch, NodeId follower, Entries entries) {
            this(epoch, follower, entries, false);
        }
    }

    /**
     * The oldest segments of the log were deleted (§7).
     *
     * @param base the entry just before the first one left
     */
    record Compacted(EntryId base) implements Local {}

    /** The log continues in a new segment, as an operator's snapshot needs it, unless the disk is full. */
    record SegmentBegun() implements Local {}

    /** A snapshot of this server's own state is written and synced under a temporary name, and is not valid yet. */
    record SnapshotWritten(Snapshot snapshot) implements Local {}

    /**
     * A snapshot of this server's own state is valid and durable.
     *
     * @param bytes the size of its file
     */
    record SnapshotSaved(Snapshot snapshot, long bytes) implements Local {}

    /**
     * A snapshot of this server's own state could not be written.
     *
     * @param reason for people to read
     */
    record SnapshotFailed(String reason) implements Local {}

    /**
     * A requested snapshot is not started. One that is in progress continues.
     *
     * @param reason for people to read
     * @param lacksMachine whether that is the reason, so that an existing snapshot is not as good as a new one
     */
    record SnapshotRefused(String reason, boolean lacksMachine) implements Local {}

    /**
     * A chunk of a snapshot was read for a follower.
     *
     * @param data empty when the snapshot has been deleted
     * @param done whether this is the last chunk
     */
    record ChunkRead(NodeId follower, EntryId snapshot, long offset, Optional<byte[]> data, boolean done)
            implements Local {}

    /**
     * The disk has handled a chunk that the leader sent.
     *
     * @param offset the number of bytes of the snapshot that are stored now
     * @param taken whether this chunk was stored
     * @param whole the snapshot, once it is complete, verified and durable
     */
    record ChunkTaken(InstallSnapshot.Request chunk, long offset, boolean taken, Optional<Snapshot> whole)
            implements Local {}

    /** What the applier has found out about this server's copy of the state. */
    sealed interface Finding extends Local {}

    /**
     * The state was digested at an entry that asked for it.
     *
     * @param blockingBytes how much of the state was hashed while commands waited
     */
    record Digested(Digests digests, long blockingBytes) implements Finding {}

    /**
     * The applier waits before a command that the state machine fails on.
     *
     * @param index of the command; 0 when the applier no longer waits
     * @param problem which machine has failed and how, for people to read
     * @param cause empty if the applier could not try the entry again
     */
    record Blocked(long index, String problem, Optional<SkipCause> cause) implements Finding {
        public static final Blocked NO_MORE = new Blocked(0, "");

        public Blocked(long index, String problem) {
            this(index, problem, Optional.empty());
        }
    }

    /** The answer to a search for abandoned waiters: the commands that end their waits. */
    record Abandoned(List<byte[]> commands) implements Finding {}

    /**
     * This server has applied a command that the others skip.
     *
     * @param foundAt index of the entry that names the command as skipped
     */
    record SkippedCommandApplied(long index, long foundAt) implements Finding {}

    /**
     * A file of the state on disk is damaged. The applier does nothing until a snapshot replaces the state.
     *
     * @param appliedIndex of the damaged state
     * @param damage what was found, as the exception with which a server ends that no other can refill
     */
    record StoreDamaged(long appliedIndex, RuntimeException damage) implements Finding {}

    /**
     * A file that only a snapshot has is damaged. The state is sound, and the next snapshot is due.
     *
     * @param isOfLog whether the file is instead a segment with entries after the snapshot
     */
    record SnapshotDamaged(String problem, boolean isOfLog) implements Finding {}

    /** No snapshot is taken, because the state of this machine would not come back from it. */
    record StateUnreadable(String machine) implements Finding {}

    /** The disk has too little room for the state on disk and its compactions, or has enough again. */
    record StoreFull(boolean full) implements Finding {}

    /**
     * A worker has ended its step of a purge.
     *
     * @param run the number of that purge
     * @param index as the request for the step describes it
     * @param obstacle why the step is not done, for operators
     */
    record PurgeStep(long run, long index, Optional<String> obstacle) implements Finding {

        public static PurgeStep failed(long run, String obstacle) {
            return new PurgeStep(run, 0, Optional.of(obstacle));
        }
    }

    /**
     * Asks a leader to transfer its leadership, because its process is about to stop. Answered by {@link Resigned} as
     * soon as this server does not lead, which may be at once.
     */
    record Resign(ActorRef<Resigned> replyTo) implements Local {}

    /**
     * The connection on which another process sends has ended. The process may be dead, but proxies and firewalls
     * reset connections too.
     *
     * @param process its address, such as {@code pekko://raft@127.0.0.1:7051}
     */
    record ConnectionClosed(String process) implements Local {

        /** Whether the server at this address runs in that process. */
        public boolean concerns(String server) {
            return HostName.canonicalIn(server).startsWith(HostName.canonicalIn(process) + "/");
        }
    }

    /**
     * The row of this shard in the pulses of a peer's node has changed.
     *
     * @param row empty when the pulses have ceased, or have no such row
     */
    record PeerRow(NodeId peer, Optional<Pulse.Row> row, Pulse.Contact contact) implements Local {}

    /** This server does not lead. */
    record Resigned() {}
}
