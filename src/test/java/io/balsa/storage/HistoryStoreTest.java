package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.History;
import io.balsa.model.Lineage;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file {@code history}. */
final class HistoryStoreTest {
    private static final EntryId FIRST = new EntryId(1, 3);
    private static final History HISTORY = History.founded(5).recovered(-7);
    private static final Lineage FOLLOWED = new Lineage(List.of(new Lineage.Term(3, 1, 9)));
    private static final Lineage STALE = new Lineage(List.of(new Lineage.Term(2, 1, 11)));

    /** The content above at format level 5, after the header. It must never change. */
    private static final String BYTES = "fffffffffffffff9" + "0401" + "01" + "0000000000000005"
            + "01" + "000000000000000300000000000000010000000000000009"
            + "01" + "00000000000000020000000000000001000000000000000b"
            + "00000000000000010000000000000003";

    private final SimDisk disk = new SimDisk();

    @Test
    void whatWasSavedIsThereAfterARestart() throws IOException {
        save(FIRST);

        assertThat(reopened()).isEqualTo(new HistoryStore.Content(HISTORY, FOLLOWED, STALE, FIRST));
        assertThat(HexFormat.of().formatHex(disk.content(HistoryStore.FILE).array()))
                .startsWith("48495354")
                .endsWith("00000001" + BYTES);
    }

    @Test
    void theLargestContentFits() {
        Lineage longest = new Lineage(LongStream.rangeClosed(1, 200)
                .mapToObj(term -> new Lineage.Term(term, term, term))
                .toList());
        History often = new History(
                1,
                History.Origin.RECOVERED,
                true,
                LongStream.range(0, 100).boxed().toList());
        try (Storage storage = open()) {
            storage.historyStore().save(often, longest, longest);
        }

        assertThat(reopened()).isEqualTo(new HistoryStore.Content(often, longest, longest, EntryId.NONE));
        assertThat(longest.terms()).hasSize(Lineage.MAX_TERMS).endsWith(new Lineage.Term(200, 200, 200));
    }

    @Test
    void aCommittedEntryThatAnOlderVersionHasReplacedIsForgotten() {
        save(new EntryId(1, 2));

        assertThat(reopened().committed()).isEqualTo(EntryId.NONE);
    }

    @Test
    void aFolderOfAnOlderVersionGetsTheFile() throws IOException {
        save(FIRST);
        disk.delete(HistoryStore.FILE);

        assertThat(reopened().history()).isEqualTo(History.NONE);
    }

    @Test
    void fromFormatLevelFiveOnTheFileMustBeThere() throws IOException {
        try (Storage storage = open()) {
            storage.recordFormatLevel(Levels.FIFTH);
        }
        disk.delete(HistoryStore.FILE);

        assertThatThrownBy(this::open).isInstanceOf(CorruptionException.class).hasMessageContaining("history");
    }

    @Test
    void everyFlippedByteIsNoticed() throws IOException {
        save(FIRST);
        byte[] sound = disk.content(HistoryStore.FILE).array();
        for (int at = 0; at < sound.length; at++) {
            byte[] damaged = sound.clone();
            damaged[at] ^= 1;
            disk.replace(HistoryStore.FILE, ByteBuffer.wrap(damaged));

            assertThatThrownBy(this::open).as("byte %s", at).isInstanceOf(CorruptionException.class);
        }
    }

