package io.balsa.machine.replica;

import static io.balsa.machine.apply.ApplierHarness.command;
import static io.balsa.machine.apply.ApplierHarness.entry;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.RecordingMachine;
import io.balsa.machine.apply.Applier;
import io.balsa.machine.apply.ApplierHarness;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.SkipCause;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.ReplicaFiles;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The machine fails on the command at index 4, after it has changed its state. */
final class PoisonCommandsTest {
    private static final ActorTestKit KIT = ApplierHarness.kit();
    private static final Configuration MEMBERS =
            Configuration.of(Map.of(NodeId.of("n1"), "a")).atFormatLevel(Levels.FOURTH);
    private static final Payload POISON = new Payload.Command(9, 1, 1, "poison".getBytes(UTF_8));
    private static final Entries LOG = Entries.of(
            entry(1, 1, new Payload.Reconfigure(MEMBERS)),
            entry(2, 1, new Payload.OpenSession(9, 10, 10, Long.MAX_VALUE, Long.MAX_VALUE)),
            entry(3, 1, command("a")),
            entry(4, 1, POISON),
            entry(5, 1, command("b")));
    private static final LogEntry SKIP = entry(6, 1, new Payload.Reconfigure(MEMBERS.with(Decisions.NONE.skipping(4))));

    private final ReplicaFiles files = new ReplicaFiles(new SimDisk());

    private static class FailingMachine extends RecordingMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            byte[] reply = super.apply(index, command);
            if (new String(command, UTF_8).equals("poison")) {
                throw new ArithmeticException("two\nlines");
            }
            return reply;
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void theSecondFailureHoldsTheServerWithTheStateBeforeTheCommand() {
        failOnce();
        ApplierHarness again = start(new FailingMachine());

        again.commit(5, LOG);

        again.raft.expectMessage(new Local.Blocked(
                4,
                "the state machine (main) has failed at index 4: java.lang.ArithmeticException: two lines",
                Optional.of(new SkipCause(4, SkipCause.COMMAND))));
        assertThat(again.settled().appliedIndex()).isEqualTo(3);
        assertThat(again.applied.get()).isEqualTo(3);
        assertThat(again.machine.told()).containsExactly("3:a");
    }

    @Test
    void fixedCodeAppliesTheCommand() {
        failOnce();
        ApplierHarness fixed = start(new RecordingMachine());

        fixed.commit(5, LOG);

        assertThat(fixed.settled().appliedIndex()).isEqualTo(5);
        assertThat(fixed.machine.told()).containsExactly("3:a", "4:poison", "5:b");
        assertThat(files.poisonIndex()).isZero();
    }

    @Test
    void aHeldServerGoesOnWhenTheCauseHasPassed() {
        failOnce();
        AtomicBoolean passed = new AtomicBoolean();
        ApplierHarness server = start(new RecordingMachine() {
            @Override
            public byte[] apply(long index, byte[] command) {
                return super.apply(index, index == 4 && !passed.get() ? "throw".getBytes(UTF_8) : command);
            }
        });
        server.commit(5, LOG);
        assertThat(server.settled().appliedIndex()).isEqualTo(3);

        passed.set(true);
        server.time.timePasses(Duration.ofSeconds(5));

        assertThat(server.settled().appliedIndex()).isEqualTo(5);
        assertThat(server.machine.told()).containsExactly("3:a", "4:poison", "5:b");
    }

    @Test
    void aSkippedCommandIsRefusedAlsoWhenItsClientRepeatsIt() {
        ApplierHarness held = held();

        held.applier.tell(new Applier.Skip(List.of(4L), List.of()));
        held.commitFor(7, Entries.of(SKIP, entry(7, 1, POISON)), held.waiting(7, 7, 1));

        assertThat(RefusedCommand.in(held.expectReply(ClientReply.Submitted.class), 0))
                .contains(RefusedCommand.SKIPPED);
        assertThat(held.machine.told()).containsExactly("3:a", "5:b");
        assertThat(held.raft.receiveSeveralMessages(3))
                .containsExactly(Local.Blocked.NO_MORE, new Local.Applied(5), new Local.Applied(7));
        assertThat(files.poisonIndex()).isZero();
    }

    @Test
    void aServerThatNeverFailedSkipsItToo() {
        ApplierHarness held = held();
        ApplierHarness other = ApplierHarness.of(KIT);

        for (ApplierHarness server : List.of(held, other)) {
            server.applier.tell(new Applier.Skip(List.of(4L), List.of()));
            server.commit(6, LOG, Entries.of(SKIP));
        }

        assertThat(other.settled()).isEqualTo(held.settled());
        assertThat(other.applied.get()).isEqualTo(6);
    }

    @Test
    void aServerThatHasAppliedASkippedCommandSaysSo() {
        ApplierHarness fixed = start(new RecordingMachine());
        fixed.commit(5, LOG);
        fixed.expectApplied(5);

        fixed.applier.tell(new Applier.Skip(List.of(4L), List.of()));
        fixed.ask(6, 1, "a read that waits for the entry");
        fixed.commit(6, Entries.of(SKIP));

        fixed.raft.expectMessage(new Local.SkippedCommandApplied(4, 6));
        fixed.expectReply(ClientReply.Rejected.class);
    }

    @Test
    void noSnapshotIsTakenBetweenASkippedCommandAndItsConfiguration() {
        ApplierHarness server = start(new FailingMachine());
        server.applier.tell(new Applier.Skip(List.of(4L), List.of()));
        server.commit(5, LOG);
        server.expectApplied(5);

        server.applier.tell(new Applier.TakeSnapshot());
        server.commit(6, Entries.of(SKIP));
        server.applier.tell(new Applier.TakeSnapshot());

        assertThat(server.raft.receiveSeveralMessages(3))
                .hasExactlyElementsOfTypes(
                        Local.SnapshotRefused.class, Local.Applied.class, Local.SnapshotWritten.class);
    }

    @Test
    void aMachineWithoutSnapshotsIsHeldAtOneStartAndTriesAtTheNext() {
        failOnce();
        ApplierHarness held = start(new FailingMachine() {
            @Override
            public void snapshot(OutputStream out) {
                throw new UnsupportedOperationException();
            }
        });

        held.commit(5, LOG);

        assertThat(held.raft.expectMessageClass(Local.Blocked.class).index()).isEqualTo(4);
        assertThat(held.machine.told()).containsExactly("3:a");
        assertThat(files.poisonIndex()).isZero();
    }

    private ApplierHarness held() {
        failOnce();
        ApplierHarness held = start(new FailingMachine());
        held.commit(5, LOG);
        held.raft.expectMessageClass(Local.Blocked.class);
        return held;
    }

    private void failOnce() {
        ApplierHarness first = start(new FailingMachine());
        first.commit(5, LOG);
        first.raft.expectTerminated(first.applier);
        assertThat(files.poisonIndex()).isEqualTo(4);
    }

    private ApplierHarness start(RecordingMachine machine) {
        return new ApplierHarness(
                KIT, ApplierHarness.emptyStore(), machine, UnaryOperator.identity(), files, EntryId.NONE);
    }
}
