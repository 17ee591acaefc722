package io.balsa.sim.checks;

import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.InstallSnapshot.State;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.fixture.CheckedServer;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.runtime.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Checks every message when it is sent. What it says must be true, and must stay true whatever happens next: every vote
 * and every acknowledgement leaves only after the disk holds what it promises (Figure 2, persistent state).
 *
 * <p>These checks do not ask the server. They look at what a power cut at this very moment would leave on its disk.
 */
public final class MessageChecks implements SimNetwork.Tap {
    private static final int READ_BACKS_AFTER_TRUNCATION = 4;
    private static final int READ_BACK_EVERY = 199;

    private final Function<NodeId, CheckedServer> servers;
    private final SafetyChecks safety;
    private final Map<Campaign, EntryId> campaigns = new HashMap<>();
    private final ReadChecks readChecks;
    private final SessionChecks sessionChecks = new SessionChecks();
    private final Map<NodeId, Long> truncationsSeen = new TreeMap<>();
    private final Map<NodeId, Integer> readBacksDue = new TreeMap<>();
    private long votes;
    private long acknowledgements;
    private long logsReadBack;
    private final Set<Installed> installed = new HashSet<>();
    private long transfers;
    private long chunks;

    public MessageChecks(Function<NodeId, CheckedServer> servers, SafetyChecks safety) {
        this.servers = servers;
        this.safety = safety;
        this.readChecks = new ReadChecks(safety);
    }

    /** A candidacy for one term. */
    private record Campaign(NodeId candidate, long term) {}

    /** A snapshot that a follower got from a leader. */
    private record Installed(NodeId follower, EntryId snapshot) {}

    public long votes() {
        return votes;
    }

    /** Chunks of snapshots that were sent. */
    public long chunks() {
        return chunks;
    }

    /** Snapshots that followers got from leaders. */
    public long installed() {
        return installed.size();
    }

    public ReadChecks readChecks() {
        return readChecks;
    }

    public SessionChecks sessionChecks() {
        return sessionChecks;
    }

    /** How often the log behind an acknowledgement was read back from the disk. */
    public long logsReadBack() {
        return logsReadBack;
    }

    /** How often a leader asked another server to take over. */
    public long transfers() {
        return transfers;
    }

    public long acknowledgements() {
        return acknowledgements;
    }

    /** Reports violations, which are thrown after the event. */
    @Override
    public void onSend(Transmission transmission) {
        readChecks.onSend(transmission);
        if (transmission.message() instanceof ClientReply.Submitted answer) {
            checkCommitted(transmission, answer);
        }
        try {
            if (transmission.message() instanceof Rpc rpc) {
                check(rpc);
            }
        } catch (Violation violation) {
            safety.report(violation);
        }
    }

    @Override
    public void onArrival(Transmission transmission) {
        readChecks.onArrival(transmission);
    }

    private void check(Rpc rpc) {
        if (rpc instanceof RequestVote.Response vote && vote.granted()) {
            votes++;
            checkVote(vote, vote.sender().to());
            checkUpToDate(vote, vote.sender().to());
        } else if (rpc instanceof RequestVote.Request campaign) {
            checkVote(campaign, campaign.from());
            checkMayCampaign(campaign, campaign.from());
            campaigns.put(new Campaign(campaign.from(), campaign.term()), campaign.last());
        } else if (rpc instanceof AppendEntries.Request append) {
            safety.reference().recordLeader(append.from(), append.term());
            safety.reference().recordEntries(append.entries());
            sessionChecks.recordEntries(append.entries());
        } else if (rpc instanceof AppendEntries.Response answer && answer.success()) {
            checkAcknowledgement(answer);
        } else if (rpc instanceof InstallSnapshot.Request chunk) {
            safety.reference().recordLeader(chunk.from(), chunk.term());
            chunks++;
        } else if (rpc instanceof InstallSnapshot.Response answer && answer.state() == State.INSTALLED) {
            checkInstalled(answer);
        } else if (rpc instanceof TimeoutNow transfer) {
            checkTransferTarget(transfer);
        }
        if (!(rpc instanceof PreVote.Request) && !(rpc instanceof PreVote.Response)) {
            checkTerm(rpc);
        }
    }

    /** A client gets its answer only when its command is committed (§5.3, §8). */
    private void checkCommitted(Transmission transmission, ClientReply.Submitted answer) {
        long last = LongStream.of(answer.indexes()).max().orElse(0);
        int committed = safety.reference().committed().size();
        if (last > committed) {
            String seen = transmission.route() + " index " + last + ", of which " + committed + " are committed";
            safety.report(new Violation("Answered when committed", seen));
        }
    }

    private void checkVote(Rpc vote, NodeId candidate) {
        safety.reference().recordVote(vote.from(), vote.term(), candidate);
        SyncedHardState onDisk = hardStateOnDisk(vote.from());
        boolean superseded = onDisk.currentTerm() > vote.term();
        boolean kept = onDisk.currentTerm() == vote.term()
                && onDisk.votedFor().filter(candidate::equals).isPresent();
        require(superseded || kept, vote, "a vote for " + candidate + " left, but the disk holds " + onDisk);
    }

