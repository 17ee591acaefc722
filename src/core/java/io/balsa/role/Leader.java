package io.balsa.role;

import io.balsa.Consistency;
import io.balsa.config.Settings.Timing;
import io.balsa.model.Configuration;
import io.balsa.model.Invariant;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.role.admin.LeaderInspection;
import io.balsa.role.admin.StatusReport;
import io.balsa.role.command.ClientPayloads;
import io.balsa.role.command.Proposals;
import io.balsa.role.discovery.JoinRequests;
import io.balsa.role.election.CheckQuorum;
import io.balsa.role.election.LeadershipTransfer;
import io.balsa.role.lease.LeaderLease;
import io.balsa.role.membership.Reconfiguration;
import io.balsa.role.membership.Relocation;
import io.balsa.role.read.LeaderReads;
import io.balsa.role.replication.Followers;
import io.balsa.role.replication.LeaderLog;
import io.balsa.role.replication.Replication;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;

/**
 * The leader accepts commands from clients, replicates them, and tells clients when they are committed.
 *
 * <p>Rules for Servers, Leaders (Figure 2, §5.3, §5.4.2, §8). Next role: {@link Follower}, when it hears of a newer
 * term, hears no majority any more, is no longer a voter, or becomes ineligible.
 */
final class Leader extends Role implements Replica.Proposer {
    static final String NAME = "Leader";

    private final Followers followers;
    private final Replication replication;
    private final LeaderLog log;
    private final Proposals proposals;
    private final LeaderReads reads;
    private final LeadershipTransfer leadershipTransfer;
    private final Reconfiguration reconfiguration;
    private final Relocation relocation;
    private final JoinRequests joinRequests;
    private final Replica.Upkeep upkeep;
    private final CheckQuorum checkQuorum;

    private Leader(Server server) {
        super(server);
        server.stallDetector().elected(node.clock().now());
        this.checkQuorum = new CheckQuorum(node.clock());
        this.followers = new Followers(node, server.admission()::reportSetBack);
        this.replication = new Replication(node, followers);
        this.log = new LeaderLog(node, followers, replication);
        this.proposals = new Proposals(node, log, server.urgency());
        this.reads = new LeaderReads(node, replication, log);
        this.leadershipTransfer = new LeadershipTransfer(node, followers, replication.lease(), server.stallDetector());
        this.upkeep = node.replica().beginUpkeep(this);
        this.reconfiguration = new Reconfiguration(node, followers, log, upkeep);
        this.relocation = new Relocation(node, followers, reconfiguration);
        this.joinRequests = new JoinRequests(node, server.joining(), followers, reconfiguration, upkeep);
    }

    /**
     * Begins to lead after a majority has voted for this server. The term begins with a no-op. When it is
     * committed, so is every earlier entry (§8, §5.4.2).
     */
    static Behavior<RaftMessage> elected(Server server, String reason) {
        Node node = server.node();
        node.clock().stopElection();
        node.clock().endElections();
        node.history().lead(node.currentTerm(), server::randomNumber);
        server.reportRole(NAME, Optional.of(node.id()), reason);
        Leader role = new Leader(server);
        LeaderLease lease = role.replication.lease();
        node.clock().heartbeats().start(() -> server.strain(lease.needsPromises()));
        server.reportLeadership(new LeaderInspection(
                role.followers, role.proposals, node.clock().heartbeats()));
        role.appendFirstEntries();
        role.upkeep.prepareForCommands();
        role.replication.heartbeat();
        return role;
    }

