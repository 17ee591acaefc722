package io.balsa.persistence.machine;

import static io.balsa.persistence.machine.JournalMachineTest.append;
import static io.balsa.persistence.machine.JournalMachineTest.entry;
import static io.balsa.persistence.machine.JournalMachineTest.red;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.PutState;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.HistoryRequests.Written;
import io.balsa.persistence.machine.ImportRequests.BeginCopy;
import io.balsa.persistence.machine.ImportRequests.BeginImport;
import io.balsa.persistence.machine.ImportRequests.CopyEntries;
import io.balsa.persistence.machine.ImportRequests.DiscardImport;
import io.balsa.persistence.machine.ImportRequests.EndCopy;
import io.balsa.persistence.machine.ImportRequests.EndImport;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.Inspection.Result;
import io.balsa.testkit.MachineTestKit;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ImportsTest {
    private final MachineTestKit<JournalMachine> kit = MachineTestKit.of(JournalMachine::new);

    private boolean copy(Kind kind, String id, long number, long offset) {
        kit.runCommand(new BeginCopy(id));
        return kit.runCommand(new CopyEntries(kind, List.of(new Stored(offset, entry(id, number, 1))), ""));
    }

    @Test
    void theFirstImportKeepsOffsetsInAnyOrderOfArrival() {
        kit.runCommand(new BeginImport());
        for (Kind kind : Kind.values()) {
            copy(kind, "ann", 4, 9);
            copy(kind, "bob", 1, 5);
        }
        copy(Kind.EVENTS, "bob", 2, 11);

        assertThat(kit.runCommand(new EndImport(2))).contains(11L);

        assertThat(kit.runQuery(red(5)).items()).extracting(Stored::offset).containsExactly(9L, 11L);
        assertThat(kit.runQuery(new ReadIndex(Kind.STATES, Index.TAG, "red", 0, 1023, 0, 99))
                        .items())
                .extracting(Stored::offset)
                .containsExactly(5L, 9L);
        assertThat(kit.runCommand(new PutState(entry("ann", 5, 1))).stored()).isTrue();
    }

    @Test
    void theJournalIsClosedUntilItsFirstImportHasAccountedForAllEntities() {
        kit.runCommand(new BeginImport());
        copy(Kind.EVENTS, "ann", 1, 1);

        assertThat(kit.runCommand(new EndImport(0))).isEmpty();

        assertThat(kit.runCommand(append("bob", 1, 1, 1))).isEqualTo(Written.CLOSED);
        assertThat(kit.runCommand(new PutState(entry("bob", 1, 1)))).isEqualTo(Written.CLOSED);
        assertThat(kit.runCommand(new Erase("ann")).result()).isEqualTo(Result.IMPORT_IS_UNFINISHED);
        assertThatThrownBy(() -> kit.runQuery(red(0))).hasMessageContaining("unfinished");
        assertThatThrownBy(() -> kit.runQuery(new ReadEvents("bob", 0, 9))).hasMessageContaining("unfinished");
    }

    @Test
    void anyOffsetOfTheOldJournalContinuesAtItsEndWhileThatIsValid() {
        kit.runCommand(new BeginImport());
        copy(Kind.EVENTS, "ann", 1, 5);
        kit.runCommand(new BeginCopy(ImportRequests.OLD_OFFSETS));
        kit.runCommand(new EndCopy(ImportRequests.OLD_OFFSETS, ImportRequests.VALID));
        kit.runCommand(new EndImport(2));

        assertThat(kit.runQuery(red(9))).isEqualTo(new Entries(List.of(), 5, 5));
        kit.runCommand(append("bob", 1, 1, 1));
        assertThat(kit.runQuery(red(9)).items())
                .extracting(stored -> stored.entry().persistenceId())
                .containsExactly("bob");
        assertThat(kit.runQuery(red(Offsets.LOWEST_BASE))).matches(page -> page.reached() > page.newest());

        kit.runCommand(new EndCopy(ImportRequests.OLD_OFFSETS, ""));

        assertThat(kit.runQuery(red(9))).matches(page -> page.reached() > page.newest());
    }

    @Test
    void noTwoEntriesKeepOneOffset() {
        kit.runCommand(new BeginImport());

        for (Kind kind : Kind.values()) {
            copy(kind, "ann", 1, 5);
            assertThat(copy(kind, "bob", 1, 5)).isFalse();
        }
        copy(Kind.EVENTS, "ann", 2, 6);
        assertThat(copy(Kind.EVENTS, "bob", 1, 6)).isFalse();
    }

    @Test
    void anUnfinishedFirstImportIsDiscardedInStepsButNoOtherJournal() {
        kit.runCommand(new DiscardImport());
        long empty = kit.machine().storedBytes();
        kit.runCommand(new BeginImport());
        LongStream.rangeClosed(1, 500).forEach(number -> copy(Kind.EVENTS, "ann", number, number));

        assertThat(kit.runCommand(new DiscardImport())).isFalse();
        assertThat(copy(Kind.EVENTS, "bob", 1, 900)).isFalse();
        assertThat(kit.runCommand(new EndImport(-1))).isEmpty();
        assertThat(kit.runCommand(new DeleteEvents("ann", 9)).through()).isZero();
        assertThat(kit.runCommand(new DiscardImport())).isTrue();

        assertThat(kit.machine().storedBytes()).isEqualTo(empty);
        kit.runCommand(append("ann", 1, 1, 1));
        kit.runCommand(new DiscardImport());
        assertThat(kit.runQuery(red(0)).items()).hasSize(1);
    }

    @Test
    void aLaterImportLeavesTheJournalOpenAndItsEventsFollowTheOthers() {
        kit.runCommand(append("ann", 1, 1, 1));

        assertThat(kit.runCommand(new BeginImport())).isFalse();
        copy(Kind.EVENTS, "bob", 1, 1);

        assertThat(kit.runQuery(red(0)).items())
                .extracting(stored -> stored.entry().persistenceId())
                .containsExactly("ann", "bob");
    }

    @Test
    void noCopyJoinsAnotherHistoryOrAnErasedOne() {
        kit.runCommand(append("own", 1, 1, 1));
        copy(Kind.EVENTS, "written", 1, 0);
        kit.runCommand(append("written", 2, 2, 1));
        copy(Kind.EVENTS, "erased", 1, 0);
        kit.runCommand(new Erase("erased"));

        assertThat(List.of("own", "written", "erased"))
                .allMatch(id -> kit.runCommand(new BeginCopy(id)).isEmpty())
                .noneMatch(id -> copy(Kind.EVENTS, id, 5, 0));
    }
}
