package io.balsa.role;

import io.balsa.Consistency;
import io.balsa.machine.apply.Applier;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.InstallSnapshot.State;
import io.balsa.protocol.Local;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.Pulse;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.role.admin.AdminAnswers;
import io.balsa.role.admin.StatusReport;
import io.balsa.role.read.QueryAwaitingIndex;
import io.balsa.role.state.LogCompaction;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;

/**
 * What all roles have in common. A role's message table begins with the rules that hold for every server, among them
 * the rule on terms (§5.1), which stands only here. Then come the rules of the role itself, and at the end the defaults
 * for messages that the role has no rule for.
 */
abstract class Role extends AbstractBehavior<RaftMessage> {
    protected final Server server;
    protected final Node node;

    Role(Server server) {
        super(server.node().context());
        this.server = server;
        this.node = server.node();
        server.enter(this);
    }

    /** Adds a line for each message that this role handles, or ignores, in its own way. */
    abstract ReceiveBuilder<RaftMessage> rules(ReceiveBuilder<RaftMessage> table);

    /** The leader as far as this server knows, which may be itself; empty while it knows none. */
    Optional<NodeId> leader() {
        return Optional.empty();
    }

    /**
     * Whether this server has heard from the leader within the minimum election timeout; on a leader, whether it has
     * heard from a majority (§6).
     */
    boolean hearsLeader() {
        return false;
    }

    /** The delay of messages, in nanoseconds, that the election timeout must allow for. */
    long delay() {
        return node.peers().majorityDelay();
    }

    /** Called in a shard after each message. Returns the leader, while its node's pulses replace its heartbeats. */
    Optional<NodeId> relyOnPulses() {
        return Optional.empty();
    }

    /** Repeats or refuses the reads that no heartbeat does that for, and returns whether any is left. */
    boolean retryReads() {
        return false;
    }

    /** The status of this server for operators. */
    abstract StatusReport report();

    /**
     * Answers or refuses the clients and reads that wait for this role. Must be called before every change to another
     * role.
     */
    void finishPendingWork() {}

    @Override
    public final Receive<RaftMessage> createReceive() {
        AdminAnswers admin = new AdminAnswers(node, server.admission());
        ReceiveBuilder<RaftMessage> table = newReceiveBuilder()
                .onMessage(Rpc.class, server.admission()::isForeign, this::ignore) // PeerAdmission reports why
                .onMessage(RequestVote.Request.class, this::disturbs, this::ignore) // §6, disruptive servers
                .onMessage(Rpc.class, server.candidacy()::forbids, this::ignore) // one cluster, never two
                .onMessage(Rpc.class, this::speaksOfNewerTerm, this::adoptTerm) // §5.1
                .onMessage(Rpc.Request.class, this::isOutdated, this::refusePeer) // §5.1
                .onMessage(Rpc.Response.class, this::isOutdated, this::ignore) // §5.1
                .onMessage(ClientRequest.class, this::isForeign, any -> refuseClient(any, Reason.FOREIGN))
                .onMessage(
                        ClientRequest.class,
                        server.clients()::isUnsupported,
                        any -> refuseClient(any, Reason.UNSUPPORTED))
                .onMessage(AdminRequest.class, any -> isForeign(any.target()), stay(admin::refuseForeign))
                .onMessage(ClientRequest.class, any -> !mayAnswer(any), this::refuseClientForNow);
        return operatorRules(workerRules(commonRules(rules(table))), admin).build();
    }

    /** The defaults for all roles. A role's own rule for the same message comes first and replaces them. */
    private ReceiveBuilder<RaftMessage> commonRules(ReceiveBuilder<RaftMessage> table) {
        return table.onMessage(RequestVote.Request.class, this::onRequestVote) // §5.2, §5.4.1
                .onMessage(PreVote.Request.class, this::onPreVote) // thesis §9.6
                .onMessage(Rpc.ReadIndex.Request.class, this::refusePeer) // thesis §6.4: this is no leader
                .onMessage(ClientRequest.Query.class, query -> query.consistency() == Consistency.STALE, this::onStale)
                .onMessage(ClientRequest.Subscribe.class, stay(this::onSubscribe))
                .onMessage(ClientRequest.class, request -> refuseClient(request, Reason.NOT_LEADER)) // §8
                .onMessage(Local.Resign.class, this::onResign)
                .onMessage(Local.ConnectionClosed.class, this::ignore)
                .onMessage(Hello.class, this::onHello)
                .onMessage(Local.PeerRow.class, stay(this::onPeerRow))
                .onMessage(Pulse.class, this::ignore) // this node has no shards
                .onMessageEquals(Local.Tick.HELLO, this::onHelloTick)
                .onSignal(ChildFailed.class, this::onChildFailed)
                .onSignal(PostStop.class, stop -> onStop());
    }

