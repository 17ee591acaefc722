package io.balsa.protocol.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.InternalApi;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.SecretReport;
import io.balsa.model.ShardSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The answers of servers to operators. */
@InternalApi
public sealed interface AdminReply {
    long request();

    /** Returns why the server has not done what it was asked, if this kind of answer can say so. */
    default Optional<?> refusal() {
        return Optional.empty();
    }

    /**
     * One server's view of itself and its cluster.
     *
     * @param role Follower, PreCandidate, Candidate or Leader
     * @param leader the leader as far as this server knows, which may be itself
     * @param quorum on a leader, whether it hears a majority; otherwise whether this server hears a leader
     * @param last the last entry in memory
     * @param durable the last entry on its synced disk
     * @param snapshotIndex the last entry that its newest snapshot includes, 0 when it has none
     * @param peers what it knows of the members; replication progress only on a leader
     * @param formats what it can read and what its cluster writes; missing in answers of older versions
     * @param replica the size and soundness of its state; missing in answers of older versions
     */
    record Status(
            long request,
            String cluster,
            String group,
            String node,
            String role,
            long term,
            @JsonProperty(required = true) Optional<String> votedFor,
            @JsonProperty(required = true) Optional<String> leader,
            boolean quorum,
            EntryId last,
            EntryId durable,
            long commitIndex,
            long applied,
            long firstIndex,
            long snapshotIndex,
            String storage,
            List<Peer> peers,
            Optional<FormatLevels> formats,
            Optional<Replica> replica)
            implements AdminReply {
        /** The alarms of this server; none if its version has none. */
        public List<Alarm> alarms() {
            return replica.map(Replica::alarms).orElse(List.of());
        }

        /** The versions of this server's state machines, for those that have versions. */
        public List<MachineVersion> versions() {
            return replica.map(Replica::versions).orElse(List.of());
        }

        /** The sets of shards that the log of this server has. */
        public List<ShardSet> shards() {
            return replica.flatMap(own -> own.allSets().or(own::shards)).orElse(List.of());
        }

        /** The names of the sets whose removal this server knows to be committed. */
        public List<String> removedSets() {
            return replica.flatMap(Replica::removedSets).orElse(List.of());
        }

        /**
         * Returns the last command that this server's log may have dropped; 0 if it has dropped none.
         *
         * @param machine the name of the state machine whose commands count; empty for those of all
         */
        public long lastDroppedCommand(Optional<String> machine) {
            return replica.flatMap(Replica::droppedCommands)
                    .flatMap(last -> machine.isPresent()
                            ? machine.map(last::get)
                            : last.values().stream().max(Long::compare))
                    .orElse(firstIndex - 1);
        }

        /** The state on disk of this server; empty when it has none. */
        public Optional<StoreStatus> store() {
            return replica.flatMap(Replica::store);
        }
    }

    /**
     * A server's copy of the replicated state.
     *
     * @param generation grows with each restore and each forced recovery; 0 before the first
     * @param usedBytes the size of the state, as the quota counts it
     * @param quotaBytes its limit; 0 for none
     * @param sessions the number of open sessions
     * @param digests its newest digests
     * @param agreedIndex the last index at which all digests that it compared with its own were the same; 0 for
     *     none since its start
     * @param poisonIndex the index of the command that its machine fails on; 0 for none
     * @param refilling whether it waits for the leader's state
     * @param versions of its state machines that have versions
     * @param store its state on disk; missing when it has none
     * @param shards the sets of its cluster; only in the main group, and missing when there is none
     * @param allSets replaces {@code shards} if a node of 1.3.0 has a set of more than 100 shards
     * @param removedSets the names of the sets that were removed; missing when there is none
     * @param droppedCommands for each name of a state machine, an index after which the entries before the first one of
     *     the log have no applied command for it. The main one has the empty name. Missing when that is unknown
     */
    record Replica(
            long generation,
            long usedBytes,
            long quotaBytes,
            int sessions,
            Digests digests,
            long agreedIndex,
            long poisonIndex,
            boolean refilling,
            List<Alarm> alarms,
            List<MachineVersion> versions,
            Optional<StoreStatus> store,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<ShardSet>> shards,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<ShardSet>> allSets,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> removedSets,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Map<String, Long>> droppedCommands) {}

