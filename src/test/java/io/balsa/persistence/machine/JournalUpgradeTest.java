package io.balsa.persistence.machine;

import static io.balsa.persistence.machine.JournalMachineTest.append;
import static io.balsa.persistence.machine.JournalMachineTest.entry;
import static io.balsa.persistence.machine.JournalMachineTest.red;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.PutState;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.ReadIds;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.testkit.MachineTestKit;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Version 2 with the events that version 1 has stored. */
final class JournalUpgradeTest {
    private static final long END = Long.MAX_VALUE;

    private final MachineTestKit<JournalMachine> kit = MachineTestKit.of(JournalMachine::new, 1);

    @BeforeEach
    void writeInBothVersions() {
        kit.runCommand(append("ann", 1, 3, 1));
        kit.runCommand(new PutState(entry("ann", 1, 1)));
        kit.upgrade();
        kit.runCommand(append("ann", 4, 5, 1));
        kit.runCommand(append("bob", 1, 1, 1));
    }

    private List<Long> recovered() {
        return kit.runQuery(new ReadEvents("ann", 0, END)).items().stream()
                .map(row -> EventRow.of(row).stored().entry().sequenceNr())
                .toList();
    }

    private List<String> redAfter(long offset) {
        return kit.runQuery(red(offset)).items().stream()
                .map(stored -> stored.entry().persistenceId() + stored.entry().sequenceNr())
                .toList();
    }

    @Test
    void oldEventsKeepTheirOffsetsAndNewOnesFollow() {
        assertThat(kit.runQuery(red(0)).items()).extracting(Stored::offset).startsWith(1L, 2L, 3L);
        assertThat(redAfter(2)).containsExactly("ann3", "ann4", "ann5", "bob1");
        assertThat(redAfter(3)).containsExactly("ann4", "ann5", "bob1");
        assertThat(recovered()).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(kit.runQuery(new ReadIds(0, END)).items()).containsExactly("ann", "bob");
        assertThat(kit.runCommand(new PutState(entry("ann", 2, 1))).stored()).isTrue();
    }

    @Test
    void anOffsetThatVersion1HasNotReachedStaysForeign() {
        Entries page = kit.runQuery(red(4));

        assertThat(page.items()).isEmpty();
        assertThat(page.reached()).isGreaterThan(page.newest());
    }

    @Test
    void aDeletionCoversBothLayouts() {
        kit.runCommand(new DeleteEvents("ann", 4));

        assertThat(recovered()).containsExactly(5L);
        assertThat(redAfter(0)).containsExactly("ann5", "bob1");
    }
}
