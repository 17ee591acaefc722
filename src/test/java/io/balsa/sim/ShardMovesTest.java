package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.History;
import io.balsa.model.HistoryTag;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.monitor.Health;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Members;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.TimeoutNow;
import io.balsa.shard.ShardHealth;
import io.balsa.shard.ShardMeters;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.shards.ShardOperator;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Moves of shards, one situation at a time. The cluster itself checks that no node deletes the folder of a
 * voter.
 */
@Tag("long")
final class ShardMovesTest {
    private static final ShardSet SET = new ShardSet("accounts", 3, 3);
    private static final String FIRST = SET.group(0);
    private static final String MAIN = SimEnvironment.GROUP;
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(5);

    private final ShardedCluster cluster = new ShardedCluster(1, 6, SET).withOptionalEncoding();
    private final ShardOperator operator = new ShardOperator(cluster);
    private final List<ShardedNode> replicas =
            cluster.found().replicas().get(0).stream().map(cluster::node).toList();
    private final ShardedNode node = replicas.get(0);

    /** The last greeting of each member of the main group that has reached {@link #node} before it was drained. */
    private final Map<NodeId, Hello> known = new TreeMap<>();

    @Test
    void aLeaderThatIsToLeaveHandsOverOnlyToNodesThatStay() {
        cluster.load(LONG_ENOUGH.multipliedBy(2));
        Set<NodeId> asked = new TreeSet<>();
        cluster.nodes()
                .forEach(one -> one.drop(message -> {
                    if (message instanceof TimeoutNow handOver
                            && handOver.sender().group().equals(FIRST)) {
                        asked.add(one.id());
                    }
                    return false;
                }));

        operator.drain(replicas.toArray(ShardedNode[]::new));
        operator.awaitRest();

        assertThat(asked)
                .isNotEmpty()
                .isSubsetOf(node.layouts().get(0).replicas().get(0));
    }

    @Test
    void shardsLeaveHalfOfTheNodesAndComeBackWithoutAPause() {
        operator.drain(replicas.toArray(ShardedNode[]::new));
        for (int round = 0; round < 80; round++) {
            assertThat(cluster.servedWithin(Duration.ofSeconds(1), SET.groups()))
                    .hasSize(SET.count());
        }
        assertThat(replicas).allMatch(drained -> drained.storedShards().isEmpty());
        assertThat(replicas).allMatch(drained -> drained.setAside().isEmpty());

        operator.balance();
        operator.awaitRest();
        cluster.load(LONG_ENOUGH.multipliedBy(2));

        assertThat(cluster.nodes())
                .allSatisfy(one -> assertThat(one.storedShards()).hasSizeBetween(1, 2));
        assertThat(new TreeMap<>(cluster.awaitServed(SET.groups())).values())
                .containsExactlyElementsOf(node.layouts().get(0).replicas().stream()
                        .map(nodes -> nodes.get(0))
                        .toList());
    }

    /** Each change of the leader pauses the shard. */
    @Test
    void noNodeThatIsToLeaveTakesOverDuringAMove() {
        cluster.load(LONG_ENOUGH.multipliedBy(3));
        Set<NodeId> askedToLead = new TreeSet<>();
        cluster.nodes()
                .forEach(one -> one.drop(message -> {
                    if (message instanceof TimeoutNow) {
                        askedToLead.add(one.id());
                    }
                    return false;
                }));

        operator.drain(replicas.toArray(ShardedNode[]::new));
        operator.awaitRest();

        assertThat(askedToLead).isNotEmpty().noneMatch(asked -> replicas.contains(cluster.node(asked)));
    }

    @Test
    void aReplicaThatHasJustStartedOffersNoRevisionToBePromotedUnder() {
        List<Optional<Long>> offered = new ArrayList<>();
        node.kill();
        cluster.load(Duration.ofSeconds(1));
        replicas.get(1).drop(message -> {
            if (message instanceof Hello hello
                    && hello.sender().from().equals(node.id())
                    && hello.sender().group().equals(FIRST)) {
                offered.add(hello.replica().orElseThrow().revision());
            }
            return false;
        });

        node.boot();
        cluster.load(Duration.ofSeconds(1));

        assertThat(offered.stream().distinct().toList()).isEqualTo(List.of(Optional.empty(), Optional.of(0L)));
    }

