package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.ShardSet;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.shards.RestingShards;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** More shards than a node starts, or lets elect, at once. */
@Tag("long")
final class ManyShardsTest {

    @Test
    void theyComeToRestOnASlowNetworkAlsoWithoutOneNode() {
        RestingShards shards = RestingShards.of(1, 3, new ShardSet("accounts", 72, 3));
        ShardedCluster cluster = shards.cluster();
        cluster.environment()
                .network()
                .use(new NetworkConditions(0, 0, Duration.ofMillis(40), Duration.ZERO, 0, Duration.ZERO));

        cluster.nodes().get(0).cutPower();
        shards.pass(3000);

        assertThat(cluster.set().groups())
                .allMatch(group -> shards.leader(group).isPresent());
        cluster.load(Duration.ofMillis(100));
        shards.awaitRest();
    }

    @Test
    void shardsWithoutAMajorityDelayTheStartOfNoOthers() {
        RestingShards shards = RestingShards.of(1, 3, new ShardSet("accounts", 72, 3));
        ShardedCluster cluster = shards.cluster();
        cluster.nodes().forEach(ShardedNode::kill);
        ShardedNode survivor = cluster.nodes().get(0);

        survivor.boot();
        shards.pass(6000);

        assertThat(cluster.set().groups())
                .allMatch(group -> survivor.inspection(group).isPresent());
        cluster.bootAll();
        shards.awaitRest();
    }
}
