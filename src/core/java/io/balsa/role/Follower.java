package io.balsa.role;

import io.balsa.Consistency;
import io.balsa.journal.SnapshotReceiver;
import io.balsa.model.Configuration;
import io.balsa.model.CorruptEntryException;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.InstallSnapshot.State;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.role.read.FollowerReads;
import io.balsa.trace.AppendEntriesLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;

/**
 * Replicates the leader's log and grants at most one vote in each term.
 *
 * <p>Rules for Servers, Followers (Figure 2, §5.2). An instance lives for one term at most. Next role:
 * {@link PreCandidate}, when the election timer fires; {@link Candidate}, when the leader asks this server to take
 * over.
 */
final class Follower extends Role {
    static final String NAME = "Follower";

    private final long term;
    private Optional<NodeId> leader = Optional.empty();
    private long leaderHeard;
    private boolean waitedAfterPause;
    private int timeoutsInARow;
    private boolean deferredToPreferred;
    private long answeredRound;
    private long seenRound;
    private long verifiedIndex;
    private long acknowledgedIndex;
    private final FollowerReads reads;
    private final List<Local.Resign> resignRequests = new ArrayList<>();

    private Follower(Node node) {
        super(node);
        this.term = node.currentTerm();
        this.reads = new FollowerReads(
                node.clock().timing().heartbeat().multipliedBy(3).toNanos());
    }

    /**
     * The first role after a start (§5.2: servers start up as followers). If recovery took so long that no leader's
     * lease can still depend on this server, the first election timeout is shorter.
     */
    static Follower started(Node node) {
        Follower follower = enter(node, "started with log to " + node.log().last());
        if (node.mayVote(false)) {
            node.clock().armElectionAfterSlowStart();
        }
        return follower;
    }

    /** Enters a newer term, which is saved before anything else happens (§5.1). */
    static Follower ofTerm(Node node, Rpc rpc) {
        node.adoptTerm(rpc.term());
        return enter(node, "term " + rpc.term() + " heard from " + rpc.from());
    }

    /** A candidate or leader that steps down in its current term. Its vote in this term remains valid. */
    static Follower inSameTerm(Node node, String reason) {
        return enter(node, reason);
    }

    private static Follower enter(Node node, String reason) {
        node.clock().stopHeartbeat();
        node.clock().armElection();
        node.reportRole(NAME, Optional.empty(), reason);
        return new Follower(node);
    }

    @Override
    ReceiveBuilder<RaftMessage> rules(ReceiveBuilder<RaftMessage> table) {
        return table.onMessage(AppendEntries.Request.class, this::onAppendEntries) // §5.3
                .onMessage(InstallSnapshot.Request.class, this::onInstallSnapshot) // Figure 13
                .onMessage(Local.ChunkTaken.class, this::onChunkTaken) // Figure 13
                .onMessage(TimeoutNow.class, this::onTimeoutNow) // thesis §3.10
                .onMessage(ClientRequest.Query.class, this::asksLeader, this::onQuery) // §8, thesis §6.4
                .onMessage(Rpc.ReadIndex.Response.class, this::onReadIndex) // thesis §6.4
                .onMessage(AdminRequest.Refill.class, refill -> leader.isPresent(), this::onRefill)
                .onMessageEquals(Local.Tick.ELECTION, this::onElectionTimeout) // §5.2
                .onMessageEquals(Local.Tick.HEARTBEAT, () -> this)
                .onMessage(Local.Fetched.class, this::ignore)
                .onMessage(Rpc.Response.class, this::ignore);
    }

    @Override
    Optional<NodeId> leader() {
        return leader;
    }

    @Override
    boolean hearsLeader() {
        if (leader.isEmpty()) {
            return false;
        }
        // Only the leader's own delay counts, so that a slow follower does not hold up the election of a quick one.
        long delay = node.peers().majorityDelayOf(leader.get());
        return node.clock()
                .isWithin(ElectionTimeout.forDelay(node.clock().timing(), delay).min(), leaderHeard);
    }

