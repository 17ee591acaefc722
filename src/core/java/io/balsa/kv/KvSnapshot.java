package io.balsa.kv;

import io.balsa.kv.Expiries.Expiry;
import io.balsa.machine.codec.SnapshotInput;
import io.balsa.machine.codec.SnapshotOutput;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.storage.SnapshotPart;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.Space;
import io.balsa.store.StoreView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;

/**
 * The snapshot formats of the key-value machine. Each begins with a magic number and ends with the CRC32C of everything
 * before it. Numbers are big endian, and the same state always has the same bytes.
 *
 * <ol>
 *   <li>The number of pairs, and the pairs sorted by key.
 *   <li>With {@link Rules#hasExpiries}: that, the index of the last change, the number of expiries, and the
 * expiries.
 *   <li>Beside the files of a store: only the {@link Summary}.
 * </ol>
 */
final class KvSnapshot {
    /** The letters "bKV" and the version of the format. */
    private static final int FIRST = 0x624B5601;

    private static final int WITH_EXPIRIES = 0x624B5602;
    private static final int SUMMARY = 0x624B5603;

    private KvSnapshot() {}

    /** All of a state that is not in its tables. */
    record Summary(KvSizes sizes, Expiries.Totals expiries, long lastChange, Space.Summary space) {

        long heapBytes() {
            return sizes.heapBytes() + expiries.sizes().heapBytes();
        }
    }

    /** Builds the state that a snapshot has. */
    interface Builder {

        /** Returns an empty state, into which the pairs are read. */
        KvState empty();

        /** Returns the state whose tables are in the store already. */
        KvState of(Summary summary) throws IOException;
    }

    /** Captures the numbers of a state, and returns what writes them with these tables, on any thread. */
    static SnapshotPart ofPairs(KvState state, KvTables<? extends SortedPairs> tables, Rules rules) {
        boolean withExpiries = rules.hasExpiries();
        int pairs = Math.toIntExact(state.sizes().count());
        int expiries = Math.toIntExact(state.expiries().totals().sizes().count());
        long lastChange = state.changes().last();
        return to -> {
            SnapshotOutput out = new SnapshotOutput(to);
            out.writeInt(withExpiries ? WITH_EXPIRIES : FIRST);
            out.writeInt(pairs);
            writePairs(tables.pairs(), out);
            if (withExpiries) {
                out.writeLong(lastChange);
                out.writeInt(expiries);
                writeExpiries(tables.schedule(), out);
            }
            out.end();
        };
    }

    /** Captures the summary of a state that is in this space, and returns what writes it, on any thread. */
    static SnapshotPart ofSummary(KvState state, Space space) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotOutput out = new SnapshotOutput(bytes);
        Expiries.Totals expiries = state.expiries().totals();
        out.writeInt(SUMMARY);
        state.sizes().write(out);
        expiries.sizes().write(out);
        out.writeInt(expiries.sessions().size());
        for (Map.Entry<Long, Long> session : new TreeMap<>(expiries.sessions()).entrySet()) {
            out.writeLong(session.getKey());
            out.writeLong(session.getValue());
        }
        out.writeLong(state.changes().last());
        space.summary().write(out);
        out.end();
        return bytes::writeTo;
    }

    /**
     * Reads a snapshot, and no byte after it.
     *
     * @param lastChange the index of the last change, if the snapshot does not have it
     * @throws IOException when it is damaged or incomplete
     */
    static KvState read(InputStream from, long lastChange, Builder builder) throws IOException {
        SnapshotInput in = new SnapshotInput(from, "key-value machine");
        int magic = in.readInt();
        if (magic == SUMMARY) {
            return builder.of(readSummary(in));
        } else if (magic != FIRST && magic != WITH_EXPIRIES) {
            throw new IOException("no snapshot of this version of the key-value machine");
        }
        KvState state = builder.empty();
        int size = in.readInt();
        for (int i = 0; i < size; i++) {
            state.load(in.readWithLength(), in.readWithLength());
        }
        state.keepChangesAfter(magic == WITH_EXPIRIES ? in.readLong() : lastChange);
        for (int left = magic == WITH_EXPIRIES ? in.readInt() : 0; left > 0; left--) {
            state.expiries().put(new Expiry(in.readWithLength(), in.readLong(), in.readLong()));
        }
        in.end();
        if (state.sizes().count() != size) {
            throw in.damaged("its number of pairs does not match");
        }
        return state;
    }

    private static Summary readSummary(SnapshotInput in) throws IOException {
        KvSizes sizes = KvSizes.read(in);
        Expiries.Totals expiries = new Expiries.Totals(KvSizes.read(in), new HashMap<>());
        for (int left = in.readInt(); left > 0; left--) {
            expiries.sessions().put(in.readLong(), in.readLong());
        }
        Summary summary = new Summary(sizes, expiries, in.readLong(), Space.Summary.read(in));
        in.end();
        return summary;
    }

    private static void writePairs(SortedPairs pairs, SnapshotOutput out) throws IOException {
        for (Iterator<StoreView.Entry> rest = pairs.iterate(KeyRange.ALL); rest.hasNext(); ) {
            StoreView.Entry pair = rest.next();
            out.writeWithLength(pair.key());
            out.writeWithLength(pair.value());
        }
    }

    private static void writeExpiries(SortedPairs schedule, SnapshotOutput out) throws IOException {
        for (Iterator<StoreView.Entry> rest = schedule.iterate(KeyRange.ALL); rest.hasNext(); ) {
            Expiry expiry = Expiry.at(rest.next().key());
            out.writeWithLength(expiry.key());
            out.writeLong(expiry.time());
            out.writeLong(expiry.session());
        }
    }
}
