package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GroupSettingsTest {
    private static final long MIB = 1 << 20;

    private static Settings node(String more) {
        return NodeConfig.of(ConfigFactory.parseString(
                        "raft { cluster-id = test, node-id = n1, peers.n1 = \"127.0.0.1:7051\", " + more + " }"))
                .settings();
    }

    private static Settings shard(Settings node, int sets, int shardsOnNode) {
        List<NodeId> nodes = Stream.of("n1", "n2", "n3").map(NodeId::of).toList();
        Assignment shard = new Assignment(
                new ShardSet("accounts", 100, 3), 7, nodes, List.of("a:1", "b:1", "c:1"), shardsOnNode, true);
        return GroupSettings.ofShard(node, sets, shard, true);
    }

    @Test
    void theMainGroupGetsAQuarterAndTheShardsShareTheRest() {
        Settings node = node("quota = 400 MiB");

        assertThat(GroupSettings.ofMain(node).replica().quotaBytes()).isEqualTo(100 * MIB);
        assertThat(shard(node, 1, 6).replica().quotaBytes()).isEqualTo(50 * MIB);
        assertThat(shard(node, 2, 6).replica().quotaBytes()).isEqualTo(25 * MIB);
    }

    @Test
    void theSmallestPartTakesTheLargestCommandAndNoLimitStaysNone() {
        Settings shard = shard(node("quota = off"), 1, 100);

        assertThat(shard.replica().quotaBytes()).isZero();
        assertThat(List.of(shard.limits().maxPendingBytes(), shard.storage().maxUnsyncedBytes()))
                .allMatch(bytes -> bytes > shard.limits().maxCommandBytes());
    }
}
