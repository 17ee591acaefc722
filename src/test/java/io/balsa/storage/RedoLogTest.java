package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimDisk.Operation;
import io.balsa.sim.fixture.TailDamage;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The redo log in single situations. {@link RedoSeedsTest} has the crashes. */
final class RedoLogTest {
    private final ScriptedJournals node = new ScriptedJournals(1);
    private final SimDisk shard = node.shards().get(0).disk();

    /** Leaves acknowledged entries that only the redo log has. */
    private void crashAfterTenRounds() throws IOException {
        node.boot().appendTogether(10).kill();
        assertThat(node.marked()).isEqualTo(3);
    }

    @Test
    void shardsThatWriteTogetherShareOneSync() throws IOException {
        node.boot().appendTogether(1).run(Duration.ofMillis(100), () -> false);
        int shared = node.redo().count(Operation.FORCE);
        int own = shard.count(Operation.FORCE);

        node.appendTogether(2);

        assertThat(node.redo().count(Operation.FORCE)).isBetween(shared + 2, shared + 4);
        assertThat(shard.count(Operation.FORCE)).isEqualTo(own);
    }

    @Test
    void aFolderThatAnOlderVersionCanOpenNeverDependsOnIt() throws IOException {
        node.at(Levels.SIXTH).boot().appendTogether(10);

        assertThat(node.marked()).isZero();
        assertThat(node.redo().names()).isEmpty();
    }

    @Test
    void anOrderlyStopLeavesCompleteFoldersAndNoRedoLog() throws IOException {
        node.boot().appendTogether(10);
        assertThat(node.marked()).isEqualTo(3);

        node.stop();

        assertThat(node.redo().names()).isEmpty();
        assertThat(lastIndexIn(shard.syncedCopy().among(name -> Optional.empty())))
                .isEqualTo(10);
    }

    @Test
    void aCheckSeesTheEntriesOfTheRedoLogAndChangesNothing() throws IOException {
        crashAfterTenRounds();
        SimDisk left = shard.syncedCopy();

        assertThat(lastIndexIn(left)).isEqualTo(10);

        assertThat(left.operations()).isZero();
        left.remove(RedoMark.FILE);
        assertThat(lastIndexIn(left)).isLessThan(10);
    }

    @Test
    void aFolderThatWasCopiedWithoutItIsRefused() throws IOException {
        crashAfterTenRounds();

        assertThatThrownBy(() -> TestFolder.open(shard.syncedCopy().among(name -> Optional.empty())))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContainingAll("../main.redo/redo.log, which is missing", "shards-operations.md");
    }

    @Test
    void theRedoLogOfALaterStartDoesNotStandInForIt() throws IOException {
        crashAfterTenRounds();
        SimDisk old = shard.syncedCopy();
        node.boot().appendTogether(10).kill();

        new RedoReplay(node.redo(), ScriptedJournals.REDO).completeIfMarked(old);

        assertThatThrownBy(() -> TestFolder.open(old)).hasMessageContaining("was replaced");
    }

    @Test
    void damageBeforeTheNewestBlockIsReportedAndChangesNothing() throws IOException {
        node.boot().appendTogether(8).kill();
        node.redo().flip(RedoLog.FILE, RedoLog.HEADER + RedoBlock.HEADER + 30, 1);

        assertThatThrownBy(node::replay)
                .isInstanceOf(CorruptionException.class)
                .hasMessageContainingAll("../main.redo/redo.log", "block 1 ", "is damaged");

        assertThat(node.marked()).isEqualTo(3);
        assertThat(node.redo().exists(RedoLog.FILE)).isTrue();
    }

    @Test
    void aRedoLogThatHasLostCommittedEntriesIsReportedAndChangesNothing() throws IOException {
        node.boot().appendTogether(8).shards().get(0).saveCommitted();
        node.kill();
        SimDisk left = shard.syncedCopy().among(name -> Optional.of(node.redo()));
        byte[] sound = node.redo().bytes(RedoLog.FILE);
        node.redo().damage(RedoLog.FILE, bytes -> Arrays.copyOf(Arrays.copyOf(bytes, RedoLog.HEADER), bytes.length));

        assertThatThrownBy(() -> new RedoReplay(node.redo(), ScriptedJournals.REDO).completeIfMarked(left))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContainingAll("lacks entry (8@", "../main.redo/redo.log", "shards-operations.md");

        assertThat(left.operations()).isZero();
        assertThatThrownBy(() -> TestFolder.open(left)).hasMessageContaining("lacks entry (8@");
        try (FolderCheck check = FolderCheck.beforeRecovery(left)) {
            assertThat(check.acceptedLoss()).isPresent();
            assertThat(check.knownCommitted()).isEqualTo(check.last().index());
        }
        node.redo().put(RedoLog.FILE, sound);
        assertThat(lastIndexIn(left)).isEqualTo(8);
    }

