package io.balsa.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.WatchedDisk;
import io.balsa.store.Engine;
import io.balsa.store.EngineContract;
import io.balsa.store.Pairs;
import io.balsa.store.StoreView;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Env;
import org.rocksdb.Priority;

final class RocksEngineTest extends EngineContract {
    @TempDir
    Path folder;

    @Override
    protected Engine.Provider provider() {
        return new RocksProvider();
    }

    @Override
    protected Disk disk() {
        return new FileDisk(folder);
    }

    @Override
    protected void flip(String name, long offset, int bit) throws IOException {
        WatchedDisk.flip(disk(), name, offset, bit);
    }

    /** RocksDB never reads that file again, and copies it into each checkpoint. */
    @Test
    void aFlippedBitInTheRunningManifestSpoilsNoCheckpointUnnoticed() throws IOException {
        for (int i = 0; i < 2; i++) {
            writeSome();
            checkpoint();
        }
        String manifest = manifestIn("store/work");
        int found = 0;
        for (long bit : bitsOf(manifest)) {
            flip(manifest, bit / 8, (int) (bit % 8));
            found += isRefusedOrRight(engine, checkpoint(), bit) ? 1 : 0;
            flip(manifest, bit / 8, (int) (bit % 8));
        }
        assertThat(found).isPositive();
    }

    /** RocksDB itself never returns from a record whose type has become that of a recycled file. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aFlippedBitInTheHeaderOfAnyRecordOfTheManifestIsRefused() throws IOException {
        writeSome();
        String checkpoint = checkpoint();
        String manifest = manifestIn(checkpoint);
        ByteBuffer bytes = disk().content(manifest).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at < bytes.limit(); at += 7 + bytes.getShort(at + 4)) {
            for (int bit = 32; bit < 56; bit++) {
                flip(manifest, at + bit / 8, bit % 8);
                assertThat(isRefusedOrRight(engine, checkpoint, bit)).isTrue();
                flip(manifest, at + bit / 8, bit % 8);
            }
        }
    }

    /** Damage to any other file would get a hash of its own in the next snapshot, and so pass for intact. */
    @Test
    void aCheckpointHasOnlyFilesThatAreVerifiedOrEmpty() throws IOException {
        writeSome();
        String checkpoint = checkpoint();

        for (String name : disk().list(checkpoint)) {
            if (disk().content(checkpoint + "/" + name).hasRemaining()) {
                assertThat(name).matches("CURRENT|MANIFEST-\\d+|\\d+\\.sst");
            }
        }
        assertThat(isRefusedOrRight(engine, checkpoint, "none")).isFalse();
    }

    /** Two tables are too few for a compaction of the usual kind. */
    @Test
    @Timeout(60)
    void aTableOfRemovedKeysIsCompactedWithoutFurtherWrites() throws IOException, InterruptedException {
        for (byte[] value : List.of(new byte[1], Engine.DELETED)) {
            engine.write(IntStream.range(0, 33_000)
                    .mapToObj(key -> new StoreView.Entry(
                            ByteBuffer.allocate(Integer.BYTES).putInt(key).array(), value))
                    .iterator());
            checkpoint();
        }
        while (engine.stats().tableBytes() > 0) {
            Thread.sleep(10);
        }
        assertThat(disk().list(checkpoint())).noneMatch(provider()::isTable);
    }

    /** Long keys make records that span blocks. */
    @Test
    void aManifestOfSeveralBlocksIsIntact() throws IOException {
        byte[] key = Pairs.noise(random, 40_000);
        engine.write(List.of(new StoreView.Entry(key, key)).iterator());
        model.put(Pairs.hex(key), Pairs.hex(key));
        String checkpoint = checkpoint();

        assertThat(disk().content(manifestIn(checkpoint)).limit()).isGreaterThan(64 << 10);
        assertThat(isRefusedOrRight(engine, checkpoint, "none")).isFalse();
    }

    private String manifestIn(String engineFolder) throws IOException {
        return disk().list(engineFolder).stream()
                .filter(name -> name.startsWith("MANIFEST"))
                .map(name -> engineFolder + "/" + name)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theEnginesOfANodeShareOneCacheThatOutlivesEachOfThem() throws IOException {
        Engine.Provider shared = Engine.Provider.onClassPath();
        shared.shareMemory(64 << 20);
        try (Engine idle = shared.open(disk(), "idle", 16 << 20)) {
            long alone = idle.stats().memoryBytes();
            try (Engine busy = shared.open(disk(), "busy", 16 << 20)) {
                busy.write(List.of(new Entry(new byte[1], new byte[1_500_000])).iterator());

                assertThat(idle.stats().memoryBytes()).isGreaterThan(alone + 500_000);
                assertThat(List.of(Priority.HIGH, Priority.LOW))
                        .as("each has a thread for its flushes, and one for its compactions")
                        .allMatch(pool -> Env.getDefault().getBackgroundThreads(pool) >= 2);
            }
            assertThat(idle.stats().memoryBytes()).isPositive();
        }
    }
}
