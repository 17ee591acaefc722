package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.model.EntryId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Storage on the real file system. */
final class FileDiskTest {
    @TempDir
    private Path parent;

    @Test
    void aLogIsWrittenRolledTruncatedAndFoundAgain() throws Exception {
        Path folder = parent.resolve("data/node-1/main");
        try (Storage storage = TestFolder.open(new FileDisk(folder))) {
            for (int from = 1; from <= 200; from += 10) {
                storage.log().append(1, TestFolder.entries(from, from + 9, 1));
                storage.log().sync();
            }
            storage.log().truncateFrom(2, 155);
            storage.log().append(2, TestFolder.entries(155, 300, 2));
            storage.log().sync();
        }

        assertThat(Files.size(folder.resolve(Segment.name(1)))).isEqualTo(TestFolder.SEGMENT);
        assertThat(folder.resolve("log/truncation")).doesNotExist();
        try (Storage storage = TestFolder.open(new FileDisk(folder))) {
            assertThat(storage.log().last()).isEqualTo(new EntryId(300, 2));
            assertThat(storage.log().terms().termAt(154)).isEqualTo(1);
            assertThat(storage.warning()).isEmpty();
        }
    }

    @Test
    void aFolderIsUsedByOneAtATime() throws Exception {
        try (Storage storage = TestFolder.open(new FileDisk(parent))) {
            assertThat(storage.fresh()).isTrue();
            assertThatThrownBy(() -> TestFolder.open(new FileDisk(parent)))
                    .isInstanceOf(FolderRefusedException.class)
                    .hasMessageContaining(parent.toString());
        }
        TestFolder.open(new FileDisk(parent)).close();
    }

    /** The system keeps one lock per process, and releases it when the process closes the file once. */
    @Test
    void aRefusedLockInTheSameProcessKeepsTheFirstOne() throws Exception {
        try (Disk.Lock lock = new FileDisk(parent).lock()) {
            assertThat(lock).isNotNull();
            assertThatThrownBy(() -> new FileDisk(parent).lock()).isInstanceOf(FolderRefusedException.class);
            assertThat(SecondProcess.exitCodeOf(parent)).isEqualTo(SecondProcess.REFUSED);
        }
        assertThat(SecondProcess.exitCodeOf(parent)).isEqualTo(SecondProcess.LET_IN);
    }

    @Test
    void whoLetsGoTwiceDoesNotLetGoForTheNext() throws Exception {
        Disk.Lock first = new FileDisk(parent).lock();
        first.close();
        try (Disk.Lock second = new FileDisk(parent).lock()) {
            first.close();
            assertThat(second).isNotNull();
            assertThatThrownBy(() -> new FileDisk(parent).lock()).isInstanceOf(FolderRefusedException.class);
        }
    }

    /** An unused folder needs no early lock, and a failed start should leave no files in it. */
    @Test
    void aNewFolderIsNotReserved() {
        FileDisk disk = new FileDisk(parent.resolve("data"));
        disk.reserve();
        assertThat(parent.resolve("data")).doesNotExist();
    }

    @Test
    void aFolderThatWasReservedIsHeldSinceThen() throws Exception {
        TestFolder.open(new FileDisk(parent)).close();
        FileDisk disk = new FileDisk(parent);
        disk.reserve();
        long reserved = System.nanoTime();
        assertThatThrownBy(() -> TestFolder.open(new FileDisk(parent))).isInstanceOf(FolderRefusedException.class);

        try (Storage storage = TestFolder.open(disk)) {
            long opened = System.nanoTime();
            assertThat(storage.held()).isGreaterThanOrEqualTo(Duration.ofNanos(opened - reserved));
        }
        TestFolder.open(new FileDisk(parent)).close();
    }

    /** The other process may have released the lock by the time the folder is opened. */
    @Test
    void aFolderThatCouldNotBeReservedIsTriedAgain() {
        FileDisk disk = new FileDisk(parent);
        try (Storage other = TestFolder.open(new FileDisk(parent))) {
            disk.reserve();
            assertThat(other.fresh()).isTrue();
            assertThatThrownBy(() -> TestFolder.open(disk)).isInstanceOf(FolderRefusedException.class);
        }
        TestFolder.open(disk).close();
    }

    @Test
    void aFileWhereTheFolderShouldBeIsSaidToBeOne() throws Exception {
        Path file = Files.createFile(parent.resolve("data"));

        assertThatThrownBy(() -> TestFolder.open(new FileDisk(file.resolve("main"))))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("FileAlreadyExistsException " + file);
    }