    @Test
    void fromTheFloorOnACommitTakesOneSyncAndSurvivesAPowerCut() throws IOException {
        Storage storage = withEntries(FormatLevel.FLOOR);
        int before = syncs();

        LongStream.rangeClosed(1, 3).forEach(index -> storage.historyStore().saveCommitted(new EntryId(index, 3)));

        assertThat(syncs() - before).isEqualTo(3);
        disk.crashPower(new SplittableRandom(1));
        assertThat(reopened()).isEqualTo(new HistoryStore.Content(HISTORY, FOLLOWED, STALE, new EntryId(3, 3)));
        assertThat(HexFormat.of().formatHex(disk.bytes(HistoryStore.FILE)))
                .hasSize(2 * 16_384)
                .matches("48495354.{16376}00000000000000030000000000000003.{8}0{8152}"
                        + "00000000000000020000000000000003.{8}0+");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aTornSlotLeavesTheCommitBefore(int commits) throws IOException {
        try (Storage storage = withEntries(FormatLevel.FLOOR)) {
            LongStream.rangeClosed(1, commits)
                    .forEach(index -> storage.historyStore().saveCommitted(new EntryId(index, 3)));
        }
        disk.flip(HistoryStore.FILE, CommitSlots.BEGIN + 6, 0);

        assertThat(reopened().committed()).isEqualTo(commits == 1 ? EntryId.NONE : new EntryId(2, 3));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void theLossOfBothSlotsIsDamage(int commits) throws IOException {
        try (Storage storage = withEntries(FormatLevel.FLOOR)) {
            LongStream.rangeClosed(1, commits)
                    .forEach(index -> storage.historyStore().saveCommitted(new EntryId(index, 3)));
        }
        try (Disk.File file = disk.open(HistoryStore.FILE)) {
            file.write(ByteBuffer.allocate(CommitSlots.END - CommitSlots.BEGIN), CommitSlots.BEGIN);
        }

        assertThatThrownBy(this::open).isInstanceOf(CorruptionException.class).hasMessageContaining("both copies");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDiskWithoutRoomForTheSlotsStillSaves(boolean copiesOnWrite) throws IOException {
        try (Storage storage = withEntries(FormatLevel.FLOOR)) {
            disk.copyOnWrite(copiesOnWrite);
            disk.full(true);

            storage.historyStore().saveCommitted(new EntryId(2, 3));
            storage.historyStore().save(HISTORY, FOLLOWED, Lineage.NONE);
        }
        disk.full(false);

        assertThat(reopened()).isEqualTo(new HistoryStore.Content(HISTORY, FOLLOWED, Lineage.NONE, new EntryId(2, 3)));
    }

    @Test
    void belowTheFloorTheFileStaysReadableForOlderVersions() throws IOException {
        try (Storage storage = withEntries(Levels.FIFTH)) {
            storage.historyStore().saveCommitted(FIRST);
        }

        assertThat(HexFormat.of().formatHex(disk.bytes(HistoryStore.FILE))).endsWith("00000001" + BYTES);
    }

    private int syncs() {
        return disk.count(SimDisk.Operation.FORCE) + disk.count(SimDisk.Operation.FORCE_DIR);
    }

    private Storage withEntries(int formatLevel) throws IOException {
        Storage storage = open();
        storage.recordFormatLevel(formatLevel);
        List<LogEntry> entries = LongStream.rangeClosed(1, 3)
                .mapToObj(index -> new LogEntry(new EntryId(index, 3), 0, new Payload.NoOp()))
                .toList();
        storage.log().append(storage.log().epoch(), List.of(Entries.of(entries)));
        storage.log().sync();
        storage.historyStore().save(HISTORY, FOLLOWED, STALE);
        return storage;
    }

    private void save(EntryId committed) {
        try (Storage storage = open()) {
            storage.log()
                    .append(storage.log().epoch(), List.of(Entries.of(new LogEntry(FIRST, 0, new Payload.NoOp()))));
            storage.log().sync();
            storage.historyStore().saveCommitted(committed);
            storage.historyStore().save(HISTORY, FOLLOWED, STALE);
        } catch (StorageFullException e) {
            throw new AssertionError(e);
        }
    }

    private HistoryStore.Content reopened() {
        try (Storage storage = open()) {
            return storage.historyStore().current();
        }
    }

    private Storage open() {
        return Storage.open(disk, TestFolder.OPTIONS);
    }
}