    /**
     * The result of a {@code AdminRequest.Verify}, {@code AdminRequest.Skip} or
     * {@code AdminRequest.Refill}. The work has begun; the {@link Status} of the members shows when
     * it is done.
     *
     * @param index of the entry that was appended for it; for a refill, the last one that the server will apply before
     * @param refusal why nothing was done
     * @param reason more about the refusal, with the next step, for people to read; otherwise empty
     */
    record Begun(
            long request,
            long index,
            @JsonProperty(required = true) Optional<Begun.Refusal> refusal,
            String reason) implements AdminReply {
        /** Why nothing was done. */
        public enum Refusal {
            /** This server does not lead. */
            NOT_LEADER,
            /** Not possible at this moment; ask again. */
            NOT_READY,
            /** Not possible, or not safe, until the operator has done what the reason says. */
            REFUSED
        }
    }

    /**
     * @param cluster the {@link io.balsa.model.FormatLevel} that the cluster has reached
     * @param newest the newest level that this server can read
     * @param agreed the newest level that this server's settings allow
     */
    record FormatLevels(int cluster, int newest, int agreed) {}

    /**
     * @param voter whether its vote counts
     * @param outgoing whether its vote counts only until the present change of members is complete (§6)
     * @param nextIndex the next entry that the leader will send to it; 0 unless a leader answers
     * @param matchIndex the highest entry known to be on its disk; 0 unless a leader answers
     * @param lastContactMs milliseconds since it was last heard, -1 when never
     * @param bytesInFlight bytes of entries in flight to it; 0 unless a leader answers
     * @param state on a leader: probing, replicating or installing (§7); on other servers: connected; on all: quiet,
     *     deaf, self for the answering server, and set-back for a voter whose disk was set back to an older state and
     *     that has not been replaced since
     */
    record Peer(
            String node,
            String address,
            boolean voter,
            boolean outgoing,
            long nextIndex,
            long matchIndex,
            long lastContactMs,
            long bytesInFlight,
            String state) {
        /** The state of a member that has not been heard for some time. */
        public static final String QUIET = "quiet";

        /** The state of a member that is heard, but does not hear the answering server. */
        public static final String DEAF = "deaf";

        public static final String SET_BACK = "set-back";
    }

    /**
     * The state of the host that a server runs on, and the peers whose messages it refuses.
     *
     * @param version of the server's program
     * @param clockMillis the host's wall clock, ms since 1970; the server does not depend on it
     * @param fullMillis how long its disk has had no room for more of the log; -1 when it has room
     * @param syncs number of syncs of its log in the last one to two minutes, or in the last seconds if they have
     *     become slower
     * @param meanSyncMicros mean duration of these syncs, µs
     * @param maxSyncMicros longest duration of these syncs, µs
     * @param refused the peers whose messages it refuses
     * @param shortage present while it is short of CPU
     * @param secrets present if it has a shared secret
     */
    record Condition(
            long request,
            String node,
            String version,
            long clockMillis,
            long fullMillis,
            long syncs,
            long meanSyncMicros,
            long maxSyncMicros,
            List<Refused> refused,
            Optional<Alarm> shortage,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SecretReport> secrets)
            implements AdminReply {}

    /**
     * A peer whose messages are refused.
     *
     * @param node the name that the peer uses
     * @param sinceMillis ms since the first of the uninterrupted refusals
     * @param lastMillis ms since the last refusal
     */
    record Refused(String node, String reason, long sinceMillis, long lastMillis) {}

    /**
     * @param firstIndex the first index in the log
     * @param lastIndex the last index in the log
     * @param block the requested entries, as many as fit into a page
     */
    record LogPage(long request, long firstIndex, long lastIndex, long commitIndex, byte[] block)
            implements AdminReply {
        public Entries entries() {
            return block.length == 0 ? Entries.EMPTY : Entries.decode(block);
        }
    }

    /**
     * The result of a {@code AdminRequest.Transfer}.
     *
     * @param term the term in which this server led; the next leader has a newer one
     * @param refusal why this server still leads; without one it has stepped down, or is itself the leader that was
     *     asked for
     * @param reason why the named server cannot lead, for people to read; missing in answers of older versions
     */
    record Transferred(
            long request,
            long term,
            @JsonProperty(required = true) Optional<Transferred.Refusal> refusal,
            Optional<String> reason)
            implements AdminReply {
        /** A result that needs no further reason. */
        public Transferred(long request, long term, Optional<Transferred.Refusal> refusal) {
            this(request, term, refusal, Optional.empty());
        }

        /** Why the leadership was not transferred. */
        public enum Refusal {
            /** This server does not lead. */
            NOT_LEADER,
            /** The named server is not a voter of this cluster. */
            NOT_A_VOTER,
            /** There is no other voter. */
            NOBODY_ELSE,
            /** Another transfer is under way. */
            UNDER_WAY,
            /** No other server took over within an election timeout. */
            IN_VAIN
        }
    }

