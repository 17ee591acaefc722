package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Pulse;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.shards.ShardCode;
import io.balsa.sim.shards.ShardOperator;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a leader knows of the room on a member is outdated, for one cause in each test. */
@Tag("long")
final class OutdatedOffersTest {
    private static final long QUOTA = 40_000;
    private static final String FIRST = "accounts-0";
    private static final String SECOND = "accounts-1";

    private ShardedCluster cluster;
    private SimNetwork network;
    private ShardLayout layout;
    private List<NodeId> all;

    private void start(int nodes, int shards, ShardCode code) {
        cluster = new ShardedCluster(1, nodes, new ShardSet("accounts", shards, 3));
        cluster.skipRaftChecks();
        network = cluster.environment().network();
        network.passObjects();
        cluster.nodes().forEach(node -> node.limitTo(QUOTA));
        cluster.nodes().forEach(node -> node.restartWith(code));
        layout = cluster.found();
        all = cluster.nodes().stream().map(ShardedNode::id).toList();
        pass(1000);
    }

    private void pass(long millis) {
        cluster.environment().runtime().runFor(Duration.ofMillis(millis));
    }

    private void write(String group, int rounds) {
        for (int round = 0; round < rounds; round++) {
            cluster.burst(group, 5);
            pass(200);
        }
    }

    /** Writes until the shard refuses, and returns that refusal. */
    private RefusedCommand fill(String group) {
        List<RefusedCommand> refusals = cluster.refusals(group);
        refusals.clear();
        for (int round = 0; round < 1000 && refusals.isEmpty(); round++) {
            write(group, 1);
        }
        assertThat(refusals).isNotEmpty();
        return refusals.get(0);
    }

    /** Returns a node that leads neither of two shards. */
    private NodeId follower() {
        return all.stream()
                .filter(node -> layout.replicas().stream().noneMatch(nodes -> nodes.indexOf(node) == 0))
                .findFirst()
                .orElseThrow();
    }

    private void deafen(List<NodeId> deaf) {
        all.stream()
                .filter(from -> !deaf.contains(from))
                .forEach(from -> deaf.forEach(to -> network.cut(new SimRoute(from, to))));
        pass(3000);
    }

    @Test
    void theShardsFillTheQuotaOfADeafNodeAndNoMore() {
        start(3, 2, ShardCode.USUAL);
        ShardedNode small = cluster.node(follower());
        small.limitTo(QUOTA / 2);
        small.restartWith(ShardCode.USUAL);
        pass(3000);
        deafen(List.of(small.id()));

        assertThat(fill(FIRST).nextStep()).startsWith("delete");
        fill(SECOND);

        assertThat(cluster.sizeOf(FIRST)).isGreaterThan(QUOTA / 2 * 9 / 10);
        assertThat(cluster.sizeOf(FIRST) + cluster.sizeOf(SECOND)).isLessThanOrEqualTo(QUOTA / 2);
    }

    @Test
    void aDeafNodeIsMissingAndNoPlanCountsOnIt() {
        start(3, 2, ShardCode.USUAL);
        ShardedNode leader = cluster.node(layout.replicas().get(0).get(0));
        ShardOperator operator = new ShardOperator(cluster);
        deafen(List.of(follower()));

        for (int round = 0; round < 10; round++) {
            assertThat(leader.shards().led().get(0).missing()).containsExactly(follower());
            assertThat(operator.ask(SimEnvironment.GROUP, new AdminQuestion.MoveShards(List.of(), List.of(), true)))
                    .asString()
                    .contains("the leader waits for " + follower());
        }
    }

    @Test
    void aLatePulseMakesNoMemberOfAnIdleShardMissing() {
        start(3, 2, ShardCode.USUAL);
        ShardedNode leader = cluster.node(layout.replicas().get(0).get(0));
        pass(3000);
        cluster.write(FIRST, leader);
        pass(3000);

        leader.drop(Pulse.class::isInstance);

        for (int round = 0; round < 20; round++) {
            pass(50);
            assertThat(leader.shards().led().get(0).missing()).isEmpty();
        }
    }

