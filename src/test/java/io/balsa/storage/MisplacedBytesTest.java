package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.FileDamage;
import io.balsa.store.Pairs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Truncated files and misdirected writes, in a folder with snapshots and reused segments. */
final class MisplacedBytesTest {
    private static final int TRIES = 200;
    private static final int BATCH = 10;
    private static final int LAST = 400;
    private static final int TERM = 3;
    private static final HardState VOTE = new HardState(TERM, Optional.of(NodeId.of("node-2")), new TreeMap<>());

    private final SimDisk disk = new SimDisk();

    @BeforeEach
    void write() throws IOException {
        try (Storage storage = TestFolder.open(disk)) {
            storage.hardStateStore().save(VOTE);
            append(storage, 1, 300);
            publish(storage, 250);
            storage.log().compact(250, 0);
            while (storage.log().removeOneDropped()) {
                assertThat(TestFolder.logFiles(disk)).anyMatch(name -> name.endsWith(".old"));
            }
            append(storage, 301, LAST);
            publish(storage, 350);
            storage.log().seal();
            storage.log().sync();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TRUNCATED_FILE", "MISDIRECTED_WRITE"})
    void aFolderIsRefusedOrHasLostNothing(FileDamage how) throws IOException {
        SplittableRandom random = new SplittableRandom(58);
        List<String> names = disk.names().stream()
                .filter(name -> disk.bytes(name).length > 0)
                .toList();
        int refused = 0;
        for (int i = 0; i < TRIES; i++) {
            SimDisk damaged = disk.syncedCopy();
            refused += isRefusedElseWhole(damaged, how.apply(damaged, names, random)) ? 1 : 0;
        }
        assertThat(refused).isBetween(TRIES / 10, TRIES - TRIES / 10);
    }

    @Test
    void aSegmentThatIsCutOffWhileItIsOpenIsNamed() throws IOException {
        try (Storage storage = TestFolder.open(disk)) {
            String first = Segment.names(disk).get(0);
            disk.damage(first, bytes -> Arrays.copyOf(bytes, Segment.BODY + BatchHeader.SIZE + 20));

            assertThatThrownBy(() -> storage.log().read(storage.log().firstIndex(), LAST, 1 << 20))
                    .isInstanceOf(CorruptionException.class)
                    .hasMessageContaining(first);
        }
    }

    @Test
    void ofTwoDamagedSnapshotsTheOneThatWouldHelpIsNamed() throws IOException {
        try (Storage storage = TestFolder.open(disk)) {
            storage.log().compact(350, 0);
            while (storage.log().removeOneDropped()) {
                assertThat(storage.log().base().index()).isGreaterThan(250);
            }
        }
        List<String> snapshots = disk.names().stream()
                .filter(name -> name.endsWith(".snapshot"))
                .sorted()
                .toList();
        assertThat(snapshots).hasSize(2);
        snapshots.forEach(name -> disk.damage(name, bytes -> Arrays.copyOf(bytes, bytes.length / 2)));

        assertThatThrownBy(() -> TestFolder.open(disk))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining(snapshots.get(1));
    }

    /** The limit that {@code guarantees.md} names, and the reason why {@link FileDamage} spares the newest mark. */
    @ParameterizedTest
    @CsvSource({"1, true", "0, false"})
    void entriesThatAreLostTogetherWithTheirMarkLookLikeATornTailOrLikeNone(byte filling, boolean noticed)
            throws IOException {
        List<String> segments = Segment.names(disk);
        disk.damage(segments.get(segments.size() - 1), bytes -> {
            int secondBatch = Segment.BODY
                    + BatchHeader.SIZE
                    + BatchHeader.readAt(ByteBuffer.wrap(bytes), Segment.BODY).bytes();
            Arrays.fill(bytes, secondBatch, bytes.length, filling);
            return bytes;
        });

        try (Storage storage = TestFolder.open(disk)) {
            assertThat(storage.tornTail().isPresent()).isEqualTo(noticed);
            assertThat(storage.log().last().index()).isLessThan(LAST);
        }
    }

    private static boolean isRefusedElseWhole(SimDisk damaged, String what) throws IOException {
        Storage opened;
        try {
            opened = TestFolder.open(damaged);
        } catch (CorruptionException refused) {
            assertThat(what).contains(refused.file());
            return true;
        }
        try (opened) {
            assertWhole(opened, LAST, what);
            append(opened, LAST + 1, 2 * LAST);
        }
        try (Storage again = TestFolder.open(damaged)) {
            assertWhole(again, 2 * LAST, what);
        }
        return false;
    }

    private static void assertWhole(Storage storage, long last, String what) throws IOException {
        assertThat(storage.hardStateStore().current()).as(what).isEqualTo(VOTE);
        assertThat(storage.log().last()).as(what).isEqualTo(new EntryId(last, TERM));
        EntryId snapshot = storage.snapshot().orElseThrow().snapshot().last();
        assertThat(storage.snapshots().verified(snapshot)).as(what).isNotNull();
        for (long index = snapshot.index() + 1; index <= last; ) {
            Entries read = storage.log().read(index, last, 1 << 20);
            Entries written =
                    TestFolder.entries(index, read.last().index(), TERM).get(0);
            assertThat(read.toByteArray()).as(what).isEqualTo(written.toByteArray());
            index = read.last().index() + 1;
        }
    }

    private static void append(Storage storage, long from, long to) throws IOException {
        for (long first = from; first < to; first += BATCH) {
            storage.log().append(storage.log().epoch(), TestFolder.entries(first, first + BATCH - 1, TERM));
            storage.log().sync();
        }
    }

    private static void publish(Storage storage, long index) throws IOException {
        SnapshotStore store = storage.snapshots();
        byte[] state = Pairs.noise(new Random(index), 3000);
        store.finish(
                store.begin(
                        SnapshotStoreTest.snapshot(index, TERM), out -> out.write(1), out -> out.write(state), false),
                List.of());
        store.publish(new EntryId(index, TERM), 2);
    }
}
