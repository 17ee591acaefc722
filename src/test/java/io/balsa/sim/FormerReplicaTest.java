package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.model.EntryId;
import io.balsa.model.Lineage;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Rpc;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.server.Tuning;
import io.balsa.sim.shards.ShardOperator;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import io.balsa.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What becomes of a folder that its shard has left. If the two other replicas were set back to old copies, it
 * may have the only copy of acknowledged commands, although it cannot prove that.
 */
@Tag("long")
final class FormerReplicaTest {
    private static final ShardSet SET = new ShardSet("accounts", 1, 3);
    private static final String SHARD = SET.group(0);
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(5);

    private static final Settings.Snapshots KEEPING_NO_LOG = new Settings.Snapshots(
            Long.MAX_VALUE, 1, Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, 1, 1024, 4, Duration.ofSeconds(1), Long.MAX_VALUE);

    private final ShardedCluster cluster =
            new ShardedCluster(1, 5, SET, Tuning.TIGHT.withSnapshots(KEEPING_NO_LOG)).withOptionalEncoding();
    private final ShardOperator operator = new ShardOperator(cluster);
    private final List<ShardedNode> replicas =
            cluster.found().replicas().get(0).stream().map(cluster::node).toList();
    private final ShardedNode node = replicas.get(0);
    private final List<ShardedNode> others = replicas.subList(1, 3);
    private final SimDisk folder = node.folder(SHARD);

    @Test
    void aDrainKeepsACommandWhoseCommitTheReplicaHasNotSaved() {
        drainAfterOthersForget(() -> cluster.awaitServed(SET.groups()));
        EntryId before = lastEntry();

        node.boot();
        operator.awaitRest();

        assertThat(node.setAside()).containsExactly(folder);
        assertThat(lastEntry()).isEqualTo(before);
    }

    /** The logs are not compared before the move back, and after a restart the node hears of that move late. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMoveBackKeepsAFolderThatHasMissedMoreLeadersThanALineageNames(boolean restarts) {
        drainAfterOthersForget(() -> cluster.load(Duration.ofSeconds(2)));
        for (int i = 0; i < 2 * Lineage.MAX_TERMS; i++) {
            operator.ask(
                    SHARD,
                    new AdminQuestion.Transfer(
                            Optional.of(others.get(i % 2).id().name())));
        }
        operator.ask(SHARD, AdminQuestion.Plain.TAKE_SNAPSHOT);
        EntryId before = lastEntry();
        node.drop(FormerReplicaTest::isRequestOrGreetingOfShard);
        node.boot();
        cluster.load(LONG_ENOUGH);

        operator.balance();
        operator.drain(others.toArray(ShardedNode[]::new));
        cluster.load(LONG_ENOUGH);
        if (restarts) {
            node.kill();
            node.drop(message -> message instanceof Rpc && !isRpcOfShard(message));
            node.boot();
            cluster.load(LONG_ENOUGH);
        }
        assertThat(lastEntry()).isEqualTo(before);
        node.drop(ClientRequest.class::isInstance);
        operator.awaitRest();

        assertThat(node.setAside()).containsExactly(folder);
        assertThat(lastEntry()).isEqualTo(before);
        assertThat(node.storedShards()).containsExactly(SHARD);
    }

    /**
     * The drain waits for a second target that never catches up, so no order without the node is ever carried out.
     */
    @Test
    void aDrainThatIsTakenBackHalfWayKeepsTheFolder() {
        forget(() -> cluster.awaitServed(SET.groups()));
        EntryId before = lastEntry();
        ShardedNode target = cluster.nodes().stream()
                .filter(one -> !replicas.contains(one))
                .findFirst()
                .orElseThrow();
        target.drop(FormerReplicaTest::isRpcOfShard);
        operator.drain(node, others.get(0));
        cluster.load(LONG_ENOUGH);
        node.drop(FormerReplicaTest::isRequestOrGreetingOfShard);
        node.boot();
        cluster.load(LONG_ENOUGH);

        operator.balance();
        operator.drain(target, others.get(0));
        cluster.load(LONG_ENOUGH);
        cluster.nodes().forEach(one -> one.drop(ClientRequest.class::isInstance));
        operator.awaitRest();

        assertThat(lastEntry()).isEqualTo(before);
        assertThat(node.setAside()).containsExactly(folder);
    }

