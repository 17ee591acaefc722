package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.OwnKeys;
import io.balsa.model.ShardSet;
import io.balsa.monitor.Health;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import io.balsa.shard.ShardHealth;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.shards.ShardCode;
import io.balsa.sim.shards.ShardOperator;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What keeps one shard on three of six nodes from other code and from a shared zone, and what shows its state. */
@Tag("long")
final class ShardGuardsTest {
    private static final ShardSet SET = new ShardSet("accounts", 1, 3);
    private static final String SHARD = SET.group(0);
    private static final String MAIN = SimEnvironment.GROUP;
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(6);

    private final ShardedCluster cluster = new ShardedCluster(1, 6, SET).inZones(3);
    private final ShardOperator operator = new ShardOperator(cluster);
    private final List<ShardedNode> replicas =
            cluster.found().replicas().get(0).stream().map(cluster::node).toList();
    private final ShardedNode staying = replicas.get(0);
    private final ShardedNode leaving = replicas.get(1);
    private final ShardedNode target = inZoneOf(leaving);

    @BeforeEach
    void saveTime() {
        cluster.environment().network().passObjects();
    }

    /** The replica applies what the other two commit, so it does not lag. */
    @Test
    void aReplicaWhoseDiskHangsIsUnhealthyUntilItSyncsAgain() {
        cluster.load(LONG_ENOUGH);
        ShardHealth health = new ShardHealth(leaving.shards(), 1000);
        assertThat(health.health()).singleElement().matches(Health.Check::ok);

        leaving.delaySyncs(Duration.ofSeconds(14));
        cluster.load(Duration.ofSeconds(12));
        assertThat(health.health()).asString().contains("the disk syncs nothing for " + SHARD);

        leaving.delaySyncs(Duration.ZERO);
        cluster.load(LONG_ENOUGH);
        assertThat(health.health()).singleElement().matches(Health.Check::ok);
    }

    private ShardedNode inZoneOf(ShardedNode replica) {
        return cluster.nodes().stream()
                .filter(other -> !replicas.contains(other) && other.zone().equals(replica.zone()))
                .findFirst()
                .orElseThrow();
    }

    private Configuration configuration() {
        return staying.inspection(SHARD).orElseThrow().configuration();
    }

    private List<Alarm> alarmsOfMain() {
        return staying.inspection(MAIN).orElseThrow().replicaStatus().alarms();
    }

    private int versionAfterAWhile() {
        cluster.load(LONG_ENOUGH);
        return configuration().decisions().version(Digests.MAIN);
    }

    @Test
    void aPlanThatMovesToOtherRecordsIsRefused() {
        target.restartWith(ShardCode.OTHER_RECORDS);
        cluster.load(LONG_ENOUGH);

        assertThat(operator.ask(
                        MAIN, new AdminQuestion.MoveShards(List.of(leaving.id().name()), List.of(), false)))
                .asString()
                .contains("[REFUSED], reason=for the shards accounts, " + target.id() + " has other records than");
        assertThat(alarmsOfMain()).extracting(Alarm::name).containsExactly(Alarm.MACHINES_DIFFER);
    }

    @ParameterizedTest
    @CsvSource({
        "OTHER_CLASS, runs Other",
        "OTHER_RECORDS, has other records than",
        "OTHER_STATE, client.sh --group accounts-0 refill"
    })
    void aMoveToOtherCodeWaitsUntilTheAdviceIsFollowed(ShardCode code, String reason) {
        operator.moveToOtherCode(target, code, leaving);
        cluster.load(LONG_ENOUGH);

        assertThat(configuration().voters()).contains(leaving.id());
        assertThat(alarmsOfMain()).asString().contains(SHARD + " cannot move", reason);

        target.restartWith(ShardCode.USUAL);
        cluster.load(LONG_ENOUGH);
        assertThat(operator.refillSuspended(target)).isEqualTo(code == ShardCode.OTHER_STATE);
        operator.awaitRest();
        assertThat(leaving.storedShards()).isEmpty();
        assertThat(alarmsOfMain()).isEmpty();
    }