    @Override
    long delay() {
        return leader.map(known -> Math.max(
                        node.peers().majorityDelayOf(known), node.peers().delayTo(known)))
                .orElseGet(super::delay);
    }

    @Override
    StatusReport report() {
        return new StatusReport(node, NAME, leader, hearsLeader());
    }

    /** Refuses the reads that wait for the leader, because this server no longer follows it. */
    @Override
    void finishPendingWork() {
        reads.refuse();
        allowStop();
    }

    /**
     * This process is about to stop. During a change of voters it stays until the joint configuration is committed,
     * because the old voters may have no majority without it (§6).
     */
    @Override
    Behavior<RaftMessage> onResign(Local.Resign request) {
        resignRequests.add(request);
        if (!hearsLeader() || !node.configuration().isJoint()) {
            allowStop();
        }
        return this;
    }

    private void allowStop() {
        resignRequests.forEach(request -> request.replyTo().tell(new Local.Resigned()));
        resignRequests.clear();
    }

    private Behavior<RaftMessage> onAppendEntries(AppendEntries.Request request) {
        AppendEntriesLog.received(request, node::logger);
        hearLeader(request.from());
        proceedReads();
        seenRound = Math.max(seenRound, request.round());
        if (!node.log().contains(request.previous())) {
            answer(request, false, 0);
            return this;
        }
        accept(request);
        if (!resignRequests.isEmpty() && !node.configuration().isJoint()) {
            allowStop();
        }
        return this;
    }

    /** A request of the leader postpones the next election (§5.2). */
    private void hearLeader(NodeId from) {
        if (leader.isEmpty()) {
            leader = Optional.of(from);
            node.reportLeader(from);
            node.replica().follow(from);
            node.clock().endElections();
            node.clock().setDelay(delay());
        } else if (!node.clock().isWithin(node.clock().timing().lateAfter(), leaderHeard)) {
            node.recorder().heartbeatLate(from, Duration.ofMillis(node.clock().millisSince(leaderHeard)));
        }
        Invariant.check(leader.get().equals(from), "two leaders in one term: %s and %s", leader.get(), from);
        leaderHeard = node.clock().now();
        node.renewVoterLease();
        waitedAfterPause = false;
        timeoutsInARow = 0;
        deferredToPreferred = false;
        node.clock().armElection(isFirstInLine(from));
    }

    /**
     * Whether this server is to be the first to start an election when the leader fails: it is the next voter after the
     * leader, in the order of their names, that is up, quick and may lead, as far as this server can tell.
     */
    private boolean isFirstInLine(NodeId from) {
        Configuration configuration = node.configuration();
        NodeId next = configuration.voterAfter(from).orElse(from);
        for (int skipped = 0; skipped < configuration.voters().size(); skipped++) {
            if (isQuick(next) && (next.equals(node.id()) || node.peers().mayLead(next))) {
                return next.equals(node.id());
            }
            next = configuration.voterAfter(next).orElse(from);
        }
        return false;
    }

    private boolean isQuick(NodeId server) {
        return node.peers().majorityDelayOf(server)
                <= ElectionTimeout.harmlessDelay(node.clock().timing());
    }

    /**
     * Stores the new entries of a request whose {@code previous} entry is in this log, advances the commit index and
     * answers.
     */
    private void accept(AppendEntries.Request request) {
        Optional<Entries> entries = decode(request);
        if (entries.isEmpty()) {
            return;
        }
        boolean stored = store(entries.get());
        long end = request.previous().index() + (stored ? entries.get().count() : 0);
        verifiedIndex = Math.max(verifiedIndex, Math.max(end, node.log().base().index()));
        node.commit(Math.max(node.commitIndex(), Math.min(request.leaderCommit(), end)), List.of());
        reads.committed(node.commitIndex(), node.stateAge());
        boolean alreadyDurable = stored && node.log().durable().index() >= end;
        if (alreadyDurable || entries.get().isEmpty() || request.round() > answeredRound) {
            answer(request, true, matchIndex());
        }
    }

