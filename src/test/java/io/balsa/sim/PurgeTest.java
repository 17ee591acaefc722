package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deleted data leaves all files of three nodes when an operator asks for it. */
final class PurgeTest extends PurgingNodes {

    @ParameterizedTest
    @CsvSource({"main,false", "main,true", "keys-1,false", "keys-1,true"})
    void afterAPurgeNoFileHasTheDeletedKeyOrValue(String group, boolean onDisk) {
        start(Duration.ZERO, onDisk);
        put(group, KEY, VALUE);
        snapshot(group);
        deleteKey(group);
        put(group, "live", LIVE);
        assertThat(filesWith(VALUE)).anyMatch(file -> file.contains(onDisk ? "/store/" : "/snapshot/"));
        assertThat(filesWith(VALUE).toString().contains("redo.log")).isEqualTo(!group.equals(MAIN));

        purge(group);

        assertThat(filesWith("private-")).isEmpty();
        cluster.nodes().forEach(ShardedNode::cutPower);
        assertThat(filesWith("private-")).as("after a power cut").isEmpty();
        bootAll();
        put(group, "later", "write");
        assertThat(filesWith(LIVE)).hasSizeGreaterThanOrEqualTo(3);
    }

    /** Dropped segments wait to be reused, and keep their bytes behind the end of the log once they are. */
    @Test
    void aPurgeCoversReusedSegmentsAndSnapshotsThatWereSetAside() {
        start(Duration.ofDays(1), false);
        for (int segment = 0; segment < 3; segment++) {
            put(MAIN, KEY, "-".repeat(40_000) + VALUE);
        }
        snapshot(MAIN);
        deleteKey(MAIN);
        snapshot(MAIN);
        cluster.nodes().get(0).folder(MAIN).put("snapshot/1-1.snapshot.damaged", bytes(VALUE));
        cluster.nodes().get(0).folder(MAIN).put("snapshot/received.draft", bytes(VALUE));
        assertThat(filesWith(VALUE)).anyMatch(file -> file.endsWith(".old"));

        long index = lastIndex(MAIN) + 1;
        await(() -> {
            long purged = purged(MAIN, index);
            assertThat(answers.toString()).as("the first attempt succeeds").doesNotContain("REFUSED");
            return purged == 3;
        });

        assertThat(filesWith("private-")).isEmpty();
    }

    @Test
    void aFollowerThatLagsReportsNoPurgeBeforeItHasAppliedTheDeletion() {
        start(Duration.ZERO, true);
        put(SHARD, KEY, VALUE);
        ShardedNode lagging = cluster.nodes().stream()
                .filter(node -> !node.inspection(SHARD).orElseThrow().role().equals("Leader"))
                .findFirst()
                .orElseThrow();
        lagging.drop(message -> !(message instanceof AdminRequest));
        deleteKey(SHARD);
        long index = lastIndex(SHARD) + 1;

        await(() -> purged(SHARD, index) == 2);
        run(Duration.ofSeconds(2));
        assertThat(purged(SHARD, index)).isEqualTo(2);
        assertThat(filesWith(VALUE))
                .isNotEmpty()
                .allMatch(file -> file.startsWith(lagging.id().name()));

        lagging.drop(message -> false);
        await(() -> purged(SHARD, index) == 3);
        assertThat(filesWith("private-")).isEmpty();
    }

    /** No purge of the shard runs on a node that it has left. */
    @Test
    void aShardThatLeavesANodeLeavesNothingInItsRedoLog() {
        start(Duration.ZERO, false);
        put(SHARD, KEY, VALUE);
        assertThat(filesWith(VALUE)).anyMatch(file -> file.endsWith("redo.log"));
        cluster.expectRemoval();

        await(() -> {
            ask(MAIN, new AdminQuestion.RemoveShards(SET.name(), true, false), AdminReply.class);
            return cluster.nodes().stream().allMatch(node -> node.storedShards().isEmpty());
        });
        purge(MAIN);

        assertThat(filesWith("private-")).isEmpty();
    }

