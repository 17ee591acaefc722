package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.ShardSet;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Pulse;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.shards.RestingShards;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes with busy shards, whose messages take 100 to 200 ms. The heartbeat interval is 50 ms. */
final class CpuShortageTest {
    private static final ShardSet SET = new ShardSet("accounts", 3, 3);
    private static final String PULSES = "pulses";

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void nodesThatAreShortOfCpuSendAtMostAQuarterOfTheirHeartbeatsAndKeepTheirLeaders(long seed) {
        RestingShards shards = slow(seed);
        ShardedCluster cluster = shards.cluster();
        Map<String, Integer> before = roundsInFiveSeconds(cluster);
        long terms = shards.terms() + termOfMain(cluster);

        cluster.nodes().forEach(ShardedNode::reportLateTimers);
        cluster.load(Duration.ofSeconds(1));
        Map<String, Integer> after = roundsInFiveSeconds(cluster);

        assertThat(after.get(PULSES)).isLessThanOrEqualTo(before.get(PULSES) / 5);
        assertThat(after.get(SimEnvironment.GROUP)).isEqualTo(before.get(SimEnvironment.GROUP) / 4);
        // A shard also leaves out the heartbeats between which it has stored entries.
        assertThat(SET.groups())
                .allSatisfy(group -> assertThat(after.getOrDefault(group, 0)).isLessThan(before.get(group) / 3));
        assertThat(shards.terms() + termOfMain(cluster)).isEqualTo(terms);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theyStillReplaceALeaderThatHasLostPower(long seed) {
        RestingShards shards = slow(seed);
        ShardedCluster cluster = shards.cluster();
        cluster.nodes().forEach(ShardedNode::reportLateTimers);
        cluster.load(Duration.ofSeconds(2));

        shards.leader(SET.group(0)).orElseThrow().cutPower();

        assertThat(cluster.servedWithin(Duration.ofSeconds(10), SET.groups())).containsOnlyKeys(SET.groups());
    }

    private static RestingShards slow(long seed) {
        RestingShards shards = RestingShards.of(seed, 3, SET);
        Duration delay = Duration.ofMillis(100);
        shards.cluster().environment().network().use(new NetworkConditions(0, 0, delay, delay, 0, Duration.ZERO));
        shards.cluster().load(Duration.ofSeconds(10));
        return shards;
    }

    /** Returns the number of pulses, and for each group the number of its rounds of heartbeats. */
    private static Map<String, Integer> roundsInFiveSeconds(ShardedCluster cluster) {
        Map<String, Integer> counts = new HashMap<>();
        Set<String> rounds = new TreeSet<>();
        SimNetwork network = cluster.environment().network();
        network.addTap(sent -> {
            if (sent.message() instanceof Pulse) {
                counts.merge(PULSES, 1, Integer::sum);
            } else if (sent.message() instanceof AppendEntries.Request request
                    && rounds.add(request.sender().group() + " " + request.round())) {
                counts.merge(request.sender().group(), 1, Integer::sum);
            }
        });
        cluster.load(Duration.ofSeconds(5));
        return Map.copyOf(counts);
    }

    private static long termOfMain(ShardedCluster cluster) {
        return cluster.nodes()
                .get(0)
                .inspection(SimEnvironment.GROUP)
                .orElseThrow()
                .currentTerm();
    }
}