    @Test
    void aDeadNodeIsRemovedOnlyAfterItIsDrained() {
        Members removal = Members.removing(node.id().name());
        node.kill();
        cluster.load(LONG_ENOUGH);
        assertThat(operator.change(MAIN, removal)).asString().contains("first run client.sh shard drain");
        assertThat(operator.change(FIRST, removal)).asString().contains("is a shard: move it");

        assertThat(operator.ask(MAIN, new AdminQuestion.MoveShards(List.of(), List.of(), false)))
                .asString()
                .contains("[NOT_READY], reason=the leader waits for " + node.id());

        operator.drain(node);
        operator.awaitWhole(SET.groups());
        cluster.load(LONG_ENOUGH);

        assertThat(operator.change(MAIN, removal))
                .anyMatch(answer -> answer.refusal().isEmpty());
    }

    @Test
    void aMoveOfAShardWithoutALeaderHoldsUpNoOther() {
        cluster.nodes()
                .forEach(one -> one.drop(message ->
                        message instanceof Rpc rpc && rpc.sender().group().equals(FIRST)));

        operator.drain(replicas.toArray(ShardedNode[]::new));
        operator.awaitWhole(SET.groups().subList(1, SET.count()));

        assertThat(replicas).allMatch(one -> one.storedShards().contains(FIRST));
    }

    /**
     * Drains the node while it misses the greetings that would delete its folders, and returns the last of them.
     */
    private List<Hello> drainUnnoticed() {
        Map<NodeId, Hello> missed = new TreeMap<>();
        node.drop(ShardMovesTest::isOfMain);
        cluster.load(LONG_ENOUGH); // so that another node leads
        node.drop(message -> {
            if (!(message instanceof Hello hello) || !isOfMain(hello)) {
                return false;
            }
            missed.put(hello.sender().from(), hello);
            return known.putIfAbsent(hello.sender().from(), hello) != null;
        });
        operator.drain(node);
        operator.awaitWhole(SET.groups());
        cluster.load(LONG_ENOUGH);
        assertThat(node.storedShards()).contains(FIRST);
        return List.copyOf(missed.values());
    }

    private static boolean isOfMain(Object message) {
        return (message instanceof Rpc rpc && rpc.sender().group().equals(MAIN))
                || (message instanceof Hello hello && hello.sender().group().equals(MAIN));
    }

    /**
     * No plan counts on a deaf node, so this one gets the stamps of greetings, with the reports that it has already.
     * Without any, it would forget those, and could not read the changes in a late greeting.
     */
    private boolean passesWithoutNews(Object message) {
        if (!(message instanceof Hello hello)) {
            return false;
        }
        Hello stale = new Hello(
                hello.sender(),
                hello.bootstrap(),
                hello.fresh(),
                hello.address(),
                hello.priority(),
                hello.offer(),
                hello.formats(),
                known.get(hello.sender().from()).replica(),
                hello.standing(),
                hello.stamp(),
                Optional.empty());
        if (!stale.equals(hello)) {
            node.receive(stale);
        }
        return stale.equals(hello);
    }

    /** Drains three other nodes, so that this one gets all shards. */
    private void moveAllBack() {
        operator.balance();
        operator.drain(cluster.nodes().stream()
                .filter(other -> !replicas.contains(other))
                .toArray(ShardedNode[]::new));
        cluster.load(LONG_ENOUGH.multipliedBy(2));
    }

    private void deliverLate(List<Hello> greetings) {
        for (int i = 0; i < 10; i++) {
            greetings.forEach(node::receive);
            cluster.environment().runtime().runFor(Duration.ofMillis(200));
        }
        node.drop(any -> false);
        operator.awaitWhole(SET.groups());
    }

