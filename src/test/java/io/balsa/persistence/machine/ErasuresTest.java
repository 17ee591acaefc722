package io.balsa.persistence.machine;

import static io.balsa.persistence.machine.JournalMachineTest.append;
import static io.balsa.persistence.machine.JournalMachineTest.entry;
import static io.balsa.persistence.machine.JournalMachineTest.red;
import static io.balsa.persistence.machine.JournalMachineTest.save;
import static io.balsa.persistence.machine.SnapshotRequests.NEW_UPLOAD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.PutState;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.Inspection.ListIds;
import io.balsa.persistence.machine.Inspection.Result;
import io.balsa.persistence.machine.Inspection.ShowSnapshots;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import io.balsa.persistence.machine.SnapshotRequests.Recover;
import io.balsa.persistence.machine.SnapshotRequests.SnapshotAndEvents;
import io.balsa.testkit.MachineTestKit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ErasuresTest {
    private static final String DIGEST_OF_RED = "erased:b1f51a511f1da0cd348b8f8598db32e6";

    private MachineTestKit<JournalMachine> kit = MachineTestKit.of(JournalMachine::new);

    private Result erase(String id) {
        return kit.runCommand(new Erase(id)).result();
    }

    private SnapshotAndEvents recovery() {
        return kit.runQuery(new Recover(Criteria.through("ann", Long.MAX_VALUE)));
    }

    @Test
    void aLargeEntityRecoversEmptyAtOnceAndItsBytesFollow() {
        kit.runCommand(append("ann", 1, 2500, 100));
        kit.runCommand(append("bob", 1, 1, 1));
        LongStream.rangeClosed(1, 80).forEach(number -> kit.runCommand(save(number, NEW_UPLOAD)));
        kit.runCommand(new PutState(entry("ann", 1, 5000)));

        assertThat(erase("ann")).isEqualTo(Result.ERASED);

        assertThat(recovery().snapshot()).isEmpty();
        assertThat(recovery().events().orElseThrow().items()).isEmpty();
        assertThat(kit.runQuery(new ShowSnapshots("ann", Optional.empty())).snapshots())
                .isEmpty();
        assertThat(kit.runQuery(new ReadEntity(Kind.STATES, "ann", 0, 9)).items())
                .allMatch(state -> state.entry().value().isEmpty());
        kit.timePasses(Duration.ofSeconds(1));
        assertThat(kit.runQuery(red(0)).items()).hasSize(1);
        assertThat(kit.machine().storedBytes()).isLessThan(2500);
    }

    @Test
    void anActorWithTheOldStateCanNeitherWriteNorSaveASnapshot() {
        kit.runCommand(append("ann", 1, 2, 1));
        erase("ann");

        assertThat(kit.runCommand(append("ann", 3, 3, 1)).stored()).isFalse();
        assertThat(List.of(2, 3, 4))
                .allMatch(number -> kit.runCommand(save(number, NEW_UPLOAD)).isEmpty());
        assertThat(kit.runQuery(new ReadEvents("ann", 2, 9)).isErased()).isTrue();

        assertThat(recovery().events().orElseThrow().newest()).isEqualTo(3);
        assertThat(kit.runCommand(append("ann", 4, 5, 1)).stored()).isTrue();
        assertThat(kit.runCommand(save(4, NEW_UPLOAD))).isPresent();
        assertThat(kit.runQuery(new ReadEvents("ann", 4, 9)).isErased()).isFalse();
        kit.timePasses(Duration.ofSeconds(1));
        assertThat(recovery().snapshot()).isPresent();
        assertThat(recovery().events().orElseThrow().items()).hasSize(1);
    }

    @Test
    void aSnapshotBeyondTheLastEventIsErasedToo() {
        kit.runCommand(save(7, NEW_UPLOAD));

        assertThat(erase("ann")).isEqualTo(Result.ERASED);

        assertThat(recovery().snapshot()).isEmpty();
    }

    private List<Entry> statesTaggedRed() {
        return kit.runQuery(new ReadIndex(Kind.STATES, Index.TAG, "red", 0, 1023, 0, Long.MAX_VALUE)).items().stream()
                .map(Stored::entry)
                .toList();
    }

    @Test
    void anErasedStateLosesItsTagAndAQueryByThatTagStillReportsTheDeletion() {
        List.of("ann", "bob", "cay").forEach(id -> kit.runCommand(new PutState(entry(id, 1, 1))));
        kit.runCommand(new PutState(Entry.deletion("bob", 2, 7)));
        kit.runCommand(new PutState(entry("dan", 1, 1)));

        List.of("ann", "bob", "ann").forEach(this::erase);
        kit.runCommand(new PutState(entry("eve", 1, 1)));

        assertThat(statesTaggedRed())
                .extracting(Entry::persistenceId, Entry::sequenceNr, Entry::tags)
                .containsExactly(
                        tuple("cay", 1L, List.of("red")),
                        tuple("bob", 2L, List.of(DIGEST_OF_RED)),
                        tuple("dan", 1L, List.of("red")),
                        tuple("ann", 2L, List.of(DIGEST_OF_RED)),
                        tuple("eve", 1L, List.of("red")));
    }

    @Test
    void aStateThatIsWrittenAfterItsErasureIsReportedOnce() {
        kit.runCommand(new PutState(entry("ann", 1, 1)));
        erase("ann");

        kit.runCommand(new PutState(entry("ann", 3, 1)));

        assertThat(statesTaggedRed()).extracting(Entry::sequenceNr).containsExactly(3L);
    }

    @Test
    void version2KeepsTheTagUntilTheErasureIsRepeatedInVersion3() {
        kit = MachineTestKit.of(JournalMachine::new, 2);
        kit.runCommand(new PutState(entry("ann", 1, 1)));

        erase("ann");

        assertThat(statesTaggedRed()).extracting(Entry::tags).containsExactly(List.of("red"));
        kit.upgrade();
        erase("ann");
        assertThat(statesTaggedRed()).extracting(Entry::tags).containsExactly(List.of(DIGEST_OF_RED));
    }

    @Test
    void aMisspeltIdCreatesNoEntity() {
        assertThat(erase("anne")).isEqualTo(Result.NOT_FOUND);

        assertThat(kit.runQuery(new ListIds(Optional.empty(), Optional.empty())).ids())
                .isEmpty();
    }
}