    private Optional<Entries> decode(AppendEntries.Request request) {
        try {
            Entries entries = request.entries();
            boolean follows = entries.isEmpty()
                    || entries.first().index() == request.previous().index() + 1;
            if (follows) {
                return Optional.of(entries);
            }
            node.logger()
                    .warn(
                            "{} ignores entries {} from {}, because they do not follow {}",
                            node.id(),
                            entries,
                            request.from(),
                            request.previous());
        } catch (CorruptEntryException e) {
            node.logger()
                    .warn("{}: entries from {} were damaged in transit: {}", node.id(), request.from(), e.getMessage());
        }
        return Optional.empty();
    }

    /**
     * Appends the entries that the log does not contain yet. Deletes existing entries only from the first one that
     * conflicts with a new one (§5.3).
     *
     * @return false when the server has no room for them now; the leader will send them again
     */
    private boolean store(Entries entries) {
        Entries fresh = entries;
        while (!fresh.isEmpty() && node.log().contains(fresh.first())) {
            fresh = fresh.from(fresh.first().index() + 1);
        }
        if (fresh.isEmpty()) {
            return true;
        }
        if (node.isStorageFull() || node.log().isBacklogged()) {
            return false;
        }
        if (fresh.first().index() <= node.log().last().index()) {
            node.truncateFrom(fresh.first().index());
        }
        node.append(fresh);
        return true;
    }

    /** The last entry that is on disk and known to agree with this leader's log. */
    private long matchIndex() {
        return Math.min(node.log().durable().index(), verifiedIndex);
    }

    private void answer(AppendEntries.Request request, boolean success, long match) {
        EntryId hint = success ? EntryId.NONE : node.log().lastNotAbove(request.previous());
        answeredRound = seenRound;
        acknowledgedIndex = Math.max(acknowledgedIndex, match);
        tell(
                request.from(),
                self -> new AppendEntries.Response(self, term, seenRound, success, request.previous(), match, hint));
    }

    /** The journal has synced more entries: acknowledges to the leader those that agree with its log. */
    @Override
    Behavior<RaftMessage> onPersisted(Local.Persisted persisted) {
        node.persisted(persisted);
        long match = matchIndex();
        if (leader.isPresent() && match > acknowledgedIndex) {
            acknowledgedIndex = match;
            EntryId previous = node.log().idAt(match);
            tell(
                    leader.get(),
                    self -> new AppendEntries.Response(self, term, seenRound, true, previous, match, EntryId.NONE));
        }
        return this;
    }

    /**
     * Hands a chunk to the disk. It is answered when it has been stored. A snapshot of entries that are already
     * committed and durable here is acknowledged at once and not stored, unless it is to refill this server.
     */
    private Behavior<RaftMessage> onInstallSnapshot(InstallSnapshot.Request request) {
        hearLeader(request.from());
        long index = request.snapshot().index();
        if (index > (node.replica().isRefilling() ? node.commitQueue().sentIndex() : node.commitIndex())) {
            node.parts().receiver().tell(new SnapshotReceiver.Take(request));
        } else if (index <= node.log().durable().index()) {
            verifiedIndex = Math.max(verifiedIndex, index);
            acknowledgedIndex = Math.max(acknowledgedIndex, index);
            answer(request, request.offset(), State.INSTALLED);
        }
        return this;
    }

    private Behavior<RaftMessage> onChunkTaken(Local.ChunkTaken chunk) {
        chunk.whole().ifPresent(node.logCompaction()::install);
        if (chunk.chunk().term() != term) {
            return this;
        }
        if (chunk.whole().isPresent()) {
            long index = chunk.chunk().snapshot().index();
            verifiedIndex = Math.max(verifiedIndex, index);
            acknowledgedIndex = Math.max(acknowledgedIndex, index);
            answer(chunk.chunk(), chunk.offset(), State.INSTALLED);
        } else {
            answer(chunk.chunk(), chunk.offset(), chunk.taken() ? State.TAKEN : State.MISSED);
        }
        return this;
    }