    /**
     * Only a voter may be a candidate, and only with the data folder that the configuration names (§6). A server that
     * has lost its vote may be one until it knows that this is committed (thesis §4.2.2).
     */
    private void checkMayCampaign(Rpc rpc, NodeId candidate) {
        ObservedServer observed = safety.observed(candidate);
        long commit = servers.apply(candidate).inspection().orElseThrow().commitIndex();
        boolean undecided = observed.configurationsAfter(commit) > 0;
        boolean allowed =
                observed.configurationsFrom(undecided ? observed.previousConfigurationIndex() : Long.MAX_VALUE).stream()
                        .anyMatch(each -> each.isVoter(candidate)
                                && safety.membershipChecks().counts(each, candidate));
        require(allowed, rpc, candidate + " is no voter of " + observed.configuration());
    }

    /**
     * The target of a transfer holds all entries of the leader or, when the leader's disk has been full, all that are
     * committed (thesis §3.10).
     */
    private void checkTransferTarget(TimeoutNow transfer) {
        transfers++;
        CheckedServer leader = servers.apply(transfer.from());
        Inspection now = leader.inspection().orElseThrow();
        long due = leader.hasBeenFull() ? now.commitIndex() : now.last().index();
        NodeId target = transfer.sender().to();
        // A deposed leader may have old acknowledgements: a target in a newer term ignores the request.
        boolean inNewerTerm = safety.observed(target).term() > now.currentTerm();
        boolean ready = due == 0 || inNewerTerm || safety.hasHeld(target, new EntryId(due, now.termAt(due)));
        require(ready, transfer, "the target does not hold entry " + due);
    }

    /** The voter's own log is no more up-to-date than the candidate's (§5.4.1). */
    private void checkUpToDate(RequestVote.Response vote, NodeId candidate) {
        EntryId candidateLast = campaigns.get(new Campaign(candidate, vote.term()));
        EntryId voterLast =
                servers.apply(vote.from()).inspection().orElseThrow().last();
        boolean fair = candidateLast == null
                || candidateLast.term() > voterLast.term()
                || (candidateLast.term() == voterLast.term() && candidateLast.index() >= voterLast.index());
        require(
                fair,
                vote,
                "a vote for " + candidate + " whose log ends at " + candidateLast + ", not at " + voterLast);
    }

    private void checkTerm(Rpc rpc) {
        safety.reference().recordTerm(rpc.from(), rpc.term());
        long onDisk = hardStateOnDisk(rpc.from()).currentTerm();
        require(onDisk >= rpc.term(), rpc, "it sends term " + rpc.term() + ", but the disk holds " + onDisk);
    }

    private void checkAcknowledgement(AppendEntries.Response answer) {
        acknowledgements++;
        long match = answer.matchIndex();
        Inspection follower = servers.apply(answer.from()).inspection().orElseThrow();
        require(follower.durable().index() >= match, answer, match + " acknowledged, durable " + follower.durable());
        if (match == 0) {
            return;
        }
        boolean included = match < follower.base().index();
        EntryId entry = included ? follower.base() : new EntryId(match, follower.termAt(match));
        if (mustReadBack(answer.from())) {
            logsReadBack++;
            boolean there = SyncedLog.holds(servers.apply(answer.from()), entry);
            require(there, answer, entry + " acknowledged, which a power cut would lose");
        }
        ObservedServer leader = safety.observed(answer.sender().to());
        boolean asked = leader.isLeading() && leader.term() == answer.term();
        require(!asked || leader.holds(entry), answer, entry + " acknowledged, which the leader does not have");
    }

    /**
     * A follower that reports a snapshot as installed has it on its synced disk, or has all entries that it includes
     * (Figure 13).
     */
    private void checkInstalled(InstallSnapshot.Response answer) {
        installed.add(new Installed(answer.from(), answer.snapshot()));
        boolean there = SyncedLog.holds(servers.apply(answer.from()), answer.snapshot());
        require(there, answer, "it has the snapshot up to " + answer.snapshot() + ", which a power cut would lose");
    }

    /**
     * Reading a log back from the disk takes long, so that is done only now and then, and always after a truncation.
     */
    private boolean mustReadBack(NodeId follower) {
        long truncations = safety.observed(follower).truncations();
        if (!Long.valueOf(truncations).equals(truncationsSeen.put(follower, truncations))) {
            readBacksDue.put(follower, READ_BACKS_AFTER_TRUNCATION);
        }
        int due = readBacksDue.merge(follower, -1, Integer::sum);
        return due >= 0 || acknowledgements % READ_BACK_EVERY == 0;
    }

    private SyncedHardState hardStateOnDisk(NodeId server) {
        return SyncedHardState.on(servers.apply(server).disk());
    }

    private static void require(boolean holds, Rpc rpc, String seen) {
        if (!holds) {
            throw new Violation("Promise of " + rpc.from() + " in term " + rpc.term(), seen);
        }
    }
}
