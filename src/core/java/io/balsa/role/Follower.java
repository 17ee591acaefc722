package io.balsa.role;

import io.balsa.Consistency;
import io.balsa.journal.SnapshotReceiver;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.InstallSnapshot.State;
import io.balsa.protocol.Local;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.TimeoutNow;
import io.balsa.role.admin.StatusReport;
import io.balsa.role.election.CampaignTimer;
import io.balsa.role.read.FollowerReads;
import io.balsa.role.read.QueryAwaitingIndex;
import io.balsa.role.replication.ReceivedEntries;
import io.balsa.role.state.Node;
import io.balsa.trace.AppendEntriesLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;

/**
 * A follower replicates the leader's log and grants at most one vote in each term.
 *
 * <p>Rules for Servers, Followers (Figure 2, §5.2). An instance lives for one term at most. Next role:
 * {@link PreCandidate}, when the election timer fires; {@link Candidate}, when the leader asks this server to take
 * over.
 */
final class Follower extends Role {
    static final String NAME = "Follower";

    private final long term;
    private Optional<NodeId> leader = Optional.empty();
    private long answeredRound;
    private long seenRound;
    private long verifiedIndex;
    private long acknowledgedIndex;
    private final CampaignTimer campaignTimer;
    private final FollowerReads reads;
    private final List<Local.Resign> resignRequests = new ArrayList<>();

    private Follower(Server server) {
        super(server);
        this.term = node.currentTerm();
        this.campaignTimer = new CampaignTimer(node);
        this.reads = new FollowerReads(node, server::randomNumber);
    }

    /**
     * The first role after a start (§5.2: servers start up as followers). If recovery took so long that no leader's
     * lease can still depend on this server, the first election timeout is shorter.
     */
    static Follower started(Server server) {
        Node node = server.node();
        Follower follower = enter(server, "started with log to " + node.log().last());
        if (node.mayVote(false)) {
            node.clock().armElectionAfterSlowStart();
        }
        return follower;
    }

    /** Enters a newer term, which is saved before anything else happens (§5.1). */
    static Follower ofTerm(Server server, Rpc rpc) {
        server.node().adoptTerm(rpc.term());
        return enter(server, "term " + rpc.term() + " heard from " + rpc.from());
    }

    /**
     * Makes a follower of a server that gives up another role in its current term. Its vote in this term remains valid.
     */
    static Follower inSameTerm(Server server, String reason) {
        return enter(server, reason);
    }

    /** Makes a follower of a leader that has lost its majority (thesis §6.2). */
    static Follower withoutMajority(Server server, String reason) {
        Follower follower = enter(server, reason);
        follower.campaignTimer.onMajorityLost();
        return follower;
    }

    private static Follower enter(Server server, String reason) {
        Node node = server.node();
        node.clock().heartbeats().stop();
        node.clock().armElection();
        server.reportRole(NAME, Optional.empty(), reason);
        return new Follower(server);
    }

    @Override
    ReceiveBuilder<RaftMessage> rules(ReceiveBuilder<RaftMessage> table) {
        return table.onMessage(Rpc.Request.class, this::isFromSecondHistory, this::changeHistory)
                .onMessage(Rpc.Request.class, this::contradictsCommitted, stay(this::reportContradiction)) // §5.4.3
                .onMessage(AppendEntries.Request.class, this::onAppendEntries) // §5.3
                .onMessage(InstallSnapshot.Request.class, this::onInstallSnapshot) // Figure 13
                .onMessage(Local.ChunkTaken.class, this::onChunkTaken) // Figure 13
                .onMessage(TimeoutNow.class, this::onTimeoutNow) // thesis §3.10
                .onMessage(ClientRequest.Query.class, this::asksLeader, this::onQuery) // §8, thesis §6.4
                .onMessage(Rpc.ReadIndex.Response.class, this::onReadIndex) // thesis §6.4
                .onMessageEquals(Local.Tick.ELECTION, this::onElectionTimeout) // §5.2
                .onMessage(Local.ConnectionClosed.class, stay(this::onConnectionClosed))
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
        return leader.isPresent() && campaignTimer.hears(leader.get());
    }

    @Override
    long delay() {
        return leader.filter(known -> !node.peers().isOverdue(known))
                .map(known -> Math.max(
                        node.peers().majorityDelayOf(known), node.peers().delayTo(known)))
                .orElseGet(super::delay);
    }

    @Override
    StatusReport report() {
        return new StatusReport(node, NAME, leader, hearsLeader());
    }

    @Override
    Optional<NodeId> relyOnPulses() {
        return leader.isPresent() && campaignTimer.relyOnPulses(leader.get()) ? leader : Optional.empty();
    }

