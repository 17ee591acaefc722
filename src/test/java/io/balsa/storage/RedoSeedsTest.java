package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Three shards append, truncate, reset and reuse their segments, and their node crashes in any operation of any disk,
 * even while it replays. No acknowledged entry may be lost, and no truncated one may return. {@code -Dsim.redo=N} runs
 * N seeds.
 */
final class RedoSeedsTest {
    private static final int PROCESSES = 8;
    private static final int STEPS = 150;

    private int replays;
    private int interruptedReplays;
    private long tornWrites;

    @Test
    void aCrashAnywhereLosesNothingThatWasAcknowledged() {
        LongStream.rangeClosed(1, Long.getLong("sim.redo", 60)).forEach(seed -> {
            try {
                play(new ScriptedJournals(seed));
            } catch (IOException | RuntimeException | AssertionError failed) {
                throw new AssertionError("seed " + seed, failed);
            }
        });

        assertThat(List.of((long) replays, (long) interruptedReplays, tornWrites))
                .allMatch(count -> count > 20);
    }

    /** The same load is cut off at each write and sync of the redo log, from its creation to its third turn. */
    @Test
    void thePowerMayFailAtEachOperationOfTheRedoLog() throws IOException {
        for (int operation = 0; operation < 150; operation++) {
            ScriptedJournals node = new ScriptedJournals(7).boot();

            assertThat(loadUntilCrash(node, node.redo(), operation, 10 * STEPS)).isTrue();

            node.cutPower();
            node.boot().settle();
        }
    }

    private void play(ScriptedJournals node) throws IOException {
        for (int process = 0; process < PROCESSES; process++) {
            node.boot();
            if (node.random().nextInt(4) == 0) {
                loadWithFullRedoLog(node);
            }
            SimDisk disk = node.disks().get(Math.max(0, node.random().nextInt(-2, 4)));
            loadUntilCrash(node, disk, node.random().nextInt(200), STEPS);
            crash(node);
            replays += (int) node.marked();
            node.shards().forEach(RedoSeedsTest::checkAsAToolWould);
            if (node.random().nextBoolean()) {
                interruptReplay(node);
            }
        }
        node.boot().appendTogether(3).stop();
        tornWrites += node.redo().losses().torn();
    }

    private static void loadWithFullRedoLog(ScriptedJournals node) {
        node.load(20, () -> false);
        node.redo().copyOnWrite(true);
        for (int i = 0; i < 10; i++) {
            node.redo().full(i % 2 == 0);
            node.load(3, () -> false);
        }
        node.settle();
    }

    /** Returns whether the process has reached that operation. */
    private static boolean loadUntilCrash(ScriptedJournals node, SimDisk disk, int operation, int steps) {
        long fatal = disk.operations() + operation;
        disk.crashAt(fatal);
        BooleanSupplier hasCrashed = () -> disk.operations() > fatal;
        try {
            node.load(steps, hasCrashed);
        } catch (SimDisk.Crash outsideOfAnActor) {
            return true;
        }
        assertThat(node.failure()).isEmpty();
        return hasCrashed.getAsBoolean();
    }

    private static void crash(ScriptedJournals node) {
        if (node.random().nextInt(3) == 0) {
            node.kill();
        } else {
            node.cutPower();
        }
    }

    private static void checkAsAToolWould(ScriptedShard shard) {
        try (Storage storage = FolderCheck.open(shard.disk().syncedCopy())) {
            shard.check(storage);
        }
    }

    private void interruptReplay(ScriptedJournals node) throws IOException {
        SimDisk disk = node.shards().get(node.random().nextInt(3)).disk();
        disk.crashAt(disk.operations() + node.random().nextInt(12));
        try {
            node.replay();
        } catch (SimDisk.Crash crash) {
            interruptedReplays++;
        }
        crash(node);
        if (node.random().nextBoolean()) {
            node.replay();
            node.cutPower();
        }
    }
}
