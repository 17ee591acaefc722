package io.balsa.role;

import io.balsa.protocol.PreVote;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.role.discovery.Founding;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.Optional;

/** Decides whether this server may campaign. Every step toward an election asks this class. */
record Eligibility(Node node, Founding founding) {
    /**
     * Returns why this server must not campaign now; empty if it may.
     *
     * @param asked whether the leader has asked it to take over (thesis §3.10). That overrides its priority. But the
     *     group has a leader then, so a server that could lead only as a last resort declines
     */
    Optional<String> objection(boolean asked) {
        Replica.Eligibility eligibility = node.replica().eligibility(node.id());
        if (!founding.allowsCampaign()) {
            return Optional.of("it may not bootstrap the cluster yet");
        } else if (node.otherHistories().forbidsElection()) {
            return Optional.of("its history must get no leader now");
        } else if (node.hasLostFolder()) {
            return Optional.of("its data folder is lost");
        } else if (asked ? !node.memberStatus().isVoter() : !node.memberStatus().mayCampaign()) {
            return Optional.of("it is not a voter");
        } else if (asked ? !eligibility.mayLead() : eligibility == Replica.Eligibility.INELIGIBLE) {
            return Optional.of("its state is wrong, or is being replaced");
        } else if (asked && !node.mayVote(true)) {
            return Optional.of("it may not vote yet");
        } else if (asked && node.isStorageFull()) {
            return Optional.of("its disk is full");
        } else if (!asked && node.settings().membership().priority() == 0) {
            return Optional.of("its priority is 0");
        }
        return Optional.empty();
    }

    /** Whether the message belongs to an election that would begin a second history, or revive an abandoned one. */
    boolean forbids(Rpc rpc) {
        boolean asksForVote = rpc instanceof PreVote.Request || rpc instanceof RequestVote.Request;
        return founding.forbids(rpc) || (asksForVote && node.otherHistories().forbidsElection());
    }
}