    @Override
    ReceiveBuilder<RaftMessage> rules(ReceiveBuilder<RaftMessage> table) {
        return table.onMessage(AppendEntries.Response.class, this::onAppended) // §5.3
                .onMessage(InstallSnapshot.Response.class, this::onChunkAnswered) // Figure 13
                .onMessage(Local.ChunkRead.class, stay(replication::onChunkRead))
                .onMessage(InstallSnapshot.Request.class, this::onOtherLeader)
                .onMessage(Local.Persisted.class, this::onPersisted) // this server's disk counts toward the majority
                .onMessage(ClientRequest.Submit.class, this::onSubmit) // §5.3
                .onMessage(ClientRequest.OpenSession.class, this::onOpenSession) // thesis §6.3
                .onMessage(ClientRequest.CloseSession.class, this::onCloseSession) // thesis §6.3
                .onMessage(ClientRequest.Query.class, this::mustBeFresh, this::onQuery) // §8, thesis §6.4
                .onMessage(Rpc.ReadIndex.Request.class, stay(reads::onReadIndex)) // thesis §6.4
                .onMessage(AdminRequest.Transfer.class, stay(leadershipTransfer::request)) // thesis §3.10
                .onMessage(AdminRequest.ChangeMembers.class, this::onChangeMembers) // §6
                .onMessage(
                        AdminRequest.class, Replica::handles, request -> answerAdmin(request, upkeep.handle(request)))
                .onMessage(AdminRequest.GetBackup.class, request -> request.piece() == 0, stay(reads::onBackup))
                .onMessageEquals(Local.Tick.HEARTBEAT, this::onTick) // §5.2, thesis §6.2
                .onMessage(Local.Abandoned.class, stay(upkeep::onAbandoned))
                .onMessage(Local.Fetched.class, stay(replication::onFetched))
                .onMessage(AppendEntries.Request.class, this::onOtherLeader)
                .onMessageEquals(Local.Tick.ELECTION, () -> this)
                .onMessage(TimeoutNow.class, this::ignore)
                .onMessage(Rpc.Response.class, this::ignore);
    }

    @Override
    Optional<NodeId> leader() {
        return leadershipTransfer.isUnderWay() ? Optional.empty() : Optional.of(node.id());
    }

    @Override
    boolean hearsLeader() {
        return node.clock().isWithin(node.clock().electionTimeout().min(), followers.quorumHeard());
    }

    @Override
    StatusReport report() {
        return new StatusReport(node, NAME, leader(), hearsLeader()).withProgress(followers);
    }

    /**
     * Answers all clients that wait. Entries that are not committed may or may not survive, so their clients learn that
     * the outcome is unknown; reads are refused.
     */
    @Override
    void finishPendingWork() {
        proposals.abandon();
        reads.end();
        leadershipTransfer.end();
        reconfiguration.end();
    }

    /** A configuration comes before the no-op, so that no entry of this term has the rules of an older format. */
    private void appendFirstEntries() {
        Configuration newest = node.log().holdsConfiguration()
                ? node.configuration()
                : server.founding().firstMembers();
        log.append(upkeep.firstConfiguration(newest)
                .map(opening -> List.<Payload>of(new Payload.Reconfigure(opening), new Payload.NoOp()))
                .orElse(List.of(new Payload.NoOp())));
    }

    private Behavior<RaftMessage> onSubmit(ClientRequest.Submit request) {
        return ClientPayloads.isAnyTooLarge(request.commands(), node.settings())
                ? refuseClient(request, Reason.TOO_LARGE)
                : propose(request, proposals.payloadsOf(request));
    }

    private Behavior<RaftMessage> onOpenSession(ClientRequest.OpenSession request) {
        return propose(
                request, List.of(ClientPayloads.of(request, node.settings().sessions(), server.randomNumber())));
    }

    private Behavior<RaftMessage> onCloseSession(ClientRequest.CloseSession request) {
        return propose(request, List.of(new Payload.CloseSession(request.session())));
    }

    private Behavior<RaftMessage> propose(ClientRequest request, List<Payload> payloads) {
        Optional<Reason> refusal = refusal();
        if (refusal.isPresent() || payloads.isEmpty()) {
            return refuseClient(request, refusal.orElse(Reason.UNSUPPORTED));
        }
        boolean awaitsRoom = upkeep.awaitsRoom(payloads, proposals.unappliedBytes());
        if (!upkeep.prepareForCommands() || !proposals.append(request, payloads, awaitsRoom, upkeep.withheldRoom())) {
            return refuseClient(request, Reason.BUSY);
        }
        advanceCommit();
        return this;
    }

