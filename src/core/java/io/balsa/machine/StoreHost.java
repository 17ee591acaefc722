package io.balsa.machine;

import io.balsa.config.Settings;
import io.balsa.model.EngineReserve;
import io.balsa.model.FormatLevel;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.SessionList;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StoreFile;
import io.balsa.store.BufferedStore;
import io.balsa.store.Checkpoint;
import io.balsa.store.FrozenStore;
import io.balsa.store.Space;
import io.balsa.store.StoreParts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The applier's side of the state on disk. It gives each {@link Stored} machine its keys, and deals with a disk that is
 * damaged or full. A server without such state has no engine, no folder and no timer for it.
 *
 * <ul>
 *   <li>A damaged file ends the use of the state: the applier applies and answers nothing, and the raft actor asks the
 *       leader for its snapshot.
 *   <li>When the disk has less room than compactions need, the raft actor takes no more entries. If it fills up
 *       nevertheless, writes wait in the buffer, and then the applier waits.
 * </ul>
 */
final class StoreHost {
    /** After so many attempts on a disk that has room again, only a new process can get the engine going. */
    private static final int MOST_RETRIES = 30;

    private final Applier.Parts parts;
    private final Settings.Store settings;
    private final SnapshotStore snapshots;
    private final NamedMachines machines;
    private final BufferedStore store;
    private final Background background;
    private final List<Space> spaces = new ArrayList<>();
    private final boolean inUse;
    private boolean withFiles;
    private boolean snapshotUrgent;
    private boolean damageReported;
    private boolean shortOfRoom;
    private int retries;

    /** The snapshot that could not be restored for lack of room. */
    private Optional<Snapshot> awaited = Optional.empty();

    StoreHost(Applier.Parts parts, Background background) {
        DiskParts disk = parts.disk();
        this.parts = parts;
        this.settings = disk.settings();
        this.snapshots = parts.snapshots().store();
        this.machines = NamedMachines.of(parts.machine());
        this.background = background;
        this.store = BufferedStore.onDisk(new StoreParts(
                disk.disk(),
                snapshots.pool(),
                disk.engines(),
                settings.memoryBytes(),
                settings.bufferBytes(),
                background,
                () -> background.signal(Applier.Tick.STORE_NEWS)));
        this.inUse = Stored.anyOnDisk(machines, settings);
        snapshots.pool().onDamage((file, damage) -> {
            if (!store.failIfIn(file, damage)) {
                background.resume(() -> onSnapshotDamaged(damage));
            }
        });
        snapshots.onDamage(damage -> background.resume(() -> onSnapshotDamaged(damage)));
    }

    /** The state is sound, so a new snapshot mends the damage. */
    private void onSnapshotDamaged(CorruptionException damage) {
        if (isUsable()) {
            snapshotUrgent = true;
            parts.raft().tell(new Local.SnapshotDamaged(damage.getMessage()));
        }
    }

    private boolean isOnDisk(Stored machine) {
        return !machine.isMovable() || settings.keyValuesOnDisk();
    }

    /** Gives the machines an empty store. */
    void start() {
        try {
            store.begin(List.of());
        } catch (StorageFullException e) {
            throw new StorageException("cannot empty the store", e);
        }
        Set<StateMachine> attached = Collections.newSetFromMap(new IdentityHashMap<>());
        machines.sections().forEach((name, machine) -> {
            if (machine instanceof Stored stored && attached.add(machine)) {
                spaces.add(new Space(store, name));
                stored.attach(new Place(spaces.get(spaces.size() - 1)));
            } else if (machine instanceof Stored stored && isOnDisk(stored)) {
                throw new IllegalArgumentException("the machine \"" + name
                        + "\" has another name too, and its keys on disk are found by its name: give it only one");
            }
        });
    }

    /** What one machine gets. */
    private final class Place implements Stored.Host {
        private final Space space;

        Place(Space space) {
            this.space = space;
        }

        @Override
        public Space space() {
            return space;
        }

        @Override
        public boolean snapshotHasFiles() {
            return withFiles;
        }

        @Override
        public boolean wantsDisk() {
            return settings.keyValuesOnDisk();
        }

        @Override
        public long heapLimit() {
            return parts.disk().heapQuota() == 0 ? Long.MAX_VALUE : parts.disk().heapQuota();
        }

        @Override
        public void moved() {
            snapshotUrgent = true;
        }

        @Override
        public void vacate() {
            if (inUse) {
                space.clear();
            }
        }
    }

    /** Returns whether this server has state on disk. */
    boolean isInUse() {
        return inUse;
    }

    /** Older versions know no files, so below level 4 a snapshot has all pairs in itself. */
    void formatLevel(int level) {
        withFiles = inUse && level >= FormatLevel.FOURTH;
    }

    /** Returns whether the state may be read. If not, it is damaged or half restored. */
    boolean isUsable() {
        return store.isSound() && awaited.isEmpty();
    }

