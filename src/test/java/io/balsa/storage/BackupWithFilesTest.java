package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A backup has the files of the store in itself. */
final class BackupWithFilesTest {
    private static final NodeId SELF = NodeId.of("node-1");
    private static final StorageOptions NEW_CLUSTER =
            new StorageOptions("new", "main", SELF, true, TestFolder.SEGMENT, TestFolder.REUSE, () -> 815);

    private final SnapshotFolder source = new SnapshotFolder();
    private final SimDisk shelf = new SimDisk();
    private final Backup backup = new Backup(shelf, "backup", "backup.tmp");
    private List<StoreFile> files;

    @BeforeEach
    void fill() throws IOException {
        try (Storage storage = TestFolder.open(source.disk)) {
            storage.log().restart(storage.log().epoch() + 1, SnapshotFolder.id(100));
            storage.log().append(storage.log().epoch(), TestFolder.entries(101, 120, 1));
            storage.log().sync();
        }
        files = source.publish(100, 1, 0, 2, 1, 3);
    }

    @Test
    void anotherClusterHasAllFilesAfterAPowerCut() throws IOException {
        save();
        SnapshotFolder target = new SnapshotFolder();

        ForcedConfiguration.restore(backup, target.disk, NEW_CLUSTER, Configuration.of(Map.of(SELF, "a1")));

        target.disk.crashPower(new SplittableRandom(1));
        try (Storage storage = Storage.open(target.disk, NEW_CLUSTER)) {
            target.store = storage.snapshots();
            target.checkNewest(100, 1, 0, 2, 1, 3);
            assertThat(storage.log().last().index()).isEqualTo(121);
        }
    }

    @Test
    void aDamagedFileGivesNoBackupAndFailsTheCheckOfTheFolder() {
        source.disk.flip(FilePool.nameOf(files.get(2)), 0, 0);

        assertThatThrownBy(this::save).isInstanceOf(CorruptionException.class);

        assertThat(shelf.names()).doesNotContain("backup");
        try (FolderCheck check = FolderCheck.of(source.disk)) {
            assertThatThrownBy(check::storeFiles).hasMessageContaining("file2");
        }
    }

    @Test
    void aMissingFileGivesNoBackup() {
        source.disk.remove(FilePool.nameOf(files.get(4)));

        assertThatThrownBy(this::save).hasMessageContaining("file4 is missing");
    }

    private void save() {
        try (FolderCheck check = FolderCheck.of(source.disk)) {
            backup.save(check);
        }
    }
}
