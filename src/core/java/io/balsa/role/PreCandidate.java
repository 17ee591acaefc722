package io.balsa.role;

import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.TimeoutNow;
import io.balsa.role.admin.StatusReport;
import io.balsa.role.election.Votes;
import io.balsa.role.state.Node;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;

/**
 * A pre-candidate asks the other voters whether it could win an election before it raises its term, so that a server
 * that was cut off does not depose a working leader when it returns (thesis §9.6).
 *
 * <p>Next role: {@link Candidate}, when a majority agrees; {@link Follower}, when it hears a leader, grants a vote or
 * yields to another server, or must no longer campaign.
 */
final class PreCandidate extends Role {
    static final String NAME = "PreCandidate";

    private final long proposedTerm;
    private final Votes votes;
    private boolean asksAgainSoon;

    private PreCandidate(Server server) {
        super(server);
        this.proposedTerm = node.currentTerm() + 1;
        this.votes = new Votes(
                node.log().configuration(), node.id(), server.founding().isPending());
    }

    /** Begins a round of pre-votes, because the election timer has fired. */
    static Behavior<RaftMessage> ask(Server server, String reason) {
        Node node = server.node();
        node.clock().heartbeats().stop();
        node.clock().armElection();
        server.reportRole(NAME, Optional.empty(), reason);
        PreCandidate role = new PreCandidate(server);
        if (role.votes.isWon()) {
            return Candidate.campaign(server, "it is the only voter", false);
        }
        askAll(node);
        return role;
    }

    @Override
    ReceiveBuilder<RaftMessage> rules(ReceiveBuilder<RaftMessage> table) {
        return table.onMessage(PreVote.Response.class, this::onAnswer) // thesis §9.6
                .onMessage(AppendEntries.Request.class, this::onLeader) // §5.2
                .onMessage(InstallSnapshot.Request.class, this::onLeader) // §5.2, Figure 13
                .onMessageEquals(Local.Tick.ELECTION, this::onElectionTimeout)
                .onMessageEquals(Local.Tick.HEARTBEAT, () -> this)
                .onMessage(Local.Fetched.class, this::ignore)
                .onMessage(TimeoutNow.class, this::ignore)
                .onMessage(Rpc.Response.class, this::ignore);
    }

    @Override
    StatusReport report() {
        return new StatusReport(node, NAME, leader(), false);
    }

    static void askAll(Node node) {
        node.peers()
                .tellAll(
                        node.log().configuration()::isVoter,
                        self -> new PreVote.Request(
                                self, node.currentTerm() + 1, node.log().last()));
    }

    private Behavior<RaftMessage> onAnswer(PreVote.Response response) {
        boolean answersEarlierRequest = response.granted() && response.term() != proposedTerm;
        if (answersEarlierRequest) {
            return this;
        }
        votes.add(response.from(), response.granted());
        if (votes.isWon()) {
            return goOn(server, () -> Candidate.campaign(server, "pre-votes " + votes, false));
        }
        asksAgainSoon = asksAgainSoon || (!response.granted() && node.clock().armEarlyRetry());
        if (votes.isLost() && !asksAgainSoon) {
            node.clock().armElectionAfterRefusal();
        }
        return this;
    }

    /** There is a leader in the current term, so this server was wrong to give up on it. */
    private Behavior<RaftMessage> onLeader(Rpc.Request request) throws Exception {
        return Follower.inSameTerm(server, "leader " + request.from() + " heard")
                .receive(node.context(), request);
    }

    /** After granting a vote the server waits for the outcome as a follower (§5.2). */
    @Override
    Behavior<RaftMessage> onRequestVote(RequestVote.Request request) {
        boolean granted = grantsVote(request);
        answerVote(request, granted);
        return granted ? Follower.inSameTerm(server, "vote given to " + request.from()) : this;
    }

    /**
     * This server has granted a pre-vote to a rival. If both went on they would split the vote, so the one whose name
     * sorts later becomes a follower again. It yields only once between two elections, because the rival may be unable
     * to win; while a cluster is being founded, it always yields.
     */
    @Override
    Behavior<RaftMessage> afterPreVoteFor(NodeId other) {
        boolean yields = other.compareTo(node.id()) < 0
                && (server.founding().isPending() || node.clock().yieldOnce());
        return yields ? Follower.inSameTerm(server, other + " asks for pre-votes too, and goes first") : this;
    }

    /** Takes the next step of a campaign, or becomes a follower again if the server must no longer campaign. */
    static Behavior<RaftMessage> goOn(Server server, Supplier<Behavior<RaftMessage>> step) {
        Optional<String> objection = server.candidacy().objection(false);
        return objection.isPresent() ? Follower.inSameTerm(server, objection.get()) : step.get();
    }

    private Behavior<RaftMessage> onElectionTimeout() {
        return goOn(server, this::askAgain);
    }

    private Behavior<RaftMessage> askAgain() {
        if (votes.isUnanswered()) {
            node.clock().countSilence();
        }
        return ask(server, "no majority of pre-votes: " + votes);
    }
}
