package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.SessionMachine;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Pulse;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.reply.Alarm;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.shards.RestingShards;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Shards without work have no timer at all, and wake for all that needs them. The election timeout is 300 to 600 ms.
 */
final class IdleShardsTest {

    private static final ShardSet SET = new ShardSet("accounts", 6, 3);
    private static final String GROUP = SET.group(0);

    private final RestingShards shards = RestingShards.of(1, 3, SET);
    private final ShardedCluster cluster = shards.cluster();
    private final SimNetwork network = cluster.environment().network();
    private final ShardedNode leader = shards.leader(GROUP).orElseThrow();
    private final List<ShardedNode> followers =
            cluster.nodes().stream().filter(node -> node != leader).toList();

    @Test
    void idleShardsHandleNothingAndThePulsesHaveNoRows() {
        shards.pass(10_000);
        List<Object> sent = new ArrayList<>();
        network.addTap(transmission -> sent.add(transmission.message()));

        assertThat(shards.isSilentFor(10_000)).isTrue();

        assertThat(sent.stream().filter(Pulse.class::isInstance).map(Pulse.class::cast))
                .hasSize(6 * 200)
                .allMatch(pulse -> pulse.rows().isEmpty());
        assertThat(sent.stream().filter(Hello.class::isInstance).map(Hello.class::cast))
                .isNotEmpty()
                .allMatch(hello -> hello.replica()
                        .flatMap(Hello.Replica::shards)
                        .orElseThrow()
                        .led()
                        .isEmpty());
    }

    @Test
    void aRequestForTheStatusStartsNoTimer() {
        shards.pass(10_000);
        long before = shards.handled();

        cluster.nodes().forEach(node -> cluster.askStatus(GROUP, node));
        shards.pass(5000);

        assertThat(shards.handled() - before).isEqualTo(3);
    }

    @Test
    void whatHasATimeToLiveExpiresOnTime() {
        shards.pass(10_000);
        cluster.write(GROUP, leader);
        SessionMachine machine =
                (SessionMachine) followers.get(0).shards().machineOf(GROUP).orElseThrow();

        shards.pass(2900);
        assertThat(machine.nextExpiry()).isNotEqualTo(SessionMachine.NEVER);
        shards.pass(250);
        assertThat(machine.nextExpiry()).isEqualTo(SessionMachine.NEVER);
    }

    @Test
    void theLastCommitIndexArrivesAlthoughHeartbeatsAreLost() {
        followers
                .get(0)
                .drop(message -> message instanceof AppendEntries.Request request && request.block().length == 0);
        cluster.write(GROUP, leader);
        shards.pass(5000);

        followers.get(0).drop(message -> false);
        shards.pass(100);

        assertThat(commitIndex(followers.get(0))).isEqualTo(commitIndex(leader));
    }

    @Test
    void afterAKillEachShardElectsItsSecondChoiceAtOnceAndRests() {
        shards.pass(10_000);
        ShardedNode killed = shards.leader(GROUP).orElseThrow();
        List<List<NodeId>> orders = killed.layouts().get(0).replicas();
        long terms = shards.terms();

        killed.kill();
        shards.pass(10);
        cluster.reset(killed);
        shards.pass(50);

        assertThat(SET.groups())
                .map(group -> shards.leader(group).map(ShardedNode::id))
                .isEqualTo(orders.stream()
                        .map(order -> order.stream()
                                .filter(node -> !node.equals(killed.id()))
                                .findFirst())
                        .toList());
        assertThat(shards.terms()).isEqualTo(terms + 2);
        shards.awaitRest();
    }

    @Test
    void aLeaderThatRestartsBetweenTwoPulsesIsReplaced() {
        long terms = shards.terms();

        leader.kill();
        leader.boot();
        shards.awaitRest();

        assertThat(shards.terms()).isGreaterThan(terms);
    }

    @Test
    void aHungLeaderOnALiveNodeIsReplaced() {
        leader.hang(GROUP, Duration.ofMinutes(1));

        cluster.write(GROUP, leader);
        shards.pass(2500);

        assertThat(shards.leader(GROUP).orElseThrow()).isIn(followers);
    }

    @Test
    void thePulsesShowThatALeaderHasSteppedDownWhenItsOwnMessagesAreLost() {
        followers.forEach(follower -> network.cut(new SimRoute(follower.id(), leader.id())));
        network.rule(sent -> Optional.of(sent.message())
                .filter(message ->
                        message instanceof Pulse || !sent.route().from().equals(leader.id())));

        shards.pass(3000);

        assertThat(shards.leader(GROUP).orElseThrow()).isIn(followers);
    }

    @Test
    void aLeaderThatIsHeardButHearsNoOneIsReplaced() {
        followers.forEach(follower -> network.cut(new SimRoute(follower.id(), leader.id())));

        shards.pass(3000);

        assertThat(shards.leader(GROUP).orElseThrow()).isIn(followers);
    }

    @Test
    void aLeaderThatNoOneHearsStepsDown() {
        followers.forEach(follower -> network.cut(new SimRoute(leader.id(), follower.id())));
        leader.drop(Rpc.class::isInstance);

        shards.pass(2000);

        assertThat(leader.inspection(GROUP).orElseThrow().role()).isNotEqualTo("Leader");
    }

    @Test
    void aNodeThatReturnsFromAPartitionIsCaughtUp() {
        network.partition(
                List.of(followers.get(0).id()),
                List.of(leader.id(), followers.get(1).id()));
        cluster.write(GROUP, leader);
        shards.pass(15_000);

        network.heal();
        shards.pass(1500);

        assertThat(commitIndex(followers.get(0))).isEqualTo(commitIndex(leader));
    }

    /** The cluster checks the answer. */
    @Test
    void pulsesGiveNoLease() {
        cluster.readByLease(GROUP, leader);
        shards.pass(1000);
        followers.forEach(follower -> network.cutBoth(leader.id(), follower.id()));
        cluster.reset(leader);
        shards.pass(50);

        cluster.readByLease(GROUP, leader);
        shards.pass(50);

        assertThat(leader.inspection(GROUP).orElseThrow().role()).isEqualTo("Leader");
        assertThat((long) cluster.checkedCommits(GROUP)).isGreaterThan(commitIndex(leader));
    }

    @Test
    void restingReplicasNoticeOneThatHasReturnedWithAnotherHistory() {
        followers.get(0).kill();
        shards.pass(15_000);
        SET.groups().forEach(followers.get(0)::recover);

        followers.get(0).boot();
        shards.pass(4000);

        assertThat(leader.inspection(GROUP).orElseThrow().replicaStatus().alarms())
                .map(Alarm::name)
                .contains(Alarm.OTHER_HISTORY);
    }

    private static long commitIndex(ShardedNode node) {
        return node.inspection(GROUP).orElseThrow().commitIndex();
    }
}
