package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Local;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * All that Raft needs to know of the server's copy of the state. Raft makes the logs equal. Whether the states are
 * equal too, fit on their servers, and are run by code that can read the log is the care of the package {@code
 * io.balsa.role.replica}. The roles ask for the consequences, and never for the reasons.
 */
@InternalApi
public interface Replica {
    /** Whether a member may lead. For another member than this server, the answer rests on its last greeting. */
    Eligibility eligibility(NodeId member);

    /** How much this server is preferred as a leader: its configured priority, or 0 while another should lead. */
    int priority();

    /** Whether a leader should hand over to this peer, which must be known, because the peer is preferred. */
    boolean defersTo(NodeId peer);

    /** Whether a leader may send entries and snapshots to this member now. It always may to a voter. */
    boolean mayReplicateTo(NodeId member);

    /** Whether this server may answer the client. If not, the client must wait or ask another server. */
    boolean mayAnswer(ClientRequest request);

    /** A peer has sent a greeting. */
    void onGreeting(Hello hello);

    /** Returns why this server must not listen to the peer; empty if it may. */
    Optional<String> objectionTo(NodeId peer);

    /** The entries that the log should keep although a snapshot covers them; empty for none. */
    Optional<Retention> retention();

    /** The format levels that this server can read and agrees to. The roles pass them on to peers and operators. */
    Hello.Formats formats();

    /** The part of a greeting that describes this replica. The roles pass it on to the peers without reading it. */
    Hello.Replica greetingTo(NodeId peer);

    /** Returns a number that grows when the peers need a new greeting. */
    long greetingNumber();

    /** The part of the status that describes this replica. The roles pass it on to operators without reading it. */
    AdminReply.Replica status();

    /** Whether the request is for {@link #handle}, or for {@link Upkeep#handle} on a leader. */
    static boolean handles(AdminRequest request) {
        return request instanceof AdminRequest.Verify
                || request instanceof AdminRequest.Skip
                || request instanceof AdminRequest.Refill
                || request instanceof AdminRequest.Purge
                || request instanceof AdminRequest.ListShards
                || request instanceof AdminRequest.MoveShards
                || request instanceof AdminRequest.RemoveShards;
    }

    /** Answers an operator while this server does not lead. */
    AdminReply handle(AdminRequest request, Optional<NodeId> leader);

    /** The host of the state machine reports a finding, such as a digest, a failing command or a damaged file. */
    void onFinding(Local.Finding finding);

    /**
     * Makes sure that the newest snapshot includes a committed entry, and has no byte that the entries up to there have
     * deleted or overwritten. State on disk is compacted for that, which may take minutes. The log stays as it is.
     *
     * @param then is called once, by the raft actor: with the reason if there is no such snapshot. State on disk may
     *     need a new entry first, so it is not called while the group has no leader
     */
    void takeCleanSnapshot(long index, Consumer<Optional<String>> then);

    /** This follower has found its leader. */
    void onLeaderFound(NodeId leader);

    /** The election timer of this follower has fired. */
    void onLeaderLost();

    /** The entries up to this index are committed, and the applier is about to get them. */
    void onCommit(long index);

    /** The leader's snapshot up to this index is durable and replaces the state. */
    void onInstalled(long index);

    /** Does the replica's periodic checks. Call it before each round of greetings. */
    void tick();

    /**
     * Returns the nanoseconds until {@link #tick} has something to do, unless a message or {@link #news} come first.
     */
    long untilWork();

    /**
     * Returns a test, for any thread, of whether the node has changed something that the last {@link #tick} has read.
     */
    BooleanSupplier news();

    /** Notes that this server has been elected, and returns the upkeep for the duration of that leadership. */
    Upkeep beginUpkeep(Proposer leader);

    /** Whether a member may lead. */
    enum Eligibility {
        ELIGIBLE,
        /**
         * The member may lead, but could serve no client, because its machine fails on a command. Any eligible member
         * is a better choice.
         */
        LAST_CHOICE,
        INELIGIBLE,
        /**
         * The member's state is damaged, and only another leader can refill it. So it leads only to bring the log of an
         * eligible voter up to date, and then hands over.
         */
        ONLY_TO_HAND_OVER;

        public boolean mayLead() {
            return this == ELIGIBLE || this == LAST_CHOICE;
        }
    }

