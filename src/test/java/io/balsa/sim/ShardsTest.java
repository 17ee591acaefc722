package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.monitor.Health;
import io.balsa.protocol.Rpc;
import io.balsa.shard.ShardHealth;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.shards.ShardOperator;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import io.balsa.storage.StorageException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the package {@code io.balsa.shard} promises, one situation at a time. */
@Tag("long")
final class ShardsTest {
    private static final ShardSet SET = new ShardSet("accounts", 5, 3);
    private static final String FIRST = SET.group(0);
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(5);

    private final ShardedCluster cluster = new ShardedCluster(1, 5, SET).withOptionalEncoding();
    private final ShardOperator operator = new ShardOperator(cluster);

    private List<ShardedNode> foundFirstShard() {
        return cluster.found().replicas().get(0).stream().map(cluster::node).toList();
    }

    @Test
    void onlyTheNodesOfTheLayoutHaveFoldersAlthoughAllGetMessages() {
        ShardLayout layout = cluster.found();

        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.storedShards())
                        .hasSize(3)
                        .isEqualTo(IntStream.range(0, SET.count())
                                .filter(shard -> layout.shards().get(shard).isOn(node.id()))
                                .mapToObj(SET::group)
                                .toList()));
    }

    @Test
    void theFirstNodeOfAShardLeadsAndTheSecondTakesOver() {
        List<ShardedNode> replicas = foundFirstShard();
        cluster.load(LONG_ENOUGH.multipliedBy(2));
        Map<String, NodeId> leaders = cluster.awaitServed(SET.groups());
        assertThat(leaders.values()).doesNotHaveDuplicates();
        assertThat(leaders).containsEntry(FIRST, replicas.get(0).id());

        replicas.get(0).kill();

        assertThat(cluster.servedWithin(Duration.ofSeconds(2), SET.groups()))
                .hasSize(SET.count())
                .containsEntry(FIRST, replicas.get(1).id());
    }

    @Test
    void aShardStartsWithoutAMajorityOfTheMainGroup() {
        List<ShardedNode> replicas = foundFirstShard();
        cluster.nodes().forEach(ShardedNode::cutPower);

        replicas.subList(0, 2).forEach(ShardedNode::boot);

        assertThat(cluster.servedWithin(LONG_ENOUGH, List.of(FIRST))).containsKey(FIRST);
    }

    @Test
    void emptyFoldersDoNotFoundTheirShardAgain() {
        List<ShardedNode> replicas = foundFirstShard();

        replicas.forEach(node -> node.lose(FIRST::equals));
        cluster.bootAll();

        assertNotFoundedAgainBy(replicas);
    }

    @Test
    void replacedNodesDoNotFoundTheirShardAgain() {
        List<ShardedNode> replicas = foundFirstShard();
        for (ShardedNode node : replicas) {
            node.lose(any -> true);
            node.folder(FIRST).full(true); // so that it cannot copy the shard from the others
            node.boot();
            cluster.load(LONG_ENOUGH);
            operator.replace(SimEnvironment.GROUP, node.id());
            cluster.load(LONG_ENOUGH);
        }

        replicas.forEach(node -> node.folder(FIRST).full(false));

        assertNotFoundedAgainBy(replicas);
    }

    @Test
    void twoVolumesFromBeforeTheShardDoNotFoundItAgain() {
        cluster.nodes().forEach(node -> node.declare("").boot());
        cluster.load(LONG_ENOUGH);
        Map<ShardedNode, Runnable> snapshots = new HashMap<>();
        for (ShardedNode node : cluster.nodes()) {
            node.declare("", SET).kill();
            snapshots.put(node, node.snapshotOf(any -> true));
        }
        List<ShardedNode> replicas = foundFirstShard();

        cluster.nodes().forEach(ShardedNode::kill);
        replicas.subList(1, 3).forEach(node -> snapshots.get(node).run());
        cluster.bootAll();
        replicas.get(0).kill();

        assertNotFoundedAgainBy(replicas);
    }

    private void assertNotFoundedAgainBy(List<ShardedNode> replicas) {
        assertThat(cluster.servedWithin(LONG_ENOUGH.multipliedBy(2), List.of(FIRST)))
                .isEmpty();
        assertThat(replicas)
                .allMatch(node -> node.failure().isEmpty() && node.folder(FIRST).exists("shard"));
    }

    @Test
    void aReplicaThatHasLostItsFolderVotesAgainWhenItIsReplaced() {
        List<ShardedNode> replicas = foundFirstShard();
        replicas.get(2).lose(FIRST::equals);
        cluster.bootAll();
        cluster.load(LONG_ENOUGH);

        operator.replace(FIRST, replicas.get(2).id());
        cluster.load(LONG_ENOUGH);
        replicas.get(0).kill();

        assertThat(cluster.servedWithin(LONG_ENOUGH, List.of(FIRST))).containsKey(FIRST);
    }

    @Test
    void aNewMainGroupDoesNotPlaceShardsThatExist() {
        cluster.found();
        operator.drain(cluster.nodes().get(0));
        operator.awaitRest();
        ShardLayout moved = cluster.nodes().get(0).layouts().get(0);
        cluster.nodes().forEach(node -> node.lose(SimEnvironment.GROUP::equals));
        cluster.load(LONG_ENOUGH); // so that no message of the old main group is under way

        cluster.bootAll();
        cluster.load(LONG_ENOUGH);

        cluster.awaitServed(SET.groups());
        assertThat(cluster.nodes().get(0).layouts())
                .containsExactly(new ShardLayout(SET, moved.shards(), new TreeMap<>()));
    }

    @Test
    void aNewMainGroupFindsTheShardsWhileAMemberIsDown() {
        ShardLayout before = cluster.found();
        cluster.nodes().forEach(node -> node.lose(SimEnvironment.GROUP::equals));
        cluster.load(LONG_ENOUGH);
        cluster.bootAll();
        cluster.nodes()
                .forEach(node -> node.drop(message ->
                        message instanceof Rpc rpc && rpc.sender().group().equals(SET.group(0))));
        cluster.load(LONG_ENOUGH);
        assertThat(cluster.nodes().get(0).layouts())
                .as("while a shard has no leader")
                .isEmpty();

        cluster.nodes().get(1).kill();
        cluster.load(LONG_ENOUGH);
        cluster.nodes().forEach(node -> node.drop(any -> false));
        cluster.load(LONG_ENOUGH);

        assertThat(cluster.nodes().get(0).layouts())
                .containsExactly(new ShardLayout(SET, before.shards(), new TreeMap<>()));
    }

    @Test
    void aSetIsPlacedOnlyWhenAllMembersDeclareTheSame() {
        ShardedNode odd = cluster.nodes().get(4).declare("", new ShardSet("accounts", 6, 3));
        cluster.bootAll();
        cluster.load(LONG_ENOUGH);
        assertThat(cluster.nodes())
                .allMatch(
                        node -> node.layouts().isEmpty() && node.storedShards().isEmpty());

        assertThat(new ShardHealth(cluster.nodes().get(0).shards(), 0).health())
                .singleElement()
                .matches(Health.Check::ok);

        odd.declare("", SET).kill();

        assertThat(cluster.found().set()).isEqualTo(SET);
    }

    @Test
    void aRollingRestartAddsASecondSetInTheZonesOfTheNodes() {
        ShardSet orders = new ShardSet("orders", 2, 3);
        ShardLayout first = cluster.found();

        for (int i = 0; i < 5; i++) {
            cluster.nodes()
                    .get(i)
                    .declare("zone-" + Math.min(i, 2), SET, orders)
                    .kill();
            cluster.bootAll();
            cluster.awaitServed(SET.groups());
        }

        cluster.awaitServed(orders.groups());
        assertThat(cluster.nodes().get(0).layouts()).hasSize(2).startsWith(first);
        assertThat(cluster.nodes().get(0).layouts().get(1).replicas())
                .allMatch(nodes -> nodes.containsAll(List.of(NodeId.of("n1"), NodeId.of("n2"))));
    }

    @Test
    void aNodeWithAnotherCountOrWithoutTheSetIsRefusedAndLosesNothing() {
        List<ShardedNode> replicas = foundFirstShard();
        replicas.get(0).declare("", new ShardSet("accounts", 6, 3)).kill();
        replicas.get(1).declare("").kill();
        cluster.bootAll();
        cluster.load(LONG_ENOUGH);

        assertThat(replicas.get(0).failure().orElseThrow()).hasStackTraceContaining("declare it as before");
        assertThat(replicas.get(1).failure().orElseThrow()).hasStackTraceContaining("declares no such set");

        replicas.get(2).kill();
        replicas.subList(0, 2).forEach(node -> node.declare("", SET).boot());
        cluster.awaitServed(SET.groups());
    }

    @Test
    void aCommandThatTheMachineFailsOnBlocksOnlyItsShard() {
        cluster.found();
        cluster.poison(FIRST);
        cluster.load(LONG_ENOUGH);

        assertThat(cluster.servedWithin(LONG_ENOUGH, SET.groups()))
                .hasSize(SET.count() - 1)
                .doesNotContainKey(FIRST);

        operator.skipPoison(FIRST);
        cluster.awaitServed(SET.groups());
    }

    @Test
    void aShardWaitsForRoomToBeFounded() {
        cluster.nodes().forEach(node -> node.folder(FIRST).full(true));
        cluster.bootAll();
        assertThat(cluster.servedWithin(LONG_ENOUGH, SET.groups()))
                .doesNotContainKey(FIRST)
                .isNotEmpty();

        cluster.nodes().forEach(node -> node.folder(FIRST).full(false));

        cluster.awaitServed(SET.groups());
    }

    @Test
    void anOutdatedAddressInTheSettingsDoesNotHoldUpTheFounding() {
        ShardedNode late = cluster.nodes().get(0);
        SET.groups().forEach(group -> late.folder(group).full(true));
        cluster.bootAll();
        cluster.load(LONG_ENOUGH);

        cluster.nodes().subList(1, 5).forEach(node -> node.misaddress(late.id()).kill());
        SET.groups().forEach(group -> late.folder(group).full(false));
        cluster.bootAll();

        cluster.awaitServed(SET.groups());
    }

    @Test
    void theFolderOfAnotherShardIsRefused() {
        ShardedNode node = foundFirstShard().get(0);
        node.kill();
        SimDisk other = node.folder(node.storedShards().get(1));
        other.names().forEach(name -> node.folder(FIRST).put(name, other.bytes(name)));

        node.boot();
        cluster.load(LONG_ENOUGH);

        assertThat(node.failure().orElseThrow()).hasStackTraceContaining("Move it back to its place");
    }

    @Test
    void aFailedDiskEndsTheNode() {
        ShardedNode node = foundFirstShard().get(0);

        node.folder(FIRST).failNext(SimDisk.Operation.FORCE);
        cluster.load(LONG_ENOUGH);

        assertThat(node.failure().orElseThrow()).hasMessageContaining(FIRST).hasCauseInstanceOf(StorageException.class);
    }
}
