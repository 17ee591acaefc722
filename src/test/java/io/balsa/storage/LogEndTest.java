package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.EntryId;
import io.balsa.released.Release;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log that has lost its end is not taken for a shorter one. {@link CrashTest} shows that no crash looks so. */
final class LogEndTest {
    private static final int LAST = 200;

    private final SimDisk disk = new SimDisk();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void missingNewestSegmentsAreRefusedAfterAPowerCut(int count) throws IOException {
        write(TestFolder.open(disk).log(), 1, LAST);
        disk.crashPower(new SplittableRandom(count));

        removeNewest(count);

        assertRefused();
    }

    @Test
    void aNewestSegmentThatWasSetBackIsRefusedAfterAnOrderlyStop() throws IOException {
        String newest;
        byte[] earlier;
        try (Storage storage = TestFolder.open(disk)) {
            write(storage.log(), 1, LAST - 10);
            newest = newest();
            earlier = disk.bytes(newest);
            write(storage.log(), LAST - 9, LAST);
            storage.log().recordEnd();
        }
        assertThat(newest()).isEqualTo(newest);

        disk.put(newest, earlier);

        assertRefused();
    }

    @Test
    void theNodeStartsWhenTheSegmentIsBack() throws IOException {
        write(TestFolder.open(disk).log(), 1, LAST);
        disk.crashProcess();
        String name = newest();
        byte[] bytes = disk.bytes(name);
        removeNewest(1);
        assertRefused();

        disk.put(name, bytes);

        assertThat(TestFolder.open(disk).log().last().index()).isEqualTo(LAST);
    }

    @Test
    void whatATruncationHasLeftIsProtected() throws IOException {
        SegmentedLog log = TestFolder.open(disk).log();
        write(log, 1, LAST);
        log.truncateFrom(log.epoch() + 1, 100);
        disk.crashProcess();

        removeNewest(1);

        assertRefused();
    }

    @Test
    void aLogThatASnapshotHasResetMayBeShorter() throws IOException {
        Storage storage = TestFolder.open(disk);
        write(storage.log(), 1, LAST);
        EntryId base = new EntryId(50, 2);
        TestFolder.publish(storage, base.index(), base.term());
        storage.log().restart(storage.log().epoch() + 1, base);
        disk.crashProcess();

        assertThat(TestFolder.open(disk).log().last()).isEqualTo(base);
    }

    @Test
    void withoutTheFileWhatIsLeftOpens() throws IOException {
        write(TestFolder.open(disk).log(), 1, LAST);
        disk.crashProcess();
        removeNewest(1);

        disk.remove(LogEnd.FILE);

        assertThat(TestFolder.open(disk).log().last().index()).isBetween(1L, LAST - 1L);
    }

    @Test
    void theLastReleaseOpensTheFolderAndMayShortenItsLog(@TempDir Path folder) throws Exception {
        try (Storage storage = TestFolder.open(new FileDisk(folder))) {
            write(storage.log(), 1, LAST);
        }

        truncateWith(Release.last(), folder, 100);

        FileDisk files = new FileDisk(folder);
        try (Storage storage = TestFolder.open(files)) {
            assertThat(storage.log().last().index()).isEqualTo(99);
        }
        files.delete(Segment.names(files).get(1));
        assertThatThrownBy(() -> TestFolder.open(files)).hasMessageContaining("was synced up to 99");
    }

    private static void truncateWith(Release version, Path folder, long from) throws Exception {
        URL[] jar = {version.file("balsa-core.jar").toUri().toURL()};
        try (URLClassLoader release = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Object files = release.loadClass(FileDisk.class.getName())
                    .getConstructor(Path.class)
                    .newInstance(folder);
            Object opened = release.loadClass(FolderCheck.class.getName())
                    .getMethod("open", release.loadClass(Disk.class.getName()))
                    .invoke(null, files);
            try (AutoCloseable storage = (AutoCloseable) opened) {
                Object log = storage.getClass().getMethod("log").invoke(storage);
                log.getClass().getMethod("truncateFrom", long.class, long.class).invoke(log, 9L, from);
            }
        }
    }

    private void assertRefused() {
        assertThatThrownBy(() -> FolderCheck.of(disk))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("its newest files are missing");
        assertThatThrownBy(() -> TestFolder.open(disk))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("Put them back");
    }

    private String newest() throws IOException {
        List<String> names = Segment.names(disk);
        return names.get(names.size() - 1);
    }

    private void removeNewest(int count) throws IOException {
        for (int removed = 0; removed < count; removed++) {
            disk.remove(newest());
        }
    }

    private static void write(SegmentedLog log, long from, long to) throws IOException {
        for (long first = from; first < to; first += 10) {
            log.append(log.epoch(), TestFolder.entries(first, first + 9, 1));
            log.sync();
        }
    }
}