    @Test
    void aFailoverAndARestartBesideADeadNodeRefuseNoWrite() {
        start(3, 3, ShardCode.USUAL);
        write(FIRST, 25);
        ShardedNode dead = cluster.node(layout.replicas().get(1).get(0));
        dead.kill();
        write(FIRST, 8);
        assertThat(cluster.refused()).as("in the failover").isZero();

        cluster.nodes().forEach(ShardedNode::kill);
        cluster.nodes().stream().filter(node -> node != dead).forEach(ShardedNode::boot);
        long before = cluster.sizeOf(FIRST);
        for (int round = 0; round < 60; round++) {
            cluster.burst(FIRST, 1);
            pass(50);
        }

        assertThat(cluster.refusals(FIRST)).isEmpty();
        assertThat(cluster.sizeOf(FIRST)).isGreaterThan(before);
    }

    enum Cause {
        DEAFNESS,
        PAUSE,
        HUNG_DISK,
        HUNG_APPLIER,
        LOST_ENTRIES,
        CUT_OFF_FROM_MAIN,
        RESTART_BEHIND,
        CLOCK_JUMP_BESIDE_A_HUNG_DISK
    }

    private void disturb(ShardedNode node, Cause cause) {
        Duration forGood = Duration.ofHours(1);
        switch (cause) {
            case DEAFNESS -> deafen(List.of(node.id()));
            case PAUSE -> node.pause(forGood);
            case HUNG_DISK -> node.delaySyncs(forGood);
            case HUNG_APPLIER -> node.delayCommands(forGood);
            case LOST_ENTRIES -> node.drop(AppendEntries.Request.class::isInstance);
            case CUT_OFF_FROM_MAIN -> node.drop(OutdatedOffersTest::isOfMain);
            case RESTART_BEHIND -> {
                node.kill();
                node.drop(AppendEntries.Request.class::isInstance);
                node.boot();
            }
            case CLOCK_JUMP_BESIDE_A_HUNG_DISK -> {
                node.delaySyncs(forGood);
                cluster.environment().setWallMillis(cluster.environment().wallMillis() - forGood.toMillis());
            }
        }
    }

    private static boolean isOfMain(Object message) {
        return (message instanceof Rpc rpc && rpc.sender().group().equals(SimEnvironment.GROUP))
                || (message instanceof Hello hello && hello.sender().group().equals(SimEnvironment.GROUP));
    }

    private void growTo(String group, long size) {
        for (int round = 0; round < 600 && cluster.sizeOf(group) < size; round++) {
            write(group, 1);
        }
        assertThat(cluster.refusals(group)).isEmpty();
        assertThat(cluster.sizeOf(group)).isGreaterThanOrEqualTo(size);
    }

    @ParameterizedTest
    @EnumSource
    void theShardsFillTheQuotaBesideASickNodeAndNoMore(Cause cause) {
        start(3, 2, ShardCode.USUAL);
        growTo(SECOND, QUOTA / 4);
        disturb(cluster.node(follower()), cause);

        assertThat(fill(FIRST).nextStep()).startsWith("delete");
        fill(SECOND);

        assertThat(cluster.sizeOf(FIRST) + cluster.sizeOf(SECOND)).isBetween(QUOTA * 9 / 10, QUOTA * 101 / 100);
    }

    @ParameterizedTest
    @EnumSource
    void deletedDataThatASickNodeStillHasStopsNoWrite(Cause cause) {
        start(3, 2, ShardCode.EMPTYING);
        growTo(SECOND, ShardCode.EMPTIED_AT - 2000);
        disturb(cluster.node(follower()), cause);
        growTo(SECOND, ShardCode.EMPTIED_AT);

        growTo(FIRST, ShardCode.EMPTIED_AT);
    }

