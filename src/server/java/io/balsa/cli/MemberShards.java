package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.ShardVisitor;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.show.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the verbs for a member do about its shards. In a cluster without shards that is nothing. */
record MemberShards(ClientMain client, ClusterView main) {
    /** Returns the view of each shard that the member has or gets; empty for one of which no node answers. */
    Map<String, Optional<ClusterView>> viewsOf(String member) {
        return await(visitor()
                        .atOnce(
                                shard -> shard.concerns(member),
                                shard -> shard.access()
                                        .answers()
                                        .handle((answers, silent) -> Optional.ofNullable(answers)
                                                .map(any -> ClusterView.of(shard.addresses(), answers.byAddress())))))
                .done();
    }

    private ShardVisitor visitor() {
        return new ShardVisitor(client.administration().group(), main.answers());
    }

    private boolean changesPlan(List<String> drain) {
        return await(client.administration().shards().plan(new AdminQuestion.MoveShards(drain, List.of(), false)))
                .changed();
    }

    /**
     * Asks once for the replicas that a restore on too few nodes has left out, if there are enough members now.
     *
     * @return false if it is worth asking again
     */
    boolean completeRestore() {
        try {
            if (await(visitor().list()).shards().stream().anyMatch(this::canGetMoreReplicas)) {
                return !changesPlan(List.of());
            }
            return true;
        } catch (Failure failure) {
            client.output().remark("shard balance: " + failure.getMessage());
            return failure.exitCode() == ClientExitCode.UNSAFE;
        }
    }

    private boolean canGetMoreReplicas(ShardStatus shard) {
        return main.shardSets().stream()
                .filter(set -> set.groups().contains(shard.group()))
                .anyMatch(set -> main.nodes().size() >= 3
                        && shard.wanted().size()
                                < Math.min(set.replicas(), main.nodes().size()));
    }

    /** Asks once that these members be drained, and returns whether they are. */
    boolean drain(List<String> members) {
        if (!main.hasShards()) {
            return true;
        }
        try {
            if (await(visitor().list()).shards().stream()
                    .noneMatch(shard -> members.stream().anyMatch(shard::concerns))) {
                return true;
            }
            if (changesPlan(members)) {
                client.output().remark("shard drain " + String.join(" ", members) + ": begun");
            }
        } catch (Failure failure) {
            client.output()
                    .remark("shard drain " + String.join(" ", members) + ": " + failure.getMessage()
                            + ". To give the removal up, raise replicas again, and run shard balance --include");
        }
        return false;
    }
}
