package io.balsa.cli;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.protocol.AdminRequest.Members;
import io.balsa.protocol.reply.AdminReply.MembersChanged.Refusal;
import io.balsa.show.ClusterView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Turns a leader's refusal to change the members into a message that names them.
 *
 * @param before the members before the change
 * @param wanted the requested change
 */
record RefusedChange(ClusterView before, Members wanted) {
    private static final String LIST = "client.sh member list shows the members, and which of them vote";

    Failure failure(Refusal refusal) {
        return switch (refusal) {
            case NOT_LEADER, LEADERSHIP_LOST -> unknown("the leader stepped down");
            case NOT_READY -> Failure.unavailable("the leader was just elected and has committed nothing yet");
            case UNDER_WAY ->
                new Failure(
                        ClientExitCode.UNAVAILABLE,
                        "another change is under way",
                        "client.sh replication shows how far it is; a change that waits for a member which does not"
                                + " keep up ends after raft.membership.catch-up-timeout, 60s");
            case NO_ROOM -> Failure.unavailable("the leader's disk has no room");
            case NOT_A_MEMBER -> Failure.usage(unknownMembers(), LIST);
            case TAKEN -> new Failure(ClientExitCode.UNSAFE, "that name or address belongs to a member already", LIST);
            case SENSELESS -> invalidChange();
            case NO_QUORUM ->
                new Failure(
                        ClientExitCode.UNSAFE,
                        "no majority of the new voters answers, so the cluster could stop working",
                        "start their nodes first; --force-without-quorum makes the change anyway");
            case NOT_CAUGHT_UP ->
                new Failure(
                        ClientExitCode.UNSAFE,
                        "the member to promote does not answer or does not keep up, and still has no vote",
                        "start its node, look at client.sh replication, and then client.sh member promote ID");
        };
    }

    /**
     * Returns the failure for a leader that has not answered in time: it may have failed, or it waits for the members
     * to promote.
     */
    static Failure unanswered(Members wanted) {
        String message = "the leader has not confirmed the change in time";
        return wanted.promote().isEmpty()
                ? unknown(message)
                : unknown(message)
                        .withHint("start " + String.join(" and ", wanted.promote())
                                + " if it does not run: it must have nearly the whole log first; repeating"
                                + " this with --timeout 60s is safe");
    }

    /** Returns the failure for a change that the leader has given up, perhaps after its first step. */
    static Failure inPart(Failure refused) {
        return new Failure(
                        ClientExitCode.OUTCOME_UNKNOWN,
                        refused.getMessage() + "; the first step of the change may have been made",
                        refused.hint())
                .alsoHinting(LIST);
    }

    private static Failure unknown(String message) {
        return new Failure(
                ClientExitCode.OUTCOME_UNKNOWN,
                message + "; the change may still be made, in full or in part",
                "client.sh member list shows whether it was; repeating it is safe");
    }

    private String unknownMembers() {
        List<String> unknownMembers = Stream.of(wanted.promote(), wanted.demote(), wanted.remove(), wanted.renew())
                .flatMap(List::stream)
                .filter(id -> !before.nodes().containsKey(id))
                .distinct()
                .toList();
        return switch (unknownMembers.size()) {
            case 0 -> "one of them is no longer a member";
            case 1 -> unknownMembers.get(0) + " is not a member";
            default -> String.join(" and ", unknownMembers) + " are not members";
        };
    }

    private Failure invalidChange() {
        Set<String> voters = new TreeSet<>(wanted.promote());
        before.nodes().values().stream()
                .filter(ClusterView.Node::isVoter)
                .map(ClusterView.Node::id)
                .forEach(voters::add);
        String last = String.join(" and ", voters);
        int voted = voters.size();
        Stream.of(wanted.demote(), wanted.remove(), wanted.renew()).forEach(voters::removeAll);
        return voters.isEmpty()
                ? new Failure(
                        ClientExitCode.UNSAFE,
                        "without " + last + " no member would have a vote, and the cluster could decide nothing",
                        (voted > 1 ? "leave one of them out, or " : "")
                                + "give another member a vote first: client.sh member promote ID")
                : new Failure(
                        ClientExitCode.UNSAFE,
                        "the change contradicts itself, or a name or an address is invalid",
                        LIST);
    }
}
