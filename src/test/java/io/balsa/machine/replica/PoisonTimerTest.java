package io.balsa.machine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.RecordingMachine;
import io.balsa.machine.apply.Applier;
import io.balsa.machine.apply.ApplierHarness;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.SkipCause;
import io.balsa.protocol.Local;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.ReplicaFiles;
import io.balsa.typed.Effect;
import io.balsa.typed.effect.Scripted;
import io.balsa.typed.effect.Scripted.Do;
import io.balsa.typed.effect.Scripted.OnHeap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Three timers are due at the empty entry 3, and the handler of the second throws. */
final class PoisonTimerTest {
    private static final ActorTestKit KIT = ApplierHarness.kit();
    private static final Configuration MEMBERS =
            Configuration.of(Map.of(NodeId.of("n1"), "a")).atFormatLevel(FormatLevel.NEWEST);
    private static final byte[] START =
            Scripted.HEAP.create().encode(new Do("start a 1 add 1; start b 2 throw; start c 3 add 10"));
    private static final Entries LOG = Entries.of(
            entry(1, 0, new Payload.Reconfigure(MEMBERS)),
            entry(2, 0, new Payload.Command(0, 0, 0, START)),
            entry(3, 100, new Payload.NoOp()),
            entry(4, 101, new Payload.NoOp()),
            entry(5, 102, new Payload.NoOp()),
            entry(6, 103, new Payload.NoOp()));

    private final ReplicaFiles files = new ReplicaFiles(new SimDisk());

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void theServerIsHeldBeforeTheEntryAndOneSkipGetsItPastTheTimer() {
        failAt(3);
        OnHeap held = new OnHeap(handlers -> handlers);
        ApplierHarness second = start(held, List.of());
        Local.Blocked blocked = second.raft.expectMessageClass(Local.Blocked.class);
        assertThat(blocked.problem()).contains("at index 3", "the timer \"b\"");
        assertThat(held.state().tokens())
                .as("after the first timer was taken back")
                .isZero();

        List<SkipCause> causes = List.of(blocked.cause().orElseThrow());
        second.applier.tell(new Applier.Skip(List.of(3L), causes));
        second.raft.expectMessage(Local.Blocked.NO_MORE);
        assertThat(second.settled().appliedIndex()).isEqualTo(6);
        assertThat(held.state().tokens()).isEqualTo(11);

        OnHeap past = new OnHeap(handlers -> handlers.onTimer(
                Scripted.Alarm.class,
                (state, alarm) -> Effect.persist(new Scripted.State(state.tokens()
                        + Long.parseLong(alarm.script().replace("throw", "100").replace("add ", ""))))));
        assertThat(start(past, causes).settled().appliedIndex()).isEqualTo(6);
        assertThat(past.state().tokens()).as("a replica with fixed code").isEqualTo(11);
    }

    private void failAt(long index) {
        ApplierHarness first = start(new OnHeap(handlers -> handlers), List.of());
        first.raft.expectTerminated(first.applier);
        assertThat(files.poisonIndex()).isEqualTo(index);
    }

    private ApplierHarness start(OnHeap machine, List<SkipCause> causes) {
        ApplierHarness server = new ApplierHarness(
                KIT, ApplierHarness.emptyStore(), new RecordingMachine(), _ -> machine, files, EntryId.NONE);
        server.applier.tell(
                new Applier.Skip(causes.stream().map(SkipCause::index).toList(), causes));
        server.commit(6, LOG);
        return server;
    }

    private static LogEntry entry(long index, long time, Payload payload) {
        return new LogEntry(new EntryId(index, 1), time, payload);
    }
}