    /**
     * The result of a {@code AdminRequest.TriggerSnapshot}.
     *
     * @param last the last entry that the newest snapshot includes; {@link EntryId#NONE} when there is none
     * @param refusal why there is no newer one, for people to read
     */
    record SnapshotTaken(
            long request,
            EntryId last,
            @JsonProperty(required = true) Optional<String> refusal) implements AdminReply {}

    /**
     * The snapshots that a server has.
     *
     * @param firstIndex the first index in its log
     * @param snapshots newest first
     */
    record Snapshots(long request, long firstIndex, List<SnapshotInfo> snapshots) implements AdminReply {}

    /**
     * @param last the last entry it includes
     * @param time the log time of that entry, ms
     * @param bytes the size of its file
     * @param sessionBytes the part of the file that holds the sessions
     * @param machineBytes the part of the file that holds the state machine
     * @param members the members when that entry had been applied, with their addresses
     * @param files the files of the state on disk that belong to it; missing when it has none
     */
    record SnapshotInfo(
            EntryId last,
            long time,
            long bytes,
            long sessionBytes,
            long machineBytes,
            Map<String, String> members,
            Optional<SnapshotFiles> files) {}

    /**
     * The files of the state on disk in a snapshot. Snapshots share most of them with each other and with the engine.
     *
     * @param bytes their size together
     */
    record SnapshotFiles(int count, long bytes) {}

    /**
     * The result of a {@code AdminRequest.ChangeMembers}.
     *
     * @param index of the entry with the present configuration
     * @param refusal why the change was not made, or not completed; without one it is committed
     * @param reason more about the refusal, for people to read; missing in answers of older versions
     * @param discovery true if the leader uses {@code raft.discovery}; otherwise missing
     */
    record MembersChanged(
            long request,
            long index,
            @JsonProperty(required = true) Optional<MembersChanged.Refusal> refusal,
            Optional<String> reason,
            Optional<Boolean> discovery)
            implements AdminReply {
        /** A result of a server without {@code raft.discovery}. */
        public MembersChanged(
                long request, long index, Optional<MembersChanged.Refusal> refusal, Optional<String> reason) {
            this(request, index, refusal, reason, Optional.empty());
        }

        /** A result that needs no further reason. */
        public MembersChanged(long request, long index, Optional<MembersChanged.Refusal> refusal) {
            this(request, index, refusal, Optional.empty());
        }

        /** Why the change was refused or not completed. */
        public enum Refusal {
            /** This server does not lead. */
            NOT_LEADER,
            /** The leader has not committed an entry of its term yet; it may do so at any moment. */
            NOT_READY,
            /** Another change is under way. */
            UNDER_WAY,
            /** The leader's disk is full, or too far behind. */
            NO_ROOM,
            /** A named server is not a member. */
            NOT_A_MEMBER,
            /**
             * A server to be added is a member with another address already, or its address belongs to another member.
             */
            TAKEN,
            /** The change would leave no voter that can lead, or names a server for two different roles. */
            SENSELESS,
            /** The leader does not hear a majority of the future voters. */
            NO_QUORUM,
            /** A future voter does not keep up or is not heard. It remains a learner. */
            NOT_CAUGHT_UP,
            /** The server stopped being leader; the change may be complete, half complete, or not made. */
            LEADERSHIP_LOST
        }
    }

    /**
     * A piece of a backup. The pieces in their order are the file.
     *
     * @param bytes may be empty while the server waits for its snapshot or its disk
     * @param last whether the file ends with this piece
     * @param refusal why the download has ended without its last piece, with the next step, for people to read
     */
    record BackupPiece(
            long request,
            byte[] bytes,
            boolean last,
            @JsonProperty(required = true) Optional<String> refusal) implements AdminReply {
        public static BackupPiece refused(long request, String reason) {
            return new BackupPiece(request, new byte[0], false, Optional.of(reason));
        }
    }

    /** The shards of a cluster.
     * @param drained the members that get no shards
     * @param changed whether the request has changed the plan, or would have. Such a plan is not committed yet */
    record ShardList(long request, List<ShardStatus> shards, List<String> drained, boolean changed)
            implements AdminReply {}

    /** The request was meant for another cluster or group. */
    record Foreign(long request, String cluster, String group) implements AdminReply {}
}