    @Test
    void theSizeThatADeafNodeRemembersReservesNoRoom() {
        start(3, 2, ShardCode.EMPTYING);
        growTo(SECOND, ShardCode.EMPTIED_AT - 2000);
        deafen(List.of(follower()));
        growTo(SECOND, ShardCode.EMPTIED_AT);
        pass(3000);

        ShardedNode leader = cluster.node(layout.replicas().get(0).get(0));
        assertThat(leader.inspection(FIRST).orElseThrow().replicaStatus().quotaBytes())
                .isGreaterThan(QUOTA * 9 / 10);
    }

    /** The leader has restarted, and has never had a report of the other shard, which has lost its majority. */
    @Test
    void aLeaderThatLacksASizeOverrulesNoOffer() {
        start(5, 2, ShardCode.USUAL);
        growTo(FIRST, QUOTA / 2);
        cluster.nodes()
                .forEach(node -> node.drop(message ->
                        message instanceof Rpc rpc && rpc.sender().group().equals(FIRST)));
        cluster.nodes().forEach(ShardedNode::kill);
        cluster.bootAll();
        pass(3000);
        assertThat(layout.replicas().get(0))
                .doesNotContain(cluster.awaitServed(List.of(SECOND)).get(SECOND));

        fill(SECOND);
        write(SECOND, 25);

        assertThat(cluster.sizeOf(SECOND)).isGreaterThan(QUOTA / 8);
        assertThat(cluster.sizeOf(FIRST) + cluster.sizeOf(SECOND)).isLessThanOrEqualTo(QUOTA * 101 / 100);
    }

    @Test
    void roomThatAStuckReplicaNeverGivesUpStopsNoOtherShard() {
        start(3, 2, ShardCode.USUAL);
        for (int round = 0; round < 3; round++) {
            cluster.burst(SECOND, 20);
            pass(300);
        }
        cluster.node(follower())
                .drop(message -> message instanceof AppendEntries.Request request
                        && request.sender().group().equals(SECOND));

        fill(FIRST);

        assertThat(cluster.sizeOf(FIRST) + cluster.sizeOf(SECOND)).isBetween(QUOTA * 9 / 10, QUOTA);
    }

    /** The majority hears the sizes of the minority, which must not make it take all room. */
    @Test
    void bothSidesOfAOneWaySplitWriteWithinTheQuotaAndGetTheRestAfterIt() {
        start(5, 2, ShardCode.USUAL);
        List<NodeId> minority = layout.replicas().get(0).stream()
                .filter(node -> !layout.replicas().get(1).contains(node))
                .toList();
        assertThat(minority).as("one node has both shards").hasSize(2);
        deafen(minority);

        assertThat(List.of(fill(SECOND), fill(FIRST)))
                .allSatisfy(refusal -> assertThat(refusal.problem()).contains("out of reach"))
                .allSatisfy(refusal -> assertThat(refusal.nextStep()).isEqualTo(RefusedCommand.RECONNECT));
        assertThat(List.of(FIRST, SECOND))
                .allSatisfy(group -> assertThat(cluster.sizeOf(group)).isBetween(QUOTA / 4, QUOTA * 11 / 20));

        network.heal();
        pass(3000);
        assertThat(fill(FIRST).nextStep()).startsWith("delete");
        assertThat(cluster.sizeOf(FIRST) + cluster.sizeOf(SECOND)).isBetween(QUOTA * 9 / 10, QUOTA);
    }

    @Test
    void aShardLeavesRoomForAMainGroupThatIsOutOfReach() {
        start(5, 1, ShardCode.USUAL);
        network.partition(layout.replicas().get(0).subList(0, 2), all);
        pass(3000);

        fill(FIRST);

        assertThat(cluster.sizeOf(FIRST)).isBetween(QUOTA * 4 / 10, QUOTA * 11 / 20);
    }
}
