package io.balsa.client;

import io.balsa.client.AdminFailure.Kind;
import io.balsa.protocol.reply.AdminReply.Transferred;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Transfers the leadership of a group (thesis §3.10). */
record LeaderAdmin(GroupAccess group) {
    /** Without a target the operator means the present leader. One that is elected meanwhile must not be deposed. */
    CompletionStage<GroupAnswers> transfer(Optional<String> target) {
        return (target.isPresent() ? group.awaitLeader() : group.answers()).thenCompose(before -> {
            target.ifPresent(before::requireKnown);
            if (target.isEmpty() && !before.isLed()) {
                throw new AdminFailure(
                        Kind.UNAVAILABLE,
                        before.whyNoLeader(),
                        "ask again after the election; " + before.command("status shows which nodes answer"));
            }
            return unseenEnd(before)
                    .unlessAnswered(group.nodes().transfer(before.leaderAddress(), target))
                    .thenCompose(answer -> outcome(before, answer, target));
        });
    }

    private CompletionStage<GroupAnswers> outcome(GroupAnswers before, Transferred answer, Optional<String> target) {
        answer.reason()
                .map(reason ->
                        new AdminFailure(Kind.REFUSED, reason, "client.sh diagnose shows the state of each member"))
                .or(() -> answer.refusal().flatMap(why -> failure(why, before, target.orElse("the next leader"))))
                .ifPresent(failure -> {
                    throw failure;
                });
        if (target.equals(before.newest().leader())) {
            return CompletableFuture.completedFuture(before);
        }
        Predicate<GroupAnswers> isNewer = after ->
                after.isLed() && after.newest().term() > before.newest().term();
        return unseenEnd(before)
                .unlessDone(group.repeat(group::answers, isNewer))
                .thenApply(after -> {
                    if (!isNewer.test(after)) {
                        throw unseenEnd(before);
                    } else if (target.isPresent()
                            && !target.equals(after.newest().leader())) {
                        throw unknown(after, after.newest().node() + " leads instead of " + target.get());
                    }
                    return after;
                });
    }

    /** If the leader has stepped down before it got the request, the next leader shows the outcome. */
    private static Optional<AdminFailure> failure(Transferred.Refusal refusal, GroupAnswers before, String target) {
        String leader = before.newest().node();
        String voters = before.command("member list shows which members vote");
        return switch (refusal) {
            case NOT_LEADER -> Optional.empty();
            case NOT_A_VOTER ->
                Optional.of(new AdminFailure(Kind.REFUSED, target + " has no vote and cannot lead", voters));
            case NOBODY_ELSE -> Optional.of(new AdminFailure(Kind.REFUSED, leader + " is the only voter", voters));
            case UNDER_WAY -> Optional.of(AdminFailure.unavailable("another transfer is under way"));
            case IN_VAIN ->
                Optional.of(unknown(
                        before,
                        "no member took over from " + leader + " within an election timeout; " + leader
                                + " still leads, but one that it has asked may yet do so"));
        };
    }

    private static AdminFailure unseenEnd(GroupAnswers before) {
        return unknown(
                before, "no member has taken over from " + before.newest().node() + " in time; one may still do so");
    }

    private static AdminFailure unknown(GroupAnswers answers, String problem) {
        return new AdminFailure(
                Kind.UNKNOWN, problem, answers.command("leader shows which member leads; repeating this is safe"));
    }
}