    @Test
    void aFolderThatOldCopiesStillCountAsAVoterGoesBackToWork() {
        cluster.load(LONG_ENOUGH);
        cluster.nodes().forEach(one -> one.drop(ClientRequest.class::isInstance));
        cluster.load(LONG_ENOUGH);
        node.kill();
        cluster.load(LONG_ENOUGH);
        List<Runnable> setBack =
                others.stream().map(one -> one.snapshotOf(SHARD::equals)).toList();
        operator.drain(node);
        operator.awaitWhole(SET.groups());
        node.drop(FormerReplicaTest::isRequestOrGreetingOfShard);
        node.boot();
        cluster.load(LONG_ENOUGH);
        EntryId before = lastEntry();

        cluster.nodes().stream().filter(one -> !replicas.contains(one)).forEach(ShardedNode::kill);
        setBack.forEach(Runnable::run);
        others.get(0).boot();
        node.drop(ClientRequest.class::isInstance);
        cluster.load(LONG_ENOUGH.multipliedBy(2));

        assertThat(node.storedShards()).containsExactly(SHARD);
        assertThat(lastEntry().index()).isGreaterThan(before.index());
    }

    @Test
    void aVoterKeepsItsFolderWhileItsSuccessorLags() {
        SimDisk ofVoter = others.get(1).folder(SHARD);
        cluster.nodes()
                .forEach(one -> one.drop(message ->
                        message instanceof ClientRequest || (!replicas.contains(one) && isRpcOfShard(message))));

        operator.drain(others.get(1));
        cluster.load(LONG_ENOUGH);

        assertThat(others.get(1).folder(SHARD)).isSameAs(ofVoter);
    }

    /** Its leader applies nothing more, so it never shows that it has the folder's last entry. */
    @Test
    void aPoisonedShardLeavesAndComesBack() {
        cluster.poison(SHARD);
        cluster.load(LONG_ENOUGH.multipliedBy(4));
        operator.drain(node);
        operator.awaitWhole(SET.groups());

        operator.balance();
        operator.drain(others.toArray(ShardedNode[]::new));
        operator.awaitRest();

        assertThat(node.setAside()).containsExactly(folder);
        operator.skipPoison(SHARD);
        cluster.awaitServed(SET.groups());
    }

    private static boolean isRpcOfShard(Object message) {
        return message instanceof Rpc rpc && rpc.sender().group().equals(SHARD);
    }

    private static boolean isRequestOrGreetingOfShard(Object message) {
        return message instanceof ClientRequest
                || (message instanceof Hello hello && hello.sender().group().equals(SHARD));
    }

    private void drainAfterOthersForget(Runnable commands) {
        forget(commands);
        operator.drain(node);
        operator.awaitWhole(SET.groups());
    }

    /** No command is sent to the old copies, because they would apply it. */
    private void forget(Runnable commands) {
        cluster.load(LONG_ENOUGH);
        List<Runnable> setBack =
                others.stream().map(one -> one.snapshotOf(SHARD::equals)).toList();
        commands.run();
        node.kill();
        cluster.nodes().forEach(one -> one.drop(ClientRequest.class::isInstance));
        setBack.forEach(Runnable::run);
        others.forEach(ShardedNode::boot);
    }

    private EntryId lastEntry() {
        try (Storage copy = Storage.open(folder.syncedCopy(), node.storageOptions(SHARD))) {
            return copy.log().last();
        }
    }
}
