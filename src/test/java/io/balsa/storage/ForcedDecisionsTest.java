package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.OwnKeys;
import io.balsa.model.Payload;
import io.balsa.model.ShardOrder;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A forced configuration keeps the decisions of the old log, and asks the first leader for a generation. */
final class ForcedDecisionsTest {
    private static final Configuration MEMBERS =
            Configuration.of(Map.of(NodeId.of("node-1"), "a1", NodeId.of("node-2"), "a2"));
    private static final Configuration NEWEST = MEMBERS.atFormatLevel(FormatLevel.NEWEST);
    private static final Decisions OLD = new Decisions(5000, 7, false, List.of(3L, 9L)).playing("bank", 3);

    private final SimDisk disk = new SimDisk();

    @Test
    void recoverKeepsTheDecisions() throws IOException {
        logWith(NEWEST.with(OLD));

        ForcedConfiguration.recover(disk, TestFolder.OPTIONS, MEMBERS);

        assertThat(newest(disk)).isEqualTo(NEWEST.with(OLD.afterRestore()));
    }

    @Test
    void oneBackupGivesTheSameEntryOnEveryServer() throws IOException {
        logWith(NEWEST.with(OLD));
        Backup backup = new Backup(new SimDisk(), "backup", "backup.tmp");
        try (FolderCheck source = FolderCheck.of(disk)) {
            backup.save(source);
        }
        SimDisk first = new SimDisk();
        SimDisk second = new SimDisk();

        assertThat(ForcedConfiguration.restore(backup, first, options("node-1"), NEWEST))
                .isEqualTo(ForcedConfiguration.restore(backup, second, options("node-2"), NEWEST));
        assertThat(newest(first)).isEqualTo(newest(second)).isEqualTo(NEWEST.with(OLD.afterRestore()));
    }

    @Test
    void aShardThatIsPlacedAnewKeepsItsKeys() throws IOException {
        Optional<OwnKeys> keys = Optional.of(new OwnKeys(new ShardSet("lots", 4, 3), 2));
        Sharding placed = Sharding.ofShard(new ShardOrder(0, List.of(NodeId.of("node-1"))));
        Configuration seventh = MEMBERS.atFormatLevel(Levels.SEVENTH);
        logWith(seventh.with(OLD.with(Sharding.NONE.owning(keys))));

        ForcedConfiguration.recover(disk, TestFolder.OPTIONS, seventh.with(Decisions.NONE.with(placed)));

        assertThat(newest(disk).decisions().sharding()).isEqualTo(placed.owning(keys));
    }

    @Test
    void olderDataIsRaisedToTheFloor() throws IOException {
        logWith(MEMBERS.atFormatLevel(Levels.THIRD));

        ForcedConfiguration.recover(disk, TestFolder.OPTIONS, MEMBERS);

        assertThat(newest(disk))
                .isEqualTo(MEMBERS.atFormatLevel(FormatLevel.FLOOR).with(Decisions.NONE.afterRestore()));
    }

    private void logWith(Configuration configuration) throws IOException {
        try (Storage storage = TestFolder.open(disk)) {
            LogEntry entry = new LogEntry(new EntryId(1, 1), 0, new Payload.Reconfigure(configuration));
            storage.log().append(storage.log().epoch(), List.of(Entries.of(entry)));
            storage.log().sync();
        }
    }

    private static StorageOptions options(String node) {
        return new StorageOptions("new", "main", NodeId.of(node), true, TestFolder.SEGMENT, 0, node::hashCode);
    }

    private static Configuration newest(SimDisk folder) {
        try (FolderCheck found = FolderCheck.of(folder)) {
            return found.configuration().orElseThrow().getValue();
        }
    }
}
