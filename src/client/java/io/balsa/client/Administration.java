package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.AdminReply.SnapshotTaken;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The one implementation behind {@link Admin}, the verbs and the routes. It finds leaders, waits, visits the shards,
 * and decides what a refusal means. Its stages complete on Balsa's threads, and fail with an {@link AdminFailure} or as
 * those of a {@link BalsaClient} do.
 *
 * @param group the main group for the whole cluster, or one shard
 */
@InternalApi
public record Administration(GroupAccess group) {
    public MemberAdmin members() {
        return new MemberAdmin(group);
    }

    public ShardAdmin shards() {
        return new ShardAdmin(group);
    }

    /** Returns the requests about the replicas of this group alone. */
    public ReplicaAdmin replicas() {
        return new ReplicaAdmin(group, group.timeout(), group.timers());
    }

    /**
     * Transfers the leadership, and returns the answers that show the next leader.
     *
     * @param target empty to let the leader choose
     */
    public CompletionStage<GroupAnswers> transfer(Optional<String> target) {
        return new LeaderAdmin(group).transfer(target);
    }

    /**
     * Makes a member take a snapshot, or all that answer. If there are several, a refusal is a part of the result, so
     * that the answers of the others are not lost.
     */
    public CompletionStage<SortedMap<String, SnapshotTaken>> snapshot(Optional<String> member) {
        return group.answers().thenCompose(answers -> {
            member.ifPresent(answers::requireKnown);
            SortedMap<String, String> asked = answers.answering();
            member.ifPresent(id -> asked.keySet().retainAll(Set.of(id)));
            if (asked.isEmpty()) {
                throw AdminFailure.unavailable(member.orElse("the group") + " does not answer");
            }
            SortedMap<String, SnapshotTaken> taken = new ConcurrentSkipListMap<>();
            return CompletableFuture.allOf(asked.keySet().stream()
                            .map(id -> snapshot(answers, id, asked.size() == 1)
                                    .thenAccept(one -> taken.put(id, one))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> taken);
        });
    }

    private CompletionStage<SnapshotTaken> snapshot(GroupAnswers answers, String id, boolean isAlone) {
        AdminFailure silence = new AdminFailure(
                AdminFailure.Kind.UNKNOWN,
                id + " has not confirmed its snapshot in time, and may still take it",
                answers.command("snapshot list shows the snapshots; repeating this with a timeout of 60s is safe"));
        return silence.unlessAnswered(group.nodes().snapshot(answers.answering().get(id)))
                .thenApply(taken -> {
                    if (isAlone && taken.refusal().isPresent()) {
                        throw AdminFailure.unavailable(
                                id + " took no snapshot: " + taken.refusal().get());
                    }
                    return taken;
                });
    }

    /** Verifies this group and then each of its shards, so that a node digests only one state at a time. */
    public CompletionStage<Verification> verify(Duration wait) {
        return replicas()
                .verify(wait)
                .thenCompose(own -> group.answers()
                        .thenCompose(answers -> new ShardVisitor(group, answers)
                                .inTurn(shard -> new Administration(shard.access())
                                        .replicas()
                                        .verify(wait)))
                        .exceptionally(unlisted -> new ShardVisitor.Results<>(
                                Map.of(), Map.of("shards", AdminFailure.in("shards", Waits.causeOf(unlisted)))))
                        .thenApply(shards -> own.with(
                                shards.done(),
                                shards.failed().values().stream()
                                        .map(failure ->
                                                failure instanceof AdminFailure known ? known.forProgram() : failure)
                                        .toList())));
    }

    /** Purges the files of this group alone; see {@link Admin#purge}. */
    public CompletionStage<PurgeReport> purgeGroup(Duration wait) {
        return new GroupPurge(group, wait).run(Map.of());
    }

    /** Purges this group and then each of its shards. The report has the nodes that have failed too. */
    public CompletionStage<PurgeReport> purge(Duration wait) {
        return purgeGroup(wait)
                .thenCompose(own -> group.answers()
                        .thenCompose(answers -> new ShardVisitor(group, answers)
                                .inTurn(shard -> new GroupPurge(shard.access(), wait).run(answers.answering())))
                        .exceptionally(unlisted -> new ShardVisitor.Results<>(
                                Map.of(), Map.of("shards", AdminFailure.in("shards", Waits.causeOf(unlisted)))))
                        .thenApply(shards -> shards.done().values().stream()
                                .reduce(own, PurgeReport::and)
                                .and(new PurgeReport(
                                        List.of(),
                                        shards.failed().values().stream()
                                                .map(Throwable::getMessage)
                                                .toList()))));
    }
}