    /** Returns the reason why the leader appends no entry now, not even an urgent one; empty if it may append. */
    private Optional<Reason> refusal() {
        if (node.isStorageFull()) {
            return Optional.of(Reason.STORAGE_FULL);
        }
        if (leadershipTransfer.isUnderWay()) {
            return Optional.of(Reason.NOT_LEADER);
        }
        return node.log().isBacklogged() || leadershipTransfer.blocksNewCommands() || reconfiguration.isLeaving()
                ? Optional.of(Reason.BUSY)
                : Optional.empty();
    }

    private boolean mustBeFresh(ClientRequest.Query query) {
        return query.consistency() != Consistency.STALE || query.hasMaxAge();
    }

    private Behavior<RaftMessage> onQuery(ClientRequest.Query query) {
        Timing timing = node.clock().timing();
        if (query.consistency() == Consistency.LEASE && timing.lease().compareTo(timing.heartbeat()) <= 0) {
            return refuseClient(query, Reason.UNSUPPORTED);
        }
        return acceptQuery(query, reads::onQuery);
    }

    private Behavior<RaftMessage> onAppended(AppendEntries.Response response) {
        replication.onResponse(response);
        advanceCommit();
        reads.proceed();
        // If the call above has ended a round, this one begins the next for the reads that arrived during it.
        reads.proceed();
        leadershipTransfer.proceed();
        return reconfigure();
    }

    private Behavior<RaftMessage> onChunkAnswered(InstallSnapshot.Response response) {
        replication.onResponse(response);
        advanceCommit();
        return this;
    }

    @Override
    Behavior<RaftMessage> onPersisted(Local.Persisted persisted) {
        if (node.onPersisted(persisted)) {
            server.stallDetector().synced(node.clock().now());
            advanceCommit();
            reads.proceed();
        }
        return reconfigure();
    }

    /**
     * Appends the next configuration, if one is due. A change of members goes first, then a change that the replicas
     * need, then a node that asks to join. A leader that is no longer a voter steps down once the configuration without
     * it is committed (§6).
     */
    private Behavior<RaftMessage> reconfigure() {
        if (!leadershipTransfer.isUnderWay()) {
            if (reconfiguration.proceed()) {
                upkeep.proceed();
            }
            joinRequests.proceed();
        }
        if (!reconfiguration.isLeaderRemoved()) {
            return this;
        }
        return stepDown("it is no voter of the configuration that it has committed");
    }

    private Behavior<RaftMessage> stepDown(String reason) {
        replication.confirmLeadership();
        leadershipTransfer.transferAtOnce();
        finishPendingWork();
        return Follower.inSameTerm(server, reason);
    }

    /**
     * Advances the commit index to the highest replicated entry of this term. Entries of earlier terms are committed
     * only together with one of this term (§5.4.2, Figure 8).
     */
    private void advanceCommit() {
        long replicated = followers.replicatedIndex();
        if (replicated >= log.firstOfTerm() && replicated > node.commitIndex()) {
            node.commit(replicated, proposals.takeUpTo(replicated));
        }
    }

    /** Sends heartbeats (§5.2) and checks timeouts, or steps down if the majority is lost (thesis §6.2). */
    private Behavior<RaftMessage> onTick() {
        boolean beats = needsHeartbeat();
        followers.onTick(beats);
        if (beats && checkQuorum.isLost(followers.quorumHeard())) {
            return onMajorityLost();
        }
        if (node.otherHistories().forbidsLeading()) {
            finishPendingWork();
            return Follower.inSameTerm(server, "it has heard of another history, which goes first");
        }
        followers.applyConfiguration();
        if (beats) {
            replication.heartbeat();
        }
        doPeriodicWork();
        node.clock().heartbeats().done(beats ? 0 : untilWork());
        return leadershipTransfer.mustStepDown() ? stepDown("it is suspended") : reconfigure();
    }

