package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClusterStatus;
import io.balsa.client.GroupAccess;
import io.balsa.client.ShardVisitor;
import io.balsa.model.ShardSummary;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** What Actuator shows for Balsa. Boot 3 and Boot 4 have different classes for it. */
record HealthReport(boolean up, Map<String, Object> details) {
    /** Looks at a node or a cluster. It waits for at most {@code raft.client.timeout}. */
    interface Source {
        HealthReport report();
    }

    static HealthReport down(String problem) {
        return new HealthReport(false, Map.of("problems", List.of(problem)));
    }

    /** Asks the cluster of a client whether each group has a leader that a majority follows. */
    static HealthReport of(BalsaClient client) {
        try {
            ClusterStatus status = client.admin().status().toCompletableFuture().join();
            List<String> ofShards = status.leader().isPresent() ? problemsOfShards(client) : List.of();
            if (!ofShards.isEmpty()) {
                return new HealthReport(false, Map.of("problems", ofShards));
            }
            return status.leader()
                    .map(leader -> new HealthReport(true, Map.of("leader", leader, "term", status.term())))
                    .orElseGet(() -> down("the cluster has no leader"));
        } catch (CompletionException failure) {
            return down(String.valueOf(failure.getCause().getMessage()));
        }
    }

    private static List<String> problemsOfShards(BalsaClient client) {
        GroupAccess main = client.admin().administration().group();
        return ShardSummary.of(main
                .answers()
                .thenCompose(answers -> new ShardVisitor(main, answers).list())
                .toCompletableFuture()
                .join()
                .shards()
                .stream()
                .filter(shard -> shard.leader().isEmpty())
                .map(shard -> ShardSummary.Problem.of(shard.group(), "has no leader")));
    }
}
