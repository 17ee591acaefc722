package io.balsa.schedule;

import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimEngine;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StoreFile;
import io.balsa.store.BufferedStore;
import io.balsa.store.Checkpoint;
import io.balsa.store.FrozenStore;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.Space;
import io.balsa.store.StoreParts;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/**
 * The applier writes through a tiny buffer, while background threads move the writes into the engine, queries read
 * views, and a checkpoint is taken. A view never changes, the checkpoint has exactly the writes before it, and a close
 * among them leaves nothing open.
 */
final class StoreScenario {
    private static final int KEYS = 3;
    private static final int WRITES = 6;
    private static final int BUFFER = 250;

    private final Run run;
    private final SimDisk disk = new SimDisk();
    private final SimEngine.Provider engines = new SimEngine.Provider(12);
    private final BufferedStore store;
    private final Space space;

    /** The value of each key; 0 for none. */
    private final byte[] model = new byte[KEYS];

    private Optional<List<StoreFile>> files = Optional.empty();
    private byte[] inCheckpoint;
    private volatile boolean closing;

    StoreScenario(Run run) {
        this.run = run;
        this.store = BufferedStore.onDisk(new StoreParts(
                disk,
                new SnapshotStore(disk, "demo", "main").pool(),
                engines,
                1 << 20,
                BUFFER,
                task -> run.start("writer", task::run),
                () -> {}));
        this.space = new Space(store, "machine");
    }

    void play() throws Exception {
        store.begin(List.of());
        int checkpointAfter = 1 + run.choose(WRITES);
        for (int write = 1; write <= WRITES; write++) {
            apply(write);
            if (write == checkpointAfter) {
                checkpoint();
            }
        }
        if (run.oneIn(3)) {
            closing = true;
            store.close();
        }
        finishBackground();
        finishBackground(); // the first poll may have handed over the last writes
        run.check(closing || store.isSound(), "the store stays sound: " + store.failure());
        run.check(engines.openViews() <= 1, "views that nobody reads are closed");
        if (files.isPresent()) {
            store.begin(files.get());
            check(space, inCheckpoint, "a checkpoint has exactly the writes before it");
        }
        store.close();
        run.check(engines.openEngines() == 0, "a close leaves no engine open");
    }

    private void finishBackground() throws InterruptedException {
        run.joinAll();
        store.poll();
    }

    private void apply(int write) {
        int key = run.choose(KEYS);
        model[key] = (byte) (run.oneIn(4) ? 0 : write);
        space.exchange(new byte[] {(byte) key}, model[key] == 0 ? null : new byte[] {model[key]});
        check(space, model, "the applier reads its own writes");
        store.poll();
        if (run.oneIn(3)) {
            FrozenStore view = store.freeze();
            byte[] expected = model.clone();
            run.start("query", () -> unlessClosed(() -> read(view, expected)));
        }
    }

    private void read(FrozenStore view, byte[] expected) {
        try (view) {
            check(space.in(view), expected, "a view never changes");
            run.pause(3);
            check(space.in(view), expected, "a view never changes");
        }
    }

    private void checkpoint() {
        inCheckpoint = model.clone();
        Checkpoint checkpoint = store.checkpoint();
        run.start("snapshot", () -> {
            unlessClosed(() -> files = Optional.of(checkpoint.files()));
            checkpoint.close();
        });
    }

    private void unlessClosed(Run.Action action) throws Exception {
        try {
            action.run();
        } catch (CancellationException closed) {
            run.check(closing, "only a close cancels a reader");
            run.saw("cancelled");
        }
    }

    private void check(SortedPairs pairs, byte[] expected, String promise) {
        byte[] found = new byte[KEYS];
        pairs.iterate(KeyRange.ALL).forEachRemaining(pair -> found[pair.key()[0]] = pair.value()[0]);
        run.check(Arrays.equals(found, expected), promise);
    }
}
