package io.balsa.role.observer;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Learns that a server has recovered, and gives tests access to its state, so that they can check invariants. */
@FunctionalInterface
@InternalApi
public interface Observer {
    /** Called on the server's thread when it has recovered from its disk, before it takes part in the cluster. */
    void recovered(Inspection inspection);

    /** Returns the observer of a shard's server in the same process. */
    default Observer ofShard(String group) {
        return inspection -> {};
    }

    /** Called on the server's thread when it has become leader, before it sends anything as leader. */
    default void elected(Leadership leadership) {}

    /** The state of Figure 2. Only the server's thread may read it. */
    interface Inspection {
        NodeId id();

        String role();

        long currentTerm();

        Optional<NodeId> votedFor();

        long commitIndex();

        /** The upper bound of the election timeout in force. */
        Duration longestElectionTimeout();

        /** The last entry in memory; the disk may be behind. */
        EntryId last();

        /** The last entry known to be on the synced disk. */
        EntryId durable();

        /** The term of the entry at {@code index}, which must be in the log. */
        long termAt(long index);

        /** The entry before the oldest one in the log (§7). */
        EntryId base();

        /** The last entry that the newest snapshot includes. */
        EntryId snapshot();

        /** The newest configuration in the log, or the configured first members. */
        Configuration configuration();

        /** The index of the entry with that configuration; 0 when no entry holds one. */
        long configurationIndex();

        /** The id of the server's data folder. */
        long storageId();

        /** The bytes of the log entries in memory, including those not yet on disk. */
        long bytesInMemory();

        /** The number of queries that were accepted and not answered yet. */
        int openQueries();

        /** What the server tells operators about its copy of the state. */
        AdminReply.Replica replicaStatus();
    }

    /** The state of a leader. Only the server's thread may read it. */
    interface Leadership {
        /** The highest index known to be on the follower's disk (Figure 2); empty for a server that is no follower. */
        OptionalLong matchIndex(NodeId follower);

        /** The number of messages with entries in flight to the follower. */
        int inFlight(NodeId follower);

        /** The bytes of the entries in flight to the follower. */
        long bytesInFlight(NodeId follower);

        /** The bytes of the commands that are not committed yet. */
        long pendingBytes();

        /** The time from the leader's last tick to its next; zero while it rests. */
        Duration tickInterval();
    }
}
