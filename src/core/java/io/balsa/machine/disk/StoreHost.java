package io.balsa.machine.disk;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.Stored;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.context.DiskParts;
import io.balsa.machine.context.Task;
import io.balsa.machine.quota.StoreUsage;
import io.balsa.machine.snapshot.UncheckedSnapshots;
import io.balsa.model.EngineReserve;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.ShardSet;
import io.balsa.model.Snapshot;
import io.balsa.protocol.AppliedCommands;
import io.balsa.protocol.Local;
import io.balsa.protocol.SessionList;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StoreFile;
import io.balsa.store.BufferedStore;
import io.balsa.store.Checkpoint;
import io.balsa.store.Engine;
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
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The applier's side of the state on disk. It gives each {@link Stored} machine its keys, and deals with a disk that is
 * damaged or full. A server without such state has no engine and no folder for it.
 *
 * <ul>
 *   <li>A damaged file ends the use of the state: the applier applies and answers nothing, and the raft actor asks the
 *       leader for its snapshot.
 *   <li>When the disk has less room than compactions need, the raft actor takes no more entries. If it fills up
 *       nevertheless, writes wait in the buffer, and then the applier waits.
 * </ul>
 */
@InternalApi
public final class StoreHost {
    /**
     * If the engine still writes nothing after this many attempts on a disk that has room again, the server ends,
     * because only a new process can get the engine going.
     */
    private static final int MOST_RETRIES = 30;

    /** A shard that applies nothing checks the room so many times less often. */
    private static final int SLOWER_WHEN_IDLE = 20;

    /** Why the state is not {@link #isUsable usable}, for operators. */
    public static final String UNUSABLE = "the state on disk is damaged, or waits for room; run client.sh diagnose";

    private final ApplierParts parts;
    private final Settings.Store settings;
    private final SnapshotStore snapshots;
    private final HostedMachines machines;
    private final BufferedStore store;
    private final ApplierContext context;
    private final OnApplier applier;
    private final Task roomCheck = new Task(this::onRoomCheck);
    private final List<Space> spaces = new ArrayList<>();
    private final boolean inUse;
    private boolean withFiles;
    private boolean restoredFiles;
    private boolean snapshotUrgent;
    private boolean damageReported;
    private boolean shortOfRoom;
    private int retries;
    private long appliedAtLastCheck;
    private boolean isIdle;

    /** The snapshot that could not be restored for lack of room. */
    private Optional<Snapshot> awaited = Optional.empty();

    /** What the applier does when the store has news, or may have room again. */
    public interface OnApplier {
        long lastApplied();

        void restore(Snapshot snapshot);

        void takeSnapshotIfDue();

        /** Applies what has had to wait for the store. */
        void advance();
    }

    public StoreHost(ApplierContext context, OnApplier applier) {
        this.parts = context.parts();
        DiskParts disk = parts.disk();
        this.settings = disk.settings();
        this.snapshots = parts.snapshots().store();
        this.machines = parts.machine().members();
        this.context = context;
        this.applier = applier;
        this.store = BufferedStore.onDisk(new StoreParts(
                disk.disk(),
                snapshots.pool(),
                disk.engines(),
                settings.memoryBytes(),
                settings.bufferBytes(),
                context::execute,
                () -> context.resume(this::onNews)));
        this.inUse = machines.all(HostedMachine::stored).stream().anyMatch(this::isOnDisk);
        snapshots.pool().onDamage((file, damage) -> {
            if (!store.failIfIn(file, damage)) {
                context.resume(() -> onSnapshotDamaged(damage));
            }
        });
        snapshots.onDamage(damage -> context.resume(() -> onSnapshotDamaged(damage)));
    }

    /**
     * Handles damage in a file that only a snapshot uses, or in the log after it. The state itself is sound, so a new
     * snapshot repairs the damage.
     */
    private void onSnapshotDamaged(CorruptionException damage) {
        if (isUsable()) {
            snapshotUrgent |=
                    !damage.isOfLog() || UncheckedSnapshots.firstIn(machines).isEmpty();
            parts.raft().tell(new Local.SnapshotDamaged(damage.getMessage(), damage.isOfLog()));
        }
    }

    private boolean isOnDisk(Stored machine) {
        return !machine.isMovable() || settings.keyValuesOnDisk();
    }

    /** Gives the machines an empty store. */
    public void start() {
        try {
            store.begin(List.of());
        } catch (StorageFullException e) {
            throw new StorageException("cannot empty the store", e);
        }
        Set<Stored> attached = Collections.newSetFromMap(new IdentityHashMap<>());
        machines.sections()
                .forEach((name, machine) -> machine.stored().ifPresent(stored -> {
                    if (attached.add(stored)) {
                        spaces.add(new Space(store, name));
                        stored.attach(new MachineHost(spaces.get(spaces.size() - 1)));
                    } else if (isOnDisk(stored)) {
                        throw new IllegalArgumentException(
                                "the machine \"" + name + "\" has another name too, and its keys on disk are"
                                        + " found by its name: give it only one");
                    }
                }));
    }

    /** Begins to check the newest snapshot, and the room of the disk if there is state on it. */
    public void watch() {
        new StoreFileCheck(context).start(inUse);
        if (inUse) {
            watchRoom();
        }
    }

    private void watchRoom() {
        isIdle = false;
        measure();
        context.timers().startTimerWithFixedDelay(roomCheck, parts.disk().fullRetry());
    }

    private void onRoomCheck() {
        awaited.ifPresentOrElse(applier::restore, this::retry);
        applier.takeSnapshotIfDue();
        onNews();
        if (!isIdle && needsNoRoom() && ShardSet.mayBeShard(parts.group())) {
            isIdle = true;
            context.timers()
                    .startTimerWithFixedDelay(
                            roomCheck, parts.disk().fullRetry().multipliedBy(SLOWER_WHEN_IDLE));
        }
        appliedAtLastCheck = applier.lastApplied();
    }