    @Test
    void aReadyLearnerTakesTheVoteOfItsOwnZone() {
        ShardedNode slow = inZoneOf(Collections.min(replicas.subList(1, 3), Comparator.comparing(ShardedNode::id)));
        slow.drop(message -> message instanceof Rpc rpc && rpc.sender().group().equals(SHARD));

        operator.drain(leaving, replicas.get(2));
        cluster.load(LONG_ENOUGH);

        assertThat(configuration().voters())
                .map(cluster::node)
                .filteredOn(replicas::contains)
                .map(ShardedNode::zone)
                .containsExactlyInAnyOrder(staying.zone(), slow.zone());
    }

    @Test
    void twoVotersInOneZoneRaiseAnAlarm() {
        leaving.declare(staying.zone(), SET).restartWith(ShardCode.USUAL);
        cluster.load(LONG_ENOUGH);
        assertThat(alarmsOfMain()).asString().contains(SHARD + " has two voters in one zone");

        operator.balance();
        operator.awaitRest();
        assertThat(alarmsOfMain()).isEmpty();
    }

    @Test
    void aShardUpgradesOnlyWhenAllNodesHaveTheSameNewCode() {
        cluster.nodes().stream()
                .filter(node -> !node.equals(target))
                .forEach(node -> node.restartWith(ShardCode.NEWER));
        assertThat(versionAfterAWhile())
                .as("while a node without a replica has the old code")
                .isOne();

        target.restartWith(ShardCode.OTHER_NEWER);
        assertThat(versionAfterAWhile())
                .as("while its new version has other records")
                .isOne();

        target.kill();
        replicas.forEach(node -> node.restartWith(ShardCode.NEWER));
        assertThat(versionAfterAWhile()).as("while it is silent").isOne();

        target.restartWith(ShardCode.NEWER);
        assertThat(versionAfterAWhile()).isEqualTo(2);
    }

    @Test
    void aShardThatMovesToNodesWithAMovedRoutingKeyKeepsItsKeysAndItsVersion() {
        replicas.forEach(replica -> inZoneOf(replica).restartWith(ShardCode.MOVED_KEY));
        cluster.load(LONG_ENOUGH);
        operator.drain(staying, leaving, replicas.get(2));
        operator.awaitRest();

        replicas.forEach(former -> former.restartWith(ShardCode.MOVED_KEY));
        cluster.load(LONG_ENOUGH);

        Decisions now = target.inspection(SHARD).orElseThrow().configuration().decisions();
        assertThat(now.version(Digests.MAIN)).isOne();
        assertThat(now.sharding().ownKeys()).contains(new OwnKeys(SET, 0));
    }

    @Test
    void aShardChecksKeysOnlyWhenItsReplicasHaveTheSame() {
        ShardedCluster mixed = new ShardedCluster(1, 3, SET);
        mixed.environment().network().passObjects();
        ShardedNode last = mixed.nodes().get(2);
        mixed.bootAll();
        for (int millis = 0; last.layouts().isEmpty(); millis++) {
            assertThat(millis).as("the set is placed").isLessThan(10_000);
            mixed.environment().runtime().runFor(Duration.ofMillis(1));
        }
        last.restartWith(ShardCode.OTHER_KEY);
        mixed.awaitServed(List.of(SHARD));
        Supplier<Optional<OwnKeys>> afterAWhile = () -> {
            mixed.load(LONG_ENOUGH);
            Configuration now =
                    mixed.nodes().get(0).inspection(SHARD).orElseThrow().configuration();
            return now.decisions().sharding().ownKeys();
        };
        assertThat(afterAWhile.get()).isEmpty();

        last.kill();
        mixed.nodes().subList(0, 2).forEach(node -> node.restartWith(ShardCode.USUAL));
        mixed.awaitServed(List.of(SHARD));
        assertThat(afterAWhile.get())
                .as("the new leader has not heard the replica with other keys")
                .isEmpty();

        last.restartWith(ShardCode.USUAL);
        assertThat(afterAWhile.get()).isPresent();
    }

