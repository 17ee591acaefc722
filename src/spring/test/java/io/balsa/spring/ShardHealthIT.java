package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KeyValueMachine;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ShardHealthIT {
    /** The shard is on the first three of five nodes, so the main group keeps its majority. */
    @Test
    void aClientIsDownWhileAShardHasNoLeader() {
        try (TestCluster cluster = TestCluster.of(KeyValueMachine::new)
                .nodes(5)
                .timeout(Duration.ofMinutes(2))
                .setting("raft.client.timeout", "60s")
                .setting("raft.shards.accounts.count", 1)
                .setting("raft.shards.accounts.state-machine", KeyValueMachine.class.getName())
                .start()) {
            assertThat(cluster.client().shards("accounts")).succeedsWithin(Duration.ofMinutes(2));
            cluster.await(
                    "the client is up", () -> HealthReport.of(cluster.client()).up());

            cluster.nodes().subList(0, 2).forEach(TestNode::crash);

            cluster.await(
                    "the client is down",
                    () -> HealthReport.of(cluster.client()).toString().contains("accounts-0 has no leader"));
        }
    }
}