    @Override
    boolean retryReads() {
        if (campaignTimer.isLeaderVouchedFor()) {
            reads.proceed(leader);
        }
        return !reads.isIdle();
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

    /**
     * Whether the request comes from a second leader while this server's log is still empty. An empty server belongs to
     * no history yet, so it may hear the leaders of two histories in the same term.
     */
    private boolean isFromSecondHistory(Rpc.Request request) {
        return namedEntry(request).isPresent()
                && node.history().isBlank()
                && leader.filter(known -> !known.equals(request.from())).isPresent();
    }

    private Behavior<RaftMessage> changeHistory(Rpc.Request request) throws Exception {
        finishPendingWork();
        return inSameTerm(server, request.from() + " leads another history").receive(node.context(), request);
    }

    /**
     * Whether the request names an entry that differs from one that is committed here. Only the leader of another
     * history sends such a request (§5.4.3). Its history tag shows that too, within the length of a lineage.
     */
    private boolean contradictsCommitted(Rpc.Request request) {
        return namedEntry(request).filter(node.history()::contradicts).isPresent();
    }

    private void reportContradiction(Rpc.Request request) {
        server.admission()
                .reportContradiction(
                        request.from(), namedEntry(request).orElseThrow().index());
    }

    /**
     * Returns the entry of the leader's log that the request builds on; empty for a request that only a non-leader
     * sends.
     */
    private static Optional<EntryId> namedEntry(Rpc.Request request) {
        if (request instanceof AppendEntries.Request append) {
            return Optional.of(append.previous());
        }
        return request instanceof InstallSnapshot.Request chunk ? Optional.of(chunk.snapshot()) : Optional.empty();
    }

    private Behavior<RaftMessage> onAppendEntries(AppendEntries.Request request) {
        AppendEntriesLog.received(request, node::logger);
        hearLeader(request);
        reads.proceed(leader);
        seenRound = Math.max(seenRound, request.round());
        if (!node.log().contains(request.previous())) {
            answerAppend(request, false, 0);
            return this;
        }
        acceptEntries(request);
        if (!resignRequests.isEmpty() && !node.configuration().isJoint()) {
            allowStop();
        }
        return this;
    }

    /** A request of the leader postpones the next election (§5.2). */
    private void hearLeader(Rpc.Request request) {
        NodeId from = request.from();
        if (leader.isEmpty()) {
            leader = Optional.of(from);
            server.reportLeader(from);
            node.replica().onLeaderFound(from);
            node.clock().endElections();
            node.clock().setDelay(delay());
        } else {
            campaignTimer.reportIfLate(from);
        }
        Invariant.check(leader.get().equals(from), "two leaders in one term: %s and %s", leader.get(), from);
        node.history().follow(request.sender().history());
        if (request instanceof AppendEntries.Request append && append.asksForPromise()) {
            node.renewVoterLease();
        }
        campaignTimer.onLeaderHeard(from);
    }

    /**
     * Stores the new entries of a request whose {@code previous} entry is in this log, advances the commit index and
     * answers.
     */
    private void acceptEntries(AppendEntries.Request request) {
        Optional<Entries> entries = ReceivedEntries.of(request, node);
        if (entries.isEmpty() || refusesToReplace(entries.get(), request.from())) {
            return;
        }
        boolean stored = store(entries.get());
        long end = request.previous().index() + (stored ? entries.get().count() : 0);
        verifiedIndex = Math.max(verifiedIndex, Math.max(end, node.log().base().index()));
        node.commit(Math.max(node.commitIndex(), Math.min(request.leaderCommit(), end)), List.of());
        reads.committed();
        boolean alreadyDurable = stored && node.log().durable().index() >= end;
        if (alreadyDurable || entries.get().isEmpty() || request.round() > answeredRound) {
            answerAppend(request, true, matchIndex());
        }
    }

    /**
     * Refuses the leader, and returns true, if these entries would replace a committed one. It is enough to compare the
     * last entry at a committed index, because logs that agree in one entry agree in all before it (§5.3).
     */
    private boolean refusesToReplace(Entries entries, NodeId from) {
        long index = entries.isEmpty()
                ? 0
                : Math.min(entries.last().index(), node.history().committed());
        boolean replaces =
                index > 0 && index >= entries.first().index() && node.history().contradicts(entries.id(index));
        if (replaces) {
            server.admission().reportContradiction(from, index);
        }
        return replaces;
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

    private void answerAppend(AppendEntries.Request request, boolean success, long match) {
        EntryId hint = success ? EntryId.NONE : node.log().lastNotAbove(request.previous());
        boolean promises = request.asksForPromise() && request.round() == seenRound && seenRound > answeredRound;
        Optional<AppendEntries.Promise> promise = promises ? node.statePromise() : Optional.empty();
        answeredRound = seenRound;
        acknowledgedIndex = Math.max(acknowledgedIndex, match);
        tellPeer(
                request.from(),
                self -> new AppendEntries.Response(
                        self, term, seenRound, success, request.previous(), match, hint, promise));
    }

    /** The journal has synced more entries: acknowledges to the leader those that agree with its log. */
    @Override
    Behavior<RaftMessage> onPersisted(Local.Persisted persisted) {
        node.onPersisted(persisted);
        long match = matchIndex();
        if (leader.isPresent() && match > acknowledgedIndex) {
            acknowledgedIndex = match;
            EntryId previous = node.log().idAt(match);
            tellPeer(
                    leader.get(),
                    self -> new AppendEntries.Response(self, term, seenRound, true, previous, match, EntryId.NONE));
        }
        return this;
    }

    /**
     * Hands a chunk to the disk. It is answered when it has been stored. A snapshot of entries that are already
     * committed and durable here is acknowledged at once and not stored, unless this server has asked for it.
     */
    private Behavior<RaftMessage> onInstallSnapshot(InstallSnapshot.Request request) {
        hearLeader(request);
        long index = request.snapshot().index();
        if (node.commitQueue().needsSnapshot(index)) {
            node.history().expectSnapshot(request.snapshot());
            node.workers().receiver().tell(new SnapshotReceiver.Take(request));
        } else if (index <= node.log().durable().index()) {
            answerInstalled(request, request.offset());
        }
        return this;
    }

    private Behavior<RaftMessage> onChunkTaken(Local.ChunkTaken chunk) {
        chunk.whole().ifPresent(node.logCompaction()::install);
        if (chunk.chunk().term() != term) {
            return this;
        }
        if (chunk.whole().isPresent()) {
            answerInstalled(chunk.chunk(), chunk.offset());
        } else {
            answerChunk(chunk.chunk(), chunk.offset(), chunk.taken() ? State.TAKEN : State.MISSED);
        }
        return this;
    }

    private void answerInstalled(InstallSnapshot.Request request, long offset) {
        verifiedIndex = Math.max(verifiedIndex, request.snapshot().index());
        acknowledgedIndex = Math.max(acknowledgedIndex, request.snapshot().index());
        answerChunk(request, offset, State.INSTALLED);
    }

    private void answerChunk(InstallSnapshot.Request request, long offset, State state) {
        tellPeer(request.from(), self -> new InstallSnapshot.Response(self, term, request.snapshot(), offset, state));
    }

    @Override
    Behavior<RaftMessage> onRequestVote(RequestVote.Request request) {
        boolean granted = grantsVote(request);
        if (granted) {
            node.clock().armElection();
        }
        answerVote(request, granted);
        return this;
    }

    private Behavior<RaftMessage> onTimeoutNow(TimeoutNow request) {
        Optional<String> objection = server.candidacy().objection(true);
        if (objection.isPresent()) {
            node.logger().debug("{} does not take over from {}: {}", node.id(), request.from(), objection.get());
            return this;
        }
        finishPendingWork();
        return Candidate.campaign(server, "asked by the leader " + request.from(), true);
    }

    /**
     * Whether this follower must ask the leader for a read index before it answers the query. It does not take a
     * linearizable query that waits for a change: only the leader does, because a follower may cease to get entries at
     * any time.
     */
    private boolean asksLeader(ClientRequest.Query query) {
        boolean linearizable = query.consistency() == Consistency.LINEARIZABLE
                && query.waitMillis().orElse(0L) <= 0;
        return leader.isPresent() && (linearizable || !QueryAwaitingIndex.isFreshEnough(node, query));
    }

    private Behavior<RaftMessage> onQuery(ClientRequest.Query query) {
        return acceptQuery(query, read -> reads.add(read, leader));
    }

    private Behavior<RaftMessage> onReadIndex(Rpc.ReadIndex.Response response) {
        reads.onReadIndex(response, leader);
        return this;
    }

    private void onConnectionClosed(Local.ConnectionClosed closed) {
        leader.filter(known ->
                        node.peers().addressOf(known).filter(closed::concerns).isPresent())
                .ifPresent(campaignTimer::onConnectionClosed);
    }

    @Override
    Behavior<RaftMessage> onPreVote(PreVote.Request request) {
        if (request.term() > term && leader.equals(Optional.of(request.from()))) {
            campaignTimer.onLeaderCampaigns(request.from());
        } else if (!request.last().isAtLeastAsUpToDateAs(node.log().last())) {
            campaignTimer.onCandidateBehind();
        }
        return super.onPreVote(request);
    }

    /** The election timer has fired (§5.2). */
    private Behavior<RaftMessage> onElectionTimeout() {
        if (campaignTimer.isLeaderVouchedFor()) {
            return this; // a vote has started the timer
        }
        node.replica().onLeaderLost();
        if (server.candidacy().objection(false).isPresent() || campaignTimer.leavesItToOthers()) {
            finishPendingWork();
            node.clock().armElection();
            return this;
        }
        if (campaignTimer.waitsOnceMore(leader)) {
            return this;
        }
        String reason = leader.map(campaignTimer::silenceOf).orElse("no leader heard");
        finishPendingWork();
        return PreCandidate.ask(server, reason);
    }
}
