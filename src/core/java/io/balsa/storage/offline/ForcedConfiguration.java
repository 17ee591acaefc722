package io.balsa.storage.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.History;
import io.balsa.model.Lineage;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Sharding;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.HardState;
import io.balsa.storage.HistoryStore;
import io.balsa.storage.IncomingSnapshot;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.SnapshotFile;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/**
 * Gives a stopped server a new configuration without the agreement of a quorum, after a quorum was lost or from a
 * backup.
 *
 * <p>The configuration is appended as an entry of a new term. That term is above all terms in the log and the server's
 * own, by an amount of up to {@value #TERMS} that is computed from the configuration. If two servers are given
 * different configurations by mistake, their entries therefore have different terms, and entries with the same id are
 * still the same in all logs (§5.3). The server's current term becomes that of the entry, with a vote for itself, so
 * that no other server can lead in it.
 *
 * <p>The entry keeps the {@link Decisions} of the old log, and marks them as restored. It contains no time and no
 * random number, so that one backup gives the same log on every server. The first leader sees the mark and begins a
 * new generation. The entry has the format level of the old log, and at least the floor.
 *
 * <p>The folder gets a new {@link History}, so that it and the old members refuse each other. Its id is computed from
 * the old log and the configuration: folders have the same one only if they are made from the same log.
 *
 * <p>The entry names no storage ids either. So the folder gets {@link ReplicaFiles#saveVoter a file} that lets its
 * server vote even with {@code raft.join = on}. A folder that only copies the entry from a leader lacks that file.
 */
@InternalApi
public final class ForcedConfiguration {
    private static final int TERMS = 1000;

    private ForcedConfiguration() {}

    /**
     * Appends a configuration to the log of a folder, after cutting off a torn tail, and forgets the storage ids of all
     * peers. The log may lack entries that the folder records as committed.
     *
     * @param options options of the server that the folder belongs to
     * @return the entry that holds the configuration
     * @throws FolderRefusedException when the folder belongs to another server or is in use; nothing was changed
     * @throws CorruptionException when the folder is damaged; nothing was changed
     */
    public static EntryId recover(Disk folder, StorageOptions options, Configuration configuration) {
        try (Storage storage = Storage.openAcceptingLoss(folder, options)) {
            long own = storage.identity().storageId();
            EntryId last = storage.log().last();
            long term = Math.max(storage.hardStateStore().current().currentTerm(), last.term());
            Configuration forced = following(newest(storage), configuration);
            EntryId entry = next(term, last, forced + "" + own);
            HistoryStore.Content old = storage.historyStore().current();
            long id = idOf(old.history().id(), old.nonceOf(last.term()), last, forced);
            History recovered = old.history().recovered(id);
            begin(storage, last.index() == 0 ? History.founded(id).asSettled() : recovered); // nothing to give up
            vote(storage, entry.term());
            append(storage, entry, forced);
            storage.historyStore().saveCommitted(last);
            new ReplicaFiles(folder).saveVoter(own);
            return entry;
        }
    }

    private static Optional<Configuration> newest(Storage storage) {
        return Optional.ofNullable(storage.log().configurations().lastEntry())
                .map(Map.Entry::getValue)
                .or(() -> storage.snapshot().map(file -> file.snapshot().members()));
    }

    /** Returns the configuration to append after the newest one of the old log. It may place shards anew. */
    private static Configuration following(Optional<Configuration> newest, Configuration wanted) {
        Configuration old = newest.orElse(Configuration.NONE);
        int level = Math.max(old.formatLevel(), FormatLevel.FLOOR);
        Sharding placed = wanted.decisions().sharding();
        Decisions kept = placed.equals(Sharding.NONE)
                ? old.decisions()
                : old.decisions().with(placed.owning(old.decisions().sharding().ownKeys()));
        return wanted.atFormatLevel(level).with(kept.afterRestore());
    }

