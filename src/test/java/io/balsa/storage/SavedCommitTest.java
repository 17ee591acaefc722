package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.TermRanges;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.TailDamage;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder whose log lacks the committed entry in the file {@code history} has lost synced data. */
final class SavedCommitTest {
    private static final String SEGMENT = Segment.name(1);
    private static final EntryId COMMITTED = new EntryId(20, 1);

    private final SimDisk disk = new SimDisk();

    /** Where the batch with the entries 11 to 20 begins. */
    private int secondBatch;

    private Storage write(int formatLevel, EntryId committed) throws IOException {
        Storage storage = TestFolder.open(disk);
        storage.recordFormatLevel(formatLevel);
        storage.log().append(1, TestFolder.entries(1, 10, 1));
        storage.log().sync();
        secondBatch = Segment.BODY
                + BatchHeader.SIZE
                + TestFolder.entries(1, 10, 1).get(0).bytes();
        storage.log().append(1, TestFolder.entries(11, 20, 1));
        storage.log().sync();
        storage.log().seal();
        storage.log().prepareSpare();
        storage.historyStore().saveCommitted(committed);
        return storage;
    }

    private void crashAndZeroFrom(int position) {
        disk.crashProcess();
        disk.damage(SEGMENT, bytes -> Arrays.copyOf(Arrays.copyOf(bytes, position), bytes.length));
    }

    /** The log then looks like a shorter one, or like one with a torn tail. */
    @ParameterizedTest
    @ValueSource(ints = {0, 20, 200})
    void aZeroedTailIsRefusedAtEveryStartAndStaysAsItIs(int bytesLeftOfTheBatch) throws IOException {
        write(FormatLevel.NEWEST, COMMITTED);
        crashAndZeroFrom(secondBatch + bytesLeftOfTheBatch);
        Map<String, String> before = TailDamage.contentsOf(disk);

        assertRefused("lacks entry (20@1), which the file history records", "backup.md#a-damaged-disk");

        assertThat(TailDamage.contentsOf(disk)).isEqualTo(before);
    }

    @Test
    void aClusterAtTheFirstFormatLevelIsProtectedToo() throws IOException {
        write(FormatLevel.FIRST, COMMITTED);
        crashAndZeroFrom(secondBatch);

        assertRefused("the log ends at (10@1)");
    }

    @Test
    void damageAboveTheCommittedEntryIsATornTail() throws IOException {
        write(FormatLevel.NEWEST, new EntryId(11, 1));
        crashAndZeroFrom(secondBatch
                + BatchHeader.SIZE
                + TestFolder.entries(11, 11, 1).get(0).bytes());

        assertThat(TestFolder.open(disk).tornTail().map(Storage.TornTail::firstLost))
                .contains(12L);
    }

    /** The server crashes before it has reset its log, which ends before the snapshot or conflicts with it. */
    @ParameterizedTest
    @ValueSource(longs = {15, 50})
    void aReceivedSnapshotStandsInForTheLogUnlessItVanishes(long index) throws IOException {
        EntryId received = new EntryId(index, 2);
        Storage storage = write(FormatLevel.NEWEST, new EntryId(10, 1));
        TestFolder.publish(storage, index, 2);
        storage.historyStore().saveCommitted(received);
        disk.crashProcess();
        assertThat(TestFolder.open(disk.syncedCopy()).log().last()).isEqualTo(received);

        disk.remove(SnapshotFile.name(received));

        assertRefused("lacks entry " + received);
    }

    @Test
    void aFolderThatHasLostAllButItsHistoryIsNotTakenForANewOne() throws IOException {
        write(FormatLevel.NEWEST, COMMITTED);
        disk.crashProcess();
        disk.names().stream().filter(name -> !name.equals(HistoryStore.FILE)).forEach(disk::remove);

        assertThatThrownBy(() -> TestFolder.open(disk))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("records committed entries");
    }

    @Test
    void aForcedRecoveryGoesOnFromWhatIsLeft() throws IOException {
        write(FormatLevel.NEWEST, COMMITTED);
        crashAndZeroFrom(secondBatch);

        ForcedConfiguration.recover(
                disk, TestFolder.OPTIONS, Configuration.of(Map.of(TestFolder.OPTIONS.nodeId(), "a1")));

        Storage recovered = TestFolder.open(disk);
        assertThat(recovered.log().last().index()).isEqualTo(11);
        assertThat(recovered.historyStore().current().committed()).isEqualTo(new EntryId(10, 1));
    }

    @Test
    void aShorterLogThatAnOldVersionHasTakenFromALaterLeaderIsNoLoss() {
        TermRanges later = new TermRanges(new EntryId(15, 2));

        assertThat(new SavedCommit(COMMITTED, true).lossIn(later)).isEmpty();
        assertThat(new SavedCommit(COMMITTED, false).lossIn(later)).isPresent();
        assertThat(new SavedCommit(COMMITTED, true).lossIn(new TermRanges(new EntryId(15, 1))))
                .isPresent();
    }

    private void assertRefused(String... words) {
        assertThatThrownBy(() -> FolderCheck.of(disk)).isInstanceOf(CorruptionException.class);
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> TestFolder.open(disk))
                    .isInstanceOf(CorruptionException.class)
                    .hasMessageContainingAll(words);
        }
    }
}
