package io.balsa.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real data folder under the {@link WindowsRules}. */
@EnabledOnOs(OS.LINUX)
final class WindowsNamesTest {
    private static final HardState VOTE = new HardState(2, Optional.of(NodeId.of("node-2")), new TreeMap<>());

    private final WindowsRules rules = new WindowsRules();

    @TempDir
    private Path folder;

    @Test
    void theRulesRefuseWhatPosixAllows() {
        assertThatThrownBy(() -> TestFolder.open(new FileDisk(folder, rules)))
                .hasRootCauseInstanceOf(AccessDeniedException.class);
    }

    @Test
    void aServerVotesCompactsTruncatesAndRestartsWithOnlyAtomicRenames() throws IOException {
        try (Storage storage = open()) {
            storage.hardStateStore().save(VOTE);
            append(storage, 1, 200, 1);
            TestFolder.publish(storage, 130, 1);
            storage.log().compact(130, 0);
            assertThat(storage.log().removeOneDropped()).isTrue();
            append(storage, 201, 400, 1);
            storage.log().truncateFrom(storage.log().epoch() + 1, 251);
            append(storage, 251, 400, 2);
        }
        try (Storage storage = open()) {
            assertThat(storage.log().last()).isEqualTo(new EntryId(400, 2));
            assertThat(storage.snapshots().ids()).containsExactly(new EntryId(130, 1));
            assertThat(storage.guard().orElseThrow().checkAll()).isFalse();
        }
        assertThat(rules.refusedReplacements()).isZero();
        assertNothingIsLeftOpenOrDeleted();
    }

    @Test
    void aSnapshotIsInstalledWhileABackupReadsTheOldOne() throws IOException {
        EntryId last = new EntryId(500, 2);
        try (Storage storage = open()) {
            append(storage, 1, 200, 1);
            TestFolder.publish(storage, 130, 1);
            try (OpenSnapshot backup = storage.snapshots().openNewest(130).orElseThrow()) {
                IncomingSnapshot incoming = storage.snapshots().receive(last);
                incoming.add(incoming.length(), snapshotOfLeader(last));
                storage.snapshots().accept(incoming, 1);
                storage.log().restart(storage.log().epoch() + 1, last);

                assertThat(storage.snapshots().ids()).containsExactly(last);
                assertThat(backup.next(10)).hasSize(10);
            }
            append(storage, 501, 600, 2);
        }
        try (Storage storage = open()) {
            assertThat(storage.log().base()).isEqualTo(last);
            assertThat(storage.log().last()).isEqualTo(new EntryId(600, 2));
        }
        assertNothingIsLeftOpenOrDeleted();
    }

    @Test
    void theNameOfAnOpenFileIsFreeOnceItIsDeletedOrReplaced() throws IOException {
        Disk disk = disk(Duration.ZERO);
        disk.replace("a", UTF_8.encode("first"));
        try (Disk.File first = disk.open("a")) {
            disk.replace("a", UTF_8.encode("the second"));
            try (Disk.File second = disk.open("a")) {
                disk.delete("a");

                assertThat(disk.list("")).isEmpty();
                disk.replace("a", UTF_8.encode("3"));
                assertThat(new long[] {first.size(), second.size()}).containsExactly(5, 10);
            }
        }
        assertThat(disk.content("a")).isEqualTo(UTF_8.encode("3"));
        assertNothingIsLeftOpenOrDeleted();
    }

    @Test
    void aChangeWaitsForAVirusScannerButNotForEver() throws IOException {
        rules.scanFor(3);
        disk(Duration.ofMinutes(1)).replace("a", UTF_8.encode("old"));

        rules.scanFor(Integer.MAX_VALUE);
        Disk disk = disk(Duration.ofMillis(30));
        assertThatThrownBy(() -> disk.replace("a", ByteBuffer.allocate(1))).isInstanceOf(FileSystemException.class);
        assertThat(disk.content("a")).isEqualTo(UTF_8.encode("old"));
    }

    @Test
    void aStartRemovesWhatAKilledProcessWasDeleting() throws IOException {
        open().close();
        Files.createFile(folder.resolve("log/.balsa-deleted-1"));

        open().close();

        assertNothingIsLeftOpenOrDeleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"aux", "NUL", "com1", "node."})
    void aNameThatWindowsReservesIsRefused(String node) {
        Disk disk = new FileDisk(folder.resolve(node).resolve("main"), new WindowsNames(rules, Duration.ZERO));

        assertThatThrownBy(() -> TestFolder.open(disk))
                .isInstanceOf(FolderRefusedException.class)
                .hasMessageContaining("Windows allows no folder with the name \"" + node + "\"");
    }

    private FileDisk disk(Duration patience) {
        return new FileDisk(folder, new WindowsNames(rules, patience));
    }

    private Storage open() {
        return TestFolder.open(new GuardedDisk(disk(Duration.ZERO)));
    }

    private void assertNothingIsLeftOpenOrDeleted() throws IOException {
        assertThat(WindowsRules.openIn(folder)).isEmpty();
        rules.finishDeletions();
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files).noneMatch(file -> file.toString().contains(".balsa-deleted-"));
        }
    }

    private static byte[] snapshotOfLeader(EntryId last) throws IOException {
        SimDisk leader = new SimDisk();
        try (Storage storage = TestFolder.open(leader)) {
            TestFolder.publish(storage, last.index(), last.term());
        }
        return leader.bytes(SnapshotFile.name(last));
    }

    private static void append(Storage storage, long from, long to, long term) throws IOException {
        for (long first = from; first < to; first += 10) {
            storage.log().append(storage.log().epoch(), TestFolder.entries(first, first + 9, term));
            storage.log().sync();
        }
    }
}
