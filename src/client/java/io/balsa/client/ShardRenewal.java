package io.balsa.client;

import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.Peer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Takes the vote in one shard from the folders that its leader does not hear. The leader gives it back by itself.
 *
 * <p>A leader takes up to an election timeout to miss a member, and longer when it is short of CPU. So a member counts
 * as intact only when the leader has heard it since the renewal began.
 */
final class ShardRenewal {
    private final GroupAccess shard;
    private final List<String> ids;
    private final Runnable onRequest;
    private final long began;

    /** @param onRequest runs before each request that may change the members */
    ShardRenewal(GroupAccess shard, List<String> ids, Runnable onRequest) {
        this.shard = shard;
        this.ids = ids;
        this.onRequest = onRequest;
        this.began = shard.timers().nanos();
    }

    /** Completes when each member is intact or has no vote. */
    CompletionStage<Void> run() {
        return shard.repeat(this::attempt, List::isEmpty).thenAccept(left -> {
            if (!left.isEmpty()) {
                throw AdminFailure.unavailable("the old folder of " + left.get(0) + " may still have the vote");
            }
        });
    }

    /** Returns the members that are not settled yet. */
    private CompletionStage<List<String>> attempt() {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(shard.timers().nanos() - began);
        return shard.answers().thenApply(answers -> {
            if (!answers.isLed()) {
                return ids;
            }
            askToRenew(answers, voters(answers, peer -> !Survey.isHeard(peer)));
            return voters(answers, peer -> !Survey.isHeard(peer) || peer.lastContactMs() > elapsedMs);
        });
    }

    private List<String> voters(GroupAnswers answers, Predicate<Peer> which) {
        return ids.stream()
                .filter(id ->
                        answers.member(id).filter(Peer::voter).filter(which).isPresent())
                .toList();
    }

    private void askToRenew(GroupAnswers answers, List<String> silent) {
        if (!silent.isEmpty()) {
            onRequest.run();
            Members renewal = new Members(Map.of(), List.of(), List.of(), List.of(), silent, false);
            // The answer comes only after the catch-up; the next survey shows sooner that it has worked.
            CompletionStage<?> _ = shard.nodes().changeMembers(answers.leaderAddress(), renewal);
        }
    }
}