    @Test
    void aTornBlockIsReported() throws IOException {
        node.boot().appendTogether(8).kill();
        assertThat(tornTailOf(node.redo().syncedCopy())).isEmpty();

        node.redo().flip(RedoLog.FILE, TailDamage.endOf(node.redo().bytes(RedoLog.FILE)) - 1, 0);

        assertThat(tornTailOf(node.redo()).orElseThrow()).startsWith("cut a torn tail off main.redo/redo.log at byte ");
    }

    private Optional<String> tornTailOf(SimDisk redo) throws IOException {
        RedoReplay replay = new RedoReplay(redo, ScriptedJournals.REDO);
        replay.completeIfMarked(shard.syncedCopy());
        return replay.tornTail();
    }

    @Test
    void aMissingSegmentIsReportedBeforeItsRecordsAreGivenUp() throws IOException {
        node.boot().appendTogether(50).kill();
        List<String> segments = Segment.names(shard);
        String newest = segments.get(segments.size() - 1);
        byte[] synced = shard.synced(newest).orElseThrow();
        shard.remove(newest);

        assertThatThrownBy(node::replay).hasMessageContainingAll(newest, "is missing");

        shard.put(newest, synced);
        assertThat(lastIndexIn(shard)).isEqualTo(50);
    }

    @Test
    void aFolderThatReturnsLaterFindsTheRedoLogThatWasKeptForIt() throws IOException {
        crashAfterTenRounds();
        SimDisk unmounted = shard.syncedCopy();
        RedoReplay replay = new RedoReplay(node.redo(), ScriptedJournals.REDO);
        replay.keep();
        replay.finish();

        node.boot().appendTogether(10).stop();

        assertThat(lastIndexIn(unmounted)).isEqualTo(10);
    }

    /** That is the last resort for the only copy of a shard. */
    @Test
    void withoutItsMarkAFolderOpensWhateverThePowerCutHasLeft() throws IOException {
        for (long seed = 1; seed <= 30; seed++) {
            ScriptedJournals other = new ScriptedJournals(seed).boot().appendTogether(10);
            other.cutPower();
            SimDisk left = other.shards().get(0).disk();

            left.remove(RedoMark.FILE);

            assertThat(lastIndexIn(left)).isBetween(1L, 10L);
        }
    }

    @Test
    void aFileThatWasCutShortIsReported() throws IOException {
        crashAfterTenRounds();
        node.redo().damage(RedoLog.FILE, bytes -> Arrays.copyOf(bytes, RedoLog.HEADER));

        assertThatThrownBy(node::replay).hasMessageContaining("the file should have 4096 bytes");
    }

    @Test
    void aDamagedFileThatNoFolderNeedsIsDeleted() throws IOException {
        crashAfterTenRounds();
        node.redo().flip(RedoLog.FILE, 0, 1);
        node.shards().forEach(one -> one.disk().remove(RedoMark.FILE));

        node.replay();

        assertThat(node.redo().names()).isEmpty();
    }

    @Test
    void withoutRoomForItTheShardsSyncAloneUntilThereIs() throws IOException {
        node.redo().full(true);
        node.boot().appendTogether(10);
        assertThat(node.redo().names()).isEmpty();

        node.redo().full(false);
        node.run(Duration.ofSeconds(11), () -> false);

        assertThat(node.marked()).isEqualTo(3);
    }

    @Test
    void aFailedSyncAcknowledgesNothingAndEndsTheNode() throws IOException {
        node.withInstantSyncs().boot().appendTogether(8);
        node.redo().failNext(Operation.FORCE);
        node.disks().stream().skip(1).forEach(disk -> disk.failNext(Operation.FORCE));

        node.shards().forEach(one -> one.append(1));
        node.run(Duration.ofSeconds(1), () -> false);

        assertThat(node.failure()).isPresent();
        assertThat(node.shards()).noneMatch(ScriptedShard::isSettled);
        assertThat(node.redo().exists(RedoLog.FILE)).isTrue();
        node.cutPower();
        node.boot().appendTogether(1);
    }

    private static long lastIndexIn(SimDisk folder) {
        try (FolderCheck check = FolderCheck.of(folder)) {
            return check.last().index();
        }
    }
}