    private void answer(InstallSnapshot.Request request, long offset, State state) {
        tell(request.from(), self -> new InstallSnapshot.Response(self, term, request.snapshot(), offset, state));
    }

    @Override
    Behavior<RaftMessage> onRequestVote(RequestVote.Request request) {
        boolean granted = grantsVote(request);
        if (granted) {
            node.clock().armElection();
        }
        reply(request, granted);
        return this;
    }

    private Behavior<RaftMessage> onTimeoutNow(TimeoutNow request) {
        boolean able = node.memberStatus().isVoter()
                && node.mayVote(true)
                && !node.isStorageFull()
                && !node.replica().isSuspended();
        if (!able) {
            return this;
        }
        finishPendingWork();
        return Candidate.campaign(node, "asked by the leader " + request.from(), true);
    }

    private Behavior<RaftMessage> onRefill(AdminRequest.Refill request) {
        node.recorder().adminRequested(request.replyTo(), "refill");
        return answer(request, node.replica().refill(request, leader.orElseThrow()));
    }

    private boolean asksLeader(ClientRequest.Query query) {
        boolean linearizable = query.consistency() == Consistency.LINEARIZABLE;
        return leader.isPresent() && (linearizable || (query.hasMaxAge() && !isFreshEnough(query)));
    }

    private Behavior<RaftMessage> onQuery(ClientRequest.Query query) {
        if (node.queries().isFull()) {
            return reject(query, Reason.BUSY);
        }
        node.queries().take(query);
        reads.add(new QueryAwaitingIndex(node, query), node.clock().now());
        proceedReads();
        return this;
    }

    private Behavior<RaftMessage> onReadIndex(Rpc.ReadIndex.Response response) {
        if (response.granted()) {
            reads.onReadIndex(response.number(), response.readIndex());
            reads.committed(node.commitIndex(), node.stateAge());
        } else {
            reads.onRefused(response.number());
        }
        proceedReads();
        return this;
    }

    /**
     * Asks the leader for a read index when reads wait for one. Refuses reads that have waited longer than two election
     * timeouts.
     */
    private void proceedReads() {
        long now = node.clock().now();
        reads.expire(now - 2 * node.clock().electionTimeout().max().toNanos());
        if (leader.isPresent() && reads.mustAskLeader(now)) {
            long number = reads.ask(node.randomNumber(), now);
            tell(leader.get(), self -> new Rpc.ReadIndex.Request(self, term, number));
        }
    }

    /**
     * The election timer has fired. If it fired much too late, this process was paused, and the leader's messages may
     * still be in the mailbox; so the server waits a little longer, once, and handles them first.
     */
    private Behavior<RaftMessage> onElectionTimeout() {
        node.replica().cancelRefill();
        if (!node.memberStatus().mayCampaign()
                || node.settings().membership().priority() == 0
                || !node.founding().allowsCampaign()
                || (node.replica().isSuspended() && !node.replica().isLastResort(++timeoutsInARow))) {
            finishPendingWork();
            node.clock().armElection();
            return this;
        }
        if (node.clock().isElectionLate() && !waitedAfterPause) {
            waitedAfterPause = true;
            node.clock().armElectionAfterPause();
            return this;
        }
        if (!deferredToPreferred && isAnotherPreferred()) {
            deferredToPreferred = true;
            node.clock().armElection();
            return this;
        }
        String reason = leader.isPresent()
                ? "silence of " + leader.get() + " for " + node.clock().millisSince(leaderHeard) + " ms"
                : "no leader heard";
        finishPendingWork();
        return PreCandidate.ask(node, reason);
    }

    /**
     * Whether a voter with a higher configured priority is up. If so, this server lets one election timeout pass, so
     * that the other can become leader.
     */
    private boolean isAnotherPreferred() {
        int own = node.replica().priority();
        return node.peers()
                .isAnyPreferred(
                        own, peer -> node.log().configuration().isVoter(peer) && !leader.equals(Optional.of(peer)));
    }
}