    @Test
    void nodesThatShareAParentFolderMakeItTogether() {
        ExecutorService nodes = Executors.newFixedThreadPool(3);
        for (int round = 0; round < 100; round++) {
            Path shared = parent.resolve("data-" + round).resolve("all");
            List<CompletableFuture<Void>> started = Stream.of("node-1", "node-2", "node-3")
                    .map(id -> new FileDisk(shared.resolve(id)))
                    .map(disk -> CompletableFuture.runAsync(() -> roomOf(disk), nodes))
                    .toList();

            assertThat(started).allSatisfy(node -> assertThat(node).succeedsWithin(Duration.ofMinutes(1)));
        }
        nodes.shutdown();
    }

    private static void roomOf(FileDisk disk) {
        try {
            assertThat(disk.room()).isPositive();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void whatIsNewIsForItsOwnerAloneAndWhatWasThereStaysAsItIs() throws IOException {
        Path shared = Files.createDirectory(parent.resolve("data"));
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxr-xr-x"));
        TestFolder.open(new FileDisk(shared.resolve("node-1/main"))).close();

        assertThat(permissions(shared)).isEqualTo("rwxr-xr-x");
        try (Stream<Path> made = Files.walk(shared).skip(1)) {
            assertThat(made.toList())
                    .hasSizeGreaterThan(5)
                    .allSatisfy(path -> assertThat(permissions(path))
                            .as("%s", path)
                            .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------"));
        }
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    /** The device reports that no space is left, in any language, although the disk has some. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void whatFailsWhereThereIsRoomIsNoFullDisk() throws IOException {
        Path link = Files.createSymbolicLink(parent.resolve("file"), Path.of("/dev/full"));
        Disk.File file = new FileDisk(parent).open("file");

        assertThatThrownBy(() -> file.write(ByteBuffer.wrap(new byte[] {1}), 0))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(StorageFullException.class);
        file.close();
        Files.delete(link);
        assertThat(parent).isEmptyDirectory();
    }

    /** Each write to the first page of this process's memory fails with EIO, while the folder can still be synced. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aDiskOnWhichEveryWriteFailsIsNotFull() throws IOException {
        assertThat(failureOfAWrite(Path.of("/proc/self/mem"), "file", "trial", "lock"))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(StorageFullException.class);
    }

    /** This is how a quota looks: there is room, and only new bytes are refused. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aDiskThatOnlyOverwritesIsFull() throws IOException {
        assertThat(failureOfAWrite(Path.of("/dev/full"), "file", "trial")).isInstanceOf(StorageFullException.class);
    }

    /** The folder of a backup is not locked, and its other files are the user's. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFailureChangesNothingInAFolderThatIsNotLocked() throws IOException {
        Path mine = Files.writeString(parent.resolve("trial"), "mine");
        Path link = Files.createSymbolicLink(parent.resolve("file"), Path.of("/dev/full"));
        try (Disk.File file = new FileDisk(parent).open("file")) {
            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(1), 0)).isInstanceOf(IOException.class);
        }
        Files.delete(link);

        assertThat(mine).hasContent("mine");
    }

    /** The system reports no room for a folder that it cannot reach. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFolderThatIsGoneIsNotFull() throws IOException {
        Path folder = Files.createDirectory(parent.resolve("data"));
        Path link = Files.createSymbolicLink(folder.resolve("file"), Path.of("/proc/self/mem"));
        try (Disk.File file = new FileDisk(folder).open("file")) {
            Files.delete(link);
            Files.delete(folder);

            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(1), 0))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(StorageFullException.class);
        }
    }

    /** Writes to a locked folder in which some names stand for a device. */
    private Throwable failureOfAWrite(Path device, String... names) throws IOException {
        for (String name : names) {
            Files.createSymbolicLink(parent.resolve(name), device);
        }
        FileDisk disk = new FileDisk(parent);
        Disk.Lock lock = disk.lock();
        try (lock;
                Disk.File file = disk.open("file")) {
            return catchThrowable(() -> file.write(ByteBuffer.allocate(1), 0));
        } finally {
            for (String name : names) {
                Files.deleteIfExists(parent.resolve(name));
            }
        }
    }

    @Test
    void aSmallFileIsReplacedAsAWhole() throws IOException {
        FileDisk disk = new FileDisk(parent);
        disk.replace("small", ByteBuffer.wrap(new byte[] {1, 2, 3}));
        disk.replace("small", ByteBuffer.wrap(new byte[] {4}));

        assertThat(disk.content("small").array()).containsExactly(4);
        assertThat(disk.list("")).containsExactly("small");
        assertThat(disk.list("nowhere")).isEmpty();
    }
}