    /** In an idle shard, the pulses of the nodes replace the heartbeats (decision 67). */
    private boolean needsHeartbeat() {
        return !server.vouching().isOn()
                || !reads.isIdle()
                || !followers.needNoHeartbeat(replication.lease().needsPromises());
    }

    /**
     * A request for pre-votes tells the followers that still hear this server that it has stepped down. A leader that
     * was about to hand over ignores the answers, and so leaves the next election to the others.
     */
    private Behavior<RaftMessage> onMajorityLost() {
        boolean wasHandingOver = leadershipTransfer.blocksNewCommands();
        finishPendingWork();
        String reason = "no majority heard for " + node.clock().millisSince(followers.quorumHeard()) + " ms";
        if (wasHandingOver) {
            PreCandidate.askAll(node);
            return Follower.inSameTerm(server, reason);
        }
        return Follower.withoutMajority(server, reason);
    }

    private void doPeriodicWork() {
        server.stallDetector()
                .tick(node.clock().now(), node.log().durable().equals(node.log().last()));
        replication.resend();
        reads.proceed();
        reads.expire();
        leadershipTransfer.expire();
        leadershipTransfer.proceed();
        upkeep.tick();
        if (!leadershipTransfer.isUnderWay()) {
            reconfiguration.recordAddresses();
            upkeep.destination().ifPresent(relocation::proceed);
        }
    }

    /** Returns the nanoseconds until {@link #doPeriodicWork} has something to do, unless a message comes first. */
    private long untilWork() {
        boolean isSettled = reconfiguration.isIdle()
                && Math.min(node.commitIndex(), node.log().durable().index())
                        == node.log().last().index();
        return isSettled ? Math.min(leadershipTransfer.untilWork(), upkeep.untilWork()) : 0;
    }

    @Override
    Behavior<RaftMessage> onResign(Local.Resign request) {
        if (leadershipTransfer.isOnlyPossibleLeader()) {
            return super.onResign(request);
        }
        leadershipTransfer.resign(request.replyTo());
        return this;
    }

    private Behavior<RaftMessage> onChangeMembers(AdminRequest.ChangeMembers request) {
        reconfiguration.request(request);
        return reconfigure();
    }

    private Behavior<RaftMessage> onOtherLeader(Rpc.Request request) {
        Invariant.check(false, "two leaders in one term: %s and %s", node.id(), request.from());
        return this;
    }

    @Override
    public boolean propose(Payload payload) {
        return !proposals.isFull() && proposeUrgently(payload);
    }

    @Override
    public boolean proposeUrgently(Payload payload) {
        boolean accepted = refusal().isEmpty();
        if (accepted) {
            log.append(List.of(payload));
            advanceCommit();
        }
        return accepted;
    }

    @Override
    public boolean mayReconfigure() {
        return reconfiguration.isIdle();
    }

    @Override
    public boolean mayChangeAllotment() {
        return reconfiguration.isBetweenSteps();
    }

    @Override
    public void appendConfiguration(Configuration next) {
        Configuration now = node.configuration();
        Invariant.check(
                next.members().equals(now.members()) && next.voters().equals(now.voters()) && !next.isJoint(),
                "members change only by joint consensus: %s after %s",
                next,
                now);
        reconfiguration.append(next);
    }

    @Override
    public long untilEntryFor(long expiry) {
        return log.time().untilEntry(expiry, node.logTime());
    }

    @Override
    public void setSnapshotsWantedAfter(ToLongFunction<NodeId> index) {
        followers.ids().forEach(id -> followers.get(id).setSnapshotWantedAfter(index.applyAsLong(id)));
    }
}