    @Test
    void aRedoLogThatWasSetAsideIsNamedAndKept() {
        start(Duration.ZERO, false);
        cluster.nodes().get(0).folder(ShardedNode.REDO).put("kept-01.log", bytes(VALUE));
        cluster.nodes().get(0).kill();
        bootAll();
        long index = lastIndex(MAIN) + 1;

        await(() -> purged(MAIN, index) == 2 && answers.toString().contains("main.redo/kept-01.log"));

        assertThat(filesWith(VALUE)).hasSize(1);
        cluster.nodes().get(0).folder(ShardedNode.REDO).remove("kept-01.log");
        assertThat(purged(MAIN, index)).isEqualTo(3);
    }

    @Test
    void aSecondSnapshotOnRequestDropsTheLogThatTheFirstCovers() {
        start(Duration.ofDays(1), false);
        put(MAIN, KEY, VALUE);
        long first = lastIndex(MAIN);
        snapshot(MAIN);
        assertThat(filesWith(VALUE)).filteredOn(file -> file.endsWith(".log")).hasSize(3);
        put(MAIN, "live", LIVE);

        snapshot(MAIN);

        assertThat(ask(MAIN, AdminQuestion.Plain.SNAPSHOTS, AdminReply.Snapshots.class))
                .extracting(AdminReply.Snapshots::firstIndex)
                .containsExactly(first + 1, first + 1, first + 1);
    }

    /** A node fills the file for the next segment with zeros first, which can take longer than the snapshot. */
    @Test
    void writesThatFollowASnapshotOnRequestDoNotKeepTheLogThatItCovers() {
        start(Duration.ofDays(1), false);
        put(MAIN, KEY, VALUE);
        long first = lastIndex(MAIN);
        run(Duration.ofMillis(200));
        SimRuntime runtime = cluster.environment().runtime();
        cluster.nodes()
                .forEach(node -> node.folder(MAIN).onForce(() -> {
                    boolean isSpare = StackWalker.getInstance()
                            .walk(calls ->
                                    calls.anyMatch(call -> call.getMethodName().equals("prepareSpare")));
                    runtime.stall(isSpare ? Duration.ofMillis(500).toNanos() : 0);
                }));
        ask(MAIN, AdminQuestion.Plain.TAKE_SNAPSHOT, AdminReply.SnapshotTaken.class);
        await(() -> answers.size() == 3);
        put(MAIN, "live", LIVE);
        run(Duration.ofSeconds(5));

        ask(MAIN, AdminQuestion.Plain.TAKE_SNAPSHOT, AdminReply.SnapshotTaken.class);
        await(() -> answers.size() == 3);

        assertThat(ask(MAIN, AdminQuestion.Plain.SNAPSHOTS, AdminReply.Snapshots.class))
                .extracting(AdminReply.Snapshots::firstIndex)
                .containsExactly(first + 1, first + 1, first + 1);
    }

    /** The other nodes lose their power at the same moment, wherever they are in their own purge. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"keys-1", "main.redo"})
    void aPowerCutAtAnyOperationOfAPurgeLosesNothing(String folder) {
        int operation = 0;
        while (cutsPowerAt(folder, operation)) {
            operation++;
        }
        assertThat(operation).isGreaterThan(3);
    }

    private boolean cutsPowerAt(String folder, int operation) {
        start(Duration.ZERO, true);
        put(SHARD, KEY, VALUE);
        snapshot(SHARD);
        deleteKey(SHARD);
        put(SHARD, "live", LIVE);
        ShardedNode victim = cluster.nodes().get(operation % 3);
        SimDisk disk = victim.folder(folder);
        disk.crashAt(disk.operations() + operation);
        long index = lastIndex(SHARD) + 1;
        await(() -> purged(SHARD, index) == 3 || victim.inspection(SHARD).isEmpty());
        boolean hasCrashed = victim.inspection(SHARD).isEmpty();

        cluster.nodes().forEach(ShardedNode::cutPower);
        bootAll();
        purge(SHARD);

        assertThat(filesWith("private-")).as("operation %d", operation).isEmpty();
        assertThat(filesWith(LIVE)).anyMatch(file -> file.startsWith(victim.id().name()));
        return hasCrashed;
    }
}
