package io.balsa.client;

import io.balsa.client.AdminFailure.Kind;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.MembersChanged.Refusal;
import io.balsa.protocol.reply.AdminReply.Peer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Explains why a change of members is not confirmed.
 *
 * @param before the members before the change
 */
record RefusedChange(GroupAnswers before, Members wanted) {
    AdminFailure failure(MembersChanged answer) {
        Refusal why = answer.refusal().orElseThrow();
        AdminFailure failure = answer.reason()
                .map(reason -> refused(
                        reason,
                        why == Refusal.SENSELESS
                                ? "see shards-operations.md"
                                : "client.sh diagnose shows the versions and alarms of the nodes"))
                .orElseGet(() -> failure(why));
        return new AdminQuestion.ChangeMembers(wanted).mayBeMadeInPart(why)
                ? new AdminFailure(
                        Kind.UNKNOWN,
                        failure.getMessage() + "; the first step of the change may have been made",
                        failure.nextStep() + "; " + list())
                : failure;
    }

    private AdminFailure failure(Refusal refusal) {
        return switch (refusal) {
            case NOT_LEADER, LEADERSHIP_LOST -> unknown("the leader stepped down");
            case NOT_READY -> AdminFailure.unavailable("the leader was just elected and has committed nothing yet");
            case UNDER_WAY ->
                new AdminFailure(
                        Kind.BUSY,
                        "another change is under way",
                        before.command("replication shows how far it is; a change that waits for a member which does"
                                + " not keep up ends after raft.membership.catch-up-timeout, 60s"));
            case NO_ROOM -> AdminFailure.unavailable("the leader's disk has no room");
            case NOT_A_MEMBER -> unknownMembers();
            case TAKEN -> refused("that name or address belongs to a member already", list());
            case SENSELESS -> invalidChange();
            case NO_QUORUM ->
                new AdminFailure(
                        Kind.REFUSED_FOR_NOW,
                        "no majority of the new voters answers, so the cluster could stop working",
                        "start their nodes first; --force-without-quorum makes the change anyway,"
                                + " as does withoutQuorum over HTTP");
            case NOT_CAUGHT_UP -> notCaughtUp();
        };
    }

    private AdminFailure notCaughtUp() {
        boolean isShard = ShardSet.mayBeShard(before.newest().group()); // which gives the vote by itself

        return new AdminFailure(
                Kind.REFUSED_FOR_NOW,
                "the member to promote does not answer or does not keep up, and still has no vote",
                "start its node, look at " + before.command("replication")
                        + (isShard ? "" : ", and then client.sh member promote ID")
                        + "; a large state also takes time to compare");
    }

    /** The leader may have failed, or it waits for the members to promote. */
    AdminFailure unanswered() {
        AdminFailure silence = unknown("the leader has not confirmed the change in time");
        return wanted.promote().isEmpty()
                ? silence
                : new AdminFailure(
                        Kind.UNKNOWN,
                        silence.getMessage(),
                        "start " + String.join(" and ", wanted.promote())
                                + " if it does not run, with raft.join = on: it must have nearly the whole log first;"
                                + " repeating this with more time is safe, as with --timeout 60s");
    }

    private AdminFailure unknown(String problem) {
        return new AdminFailure(
                Kind.UNKNOWN,
                problem + "; the change may still be made, in full or in part",
                before.command("member list shows whether it was; repeating it is safe"));
    }

    /** A member that has gone since the survey may have been removed by an earlier attempt of the caller. */
    private AdminFailure unknownMembers() {
        List<String> names = Stream.of(wanted.promote(), wanted.demote(), wanted.remove(), wanted.renew())
                .flatMap(List::stream)
                .filter(id -> before.member(id).isEmpty())
                .distinct()
                .toList();
        String problem = switch (names.size()) {
            case 0 -> "one of them is no longer a member";
            case 1 -> names.get(0) + " is not a member";
            default -> String.join(" and ", names) + " are not members";
        };
        return names.isEmpty() && !wanted.remove().isEmpty()
                ? unknown(problem)
                : new AdminFailure(Kind.NO_SUCH_MEMBER, problem, list());
    }

    private AdminFailure invalidChange() {
        Set<String> voters = new TreeSet<>(wanted.promote());
        before.newest().peers().stream().filter(Peer::voter).map(Peer::node).forEach(voters::add);
        String last = String.join(" and ", voters);
        int voted = voters.size();
        Stream.of(wanted.demote(), wanted.remove(), wanted.renew()).forEach(voters::removeAll);
        return voters.isEmpty()
                ? refused(
                        "without " + last + " no member would have a vote, and the cluster could decide nothing",
                        (voted > 1 ? "leave one of them out, or " : "") + "give another member a vote first: "
                                + before.command("member promote ID"))
                : refused("the change contradicts itself, or a name or an address is invalid", list());
    }

    private String list() {
        return before.command("member list shows the members, and which of them vote");
    }

    private static AdminFailure refused(String problem, String nextStep) {
        return new AdminFailure(Kind.REFUSED, problem, nextStep);
    }
}
