package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.sim.disk.SimDisk;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The seal: an empty batch that records the last sync and is not synced itself. */
final class SealTest {

    /** The truncation may remove the header that recorded how far the log is synced. */
    @Test
    void afterATruncationWhatIsLeftIsKnownToBeSyncedAgain() throws Exception {
        SimDisk disk = new SimDisk();
        SegmentedLog log = TestFolder.open(disk).log();
        log.append(1, TestFolder.entries(1, 3, 1));
        log.sync();
        log.append(1, TestFolder.entries(4, 5, 1));
        log.sync();
        log.truncateFrom(2, 4);
        log.seal();
        disk.crashProcess();

        assertThat(TestFolder.open(disk).syncedThrough()).isEqualTo(3);
    }

    /** As above, for the removal of a torn tail. */
    @Test
    void afterATornTailWhatIsLeftIsKnownToBeSyncedAgain() throws Exception {
        SimDisk disk = new SimDisk();
        SegmentedLog log = TestFolder.open(disk).log();
        log.append(1, TestFolder.entries(1, 3, 1));
        log.sync();
        log.append(1, TestFolder.entries(4, 4, 1));
        disk.crashProcess();
        int tail = new String(disk.bytes(Segment.name(1)), StandardCharsets.ISO_8859_1).indexOf("4@1 of a command");
        disk.flip(Segment.name(1), tail, 0);
        Storage recovered = TestFolder.open(disk);
        assertThat(recovered.tornTail().orElseThrow().firstLost()).isEqualTo(4);
        recovered.close();

        assertThat(TestFolder.open(disk).syncedThrough()).isEqualTo(3);
    }

    /** A segment must not be lost because the seal before it was lost. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void whatFollowsASealInTheNextSegmentSurvivesAPowerCut(long seed) throws Exception {
        SimDisk disk = new SimDisk();
        SegmentedLog log = TestFolder.open(disk).log();
        log.append(1, TestFolder.entries(1, 40, 1));
        log.sync();
        log.seal();
        int before = log.segments().size();
        log.append(1, TestFolder.entries(41, 80, 1));
        log.sync();
        assertThat(log.segments().size()).isGreaterThan(before);

        disk.crashPower(new SplittableRandom(seed));

        assertThat(TestFolder.open(disk).log().last()).isEqualTo(new EntryId(80, 1));
    }

    /** A larger segment replaces one that has only a seal, so it must not be chained to that seal. */
    @Test
    void aBatchThatIsTooLargeForTheRoomBehindASealSurvives() throws Exception {
        SimDisk disk = new SimDisk();
        SegmentedLog log = TestFolder.open(disk).log();
        log.append(1, TestFolder.entries(1, 3, 1));
        log.sync();
        log.append(1, TestFolder.entries(4, 200, 1));
        assertThat(disk.bytes(Segment.name(4)).length).isGreaterThan(TestFolder.SEGMENT);
        disk.crashProcess();
        int first = new String(disk.bytes(Segment.name(4)), StandardCharsets.ISO_8859_1).indexOf("4@1 of a command");
        disk.flip(Segment.name(4), first, 0);
        log = TestFolder.open(disk).log();
        assertThat(log.last()).isEqualTo(new EntryId(3, 1));

        log.append(log.epoch(), TestFolder.entries(4, 200, 1));
        log.sync();
        disk.crashProcess();

        Storage again = TestFolder.open(disk);
        assertThat(again.log().last()).isEqualTo(new EntryId(200, 1));
        assertThat(again.tornTail()).isEmpty();
    }
}
