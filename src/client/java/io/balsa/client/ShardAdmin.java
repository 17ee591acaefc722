package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.client.AdminFailure.Kind;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminQuestion.MoveShards;
import io.balsa.protocol.AdminQuestion.RemoveShards;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.AdminReply.ShardList;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists and moves shards. The cluster carries a plan out by itself, and a client only watches. */
@InternalApi
public record ShardAdmin(GroupAccess main) {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    public CompletionStage<ShardList> list() {
        return main.answers().thenCompose(answers -> new ShardVisitor(main, withShards(answers)).list());
    }

    /** Returns the sets with the counts that the cluster's log has. Fails if there are none. */
    public CompletionStage<List<ShardSet>> sets() {
        return main.answers().thenApply(answers -> withShards(answers).shardSets());
    }

    /** Returns the plan when it is committed, or at once for a dry run. */
    public CompletionStage<ShardList> plan(MoveShards question) {
        return commit(question, new MoveShards(question.drain(), question.include(), true));
    }

    /** Returns the shards of the set when its removal is committed, or at once for a dry run; none if it was gone. */
    public CompletionStage<ShardList> remove(RemoveShards question) {
        return commit(question, new RemoveShards(question.set(), question.withData(), true));
    }

    private CompletionStage<ShardList> commit(AdminQuestion question, AdminQuestion dryRun) {
        return propose(question)
                .thenCompose(plan -> plan.changed() && !question.equals(dryRun)
                        ? confirm(dryRun).thenApply(same -> plan)
                        : CompletableFuture.completedFuture(plan));
    }

    /** A leader plans only when its log is committed, so a second plan without a change proves the first. */
    private CompletionStage<Void> confirm(AdminQuestion dryRun) {
        return unknown("the plan is not confirmed").unlessDone(propose(dryRun)).thenAccept(again -> {
            if (again.changed()) {
                throw unknown("the plan was lost with its leader, or the members have changed");
            }
        });
    }

    private CompletionStage<ShardList> propose(AdminQuestion question) {
        return main.repeat(
                        () -> ask(question),
                        reply -> reply.refusal()
                                .map(Begun.Refusal.REFUSED::equals)
                                .orElse(true))
                .thenApply(answer -> {
                    if (!(answer instanceof Begun refused)) {
                        return (ShardList) answer;
                    } else if (refused.refusal().equals(Optional.of(Begun.Refusal.REFUSED))) {
                        throw new AdminFailure(
                                Kind.REFUSED,
                                refused.reason(),
                                (question instanceof MoveShards ? "nothing was moved" : "nothing was removed")
                                        + "; see shards-operations.md");
                    }
                    throw AdminFailure.unavailable(
                            refused.reason().isEmpty()
                                    ? "the leader is busy with another change, or has just stepped down"
                                    : refused.reason());
                });
    }

    private CompletionStage<AdminReply> ask(AdminQuestion question) {
        return main.awaitLeader().thenCompose(answers -> {
            String leader = answers.leaderAddress();
            if (question instanceof MoveShards) {
                withShards(answers);
            }
            return unknown("the leader has not confirmed the plan in time")
                    .unlessAnswered(main.nodes().ask(leader, question, AdminReply.class));
        });
    }

    /**
     * Plans, and waits for the moves. They go on when the wait is over.
     *
     * @param wait zero to return the plan
     */
    public CompletionStage<ShardList> move(MoveShards question, Duration wait) {
        return plan(question)
                .thenCompose(plan -> question.dryRun() || wait.isZero()
                        ? CompletableFuture.completedFuture(plan)
                        : awaitMoves(question, main.timers().deadline(wait)));
    }

    private CompletionStage<ShardList> awaitMoves(MoveShards question, long end) {
        Timers timers = main.timers();
        return timers.repeat(
                        Duration.ZERO,
                        () -> progress(question),
                        last -> (last.failure() == null
                                        ? !isDone(last.value())
                                        : AdminFailure.isSilence(last.failure()))
                                && !timers.hasPassed(end))
                .handle((now, failure) -> {
                    Throwable cause = Waits.causeOf(failure);
                    if (failure == null && isDone(now)) {
                        return now;
                    }
                    boolean isLate = failure == null || (AdminFailure.isSilence(cause) && timers.hasPassed(end));
                    throw unknown(isLate ? "the moves have not ended in time, and go on" : cause.getMessage());
                });
    }

    /** Returns the leader's list after a pause. Fails if the plan cannot be completed without an operator. */
    public CompletionStage<ShardList> progress(MoveShards question) {
        return main.timers()
                .pause(INTERVAL)
                .thenCompose(later -> main.awaitLeader())
                .thenCompose(answers -> answers.isLed()
                        ? new ShardVisitor(main, answers).list()
                        : CompletableFuture.failedFuture(AdminFailure.unavailable(answers.whyNoLeader())))
                .thenApply(now -> {
                    now.shards()
                            .forEach(shard -> shard.obstacle().ifPresent(reason -> {
                                throw unknown("the move of " + shard.group() + " waits: " + reason);
                            }));
                    if (isDone(now)
                            && now.shards().stream()
                                    .anyMatch(shard -> question.drain().stream().anyMatch(shard::concerns))) {
                        throw unknown("a later plan has taken the drain back");
                    }
                    return now;
                });
    }

    /** A shard without a leader that is only to prefer another leader is not waited for. */
    public static boolean isDone(ShardList list) {
        return list.shards().stream()
                .allMatch(shard -> shard.state().equals(ShardStatus.SETTLED)
                        || (shard.leader().isEmpty()
                                && Set.copyOf(shard.nodes()).equals(Set.copyOf(shard.wanted()))));
    }

    private static GroupAnswers withShards(GroupAnswers answers) {
        String group = answers.newest().group();
        if (answers.shardSets().isEmpty()) {
            throw new AdminFailure(
                    Kind.REFUSED,
                    "the group " + group + " keeps no shards",
                    ShardSet.mayBeShard(group)
                            ? "ask the main group: leave --group out"
                            : "if nodes have raft.shards, client.sh diagnose says what they wait for");
        }
        return answers;
    }

    private static AdminFailure unknown(String problem) {
        return new AdminFailure(Kind.UNKNOWN, problem, "client.sh shard list shows the plan; repeating this is safe");
    }
}