    @Test
    void aNodeThatStillBelievesInAnOldLayoutGetsNoVote() {
        List<Hello> old = drainUnnoticed();
        node.drop(message -> isOfMain(message) && !old.contains(message) && !passesWithoutNews(message));
        cluster.load(LONG_ENOUGH);

        moveAllBack();
        old.forEach(node::receive);
        cluster.load(Duration.ofMillis(400));
        assertThat(node.shards().map().leader(FIRST))
                .as("the node believes that the shard has left it")
                .hasValueSatisfying(report -> assertThat(report.order().nodes()).doesNotContain(node.id()));
        deliverLate(old);

        assertThat(node.storedShards()).isEqualTo(SET.groups());
    }

    @Test
    void aNodeThatSeesAnOldLayoutAgainKeepsItsFolders() {
        List<Hello> old = drainUnnoticed();
        operator.ask(MAIN, AdminQuestion.Plain.TAKE_SNAPSHOT);
        Runnable setBack = node.snapshotOf(MAIN::equals);
        node.drop(any -> false);
        moveAllBack();
        operator.awaitRest();

        setBack.run();
        node.drop(message -> isOfMain(message) && !old.contains(message));
        node.boot();
        deliverLate(old);

        assertThat(node.storedShards()).isEqualTo(SET.groups());
    }

    @Test
    void aMainGroupWithAnOlderLogTakesTheLayoutFromTheShards() {
        List<Runnable> setBack = cluster.nodes().stream()
                .map(one -> one.snapshotOf(MAIN::equals))
                .toList();
        operator.drain(replicas.toArray(ShardedNode[]::new));
        operator.awaitRest();
        List<ShardLayout> moved = node.layouts();

        setBack.forEach(Runnable::run);
        cluster.bootAll();
        cluster.load(LONG_ENOUGH);
        operator.awaitRest();

        assertThat(node.layouts()).isEqualTo(moved);
    }

    @Test
    void theNodesThatAShardHasMovedToDoNotFoundIt() {
        operator.drain(replicas.toArray(ShardedNode[]::new));
        operator.awaitRest();

        cluster.nodes().forEach(one -> one.lose(FIRST::equals));
        cluster.bootAll();

        assertThat(cluster.servedWithin(LONG_ENOUGH, List.of(FIRST))).isEmpty();
    }

    @Test
    void aRecoveredShardTakesItsOtherNodesBack() {
        cluster.load(LONG_ENOUGH);
        replicas.subList(1, 3).forEach(one -> one.lose(FIRST::equals));
        node.recover(FIRST);
        cluster.bootAll();
        cluster.load(LONG_ENOUGH);

        node.kill();

        assertThat(cluster.servedWithin(LONG_ENOUGH, List.of(FIRST))).containsKey(FIRST);
    }

    @Test
    void aFolderOfTheHistoryBeforeARecoveryIsNotDeleted() {
        cluster.load(LONG_ENOUGH);
        replicas.forEach(ShardedNode::kill);
        replicas.get(2).lose(FIRST::equals);
        node.recover(FIRST);
        List.of(node, replicas.get(2)).forEach(ShardedNode::boot);
        operator.drain(replicas.get(1));
        operator.awaitWhole(SET.groups());

        cluster.bootAll();
        cluster.load(LONG_ENOUGH);

        assertThat(replicas.get(1).storedShards()).containsExactly(FIRST);
        assertKeepsButAvoidsItsFolder(replicas.get(1));

        moveAllBack();
        assertKeepsButAvoidsItsFolder(replicas.get(1));
    }

    private static void assertKeepsButAvoidsItsFolder(ShardedNode former) {
        assertThat(former.storedShards()).contains(FIRST);
        assertThat(former.shards().positionOf(FIRST).orElseThrow().history().origin())
                .isEqualTo(History.Origin.RECOVERED);
    }