    /** The defaults for what the disk and the state machine report. */
    private ReceiveBuilder<RaftMessage> workerRules(ReceiveBuilder<RaftMessage> table) {
        LogCompaction compaction = node.logCompaction(); // §7
        return table.onMessage(Local.Persisted.class, this::onPersisted)
                .onMessage(Local.Applied.class, stay(applied -> node.onApplied(applied.index())))
                .onMessage(Local.StorageFull.class, stay(storage -> node.setStorageFull(storage.full())))
                .onMessage(
                        Local.SnapshotWritten.class, stay(written -> compaction.onSnapshotWritten(written.snapshot())))
                .onMessage(Local.SnapshotSaved.class, stay(compaction::onSnapshotSaved))
                .onMessage(Local.SnapshotFailed.class, stay(failed -> compaction.onSnapshotFailed(failed.reason())))
                .onMessage(Local.SnapshotRefused.class, stay(refused -> compaction.onSnapshotRefused(refused)))
                .onMessage(Local.Compacted.class, stay(compacted -> node.log().onCompacted(compacted.base())))
                .onMessage(Local.SegmentBegun.class, stay(_ -> compaction.onSegmentBegun()))
                .onMessage(Local.ChunkTaken.class, this::ignore) // the snapshot is on disk and is used after a restart
                .onMessage(Local.ChunkRead.class, this::ignore)
                .onMessage(Local.Finding.class, stay(node.replica()::onFinding));
    }

    private ReceiveBuilder<RaftMessage> operatorRules(ReceiveBuilder<RaftMessage> table, AdminAnswers admin) {
        return table.onMessage(
                        AdminRequest.GetStatus.class,
                        request -> answerAdmin(request, report().status(request.request())))
                .onMessage(AdminRequest.GetCondition.class, stay(admin::onGetCondition))
                .onMessage(AdminRequest.GetLog.class, stay(admin::onGetLog))
                .onMessage(AdminRequest.Transfer.class, stay(admin::onTransfer))
                .onMessage(AdminRequest.TriggerSnapshot.class, stay(node.logCompaction()::trigger))
                .onMessage(AdminRequest.ListSnapshots.class, stay(admin::onListSnapshots))
                .onMessage(AdminRequest.GetBackup.class, stay(piece -> admin.onGetBackup(piece, leader().isPresent())))
                .onMessage(AdminRequest.ChangeMembers.class, stay(admin::onChangeMembers))
                .onMessage(
                        AdminRequest.class,
                        Replica::handles,
                        request -> answerAdmin(request, node.replica().handle(request, leader())));
    }

    /** Returns a rule that handles the message and keeps the role. */
    final <M> org.apache.pekko.japi.function.Function<M, Behavior<RaftMessage>> stay(Consumer<M> handler) {
        return message -> {
            handler.accept(message);
            return this;
        };
    }

    final Behavior<RaftMessage> answerAdmin(AdminRequest request, AdminReply reply) {
        request.replyTo().tell(reply);
        return this;
    }

    /** Ignores a message that has no meaning for this role, such as an answer to an earlier role's request. */
    final Behavior<RaftMessage> ignore(RaftMessage message) {
        return this;
    }

    /**
     * Whether the message names a newer current term. Pre-vote requests and granted pre-votes name a term that is only
     * proposed.
     */
    private boolean speaksOfNewerTerm(Rpc rpc) {
        return !namesAProposedTerm(rpc) && rpc.term() > node.currentTerm();
    }

