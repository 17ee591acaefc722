package io.balsa.store;

import static io.balsa.store.Pairs.hex;
import static io.balsa.store.Pairs.listed;
import static io.balsa.store.Pairs.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.rocksdb.RocksProvider;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StorageFullException;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.Options;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Scans over long runs of removed keys, on the heap and in RocksDB. */
@Tag("long")
final class RemovedKeysTest {
    private static final int KEYS = 3000;

    private final Random random = new Random(1);
    private NavigableMap<String, String> model = new TreeMap<>();
    private BufferedStore store;
    private Space space;

    @TempDir
    Path folder;

    @BeforeEach
    void open() throws StorageFullException {
        Disk disk = new FileDisk(folder);
        SnapshotStore snapshots = new SnapshotStore(disk, "demo", "main");
        store = BufferedStore.onDisk(new StoreParts(
                disk, snapshots.pool(), new RocksProvider(), 16 << 20, 1 << 20, Runnable::run, () -> {}));
        store.begin(List.of());
        space = new Space(store, "m");
    }

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @CsvSource({"false,0,false", "true,0,false", "false,1,false", "true,2,false", "false,1,true"})
    void theHeadOfAQueueIsFoundWithoutPassingTheRemovedKeysAgain(boolean descending, int stuck, boolean stuckOnHeap)
            throws RocksDBException {
        KeyRange all = descending ? KeyRange.ALL.reversed() : KeyRange.ALL;
        set(0, KEYS, true);
        set(descending ? 500 : stuckOnHeap ? 0 : stuck, descending ? KEYS - stuck : KEYS - 500, false);
        store.poll();
        store.poll();
        set(0, stuckOnHeap ? stuck : 0, true);
        Runnable take = () -> {
            Iterator<Entry> head = space.iterate(all);
            IntStream.rangeClosed(0, stuckOnHeap ? 0 : stuck).forEach(row -> head.next());
        };

        assertThat(passedBy(take)).isGreaterThan(2000);
        int belowStuck = stuckOnHeap ? stuck : 0; // the engine has those keys as removed
        assertThat(passedBy(take)).isEqualTo(belowStuck);
        try (FrozenStore frozen = store.freeze()) {
            assertThat(passedBy(() -> listed(space.in(frozen).iterate(all)))).isEqualTo(belowStuck);
        }
        check(all);
    }

    /** Returns how many removed keys RocksDB passes. It counts for each thread, over all its databases. */
    private long passedBy(Runnable scan) throws RocksDBException {
        try (Options options = new Options().setCreateIfMissing(true);
                RocksDB counter =
                        RocksDB.open(options, folder.resolve("counter").toString())) {
            counter.setPerfLevel(PerfLevel.ENABLE_COUNT);
            counter.getPerfContext().reset();
            scan.run();
            return counter.getPerfContext().getInternalDeleteSkippedCount();
        }
    }

    @Test
    void aKeyThatIsWrittenDuringAScanIsNotSkippedLater() {
        set(0, KEYS, true);
        set(0, KEYS - 1, false);
        Iterator<Entry> scan = space.iterate(KeyRange.ALL);
        set(7, 8, true);

        assertThat(scan.next().key()).isEqualTo(key(KEYS - 1));
        assertThat(space.iterate(KeyRange.ALL).next().key()).isEqualTo(key(7));
    }

    @Test
    void skippingNeverChangesWhatAScanFinds() throws IOException {
        for (int step = 0; step < 200; step++) {
            KeyRange range = range();
            List<?> expected = within(model, range);
            Iterator<Entry> begun = space.iterate(range);
            change();
            assertThat(listed(begun)).isEqualTo(expected);
            check(range());
            if (step % 5 == 0) {
                store.poll();
            }
            if (step % 20 == 0) {
                tryAndTakeBack();
            }
            if (step % 100 == 50) {
                restoreEarlierContent();
            }
        }
    }

    private void tryAndTakeBack() {
        NavigableMap<String, String> before = new TreeMap<>(model);
        try (BufferedStore.Trial trial = store.trial()) {
            set(0, KEYS, false);
            check(KeyRange.ALL);
            trial.rollBack();
        }
        model = before;
        check(KeyRange.ALL);
    }

    private void restoreEarlierContent() throws IOException {
        set(0, KEYS, true);
        NavigableMap<String, String> before = new TreeMap<>(model);
        Checkpoint checkpoint = store.checkpoint();
        set(0, KEYS, false);
        check(KeyRange.ALL);
        store.begin(checkpoint.files());
        checkpoint.close();
        model = before;
        check(KeyRange.ALL);
    }

    private void change() {
        int from = random.nextInt(KEYS);
        int length = random.nextInt(3) == 0 ? random.nextInt(KEYS / 2) : 1;
        set(from, Math.min(KEYS, from + length), random.nextInt(length == 1 ? 2 : 4) == 0);
    }

    private KeyRange range() {
        Optional<byte[]> to = Optional.of(key(random.nextInt(KEYS))).filter(any -> random.nextBoolean());
        return new KeyRange(key(random.nextInt(KEYS / 2)), to, random.nextBoolean());
    }

    private void check(KeyRange range) {
        assertThat(listed(space.iterate(range))).isEqualTo(within(model, range));
    }

    private void set(int from, int to, boolean present) {
        IntStream.range(from, to).mapToObj(RemovedKeysTest::key).forEach(key -> {
            space.exchange(key, present ? key : null);
            model.compute(hex(key), (name, before) -> present ? name : null);
        });
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Short.BYTES).putShort((short) number).array();
    }
}