    /** Asks the log to keep the entries from {@code fromIndex} on, as long as they take at most {@code maxBytes}. */
    record Retention(long fromIndex, long maxBytes) {}

    /** The work that a leader does for the replicas of all members, mostly by appending entries. */
    interface Upkeep {
        /** The configuration that the term must begin with, given the newest one; empty if that one may stay. */
        Optional<Configuration> firstConfiguration(Configuration newest);

        /**
         * Appends a configuration with a newer format level or newer machine versions, if all members are ready for
         * them. Call it whenever the configuration is committed and no change of members is due.
         */
        void proceed();

        /** Does the leader's periodic work for the replicas. Call it at every heartbeat. */
        void tick();

        /** Returns the nanoseconds until {@link #tick} has something to do, unless a message comes first. */
        long untilWork();

        /** Appends what must be in the log before the next command. Returns false if commands must wait for that. */
        boolean prepareForCommands();

        /** Whether a request should wait a moment, because the quota of this group is about to rise. */
        boolean awaitsRoom(List<Payload> request, long unappliedBytes);

        /** Returns the bytes that this group lacks only because nodes are out of reach; 0 while it can grow. */
        long withheldRoom();

        /** Ends the waits of the stashed commands whose clients have gone. */
        void onAbandoned(Local.Abandoned found);

        /** Returns why the peer must not become a member or a voter; empty if it may. */
        Optional<String> objectionToJoining(NodeId peer);

        /** Returns why the peer must not get a vote until an operator has acted; empty if no reason is known. */
        Optional<String> objectionToVote(NodeId peer);

        /** Whether a learner that has caught up has shown the state of the voters. Asking begins that check. */
        boolean isProven(NodeId learner);

        /** Returns why an operator must not make this change of members; empty if nothing here speaks against it. */
        Optional<String> objectionToChange(Members change);

        /** Returns the members that this group is to move to; empty if it is to stay as it is. */
        Optional<Destination> destination();

        AdminReply handle(AdminRequest request);
    }

    /**
     * The members that a group is to have, all of them voters.
     *
     * @param addresses of those that are no members yet, as far as they are known
     * @param zones of the servers, as far as they are known; an empty text stands for none
     * @param isPrepared whether the learner with this greeting is ready for the move
     */
    record Destination(
            List<NodeId> voters,
            Map<NodeId, String> addresses,
            Map<NodeId, String> zones,
            Predicate<Hello> isPrepared) {
        /**
         * Returns the voters that must leave when a learner gets its vote, so that no two voters share a zone: the one
         * in the learner's zone, or else all that may be there.
         */
        public List<NodeId> displacedBy(NodeId learner, List<NodeId> leaving) {
            if (!zones.containsKey(learner)) {
                return zones.values().stream().allMatch(String::isEmpty) ? List.of() : leaving;
            } else if (zones.get(learner).isEmpty()) {
                return List.of();
            }
            return leaving.stream()
                    .filter(voter -> zones.get(learner).equals(zones.get(voter)))
                    .findFirst()
                    .map(List::of)
                    .orElseGet(() -> leaving.stream()
                            .filter(voter -> !zones.containsKey(voter))
                            .toList());
        }
    }

    /** What the upkeep may ask of its leader. */
    interface Proposer {
        /** Appends an entry that no client waits for. Returns false when the leader accepts no entry now. */
        boolean propose(Payload payload);

        /** Does the same even while the clients have filled {@code raft.max-pending}. */
        boolean proposeUrgently(Payload payload);

        /** Whether the configuration is committed, no change of members is under way, and there is room for another. */
        boolean mayReconfigure();

        /** The same, but also while a change of members waits for a server to catch up, which may take minutes. */
        boolean mayChangeAllotment();

        /** Appends a configuration with the same members, however busy the leader is. */
        void appendConfiguration(Configuration next);

        /**
         * Returns the nanoseconds until the leader should append an empty entry: when the time of this expiry has come,
         * or when too much log time would be lost if the leader failed.
         */
        long untilEntryFor(long expiry);

        /**
         * Tells the leader which followers want a snapshot in addition to their entries. For each follower, the
         * function returns the index that the snapshot must exceed, or -1 if the follower wants none.
         */
        void setSnapshotsWantedAfter(ToLongFunction<NodeId> index);
    }
}