    private boolean needsNoRoom() {
        return !shortOfRoom && !snapshotUrgent && !store.isFull() && applier.lastApplied() == appliedAtLastCheck;
    }

    /** The store has written something, or has failed. */
    private void onNews() {
        poll();
        measure();
        if (isIdle && shortOfRoom) {
            watchRoom();
        }
        applier.advance();
    }

    /** What one machine gets. */
    private final class MachineHost implements Stored.Host {
        private final Space space;

        MachineHost(Space space) {
            this.space = space;
        }

        @Override
        public Space space() {
            return space;
        }

        @Override
        public long generation() {
            return parts.applied().generation();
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
    public boolean isInUse() {
        return inUse;
    }

    public void use(Rules rules) {
        withFiles = inUse && rules.listsFiles();
    }

    /** Returns whether the state may be read. If not, it is damaged or half restored. */
    public boolean isUsable() {
        return store.isSound() && awaited.isEmpty();
    }

    /** Returns whether nothing may be applied. */
    public boolean isBlocked() {
        return !isUsable() || store.isBlocked();
    }

    /** Throws the store's exception if the store has failed, so that no command is blamed for that failure. */
    public void requireSound() {
        store.requireSound();
    }

    /**
     * Returns if an exception is due to a damaged file, which {@link #poll} will report. Throws it otherwise, or the
     * failure of the disk that has caused it.
     */
    public void requireDamage(RuntimeException thrown) {
        RuntimeException cause = store.failure().orElse(thrown);
        if (store.isSound() || !(cause instanceof CorruptionException)) {
            throw cause;
        }
    }

    /**
     * Gives the store the files of a snapshot, and has the machines restore it. When the disk is damaged or full, the
     * state is not {@link #isUsable usable} afterwards.
     */
    public void restore(Snapshot snapshot, Runnable machineRestore) {
        List<StoreFile> files = snapshots.filesOf(snapshot.last());
        restoredFiles = !files.isEmpty();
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
        if (awaited.isPresent()) {
            watchRoom();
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

    /**
     * Returns whether the newest snapshot should be replaced soon: it is damaged, or every start would have to move its
     * state between heap and disk again.
     */
    public boolean isSnapshotUrgent() {
        return snapshotUrgent;
    }

    public void snapshotSaved() {
        restoredFiles = false;
        snapshotUrgent = false;
    }

    /** Begins the checkpoint for a snapshot, if that has files. */
    public Optional<Checkpoint> checkpoint() {
        return withFiles ? Optional.of(store.checkpoint()) : Optional.empty();
    }

    /** Returns whether the newest snapshot or the next one may have files of an engine. */
    public boolean mayHaveFiles() {
        return inUse || restoredFiles;
    }

    /**
     * Removes what has been deleted or overwritten so far from the engine, in the background. Every wait has a limit.
     *
     * @param then gets the obstacle, if there was one, on the applier's thread
     */
    public void compact(Consumer<Optional<String>> then) {
        if (!isUsable()) {
            then.accept(Optional.of(UNUSABLE));
        } else if (inUse) {
            attempt(store.compaction(), then);
        } else {
            then.accept(Optional.empty());
        }
    }

    private void attempt(Engine.Compaction compaction, Consumer<Optional<String>> then) {
        Consumer<Optional<String>> onEnd =
                obstacle -> obstacle.ifPresentOrElse(_ -> then.accept(obstacle), () -> endCompaction(then));
        new StoreCompaction(context, compaction, onEnd).start();
    }

    private void endCompaction(Consumer<Optional<String>> then) {
        try {
            store.endCompaction();
        } catch (RuntimeException e) {
            requireDamage(e);
        }
        then.accept(isUsable() ? Optional.empty() : Optional.of(UNUSABLE));
    }

    public BufferedStore.Trial trial() {
        return store.trial();
    }

    public FrozenStore freeze() {
        return store.freeze();
    }

    /** See {@link Stored#queryInBackground}. */
    public Optional<Function<FrozenStore, byte[]>> queryInBackground(byte[] query) {
        if (!inUse || SessionList.Query.isIn(query) || AppliedCommands.Query.isIn(query)) {
            return Optional.empty();
        }
        Optional<Stored> machine = machines.abilityFor(query, HostedMachine::stored);
        return machine.isPresent() ? machine.get().queryInBackground(machines.contentOf(query)) : Optional.empty();
    }

    /** Keeps the store going, and reports damage. Call it between two commands. */
    public void poll() {
        store.poll();
        if (isIdle && !needsNoRoom()) {
            watchRoom();
        }
        if (!store.isSound() && awaited.isEmpty() && !damageReported) {
            RuntimeException damage = store.failure().orElseThrow();
            requireDamage(damage);
            damageReported = true;
            snapshots.pool().forgetChecks();
            parts.raft().tell(new Local.StoreDamaged(applier.lastApplied(), damage));
        }
    }

    /** Tells the raft actor when the disk has become short of room or has enough again, and publishes the figures. */
    private void measure() {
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
    public void requireHeap(StoreUsage usage) {
        long limit = parts.disk().heapQuota();
        if (!settings.keyValuesOnDisk() && limit > 0 && usage.movableBytes() > limit) {
            throw Stored.tooLargeForHeap(usage.movableBytes(), limit);
        }
    }

    /** Tries a write again that has found no room, and frees what followers no longer need. */
    private void retry() {
        context.inBackground(() -> {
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

    public void close() {
        store.close();
    }
}
