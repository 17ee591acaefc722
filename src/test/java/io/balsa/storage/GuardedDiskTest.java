package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of an open data folder vanish. */
final class GuardedDiskTest {
    private static final HardState VOTE = new HardState(2, Optional.of(NodeId.of("node-2")), new TreeMap<>());
    private static final String SNAPSHOT = "snapshot/00000000000000000130-00000000000000000001.snapshot";

    @TempDir
    private Path parent;

    private Path folder;
    private GuardedDisk disk;
    private Storage storage;

    @BeforeEach
    void open() throws IOException {
        folder = parent.resolve("data");
        disk = new GuardedDisk(new FileDisk(folder));
        storage = TestFolder.open(disk);
        append(1, 200);
        TestFolder.publish(storage, 130, 1);
    }

    @AfterEach
    void close() {
        storage.close();
    }

    @Test
    void whatTheServerItselfRenamesAndDeletesIsNoLoss() throws IOException {
        SegmentedLog log = storage.log();
        storage.hardStateStore().save(VOTE);
        log.compact(130, 0);
        assertThat(log.removeOneDropped()).isTrue();
        assertThat(log.removeOneDropped()).isFalse();
        append(201, 400);
        log.truncateFrom(log.epoch() + 1, 250);
        TestFolder.publish(storage, 500, 2);
        log.restart(log.epoch() + 1, new EntryId(500, 2));

        assertThat(disk.checkAll()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity.json", "ballot", "history", "log/00000000000000000061.log", SNAPSHOT})
    void eachFileThatARestartNeedsIsMissed(String name) throws IOException {
        storage.close();
        storage = TestFolder.open(disk);
        Files.delete(folder.resolve(name));

        assertThat(disk.checkAll()).isTrue();
        assertThat(storage.loss()).contains(name + " is gone");
    }

    @Test
    void anOlderSnapshotIsNotMissed() throws IOException {
        storage.snapshots().write(SnapshotStoreTest.snapshot(150, 1), out -> out.write(1), out -> out.write(2));
        storage.snapshots().publish(new EntryId(150, 1), 2);

        Files.delete(folder.resolve(SNAPSHOT));

        assertThat(disk.checkAll()).isFalse();
    }

    @Test
    void aCopyInThePlaceOfASegmentIsNoticedByTheNextSync() throws IOException {
        Path newest = folder.resolve(Segment.name(181));
        Files.move(Files.copy(newest, parent.resolve("copy")), newest, StandardCopyOption.ATOMIC_MOVE);

        append(201, 210);

        assertThat(storage.loss()).contains(Segment.name(181) + " was replaced or cut short");
    }

    @Test
    void nothingIsCreatedWhereTheFolderWas() throws IOException {
        Files.move(folder, parent.resolve("aside"));

        assertThat(storage.takesBallot()).isFalse();
        assertThatThrownBy(() -> storage.hardStateStore().save(VOTE)).matches(storage::isDueToLoss);
        assertThatThrownBy(() -> append(201, 400)).isInstanceOf(StorageFullException.class);
        assertThat(folder).doesNotExist();
    }

    @Test
    void aSnapshotThatIsGoneCanStillBeRead() throws IOException {
        byte[] bytes = Files.readAllBytes(folder.resolve(SNAPSHOT));
        Files.delete(folder.resolve(SNAPSHOT));
        assertThat(disk.checkAll()).isTrue();

        for (int backups = 0; backups < 2; backups++) {
            try (OpenSnapshot snapshot =
                    storage.snapshots().openNewest(Long.MAX_VALUE).orElseThrow()) {
                assertThat(snapshot.next(bytes.length)).isEqualTo(bytes);
            }
        }
    }

    private void append(long from, long to) throws IOException {
        for (long first = from; first < to; first += 10) {
            storage.log().append(storage.log().epoch(), TestFolder.entries(first, first + 9, 1));
            storage.log().sync();
        }
    }
}
