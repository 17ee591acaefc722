package io.balsa.machine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.machine.Freezable;
import io.balsa.machine.RecordingMachine;
import io.balsa.machine.StateMachine;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.Local;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.SnapshotPart;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.helpers.NOPLogger;

/** A snapshot that the size of the log does not demand stops no node when the state machine throws. */
final class FailingSnapshotTest {
    private static final ActorTestKit KIT = ApplierHarness.kit();

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    static Stream<SnapshotPart> faults() {
        return Stream.of(
                out -> {
                    throw new IllegalStateException("a bug");
                },
                out -> {
                    out.write(1);
                    throw new NotSerializableException("a bug");
                },
                out -> {
                    throw new Error("a bug");
                });
    }

    @ParameterizedTest
    @MethodSource("faults")
    void theSnapshotFailsAndCommandsGoOn(SnapshotPart fault) {
        ApplierHarness harness = askedForASnapshot(new Failing(fault));

        assertThat(harness.raft.expectMessageClass(Local.SnapshotFailed.class).reason())
                .contains("a bug");
        harness.commit(2, ApplierHarness.commands(2, 2));
        harness.expectApplied(2);
    }

    @Test
    void aFailureToFreezeFailsOnlyTheSnapshot() {
        ApplierHarness harness = askedForASnapshot(new FailingToFreeze());

        SnapshotWriter.Write write = harness.writer.expectMessageClass(SnapshotWriter.Write.class);

        assertThat(SnapshotWriter.writeHere(harness.store, write, harness.writer.getRef()))
                .containsInstanceOf(Local.SnapshotFailed.class);
    }

    @Test
    void failuresOfTheFileAndOfTheJvmArePassedOn() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        SnapshotPart tooLarge = out -> {
            throw new OutOfMemoryError();
        };

        assertThatThrownBy(() -> new OptionalSnapshot(out -> out.write(1), NOPLogger.NOP_LOGGER).write(closed))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> new OptionalSnapshot(tooLarge, NOPLogger.NOP_LOGGER).write(closed))
                .isInstanceOf(OutOfMemoryError.class);
    }

    private static ApplierHarness askedForASnapshot(StateMachine machine) {
        ApplierHarness harness = new ApplierHarness(
                KIT,
                ApplierHarness.emptyStore(),
                new RecordingMachine(),
                any -> machine,
                new ReplicaFiles(new SimDisk()),
                EntryId.NONE);
        Configuration members = Configuration.of(Map.of(NodeId.of("n1"), "pekko://raft@127.0.0.1:1/user/raft"));
        harness.commit(1, Entries.of(List.of(ApplierHarness.entry(1, 1, new Payload.Reconfigure(members)))));
        harness.expectApplied(1);
        harness.applier.tell(new Applier.TakeSnapshot());
        return harness;
    }

    private static class Failing implements StateMachine {
        private final SnapshotPart fault;

        Failing(SnapshotPart fault) {
            this.fault = fault;
        }

        @Override
        public byte[] apply(long index, byte[] command) {
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            fault.write(out);
        }

        @Override
        public void restore(InputStream in) {}
    }

    private static final class FailingToFreeze extends Failing implements Freezable {
        FailingToFreeze() {
            super(out -> {});
        }

        @Override
        public Consumer<OutputStream> freeze() {
            throw new IllegalStateException("a bug");
        }
    }
}
