package io.balsa.machine;

import io.balsa.store.BufferedStore;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.Space;
import io.balsa.store.StoreView.Entry;
import java.util.Iterator;
import java.util.function.Predicate;

/**
 * Finds out whether a command makes a {@link DiskMachine} grow, by applying it and taking its writes back. So the
 * machine needs no code for the quota. The trial's writes stay on the heap, so it ends after a few megabytes. A command
 * that writes more passes only if its writes up to then have freed something.
 */
final class GrowthTrial implements SortedPairs.Mutable {
    /**
     * The most bytes that a trial writes. Replicas decide by this number whether to refuse a command, so it must never
     * change.
     */
    private static final long MOST_BYTES = 4 << 20;

    private final Space space;
    private long bytes;

    /** Ends a command that has written enough to be judged. */
    private static final class Enough extends RuntimeException {
        Enough() {
            super("the command is tried for the quota, and has written enough for that", null, false, false);
        }
    }

    private GrowthTrial(Space space) {
        this.space = space;
    }

    /**
     * Returns whether a command makes the state grow.
     *
     * @param command applies the command, and returns true if it counts as growing whatever it has written
     */
    static boolean grows(Space space, Predicate<SortedPairs.Mutable> command) {
        Space.Summary before = space.summary();
        try (BufferedStore.Trial writes = space.store().trial()) {
            try {
                GrowthTrial trial = new GrowthTrial(space);
                boolean counts = trial.run(command);
                long growth = space.summary().bytes() - before.bytes();
                return counts || growth > 0 || (growth == 0 && trial.bytes > MOST_BYTES);
            } finally {
                writes.rollBack();
                space.assume(before);
            }
        }
    }

    private boolean run(Predicate<SortedPairs.Mutable> command) {
        try {
            return command.test(this);
        } catch (RuntimeException e) {
            if (bytes <= MOST_BYTES) {
                throw e; // otherwise it is the end of the trial, which the machine may have wrapped
            }
            return false;
        }
    }

    @Override
    public byte[] exchange(byte[] key, byte[] value) {
        if (bytes > MOST_BYTES) {
            throw new Enough();
        }
        bytes += Space.bytesOf(key.length, value == null ? new byte[0] : value);
        return space.exchange(key, value);
    }

    @Override
    public byte[] find(byte[] key) {
        return space.find(key);
    }

    @Override
    public Iterator<Entry> iterate(KeyRange range) {
        return space.iterate(range);
    }
}