    /**
     * Creates a data folder from a backup. The folder is incomplete until this returns, so the caller should create it
     * under a temporary name.
     *
     * @param options options of the server that will own the folder, with another cluster id than the backup
     * @return the entry that holds the configuration
     * @throws FolderRefusedException when the folder is not empty, or the cluster id is that of the backup
     * @throws CorruptionException when the backup is damaged
     */
    public static EntryId restore(
            StoredBackup backup, Disk folder, StorageOptions options, Configuration configuration) {
        CRC32C content = new CRC32C();
        Backup.Summary summary = backup.read(content::update, block -> content.update(block.toByteArray()));
        BackupHead head = summary.head();
        if (head.cluster().equals(options.clusterId())) {
            throw new FolderRefusedException("the backup is of cluster \"" + head.cluster()
                    + "\" itself; under the same id its old nodes could mix with the new ones");
        }
        requireEmpty(folder);
        if (head.base().index() > 0) {
            unpack(backup, head, folder, options);
        }
        try (Storage storage = Storage.open(folder, options)) {
            long term = Math.max(head.term(), head.last().term());
            Configuration forced = following(summary.configuration(), configuration);
            EntryId entry = next(term, head.last(), forced + options.clusterId());
            begin(storage, History.restored(idOf(content.getValue(), head.last(), forced, options.clusterId())));
            vote(storage, entry.term());
            backup.read(block -> append(storage, block));
            append(storage, entry, forced);
            storage.historyStore().saveCommitted(head.last());
            head.replayFiles().restore(folder, head.last().index());
            new ReplicaFiles(folder).saveVoter(storage.identity().storageId());
            return entry;
        }
    }

    /** Installs the snapshot of the backup. The log will begin after it, as on a follower that received a snapshot. */
    private static void unpack(StoredBackup backup, BackupHead head, Disk folder, StorageOptions options) {
        SnapshotStore backupStore = new SnapshotStore(folder, head.cluster(), head.group());
        IncomingSnapshot arriving = backupStore.receive(head.base());
        try {
            AtomicLong offset = new AtomicLong();
            backup.read(piece -> add(arriving, offset.getAndAdd(piece.length), piece), block -> {});
            SnapshotFile whole = backupStore.accept(arriving, 1);
            whole.moveInto(new SnapshotStore(folder, options.clusterId(), options.group()), folder);
        } catch (IOException full) {
            throw new StorageException("cannot write the snapshot", full);
        }
    }

    private static void add(IncomingSnapshot arriving, long offset, byte[] piece) {
        try {
            arriving.add(offset, piece);
        } catch (IOException full) {
            throw new StorageException("cannot write the snapshot", full);
        }
    }

    private static void requireEmpty(Disk folder) {
        try {
            if (!folder.list("").isEmpty() || !folder.list("log").isEmpty()) {
                throw new FolderRefusedException("the data folder " + folder + " is not empty");
            }
        } catch (IOException e) {
            throw new StorageException("cannot look into the folder " + folder, e);
        }
    }

    private static EntryId next(long term, EntryId last, String what) {
        return new EntryId(last.index() + 1, term + 1 + Math.floorMod(what.hashCode(), TERMS));
    }

    /** Returns an id that is not 0, and depends on all of these. */
    private static long idOf(Object... parts) {
        return UUID.nameUUIDFromBytes(List.of(parts).toString().getBytes(UTF_8)).getMostSignificantBits() | 1;
    }

    /**
     * Saves the new history. This comes before all other changes, so that an interrupted recovery leaves nothing that
     * the old members would accept.
     */
    private static void begin(Storage storage, History history) {
        storage.historyStore().save(history, Lineage.NONE, Lineage.NONE);
    }

    private static void vote(Storage storage, long term) {
        NodeId self = storage.identity().nodeId();
        storage.hardStateStore().save(new HardState(term, Optional.of(self), new TreeMap<>()));
    }

    private static void append(Storage storage, EntryId id, Configuration configuration) {
        EntryId last = storage.log().last();
        long time = last.index() < storage.log().firstIndex()
                ? storage.snapshot().map(file -> file.snapshot().time()).orElse(0L)
                : storage.log().read(last.index(), last.index(), 1).timeAt(last.index());
        storage.recordFormatLevel(configuration.formatLevel());
        append(storage, Entries.of(new LogEntry(id, time, new Payload.Reconfigure(configuration))));
        storage.log().seal();
    }

    private static void append(Storage storage, Entries block) {
        try {
            storage.log().append(storage.log().epoch(), List.of(block));
            storage.log().sync();
        } catch (IOException full) {
            throw new StorageException("cannot write to the log", full);
        }
    }
}
