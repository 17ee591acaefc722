package io.balsa.persistence.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.persistence.machine.HistoryRequests.Append;
import io.balsa.persistence.machine.HistoryRequests.AppendAll;
import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.PutState;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadHighest;
import io.balsa.persistence.machine.HistoryRequests.ReadIds;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.HistoryRequests.Write;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.SnapshotRequests.AddPart;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import io.balsa.persistence.machine.SnapshotRequests.DeleteSnapshots;
import io.balsa.persistence.machine.SnapshotRequests.FindSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.ReadPart;
import io.balsa.testkit.Simulation;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state machine under all faults of the simulator. {@code -Dsim.journal} sets the number of seeds. */
@Tag("long")
final class JournalSeedsTest {
    private static final long END = Long.MAX_VALUE;
    private static final List<String> IDS = List.of("A|1", "A|2", "A|3");
    private static final Criteria ALL = new Criteria("ann", 0, END, 0, END);

    @Test
    void replicasAgreeAndEveryIndexHasTheSameEntries() {
        Simulation.Report report = Simulation.of(JournalMachine::new)
                .upgradeFrom(FirstJournal::new)
                .commands(JournalSeedsTest::command)
                .onReply(Append.class, (append, written, random) -> next(append, written.highest(), random))
                .onReply(
                        PutState.class,
                        (put, written, random) -> Optional.of(written)
                                .filter(refused -> !refused.stored())
                                .map(refused -> new PutState(put.state().with(refused.highest() + 1, List.of("red")))))
                .onReply(
                        AddPart.class,
                        (part, upload, random) -> upload.map(number -> random.nextBoolean()
                                ? new AddPart(number, part.bytes())
                                : JournalMachineTest.save(random.nextInt(4), number)))
                .queries(JournalSeedsTest::query)
                .invariant("the indexes of events agree", journal -> indexesAgree(journal, Kind.EVENTS))
                .invariant("the indexes of states agree", journal -> indexesAgree(journal, Kind.STATES))
                .invariant("a visible snapshot is whole", JournalSeedsTest::hasWholeSnapshot)
                .seeds(Integer.getInteger("sim.journal", 5))
                .run();

        assertThat(report.timers()).as("%s", report).isPositive();
        assertThat(report.upgrades()).as("%s", report).isPositive();
    }

    private static Optional<Append> next(Append before, long highest, RandomGenerator random) {
        return Optional.of(before.events().get(0).persistenceId())
                .filter(id -> random.nextBoolean())
                .map(id -> JournalMachineTest.append(id, highest + 1, highest + 1 + random.nextInt(3), 8));
    }

    private static Command<?> command(RandomGenerator random) {
        String id = IDS.get(random.nextInt(IDS.size()));
        int number = 1 + random.nextInt(9);
        return switch (random.nextInt(10)) {
            case 0 -> new DeleteEvents(id, random.nextBoolean() ? number : END);
            case 1 -> new PutState(JournalMachineTest.entry(id, number, 8));
            case 2 -> new PutState(new Entry(id, 0, 0, "", "", List.of(), Optional.empty(), Optional.empty()));
            case 3 -> new AddPart(SnapshotRequests.NEW_UPLOAD, new byte[number]);
            case 4 -> new DeleteSnapshots(new Criteria("ann", 0, random.nextInt(4), 0, END));
            case 5 -> new Erase(random.nextBoolean() ? id : "ann");
            case 6 ->
                new AppendAll(
                        0,
                        IDS.stream()
                                .map(each -> new Write(number, List.of(JournalMachineTest.entry(each, number + 1, 8))))
                                .toList());
            default -> JournalMachineTest.append(id, number, number + random.nextInt(3), 8);
        };
    }

    private static Query<?> query(RandomGenerator random) {
        String id = IDS.get(random.nextInt(IDS.size()));
        return switch (random.nextInt(5)) {
            case 0 -> new ReadHighest(id);
            case 1 -> new ReadEntity(Kind.STATES, id, 0, END);
            case 2 -> new ReadIds(random.nextInt(9), END);
            case 3 -> new FindSnapshot(ALL);
            default -> new ReadIndex(Kind.EVENTS, Index.TAG, "red", 0, 1023, random.nextInt(30), END);
        };
    }

    private static boolean indexesAgree(JournalMachine journal, Kind kind) {
        List<Long> byId = IDS.stream()
                .flatMap(id -> journal.queryInTest(new ReadEntity(kind, id, 0, END)).items().stream())
                .map(Stored::offset)
                .sorted(Comparator.naturalOrder())
                .toList();
        return byId.equals(offsets(journal, new ReadIndex(kind, Index.TAG, "red", 0, 1023, 0, END)))
                && byId.equals(offsets(journal, new ReadIndex(kind, Index.ENTITY_TYPE, "A", 0, 1023, 0, END)));
    }

    private static List<Long> offsets(JournalMachine journal, ReadIndex read) {
        return journal.queryInTest(read).items().stream().map(Stored::offset).toList();
    }

    private static boolean hasWholeSnapshot(JournalMachine journal) {
        return journal.queryInTest(new FindSnapshot(ALL)).stream()
                .flatMap(found -> IntStream.range(0, found.saved().parts())
                        .mapToObj(part -> new ReadPart(found.saved().upload(), part)))
                .allMatch(part -> journal.queryInTest(part).isPresent());
    }
}
