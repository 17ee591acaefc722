package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class StorageTest {
    private final SimDisk disk = new SimDisk();

    /** The first release accepts only version 1, so it refuses the folder instead of misreading it. */
    @Test
    void aFolderThatHasReachedANewFormatLevelIsOnlyForVersionsThatReadIt() {
        try (Storage storage = TestFolder.open(disk)) {
            storage.recordFormatLevel(FormatLevel.FIRST);
            assertThat(storage.identity().formatVersion()).isEqualTo(1);
            storage.recordFormatLevel(Levels.SECOND);
        }
        try (Storage storage = TestFolder.open(disk)) {
            assertThat(storage.identity().formatVersion()).isEqualTo(3);
        }
    }

    @Test
    void anEmptyFolderIsMadeOnce() {
        try (Storage storage = TestFolder.open(disk)) {
            assertThat(storage.fresh()).isTrue();
            assertThat(storage.identity().storageId()).isEqualTo(4711);
            assertThat(storage.hardStateStore().current()).isEqualTo(HardState.BLANK);
            assertThat(storage.report()).contains("a new folder").contains("in " + disk);
        }
        StorageOptions another = options("demo", "main", "node-1", 4712);
        try (Storage storage = Storage.open(disk, another)) {
            assertThat(storage.fresh()).isFalse();
            assertThat(storage.identity().storageId()).isEqualTo(4711);
            assertThat(storage.report()).contains("0 entries").contains("1 segments");
        }
    }

    @Test
    void aFolderOfAnotherNodeClusterOrGroupIsRefused() {
        TestFolder.open(disk).close();

        for (StorageOptions foreign : new StorageOptions[] {
            options("other", "main", "node-1", 1),
            options("demo", "side", "node-1", 1),
            options("demo", "main", "node-2", 1)
        }) {
            assertThatThrownBy(() -> Storage.open(disk, foreign))
                    .isInstanceOf(FolderRefusedException.class)
                    .hasMessageContaining("belongs to node node-1 of cluster \"demo\"");
        }
        TestFolder.open(disk).close();
    }

    @Test
    void namesThatJsonGivesAMeaningToAreKept() {
        StorageOptions odd = options("a \"quoted\" \\ näme\n", "grüppe", "node-1", 1);
        Storage.open(disk, odd).close();

        assertThat(Storage.open(disk, odd).identity().clusterId()).isEqualTo("a \"quoted\" \\ näme\n");
    }

    @Test
    void aFolderOfANewerVersionIsRefused() {
        TestFolder.open(disk).close();
        String json = new String(disk.bytes(StorageIdentity.FILE), StandardCharsets.UTF_8);
        String newer = json.replace("\"formatVersion\": 1", "\"formatVersion\": 999");
        disk.put(StorageIdentity.FILE, newer.getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> TestFolder.open(disk))
                .isInstanceOf(FolderRefusedException.class)
                .hasMessageContaining("newer version");
    }

    @Test
    void aSegmentOfAnotherFolderIsRefused() {
        SimDisk other = new SimDisk();
        Storage.open(other, options("demo", "main", "node-1", 4712)).close();
        TestFolder.open(disk).close();
        disk.put(Segment.name(1), other.bytes(Segment.name(1)));

        assertThatThrownBy(() -> TestFolder.open(disk)).isInstanceOf(FolderRefusedException.class);
    }

    @Test
    void aSecondProcessIsRefusedUntilTheFirstIsGone() {
        Storage first = TestFolder.open(disk);

        assertThatThrownBy(() -> TestFolder.open(disk)).isInstanceOf(FolderRefusedException.class);
        first.close();
        TestFolder.open(disk).close();
    }

    @Test
    void aRefusedFolderIsLeftUnlocked() {
        TestFolder.open(disk).close();
        assertThatThrownBy(() -> Storage.open(disk, options("other", "main", "node-1", 1)))
                .isInstanceOf(FolderRefusedException.class);

        assertThat(TestFolder.open(disk).fresh()).isFalse();
    }

    @Test
    void aFullDiskCannotTakeANewFolderAndALaterTrySucceeds() {
        disk.full(true);
        assertThatThrownBy(() -> TestFolder.open(disk)).isInstanceOf(StorageException.class);

        disk.full(false);
        assertThat(TestFolder.open(disk).fresh()).isTrue();
    }

    private static StorageOptions options(String cluster, String group, String node, long storageId) {
        return new StorageOptions(
                cluster, group, NodeId.of(node), true, TestFolder.SEGMENT, TestFolder.REUSE, () -> storageId);
    }
}