    private static boolean namesAProposedTerm(Rpc rpc) {
        return rpc instanceof PreVote.Response response ? response.granted() : rpc instanceof PreVote.Request;
    }

    private boolean disturbs(RequestVote.Request request) {
        return request.term() > node.currentTerm() && !request.transfer() && hearsLeader();
    }

    private boolean isOutdated(Rpc rpc) {
        return rpc.term() < node.currentTerm();
    }

    /**
     * Refuses a request. For a request of an older term the answer names the current term, so that the sender learns of
     * it (§5.1). The round in the answer is 0, because rounds are counted anew in every term: if the same sender leads
     * the newer term by now, the answer must confirm no round of it.
     */
    private Behavior<RaftMessage> refusePeer(Rpc.Request request) {
        long term = node.currentTerm();
        if (request instanceof AppendEntries.Request append) {
            tellPeer(
                    request.from(),
                    self -> new AppendEntries.Response(self, term, 0, false, append.previous(), 0, EntryId.NONE));
        } else if (request instanceof RequestVote.Request) {
            tellPeer(request.from(), self -> new RequestVote.Response(self, term, false));
        } else if (request instanceof InstallSnapshot.Request chunk) {
            tellPeer(
                    request.from(),
                    self -> new InstallSnapshot.Response(self, term, chunk.snapshot(), 0, State.MISSED));
        } else if (request instanceof PreVote.Request) {
            tellPeer(request.from(), self -> new PreVote.Response(self, term, false));
        } else if (request instanceof Rpc.ReadIndex.Request question) {
            tellPeer(request.from(), self -> new Rpc.ReadIndex.Response(self, term, question.number(), false, 0));
        }
        return this;
    }

    private Behavior<RaftMessage> adoptTerm(Rpc rpc) throws Exception {
        if (!node.canSaveBallot()) {
            return ignore(rpc); // as if the message were lost
        }
        finishPendingWork();
        return Follower.ofTerm(server, rpc).receive(node.context(), rpc);
    }

    /** Answers a vote request. Roles override this when granting a vote changes their own state. */
    Behavior<RaftMessage> onRequestVote(RequestVote.Request request) {
        boolean granted = grantsVote(request);
        answerVote(request, granted);
        return this;
    }

    /**
     * Decides on a vote and saves it: at most one vote in each term (§5.2), and only for a candidate whose log is at
     * least as up-to-date as this one (§5.4.1).
     */
    final boolean grantsVote(RequestVote.Request request) {
        boolean free = node.votedFor().isEmpty() || node.votedFor().get().equals(request.from());
        boolean granted = free
                && node.mayVote(request.transfer())
                && request.last().isAtLeastAsUpToDateAs(node.log().last());
        if (granted && node.votedFor().isEmpty()) {
            node.vote(request.term(), request.from());
        }
        if (!granted) {
            String reason = free
                    ? "its log ends at " + request.last() + ", this one at "
                            + node.log().last()
                    : "it has voted for " + node.votedFor().get();
            logRefusal(
                    request,
                    node.mayVote(request.transfer()) ? reason : "it has just started, or has just heard a leader");
        }
        return granted;
    }

    private void logRefusal(RequestVote.Request request, String usual) {
        String reason = node.hasLostFolder() ? "its data folder is lost" : usual;
        node.logger().info("{} refuses {} its vote in term {}: {}", node.id(), request.from(), request.term(), reason);
    }

    final void answerVote(RequestVote.Request request, boolean granted) {
        long term = node.currentTerm();
        tellPeer(request.from(), self -> new RequestVote.Response(self, term, granted));
    }

    /** Sends a small message to a known peer. */
    final void tellPeer(NodeId to, Function<Sender, RaftMessage> message) {
        node.peers().tell(to, message);
    }

    Behavior<RaftMessage> onPreVote(PreVote.Request request) {
        boolean granted = request.term() > node.currentTerm()
                && !hearsLeader()
                && node.mayVote(false)
                && request.last().isAtLeastAsUpToDateAs(node.log().last());
        long term = granted ? request.term() : node.currentTerm();
        tellPeer(request.from(), self -> new PreVote.Response(self, term, granted));
        return granted ? afterPreVoteFor(request.from()) : this;
    }