    @Test
    void aMoveToOlderCodeWaitsAndEndsNoNode() {
        cluster.nodes().forEach(node -> node.restartWith(ShardCode.NEWER));
        assertThat(versionAfterAWhile()).isEqualTo(2);

        operator.moveToOtherCode(target, ShardCode.USUAL, leaving);
        cluster.load(LONG_ENOUGH);

        assertThat(target.failure()).isEmpty();
        assertThat(alarmsOfMain()).asString().contains(SHARD + " cannot move: " + target.id());
    }

    @Test
    void aFolderIsKeptIfTheLeaderNowHasOtherRecords() throws IOException {
        cluster.load(LONG_ENOUGH);
        cluster.environment().runtime().runFor(LONG_ENOUGH);
        leaving.kill();
        operator.drain(leaving);
        operator.awaitWhole(SET.groups());

        leaving.folder(SHARD).delete("shapes-1");
        leaving.restartWith(ShardCode.OTHER_RECORDS);
        operator.awaitRest();

        assertThat(leaving.setAside()).hasSize(1);
    }

    @Test
    void aRecoveredShardIsUnhealthyUntilItHasItsVotersBack() {
        cluster.load(LONG_ENOUGH);
        replicas.subList(1, 3).forEach(lost -> lost.lose(SHARD::equals));
        staying.recover(SHARD);
        staying.boot();
        cluster.load(LONG_ENOUGH);
        ShardHealth health = new ShardHealth(target.shards(), 1000);
        assertThat(health.health()).asString().contains(SHARD + " has too few replicas");

        operator.drain(leaving, replicas.get(2));
        operator.awaitWhole(SET.groups());
        cluster.load(LONG_ENOUGH);
        assertThat(health.health()).singleElement().matches(Health.Check::ok);
    }

    @Test
    void aNodeIsNotReadyBeforeItKnowsHowFarTheLeaderOfItsShardIs() {
        leaving.drop(message ->
                message instanceof Hello hello && hello.sender().group().equals(MAIN));
        leaving.restartWith(ShardCode.USUAL);
        cluster.load(LONG_ENOUGH);
        ShardHealth health = new ShardHealth(leaving.shards(), 1000);
        assertThat(health.readiness()).singleElement().matches(check -> !check.ok());

        leaving.drop(any -> false);
        cluster.load(LONG_ENOUGH);
        assertThat(health.readiness()).singleElement().matches(Health.Check::ok);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aShardMovesBetweenNodesWithAndWithoutZones(boolean toZones) {
        cluster.nodes().stream()
                .filter(node -> replicas.contains(node) == toZones)
                .forEach(node -> node.declare("", SET).restartWith(ShardCode.USUAL));

        operator.drain(replicas.toArray(ShardedNode[]::new));
        operator.awaitRest();

        assertThat(replicas).allMatch(drained -> drained.storedShards().isEmpty());
    }

    /** A leader goes on sending to a removed member for a moment. */
    @Test
    void aLearnerWithOtherRecordsGetsNoEntriesWhenItsMoveIsTakenBack() {
        operator.moveToOtherCode(target, ShardCode.OTHER_RECORDS, leaving);
        cluster.load(LONG_ENOUGH);
        List<Entries> received = new ArrayList<>();
        target.drop(message -> message instanceof AppendEntries.Request append
                && append.sender().group().equals(SHARD)
                && !received.add(append.entries()));

        operator.ask(
                MAIN,
                new AdminQuestion.MoveShards(
                        List.of(target.id().name()), List.of(leaving.id().name()), false));
        operator.awaitRest();

        assertThat(received).isNotEmpty().allMatch(Entries::isEmpty);
        assertThat(target.setAside()).isEmpty();
    }
}
