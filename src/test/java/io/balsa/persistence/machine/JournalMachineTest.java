package io.balsa.persistence.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Append;
import io.balsa.persistence.machine.HistoryRequests.AppendAll;
import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Deleted;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.PutState;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.ReadHighest;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Write;
import io.balsa.persistence.machine.HistoryRequests.Written;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.Inspection.ListIds;
import io.balsa.persistence.machine.Inspection.ShowEvents;
import io.balsa.persistence.machine.Inspection.ShowSnapshots;
import io.balsa.persistence.machine.Inspection.SnapshotList;
import io.balsa.persistence.machine.SnapshotRequests.AbortUpload;
import io.balsa.persistence.machine.SnapshotRequests.AddPart;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import io.balsa.persistence.machine.SnapshotRequests.DeleteSnapshots;
import io.balsa.persistence.machine.SnapshotRequests.FindSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import io.balsa.persistence.machine.SnapshotRequests.Recover;
import io.balsa.persistence.machine.SnapshotRequests.SaveSnapshot;
import io.balsa.testkit.MachineTestKit;
import io.balsa.typed.Command;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JournalMachineTest {
    private static final long END = Long.MAX_VALUE;
    private static final Criteria ALL = new Criteria("ann", 0, END, 0, END);

    private final MachineTestKit<JournalMachine> kit = MachineTestKit.of(JournalMachine::new);

    static Entry entry(String id, long number, int bytes) {
        Payload value = new Payload(20, "m", "x".repeat(bytes).getBytes(UTF_8));
        return new Entry(id, number, 7, "w", "", List.of("red"), Optional.of(value), Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void onlyNewEventsAndSnapshotsNeedNoPurge(int version) {
        JournalMachine machine = new JournalMachine();
        IntStream.rangeClosed(2, version).forEach(machine::upgrade);
        AddPart part = new AddPart(SnapshotRequests.NEW_UPLOAD, new byte[1]);
        SaveSnapshot snapshot = new SaveSnapshot(new Header("ann", 2, 2, 20, "", Optional.empty()), part);
        List<Command<?>> commands = List.of(
                new AppendAll(0, List.of(new Write(0, append("ann", 1, 2, 1).events()))),
                part,
                snapshot,
                snapshot,
                new DeleteEvents("ann", 1),
                new Erase("ann"));

        assertThat(LongStream.rangeClosed(1, commands.size()).filter(index -> {
                    machine.applyInTest(commands.get((int) index - 1), new Origin(index, 0, 0));
                    return machine.hasDeletedAt(index);
                }))
                .containsExactly(4L, 5L, 6L);
    }

    static Append append(String id, long first, long last, int bytes) {
        return new Append(
                0,
                LongStream.rangeClosed(first, last)
                        .mapToObj(number -> entry(id, number, bytes))
                        .toList());
    }

    static SaveSnapshot save(long number, long upload) {
        return new SaveSnapshot(
                new Header("ann", number, number, 20, "", Optional.empty()), new AddPart(upload, new byte[100]));
    }

    static ReadIndex red(long after) {
        return new ReadIndex(Kind.EVENTS, Index.TAG, "red", 0, 1023, after, END);
    }

    private long storedBytes() {
        return kit.machine().storedBytes();
    }

    @Test
    void aWriteMustBeginAboveTheHighestNumber() {
        kit.runCommand(append("ann", 1, 2, 1));

        assertThat(kit.runCommand(append("ann", 2, 3, 1))).isEqualTo(new Written(false, 2));
        assertThat(kit.runCommand(append("ann", 4, 4, 1))).isEqualTo(new Written(true, 2));
        assertThat(kit.runQuery(red(0)).items())
                .extracting(stored -> stored.entry().sequenceNr())
                .containsExactly(1L, 2L, 4L);
    }

    @Test
    void theWritesOfOneCommandSucceedOrFailSeparatelyAndNoneOverlooksAnEvent() {
        kit.runCommand(append("ann", 1, 1, 1));
        Write afterARejection = new Write(0, List.of(entry("ann", 2, 1)));

        List<Written> replies =
                kit.runCommand(new AppendAll(0, List.of(afterARejection, new Write(0, List.of(entry("bob", 2, 1))))));

        assertThat(replies).containsExactly(new Written(false, 1), new Written(true, 0));
        assertThat(kit.runQuery(red(0)).items()).hasSize(2);
        assertThatThrownBy(() -> new AppendAll(0, List.of(afterARejection, afterARejection)))
                .hasMessageContaining("one write of an entity");
    }

    @Test
    void noOffsetOfAnotherJournalIsOrBecomesOneOfThis() {
        MachineTestKit<JournalMachine> other = MachineTestKit.of(JournalMachine::new);
        other.runCommand(append("bob", 1, 20, 1));

        kit.runCommand(append("ann", 1, 30, 1));

        assertThat(List.of(20L, other.runQuery(red(0)).newest()))
                .map(offset -> kit.runQuery(red(offset)))
                .allMatch(page -> page.items().isEmpty() && page.reached() > page.newest());
    }

    @Test
    void anOffsetAboveTheBaseOrOfASplitEventIsForeignWhateverTheNewestIs() {
        kit.runCommand(append("ann", 1, 1, 1));
        long own = kit.runQuery(red(0)).newest();

        assertThat(List.of(own + (1L << 41), -own))
                .map(offset -> kit.runQuery(red(offset)))
                .allMatch(page -> page.reached() > page.newest() && page.newest() <= 0);
    }

    @Test
    void anEventWhoseIndexWouldDwarfItIsRefused() {
        List<String> tags = LongStream.range(0, 1000).mapToObj(Long::toString).toList();
        Entry event = entry("x".repeat(60_000), 1, 1).with(1, tags);

        assertThat(kit.runCommand(new Append(0, List.of(event))).stored()).isFalse();
        assertThatThrownBy(event::withFittingTexts).hasMessageContaining("use fewer tags");
    }

    @Test
    void anEventThatFillsAnAnswerDoesNotComeWithASnapshot() {
        kit.runCommand(append("ann", 1, 1, 300_000));

        assertThat(kit.runQuery(new Recover(ALL)).events()).isEmpty();
    }

    @Test
    void aWriterOfAnotherGenerationMayLeaveNoGap() {
        assertThat(kit.runCommand(new Append(5, List.of(entry("ann", 2, 1)))).stored())
                .isFalse();
        assertThat(kit.runCommand(new Append(5, List.of(entry("ann", 1, 1)))).stored())
                .isTrue();
    }

    @Test
    void aDeletionGoesInStepsFreesAllOfItsEventsAndKeepsTheHighestNumber() {
        kit.runCommand(append("ann", 1, 1, 1));
        kit.runCommand(new DeleteEvents("ann", END));
        long withoutEvents = storedBytes();
        kit.runCommand(append("ann", 2, 1500, 1));

        assertThat(kit.runCommand(new DeleteEvents("ann", END))).isEqualTo(new Deleted(false, 1500));
        assertThat(kit.runCommand(new DeleteEvents("ann", 1500))).isEqualTo(new Deleted(true, 1500));

        assertThat(storedBytes()).isEqualTo(withoutEvents);
        assertThat(kit.runQuery(new ReadHighest("ann")).sequenceNr()).isEqualTo(1500);
        assertThat(kit.runCommand(append("ann", 1500, 1500, 1)).stored()).isFalse();
    }

    @Test
    void aPageIsLimitedInBytesAndInRowsThatItPassesOver() {
        kit.runCommand(append("A|1", 1, 3, 200_000));
        kit.runCommand(append("A|1", 4, 1500, 1));
        int other = (entry("A|1", 1, 1).slice() + 1) % Entry.SLICES;

        Entries large = kit.runQuery(new ReadEntity(Kind.EVENTS, "A|1", 0, END));
        Entries sparse = kit.runQuery(new ReadIndex(Kind.EVENTS, Index.ENTITY_TYPE, "A", other, other, 0, END));

        assertThat(large.items()).hasSize(1);
        assertThat(large.reached()).isEqualTo(1);
        long base = large.items().getFirst().offset() - 1;
        assertThat(sparse).isEqualTo(new Entries(List.of(), base + 1000, base + 1500));
    }

    @Test
    void aQueryWaitsOnlyForItsOwnEvents() {
        kit.runCommand(append("ann", 1, 1, 1));
        ReadEntity ofAnn = new ReadEntity(Kind.EVENTS, "ann", 1, END);
        kit.runCommand(new PutState(entry("ann", 1, 1)));
        ReadIndex ofRed = red(kit.runQuery(red(0)).newest());
        assertThat(List.of(ofAnn, new ReadEvents("ann", 1, END), ofRed)).noneMatch(kit::isReady);

        kit.runCommand(append("bob", 1, 1, 1));

        assertThat(kit.isReady(ofRed)).isTrue();
        assertThat(kit.isReady(ofAnn)).isFalse();
    }

    @Test
    void aStateTakesNoMoreRoomWithEachRevision() {
        kit.runCommand(new PutState(entry("ann", 1, 100)));
        long ofOne = storedBytes();

        kit.runCommand(new PutState(entry("ann", 2, 100)));

        assertThat(storedBytes()).isEqualTo(ofOne);
    }

    private long upload(int parts) {
        long upload = SnapshotRequests.NEW_UPLOAD;
        for (int part = 0; part < parts; part++) {
            upload = kit.runCommand(new AddPart(upload, new byte[10_000])).orElseThrow();
        }
        return upload;
    }

    @Test
    void anAbandonedSnapshotIsNeverVisibleAndFreesItsParts() {
        long upload = upload(20);
        assertThat(kit.runQuery(new FindSnapshot(ALL))).isEmpty();

        kit.timePasses(Duration.ofMinutes(11));

        assertThat(storedBytes()).isLessThan(1000);
        assertThat(kit.runCommand(save(1, upload))).isEmpty();
        assertThat(kit.runQuery(new FindSnapshot(ALL))).isEmpty();
    }

    @Test
    void anAbortFreesAnUploadButNoSavedSnapshot() {
        long saved = kit.runCommand(save(1, upload(2))).orElseThrow();
        long withSaved = storedBytes();

        kit.runCommand(new AbortUpload(upload(20)));
        kit.runCommand(new AbortUpload(saved));
        kit.timePasses(Duration.ofSeconds(1));

        assertThat(storedBytes()).isEqualTo(withSaved);
    }

    @Test
    void aSnapshotKeepsItsPartsUntilItIsReplaced() {
        kit.runCommand(save(1, upload(20)));
        kit.timePasses(Duration.ofHours(1));
        assertThat(storedBytes()).isGreaterThan(200_000);

        kit.runCommand(save(1, SnapshotRequests.NEW_UPLOAD));
        kit.timePasses(Duration.ofSeconds(1));

        assertThat(storedBytes()).isLessThan(1000);
    }

    @Test
    void manySnapshotsAreDeletedInSteps() {
        LongStream.rangeClosed(1, 40).forEach(number -> kit.runCommand(save(number, SnapshotRequests.NEW_UPLOAD)));

        Optional<Criteria> rest = Optional.of(new Criteria("ann", 0, END, 2, END));
        int steps = 0;
        for (; rest.isPresent(); steps++) {
            rest = kit.runCommand(new DeleteSnapshots(rest.get()));
        }

        assertThat(steps).isEqualTo(3);
        assertThat(kit.runQuery(new FindSnapshot(ALL))
                        .map(found -> found.saved().header().sequenceNr()))
                .contains(1L);
    }

    @Test
    void anOperatorPagesThroughIdsAndEvents() {
        LongStream.range(10, 70).forEach(id -> kit.runCommand(append("id-" + id, 1, 60, 2)));

        assertThat(kit.runQuery(new ListIds(Optional.empty(), Optional.empty())).more())
                .isTrue();
        assertThat(kit.runQuery(new ListIds(Optional.of("id-68"), Optional.empty())))
                .isEqualTo(new Inspection.IdList(List.of(new Inspection.Id("id-69", 60)), false));
        assertThat(kit.runQuery(new ShowEvents("id-10", Optional.empty(), Optional.empty()))
                        .more())
                .isTrue();
        assertThat(kit.runQuery(new ShowEvents("id-10", Optional.of(59L), Optional.empty()))
                        .events())
                .extracting(event -> event.value().orElseThrow().data())
                .containsExactly("xx");
    }

    @Test
    void anOperatorPagesThroughSnapshots() {
        LongStream.rangeClosed(1, 60).forEach(number -> kit.runCommand(save(number, SnapshotRequests.NEW_UPLOAD)));
        kit.runCommand(save(61, upload(2)));

        SnapshotList first = kit.runQuery(new ShowSnapshots("ann", Optional.empty()));
        SnapshotList rest = kit.runQuery(new ShowSnapshots("ann", Optional.of(12L)));

        assertThat(first.snapshots().getFirst().value().size()).isEqualTo(20_100);
        assertThat(first.snapshots().getLast().sequenceNr()).isEqualTo(12);
        assertThat(List.of(first.more(), rest.more())).containsExactly(true, false);
        assertThat(rest.snapshots()).hasSize(11);
    }

    /** Logs and tables have these bytes, so they must never change. */
    @Test
    void theFormatIsFixed() {
        byte[] command = kit.machine().encode(append("ann", 1, 1, 2));

        assertThat(HexFormat.of().formatHex(command))
                .isEqualTo(HexFormat.of().formatHex("Append ".getBytes(UTF_8)) + "01" + "0000000000000000" + "00000001"
                        + "0003616e6e" + "0000000000000001" + "0000000000000007" + "000177" + "0000"
                        + "000000010003726564" + "01" + "00000014" + "00016d" + "000000027878" + "00");
    }

    /** A zero is read from one byte, but written as two. */
    @Test
    void aTextThatCouldNotBeWrittenAgainIsRefused() {
        JournalMachine machine = new JournalMachine();
        byte[] command = machine.encode(append("q".repeat(40_000), 1, 1, 2));
        for (int at = 0; at < command.length; at++) {
            command[at] = command[at] == 'q' ? 0 : command[at];
        }

        assertThat((char) machine.apply(1, command)[0]).isEqualTo('-');
    }

    @Test
    void aDamagedCommandIsRefusedAndNeverThrows() {
        JournalMachine machine = new JournalMachine();
        byte[] whole = machine.encode(append("ann", 1, 2, 2));
        for (int length = 0; length < whole.length; length++) {
            assertThat((char) machine.apply(1, Arrays.copyOf(whole, length))[0]).isEqualTo('-');
            byte[] changed = whole.clone();
            changed[length] = (byte) 0x80;
            assertThat(new JournalMachine().apply(1, changed)).isNotEmpty();
        }
        assertThat(machine.storedBytes()).isZero();
        assertThatThrownBy(() -> new Append(0, List.of(entry("ann", 2, 1), entry("ann", 2, 1))))
                .hasMessageContaining("must rise");
    }
}
