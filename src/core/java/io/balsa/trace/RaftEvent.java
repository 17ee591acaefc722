package io.balsa.trace;

import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import java.time.Duration;
import java.util.Optional;

/**
 * An event of a server for applications. Every server publishes its events to the event stream of its actor system. An
 * actor that subscribes there to this class, or to one of the records, receives them in order.
 *
 * <p>These events are rare: the commit index is published at most once in {@code raft.link.hello-interval}, and the
 * others only when something in the cluster changes. A server never waits for subscribers. A trace records much more,
 * in the internal {@code EventDetails}, which may change between versions.
 */
public sealed interface RaftEvent {
    /** Returns the server that published the event. */
    NodeId node();

    /** Returns the server's current term at that time. */
    long term();

    /** The server has another role: Starting, Follower, PreCandidate, Candidate or Leader. */
    record StateChanged(NodeId node, long term, String from, String to, String reason) implements RaftEvent {}

    /**
     * The server follows another leader, or none any more.
     *
     * @param leader the leader, which may be the server itself
     */
    record LeaderChanged(NodeId node, long term, Optional<NodeId> leader) implements RaftEvent {}

    /** The server has adopted a newer term and saved it to disk. */
    record TermChanged(NodeId node, long term, long previous) implements RaftEvent {}

    /**
     * The server knows that more of its log is committed. It is not published for each entry.
     *
     * @param last the newest committed entry
     */
    record CommitAdvanced(NodeId node, long term, EntryId last) implements RaftEvent {}

    /**
     * The server uses another configuration, because a newer one was added to its log, committed or not, or was removed
     * from it (§6).
     */
    record MembershipChanged(NodeId node, long term, Configuration configuration) implements RaftEvent {}

    /**
     * The server has taken a snapshot, which is on disk (§7).
     *
     * @param last the last entry that the snapshot includes
     */
    record SnapshotTaken(NodeId node, long term, EntryId last, long bytes) implements RaftEvent {}

    /** The server has replaced its state by a snapshot from the leader (§7). */
    record SnapshotInstalled(NodeId node, long term, EntryId last) implements RaftEvent {}

    /** The server is a candidate in this term. */
    record ElectionStarted(NodeId node, long term, String reason) implements RaftEvent {}

    /** The server is the leader of this term. */
    record ElectionWon(NodeId node, long term, String reason) implements RaftEvent {}

    /** The server was a candidate and did not become leader. The term may be a newer one, from another server. */
    record ElectionLost(NodeId node, long term, String reason) implements RaftEvent {}

    /**
     * The server has received no message of a peer for four heartbeats or two {@code raft.link.hello-interval}s,
     * whichever is longer, and a {@code raft.link.probe-interval} more; on a slow link for longer. It now sends that
     * peer no entries.
     */
    record PeerSilent(NodeId node, long term, NodeId peer) implements RaftEvent {}

    /** The server has received a message of a peer that was silent. */
    record PeerHeard(NodeId node, long term, NodeId peer) implements RaftEvent {}

    /**
     * A follower has not answered a heartbeat of this leader before the next one was due. It is published once until
     * the follower answers.
     *
     * @param silence time since the last message of the follower
     */
    record HeartbeatUnanswered(NodeId node, long term, NodeId follower, Duration silence) implements RaftEvent {}

    /**
     * A message of the leader arrived more than 80 % of {@code raft.election-timeout.min} after the previous one.
     *
     * @param silence time between the two messages
     */
    record HeartbeatLate(NodeId node, long term, NodeId leader, Duration silence) implements RaftEvent {}

    /** The server's disk is full, or has room again. */
    record StorageFull(NodeId node, long term, boolean full) implements RaftEvent {}
}
