package io.balsa.client;

import io.balsa.client.PurgeReport.Replica;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.FormatLevel;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * Has all members of one group purge their files. They purge up to the entry after the leader's last one, which follows
 * every command that was acknowledged before.
 *
 * <p>The leader comes last, so that a follower that lags gets entries and needs no snapshot. Then the others are asked
 * again, because one may have joined, or got an older snapshot, in the meantime.
 */
final class GroupPurge {
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final String SILENT = "it does not answer; start it, or remove it and destroy its folder";

    private final GroupAccess group;
    private final Duration wait;

    /** The obstacle of each node that has been asked. */
    private final Map<String, Optional<String>> results = new ConcurrentSkipListMap<>();

    /** @param wait how long each member may take */
    GroupPurge(GroupAccess group, Duration wait) {
        this.group = group;
        this.wait = wait;
    }

    /**
     * Fails if the group has no leader; nothing has been done then.
     *
     * @param nodes the addresses of further nodes by their ids, which may still have a folder of the group
     */
    CompletionStage<PurgeReport> run(Map<String, String> nodes) {
        return group.awaitLeader().thenCompose(answers -> {
            answers.leaderAddress();
            Status leader = answers.newest();
            long index = leader.last().index() + (canPurge(leader) ? 1 : 0);
            return purgeOthers(answers, leader.node(), index)
                    .thenCompose(done -> purge(answers, leader.node(), index))
                    .thenCompose(done -> group.answers().exceptionally(silent -> answers))
                    .thenCompose(later -> purgeOthers(later, leader.node(), index))
                    .thenCompose(done -> forAll(nodes.keySet(), id -> lookForFolder(id, nodes.get(id))))
                    .thenApply(done -> report(leader.group()));
        });
    }

    private CompletionStage<Void> purgeOthers(GroupAnswers answers, String leader, long index) {
        List<String> others = answers.newest().peers().stream()
                .map(Peer::node)
                .filter(id -> !id.equals(leader)
                        && results.getOrDefault(id, Optional.empty()).isEmpty())
                .toList();
        return forAll(others, id -> purge(answers, id, index));
    }

    private static CompletionStage<Void> forAll(Collection<String> ids, Function<String, CompletionStage<Void>> step) {
        return CompletableFuture.allOf(
                ids.stream().map(id -> step.apply(id).toCompletableFuture()).toArray(CompletableFuture<?>[]::new));
    }

    private CompletionStage<Void> purge(GroupAnswers answers, String id, long index) {
        String address = answers.answering().get(id);
        if (address == null || !canPurge(answers.byAddress().get(address))) {
            results.put(id, Optional.of(address == null ? SILENT : "its version cannot purge; upgrade it"));
            return CompletableFuture.completedFuture(null);
        }
        long end = group.timers().deadline(wait);
        return group.timers()
                .repeat(
                        PAUSE,
                        () -> group.ask(address, new AdminQuestion.Purge(index)),
                        last -> last.failure() == null
                                && isUnderWay(last.value())
                                && !group.timers().hasPassed(end))
                .handle((answer, failure) -> failure == null ? obstacle(answer) : obstacle(Waits.causeOf(failure)))
                .thenAccept(obstacle -> results.put(id, obstacle));
    }

    private static boolean canPurge(Status status) {
        return status.formats()
                .filter(levels -> levels.newest() > FormatLevel.FLOOR)
                .isPresent();
    }

    private static boolean isUnderWay(Begun answer) {
        return answer.refusal().equals(Optional.of(Begun.Refusal.NOT_READY));
    }

    private static Optional<String> obstacle(Begun answer) {
        return answer.refusal().map(any -> answer.reason() + (isUnderWay(answer) ? "; wait longer" : ""));
    }

    /** A refusal of the client's role is no obstacle of one node, and ends the whole request. */
    private static Optional<String> obstacle(Throwable failure) {
        if (failure instanceof RefusedException refused && refused.refusal() == Outcome.Refusal.DENIED) {
            throw refused;
        }
        return Optional.of(AdminFailure.isSilence(failure) ? SILENT : String.valueOf(failure.getMessage()));
    }

    private CompletionStage<Void> lookForFolder(String id, String address) {
        if (results.containsKey(id)) {
            return CompletableFuture.completedFuture(null);
        }
        return group.nodes().status(address).handle((status, failure) -> {
            if (failure != null) {
                results.put(id, obstacle(Waits.causeOf(failure)));
            } else if (!status.role().equals(ShardStatus.ABSENT)) {
                results.put(id, Optional.of("it has a folder of the shard, but is no member; wait for the move"));
            }
            return null;
        });
    }

    private PurgeReport report(String name) {
        return new PurgeReport(
                results.entrySet().stream()
                        .map(result -> new Replica(result.getKey(), name, result.getValue()))
                        .toList(),
                List.of());
    }
}