    @Test
    void theClientsOfOtherNodesKeepToWhatWasCommittedBeforeAllReplicasWereSetBack() {
        List<Runnable> setBack =
                replicas.stream().map(one -> one.snapshotOf(FIRST::equals)).toList();
        cluster.load(LONG_ENOUGH);
        cluster.environment().runtime().runFor(LONG_ENOUGH);
        HistoryTag.Claim before = node.shards().positionOf(FIRST).orElseThrow();

        setBack.forEach(Runnable::run);
        cluster.bootAll();
        cluster.environment().runtime().runFor(LONG_ENOUGH);

        assertThat(cluster.nodes())
                .filteredOn(other -> !replicas.contains(other))
                .hasSize(3)
                .allSatisfy(other -> {
                    assertThat(other.shards().leaderOf(FIRST)).isPresent();
                    assertThat(other.shards().positionOf(FIRST)).contains(before);
                });
    }

    /** The copies have the id of the true history. No command is sent to them, because they would apply it. */
    @Test
    void aDrainKeepsTheOnlyCopyOfWhatTwoOldCopiesHaveForgotten() {
        cluster.load(Duration.ofSeconds(1));
        List<Runnable> setBack = replicas.subList(1, 3).stream()
                .map(one -> one.snapshotOf(FIRST::equals))
                .toList();
        cluster.load(LONG_ENOUGH);
        cluster.nodes().forEach(one -> one.drop(message -> message instanceof ClientRequest));
        node.kill();
        setBack.forEach(Runnable::run);
        replicas.subList(1, 3).forEach(ShardedNode::boot);
        operator.drain(replicas.toArray(ShardedNode[]::new));
        operator.awaitWhole(List.of(FIRST));

        node.boot();
        cluster.load(LONG_ENOUGH);

        assertThat(node.storedShards()).contains(FIRST);
        assertThat(new ShardHealth(node.shards(), 1000).health())
                .asString()
                .contains(FIRST + " has the alarm other-history");
    }

    @Test
    void aGreetingFromBeforeTheOthersWereSetBackDeletesNothing() {
        List<ShardedNode> others = replicas.subList(1, 3);
        List<Runnable> setBack =
                others.stream().map(one -> one.snapshotOf(FIRST::equals)).toList();
        cluster.load(LONG_ENOUGH);
        cluster.environment().runtime().runFor(LONG_ENOUGH);
        cluster.nodes()
                .forEach(one ->
                        one.drop(message -> message instanceof ClientRequest || isInFirstShardWithNode(message)));

        setBack.forEach(Runnable::run);
        others.forEach(ShardedNode::boot);
        cluster.load(LONG_ENOUGH); // so that the node leads no more, and does not append the order
        operator.drain(node);
        operator.awaitWhole(List.of(FIRST));
        cluster.load(LONG_ENOUGH);

        assertThat(node.storedShards()).contains(FIRST);
    }

    private boolean isInFirstShardWithNode(Object message) {
        Predicate<Sender> matches = sender -> sender.group().equals(FIRST)
                && List.of(sender.from(), sender.to()).contains(node.id());
        return (message instanceof Rpc rpc && matches.test(rpc.sender()))
                || (message instanceof Hello hello && matches.test(hello.sender()));
    }

    @Test
    void aNodeIsNotReadyWhileItLagsAndNotHealthyWhileAShardHasNoLeader() {
        node.lose(FIRST::equals);
        node.boot();
        cluster.load(LONG_ENOUGH);
        ShardHealth health = new ShardHealth(node.shards(), 1000);
        assertThat(health.readiness())
                .containsExactly(
                        new Health.Check("shards-applied", false, "it has not caught up with the leader of " + FIRST));
        assertThat(health.health()).singleElement().matches(Health.Check::ok);

        replicas.get(1).kill();
        cluster.load(LONG_ENOUGH);

        assertThat(health.readiness()).singleElement().matches(Health.Check::ok);
        assertThat(health.health()).containsExactly(new Health.Check("shards", false, FIRST + " has no leader"));
        MeterRegistry registry = new SimpleMeterRegistry();
        ShardMeters _ = new ShardMeters(node.shards(), registry);
        assertThat(registry.get("raft.shards.leaderless").gauge().value()).isEqualTo(1);
    }
}
