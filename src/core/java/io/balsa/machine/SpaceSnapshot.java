package io.balsa.machine;

import io.balsa.machine.codec.SnapshotInput;
import io.balsa.machine.codec.SnapshotOutput;
import io.balsa.store.FrozenStore;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.Space;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * The snapshot of a {@link DiskMachine}: a magic number, one of two contents, and a checksum. Beside the files of a
 * checkpoint the content is the {@link Space.Summary}. Otherwise it is each key and value after a true, then a false.
 */
final class SpaceSnapshot {
    /** The letters "bDM" and the form. */
    private static final int PAIRS = 0x62444D01;

    private static final int SUMMARY = 0x62444D02;

    private SpaceSnapshot() {}

    static void writeSummary(Space.Summary summary, OutputStream to) throws IOException {
        SnapshotOutput out = new SnapshotOutput(to);
        out.writeInt(SUMMARY);
        summary.write(out);
        out.end();
    }

    static void writePairs(SortedPairs pairs, OutputStream to) throws IOException {
        SnapshotOutput out = new SnapshotOutput(to);
        out.writeInt(PAIRS);
        for (Iterator<Entry> rest = pairs.iterate(KeyRange.ALL); rest.hasNext(); ) {
            Entry entry = rest.next();
            out.writeBoolean(true);
            out.writeWithLength(entry.key());
            out.writeWithLength(entry.value());
        }
        out.writeBoolean(false);
        out.end();
    }

    static Consumer<OutputStream> freezeSummary(Space space) {
        Space.Summary summary = space.summary();
        return SnapshotOutput.unchecked(out -> writeSummary(summary, out));
    }

    static Consumer<OutputStream> freezePairs(Space space) {
        FrozenStore frozen = space.freeze();
        return SnapshotOutput.unchecked(out -> {
            try (frozen) {
                writePairs(space.in(frozen), out);
            }
        });
    }

    /**
     * Reads a snapshot of either form into the machine's keys.
     *
     * @param hosted whether a server has given the store the files of the same snapshot, which a summary needs
     */
    static void read(InputStream from, Space space, boolean hosted) throws IOException {
        SnapshotInput in = new SnapshotInput(from, "machine on disk");
        int magic = in.readInt();
        if (magic == SUMMARY && hosted) {
            space.assume(Space.Summary.read(in));
        } else if (magic == PAIRS) {
            space.clear();
            while (in.readBoolean()) {
                space.exchange(in.readWithLength(), in.readWithLength());
            }
        } else {
            throw new IOException("this is not the snapshot of a DiskMachine. A machine on the heap cannot become one:"
                    + " keep it, and add the machine on disk under another name");
        }
        in.end();
    }
}
