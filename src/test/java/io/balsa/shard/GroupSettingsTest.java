package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupSettingsTest {
    private static final long MIB = 1 << 20;

    private static Settings node(String more) {
        return NodeConfig.of(ConfigFactory.parseString(
                        "raft { cluster-id = test, node-id = n1, peers.n1 = \"127.0.0.1:7051\", " + more + " }"))
                .settings();
    }

    private static Settings shard(Settings node, int sets, int shardsOnNode) {
        List<NodeId> nodes = Stream.of("n1", "n2", "n3").map(NodeId::of).toList();
        ShardLayout layout = ShardLayout.founding(
                new ShardSet("accounts", shardsOnNode, 3), Collections.nCopies(shardsOnNode, nodes), new TreeMap<>());
        ShardMap map = new ShardMap(
                Sharding.ofMain(Collections.nCopies(sets, layout), List.of()),
                true,
                Map.of(),
                1,
                Map.of(),
                Map.of(),
                Set.of());
        Assignment shard = Assignment.of(map, layout, 0, node);
        return GroupSettings.ofShard(node, shard, true, sets);
    }

    @Test
    void theMainGroupGetsAQuarterAndTheShardsShareTheRest() {
        Settings node = node("store.memory = 400 MiB");

        assertThat(GroupSettings.ofMain(node).store().memoryBytes()).isEqualTo(100 * MIB);
        assertThat(shard(node, 1, 6).store().memoryBytes()).isEqualTo(50 * MIB);
        assertThat(shard(node, 2, 6).store().memoryBytes()).isEqualTo(25 * MIB);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "1, 64", "1, 256", "16, 16", "256, 1"})
    void theLogsOfAllGroupsFitIntoTheGibibyteThatTheManualPlans(int sets, int shardsOfSet) {
        Settings node = node("");

        long all = largestLog(GroupSettings.ofMain(node))
                + largestLog(shard(node, sets, shardsOfSet)) * sets * shardsOfSet;

        assertThat(all + node.storage().segmentBytes()).as("with the redo log").isLessThan(1024 * MIB);
    }

    /** With commands of 100 kB. Beside the entries there are a spare segment and two that are not full. */
    private static long largestLog(Settings group) {
        Settings.Snapshots limits = group.snapshots();
        return limits.maxLogBytes()
                + Math.max(limits.retainBytes(), limits.retainEntries() * 100_000)
                + group.storage().reuseBytes()
                + 3L * group.storage().segmentBytes();
    }

    @Test
    void theSmallestPartTakesTheLargestCommandAndNoLimitStaysNone() {
        Settings shard = shard(node("quota = off"), 1, 100);

        assertThat(Sharding.quota(0, 0.01)).isZero();
        assertThat(List.of(shard.limits().maxPendingBytes(), shard.storage().maxUnsyncedBytes()))
                .allMatch(bytes -> bytes > shard.limits().maxCommandBytes());
    }
}