    /**
     * Called after this server has granted a pre-vote. While a cluster is being founded, the server restarts its
     * election timer: the first election needs the votes of all members, so it would fail if this server campaigned
     * too.
     */
    Behavior<RaftMessage> afterPreVoteFor(NodeId other) {
        if (server.founding().isPending()) {
            node.clock().armElection();
        }
        return this;
    }

    /** Counts the query as open and passes it to {@code reads}. Rejects it as busy if too many queries are open. */
    final Behavior<RaftMessage> acceptQuery(ClientRequest.Query query, Consumer<QueryAwaitingIndex> reads) {
        if (node.workers().queries().isFull()) {
            return refuseClient(query, Reason.BUSY);
        }
        node.workers().queries().take(query);
        reads.accept(new QueryAwaitingIndex(node, query));
        return this;
    }

    private Behavior<RaftMessage> onStale(ClientRequest.Query query) {
        return acceptQuery(query, QueryAwaitingIndex::readStale);
    }

    private void onSubscribe(ClientRequest.Subscribe request) {
        node.workers().applier().tell(new Applier.Subscribe(request));
    }

    private boolean isForeign(ClientRequest request) {
        return !request.target().known() || isForeign(request.target());
    }

    private boolean isForeign(Target target) {
        return server.clients().isForeign(target, leader().equals(Optional.of(node.id())));
    }

    private boolean mayAnswer(ClientRequest request) {
        return node.replica().mayAnswer(request)
                && server.founding().mayAnswer()
                && !server.clients().isBehind(request.target());
    }

    /**
     * Rejects a request that this server may not answer now. A leader says {@code BUSY}, so that the client tries it
     * again later, because there is no better server to name. A subscriber is told the same, because it needs no
     * leader. Any other client is sent to the leader.
     */
    private Behavior<RaftMessage> refuseClientForNow(ClientRequest request) {
        boolean waits = leader().equals(Optional.of(node.id())) || request instanceof ClientRequest.Subscribe;
        return refuseClient(request, waits ? Reason.BUSY : Reason.NOT_LEADER);
    }

    final Behavior<RaftMessage> refuseClient(ClientRequest request, Reason reason) {
        node.measures().refused().count(reason.name());
        Optional<String> address =
                leader().map(id -> node.configuration().members().get(id));
        request.client().answer(new ClientReply.Rejected(request.request(), reason, address));
        return this;
    }

    /** The journal has synced more entries. Followers and leaders override this to act on it. */
    Behavior<RaftMessage> onPersisted(Local.Persisted persisted) {
        node.onPersisted(persisted);
        return this;
    }

    Behavior<RaftMessage> onResign(Local.Resign request) {
        request.replyTo().tell(new Local.Resigned());
        return this;
    }

    private Behavior<RaftMessage> onHello(Hello hello) {
        server.admission().onHello(hello);
        server.vouching().review();
        node.replica().onGreeting(hello);
        adaptElectionTimeout();
        return this;
    }

    private void onPeerRow(Local.PeerRow news) {
        server.vouching().onRow(news);
        adaptElectionTimeout();
    }

    private void adaptElectionTimeout() {
        node.peers().measureMajority(node.configuration(), leader().isPresent() || hearsLeader());
        node.clock().setDelay(delay());
    }

    private Behavior<RaftMessage> onHelloTick() {
        node.history().tick();
        server.showSyncProgress();
        server.vouching().beforeTick(hearsLeader());
        server.showPosition();
        node.otherHistories().tick(node.peers()::isMember);
        node.replica().tick();
        server.joining().tick();
        adaptElectionTimeout();
        boolean hasReads = retryReads();
        boolean hasGreeted = server.greet();
        server.vouching().afterTick(hasGreeted || hasReads);
        return this;
    }

    /** A child actor has failed. The server fails too, with the same cause, unless its folder is lost. */
    private Behavior<RaftMessage> onChildFailed(ChildFailed failure) {
        return RaftNode.afterFailure(failure, node.workers().storage(), node.logger());
    }

    private Behavior<RaftMessage> onStop() {
        finishPendingWork();
        server.close();
        return this;
    }
}
