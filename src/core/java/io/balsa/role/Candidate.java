package io.balsa.role;

import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.TimeoutNow;
import io.balsa.role.admin.StatusReport;
import io.balsa.role.election.Votes;
import io.balsa.role.state.Node;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;

/**
 * A candidate has raised its term and voted for itself, and asks the other voters for their votes.
 *
 * <p>Rules for Servers, Candidates (Figure 2, §5.2). Next role: {@link Leader}, with votes from a majority;
 * {@link Follower}, when another server leads or the election is lost; {@link PreCandidate}, when the election timeout
 * passes without a winner.
 */
final class Candidate extends Role {
    static final String NAME = "Candidate";

    private final Votes votes;

    private Candidate(Server server) {
        super(server);
        this.votes = new Votes(
                node.log().configuration(), node.id(), server.founding().isPending());
    }

    /**
     * Starts an election. The new term and this server's vote are on disk before any other server is asked.
     *
     * @param transfer whether the leader itself asked for this election; voters then grant their vote although they
     *     hear a leader
     */
    static Behavior<RaftMessage> campaign(Server server, String reason, boolean transfer) {
        Node node = server.node();
        if (!node.canSaveBallot()) {
            return Follower.inSameTerm(server, "its data folder is lost");
        }
        node.vote(node.currentTerm() + 1, node.id());
        node.clock().armElection();
        server.reportRole(NAME, Optional.empty(), reason);
        Candidate role = new Candidate(server);
        if (role.votes.isWon()) {
            return Leader.elected(server, role.votes.toString());
        }
        long term = node.currentTerm();
        node.peers()
                .tellAll(
                        node.log().configuration()::isVoter,
                        self -> new RequestVote.Request(self, term, node.log().last(), transfer));
        return role;
    }

    @Override
    ReceiveBuilder<RaftMessage> rules(ReceiveBuilder<RaftMessage> table) {
        return table.onMessage(RequestVote.Response.class, this::onVote) // §5.2
                .onMessage(AppendEntries.Request.class, this::onLeader) // §5.2
                .onMessage(InstallSnapshot.Request.class, this::onLeader) // §5.2, Figure 13
                .onMessageEquals(Local.Tick.ELECTION, this::onElectionTimeout) // §5.2
                .onMessageEquals(Local.Tick.HEARTBEAT, () -> this)
                .onMessage(Local.Fetched.class, this::ignore)
                .onMessage(TimeoutNow.class, this::ignore)
                .onMessage(Rpc.Response.class, this::ignore);
    }

    @Override
    StatusReport report() {
        return new StatusReport(node, NAME, leader(), false);
    }

    private Behavior<RaftMessage> onVote(RequestVote.Response response) {
        votes.add(response.from(), response.granted());
        if (votes.isWon()) {
            return Leader.elected(server, votes.toString());
        }
        return votes.isLost() ? Follower.inSameTerm(server, "election lost, " + votes) : this;
    }

    private Behavior<RaftMessage> onLeader(Rpc.Request request) throws Exception {
        return Follower.inSameTerm(server, request.from() + " won the election").receive(node.context(), request);
    }

    private Behavior<RaftMessage> onElectionTimeout() {
        String reason = "no server won the election of term " + node.currentTerm() + ", " + votes;
        return PreCandidate.goOn(server, () -> PreCandidate.ask(server, reason));
    }
}