    /** Returns whether nothing may be applied. */
    boolean isHeld() {
        return !isUsable() || store.isBlocked();
    }

    /** Throws the failure of the store, so that no command is blamed for it. */
    void requireSound() {
        store.requireSound();
    }

    /**
     * Returns if an exception is due to a damaged file, which {@link #poll} will report. Throws it otherwise, or the
     * failure of the disk that has caused it.
     */
    void requireDamage(RuntimeException thrown) {
        RuntimeException cause = store.failure().orElse(thrown);
        if (store.isSound() || !(cause instanceof CorruptionException)) {
            throw cause;
        }
    }

    /**
     * Gives the store the files of a snapshot, and has the machines restore it. When the disk is damaged or full, the
     * state is not {@link #isUsable usable} afterwards.
     */
    void restore(Snapshot snapshot, Runnable machineRestore) {
        List<StoreFile> files = snapshots.filesOf(snapshot.last());
        awaited = Optional.empty();
        damageReported = false;
        snapshotUrgent = false;
        try {
            replace(files, machineRestore);
            snapshots.restored(snapshot.last());
        } catch (StorageFullException full) {
            awaited = Optional.of(snapshot);
        } catch (RuntimeException e) {
            if (store.failure().map(Throwable::getCause).orElse(e) instanceof StorageFullException) {
                awaited = Optional.of(snapshot);
            } else {
                requireDamage(e);
            }
        }
    }

    private void replace(List<StoreFile> files, Runnable machineRestore) throws StorageFullException {
        store.begin(files);
        spaces.forEach(space -> space.assume(Space.Summary.EMPTY));
        machineRestore.run();
        store.requireSound();
        if (!inUse && !files.isEmpty()) {
            store.begin(List.of());
        }
    }

    /** Returns the snapshot to restore again. */
    Optional<Snapshot> awaited() {
        return awaited;
    }

    /**
     * Returns whether the newest snapshot should be replaced soon: it is damaged, or every start would have to move its
     * state between heap and disk again.
     */
    boolean isSnapshotUrgent() {
        return snapshotUrgent;
    }

    void snapshotSaved() {
        snapshotUrgent = false;
    }

    /** Begins the checkpoint for a snapshot, if that has files. */
    Optional<Checkpoint> checkpoint() {
        return withFiles ? Optional.of(store.checkpoint()) : Optional.empty();
    }

    BufferedStore.Trial trial() {
        return store.trial();
    }

    FrozenStore freeze() {
        return store.freeze();
    }

    /** See {@link Stored#queryInBackground}. */
    Optional<Function<FrozenStore, byte[]>> queryInBackground(byte[] query) {
        return inUse && !SessionList.Query.isIn(query) && machines.machineFor(query) instanceof Stored machine
                ? machine.queryInBackground(machines.contentOf(query))
                : Optional.empty();
    }

    /** Keeps the store going, and reports damage. Call it between two commands. */
    void poll(long appliedIndex) {
        store.poll();
        if (!store.isSound() && awaited.isEmpty() && !damageReported) {
            RuntimeException damage = store.failure().orElseThrow();
            requireDamage(damage);
            damageReported = true;
            snapshots.pool().forgetChecks();
            parts.raft().tell(new Local.StoreDamaged(appliedIndex, damage));
        }
    }

    /** Tells the raft actor when the disk has become short of room or has enough again, and publishes the figures. */
    void measure() {
        boolean now = awaited.isPresent() || store.isFull() || (inUse && room() < reserve());
        if (now != shortOfRoom) {
            shortOfRoom = now;
            parts.raft().tell(new Local.StoreFull(now));
        }
        if (inUse) {
            parts.applied().engineHas(store.stats());
        }
    }

    /**
     * Ends a server that has the key-value store on the heap, when the cluster lets it grow as on disk and it no longer
     * fits.
     */
    void requireHeap(StoreUsage usage) {
        long limit = parts.disk().heapQuota();
        if (!settings.keyValuesOnDisk() && limit > 0 && usage.movableBytes() > limit) {
            throw Stored.tooLargeForHeap(usage.movableBytes(), limit);
        }
    }

    /** Tries a write again that has found no room, and frees what followers no longer need. */
    void retry() {
        background.run(() -> {
            snapshots.expireTransfers();
            return () -> {};
        });
        retries = store.isStuck() && store.isSound() && room() >= reserve() ? retries + 1 : 0;
        if (retries > MOST_RETRIES) {
            throw new StorageException("the engine writes nothing", new IOException("the disk was full; start again"));
        }
        if (store.isFull()) {
            store.retry();
        }
    }

    /** Returns the room for the engine's buffers and a compaction, in bytes. */
    private long reserve() {
        return EngineReserve.of(settings.memoryBytes(), store.stats().tableBytes());
    }

    private long room() {
        try {
            return parts.disk().disk().room();
        } catch (IOException e) {
            throw new StorageException("cannot find out how much room the disk has", e);
        }
    }

    void close() {
        store.close();
    }
}
