package io.balsa.machine.context;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Knows where the log has applied commands of one state machine, so that a subscriber gets no gap when the dropped
 * entries have none for it.
 *
 * <p>It keeps runs of consecutive indexes. A log begins only where a segment does, so it saves memory by joining two
 * runs if no segment begins between them. The applier adds to it, and any thread may ask it.
 */
@InternalApi
public final class CommandRuns {
    private static final int FIRST_ROOM = 32;

    private final Supplier<long[]> segments;

    /** The first and the last index of each run. */
    private long[] runs = new long[FIRST_ROOM];

    private int size;

    /** @param segments see {@link io.balsa.storage.SegmentedLog#bounds} */
    public CommandRuns(Supplier<long[]> segments) {
        this.segments = segments;
    }

    /** Adds the indexes from {@code first} to {@code last}, which follow all earlier ones. */
    public synchronized void add(long first, long last) {
        if (size > 0 && runs[size - 1] == first - 1) {
            runs[size - 1] = last;
            return;
        }
        if (size == runs.length) {
            join(segments.get());
        }
        runs[size++] = first;
        runs[size++] = last;
    }

    private void join(long[] bounds) {
        int kept = 2;
        for (int next = 2; next < size; next += 2) {
            if (mayBeginBetween(bounds, runs[kept - 1], runs[next])) {
                runs[kept] = runs[next];
                kept += 2;
            }
            runs[kept - 1] = runs[next + 1];
        }
        size = kept;
        if (2 * size > runs.length || 8 * size < runs.length) {
            runs = Arrays.copyOf(runs, Math.max(FIRST_ROOM, 4 * size));
        }
    }

    /** A segment may yet begin among the entries that are applied but not written. */
    private static boolean mayBeginBetween(long[] bounds, long before, long after) {
        int found = Arrays.binarySearch(bounds, before + 1);
        int next = found < 0 ? -found - 1 : found;
        return next == bounds.length || bounds[next] < after;
    }

    /** Returns the last command up to the entry before a segment; 0 if there is none. Elsewhere it may be too high. */
    public synchronized long lastUpTo(long index) {
        long last = 0;
        for (int run = 0; run < size && runs[run] <= index; run += 2) {
            last = Math.min(runs[run + 1], index);
        }
        return last;
    }

    public synchronized void write(ByteWriter out) {
        out.integer(size / 2);
        for (int at = 0; at < size; at++) {
            out.number(runs[at]);
        }
    }

    /** Adds the runs that {@link #write} has written, up to an index. */
    public <E extends Exception> void read(ByteReader<E> in, long upTo) throws E {
        for (int left = in.count(); left > 0; left--) {
            long first = in.number();
            long last = in.number();
            if (first <= upTo) {
                add(first, Math.min(last, upTo));
            }
        }
    }

    /** Takes the runs of an object that nothing else uses, in one step, so that no thread sees a part of them. */
    public synchronized void replaceBy(CommandRuns other) {
        runs = other.runs;
        size = other.size;
    }
}
