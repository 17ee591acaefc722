package io.balsa.machine.apply;

import static io.balsa.machine.apply.ApplierHarness.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.Freezable;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.ScriptedDiskMachine;
import io.balsa.machine.StateMachine;
import io.balsa.machine.Versioned;
import io.balsa.machine.Watchable;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.DiskQuota;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.reply.Digests;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimEngine;
import io.balsa.storage.FileDisk;
import io.balsa.storage.ReplicaFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A machine that leaves its thread interrupted. On a real disk, that closes the next file that the thread uses. */
final class ApplierInterruptTest {
    private final Interrupting interrupting = new Interrupting();
    private DiskApplier server;

    @BeforeEach
    void start(@TempDir Path folder) {
        server = new DiskApplier(new FileDisk(folder), new SimEngine.Provider(), new DiskApplier.Names("test", "main"));
        server.start(new ScriptedDiskMachine(), false);
    }

    @AfterEach
    void close() {
        server.close();
    }

    /** Without the mark, every start would end at the command, and no operator could have it skipped. */
    @Test
    void aCommandThatFailsAfterAnInterruptIsMarked() {
        server.send(List.of(command("interrupt fail")));

        server.awaitEnd();

        assertThat(new ReplicaFiles(server.disk).poisonIndex()).isEqualTo(1);
    }

    /** Replicas apply the same entries in different batches. */
    @Test
    void theNextCommandOfTheBatchIsNotInterrupted() {
        assertThat(server.submit(List.of(command("interrupt only"), command("interrupted now"))))
                .containsExactly("DONE ok", "DONE false");
    }

    @Test
    void aMigrationLeavesNoInterrupt() {
        server.start(interrupting, false);
        server.ask(new byte[1], Optional.of(60_000L));
        Configuration upgraded = Configuration.of(Map.of(NodeId.of("n"), "a"))
                .atFormatLevel(Levels.FOURTH)
                .with(Decisions.NONE.playing(Digests.MAIN, 2));

        server.apply(new Payload.Reconfigure(upgraded));

        assertThat(interrupting.calls).endsWith("migration false", "condition false");
    }

    /** Only the replica that was asked would be interrupted in its next command. */
    @Test
    void aQueryAndItsConditionLeaveNoInterrupt() {
        server.start(interrupting, false);
        server.ask(new byte[1], Optional.of(60_000L));
        server.ask(new byte[2], Optional.of(60_000L));

        server.send(List.of(command("any")));

        server.client.receiveSeveralMessages(3);
        assertThat(Set.copyOf(interrupting.calls))
                .containsExactlyInAnyOrder("condition false", "command false", "query false");
    }

    @Test
    void theCommandAfterADigestIsNotInterrupted() {
        server.start(interrupting, false);

        server.apply(new Payload.Verify(), command("any"));

        assertThat(interrupting.calls).containsExactly("snapshot false", "command false");
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.SECOND, Levels.FOURTH})
    void aFrozenStateIsWrittenDespiteInterrupts(int level) {
        Interrupting freezing = new Freezing();
        server.start(freezing, false);
        server.configure(level, DiskQuota.NONE);

        assertThat(server.snapshot().bytes()).isPositive();

        assertThat(freezing.calls).containsExactly("freeze false", "frozen false");
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.SECOND, Levels.FOURTH})
    void aSnapshotIsWrittenAndRestoredDespiteInterrupts(int level) {
        server.start(interrupting, false);
        server.configure(level, DiskQuota.NONE);

        server.snapshot();
        server.start(interrupting, false);

        assertThat(server.submit(List.of(command("any")))).containsExactly("DONE ");
        assertThat(interrupting.calls).containsExactly("snapshot false", "restore false", "command false");
    }

    @Test
    void aMachineIsNotInterruptedByTheOneThatWasRestoredBeforeIt() {
        StateMachine both = NamedMachines.of(new Interrupting()).with("second", interrupting);
        server.start(both, false);
        server.configure(Levels.FOURTH, DiskQuota.NONE);
        server.snapshot();

        server.start(both, false);

        assertThat(interrupting.calls).containsExactly("snapshot false", "restore false");
    }

    private static final class Freezing extends Interrupting implements Freezable {
        @Override
        public Consumer<OutputStream> freeze() {
            note("freeze");
            return out -> note("frozen");
        }
    }

    /** Notes for each call whether its thread was interrupted, and leaves it so. */
    private static class Interrupting implements Versioned, Watchable {
        private static final int STATE_BYTES = 1 << 20;

        final List<String> calls = new CopyOnWriteArrayList<>();
        private boolean changed;

        final byte[] note(String call) {
            calls.add(call + " " + Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
            return new byte[0];
        }

        @Override
        public byte[] apply(long index, byte[] command) {
            changed = true;
            return note("command");
        }

        @Override
        public byte[] query(byte[] query) {
            return note("query");
        }

        @Override
        public BooleanSupplier readyFor(byte[] query) {
            note("condition");
            return () -> {
                note("condition");
                return changed;
            };
        }

        @Override
        public int oldestVersion() {
            return 1;
        }

        @Override
        public int newestVersion() {
            return 2;
        }

        @Override
        public void upgrade(int version) {
            note("migration");
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(new byte[STATE_BYTES]);
            note("snapshot");
        }

        @Override
        public void restore(int version, InputStream in) throws IOException {
            in.skipNBytes(STATE_BYTES);
            note("restore");
        }
    }
}
