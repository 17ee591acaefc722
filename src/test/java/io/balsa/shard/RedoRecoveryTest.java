package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.NodeId;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.Disk;
import io.balsa.storage.RedoLog;
import io.balsa.storage.RedoMark;
import io.balsa.storage.SegmentBytes;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A start after a crash, with the declared shards {@code s-0}, which has a record, and {@code s-1}, which has none. */
final class RedoRecoveryTest {
    private static final String REDO = "main.redo";
    private static final String KEPT = "kept-0000000000000007.log";
    private static final long STAMP = RedoMark.stamp("s-0", 1);

    private final Map<String, SimDisk> folders = new TreeMap<>();
    private final RedoRecovery recovery = new RedoRecovery(new Disks(), REDO, List.of("s-0", "s-1"));

    @BeforeEach
    void createRedoLog() throws IOException {
        try (RedoLog log = RedoLog.create(folder(REDO), 7, 4096)) {
            log.append(List.of(new RedoLog.Stamped(STAMP, new SegmentBytes(1, 2000, ByteBuffer.allocate(8)))));
        }
    }

    private SimDisk folder(String name) {
        return folders.computeIfAbsent(name, first -> new SimDisk());
    }

    private SimDisk marked(String name) throws IOException {
        StorageOptions options = new StorageOptions("demo", "s-0", NodeId.of("n1"), true, 4096, 0, () -> 1);
        try (Storage storage = Storage.open(folder(name), options)) {
            storage.mark(new RedoMark(REDO, 7, STAMP + folders.size()));
        }
        return folder(name);
    }

    @Test
    void everyMarkedFolderIsCompletedAndTheRedoLogDeleted() throws IOException {
        List<SimDisk> all = List.of(marked("s-0"), marked("s-1.kept-1"), folder("lost+found"));

        recovery.run();

        assertThat(all).noneMatch(disk -> disk.exists("redo"));
        assertThat(folder(REDO).names()).isEmpty();
    }

    @Test
    void anEmptyFolderOfAShardMayBeAVolumeThatStillNeedsIt() {
        folder("s-0");

        recovery.run();

        assertThat(folder(REDO).names()).containsExactly(KEPT);
    }

    @Test
    void aShardWhoseFolderWasMovedAwayMayStillNeedIt() {
        recovery.run();

        assertThat(folder(REDO).names()).containsExactly(KEPT);
    }

    @Test
    void aFolderThatWasOnlyRenamedIsCompleted() throws IOException {
        SimDisk renamed = marked("s-0.old");

        recovery.run();

        assertThat(renamed.exists("redo")).isFalse();
        assertThat(folder(REDO).names()).isEmpty();
    }

    @Test
    void aDamagedRedoLogStaysWhenItsFoldersWereMovedAway() {
        folder(REDO).flip(RedoLog.FILE, 0, 1);

        recovery.run();

        assertThat(folder(REDO).names()).containsExactly("kept-0000000000000000.log");
    }

    @Test
    void aDamagedShardEndsTheStartUntilItIsMovedAside() throws IOException {
        marked("s-0").flip("redo", 20, 0);
        assertThatThrownBy(recovery::run).isInstanceOf(ShardFailure.class);
        assertThat(folder(REDO).names()).containsExactly(RedoLog.FILE);

        folders.put("s-0.bad", folders.remove("s-0"));
        recovery.run();

        assertThat(folder(REDO).names()).containsExactly(KEPT);
    }

    private final class Disks implements ShardDisks {
        @Override
        public Disk open(String group) {
            return folder(group);
        }

        @Override
        public List<String> folders() {
            return List.copyOf(folders.keySet());
        }

        @Override
        public void delete(String group) {
            throw new AssertionError("a replay deletes no folder");
        }

        @Override
        public void setAside(String group) {
            throw new AssertionError("a replay renames no folder");
        }
    }
}
