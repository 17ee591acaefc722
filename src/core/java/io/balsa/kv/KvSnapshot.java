package io.balsa.kv;

import io.balsa.kv.Expiries.Expiry;
import io.balsa.machine.codec.SnapshotInput;
import io.balsa.machine.codec.SnapshotOutput;
import io.balsa.model.FormatLevel;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * The snapshot format of the key-value machine: a magic number, the number of pairs, the pairs sorted by key, and the
 * CRC32C of everything before it. From {@link FormatLevel#THIRD} on, there is more after the pairs: the index of the
 * last change, the number of expiries, and the expiries. Numbers are big endian. The same state always has the same
 * bytes.
 */
final class KvSnapshot {
    /** The letters "bKV" and the version of the format. */
    private static final int FIRST = 0x624B5601;

    private static final int WITH_EXPIRIES = 0x624B5602;

    private KvSnapshot() {}

    static void write(KvState.Frozen state, int formatLevel, OutputStream to) throws IOException {
        boolean withExpiries = formatLevel >= FormatLevel.THIRD;
        SnapshotOutput out = new SnapshotOutput(to);
        out.writeInt(withExpiries ? WITH_EXPIRIES : FIRST);
        out.writeInt(state.pairs().size());
        for (KvReply.Pair pair : state.pairs().pairs()) {
            out.writeWithLength(pair.key());
            out.writeWithLength(pair.value());
        }
        if (withExpiries) {
            out.writeLong(state.lastChange());
            write(state.expiries(), out);
        }
        out.end();
    }

    /**
     * Reads a snapshot from {@link #write}, and no byte after it.
     *
     * @param lastChange the index of the last change, if the snapshot does not have it
     * @throws IOException when it is damaged or incomplete
     */
    static KvState read(InputStream from, long lastChange) throws IOException {
        SnapshotInput in = new SnapshotInput(from, "key-value machine");
        int magic = in.readInt();
        if (magic != FIRST && magic != WITH_EXPIRIES) {
            throw new IOException("no snapshot of this version of the key-value machine");
        }
        Store store = new Store();
        int size = in.readInt();
        for (int i = 0; i < size; i++) {
            store.put(in.readWithLength(), in.readWithLength());
        }
        boolean withExpiries = magic == WITH_EXPIRIES;
        long last = withExpiries ? in.readLong() : lastChange;
        Expiries expiries = withExpiries ? readExpiries(in) : new Expiries();
        in.end();
        if (store.size() != size) {
            throw in.damaged("its number of pairs does not match");
        }
        return new KvState(store, expiries, last);
    }

    private static void write(List<Expiry> expiries, SnapshotOutput out) throws IOException {
        out.writeInt(expiries.size());
        for (Expiry expiry : expiries) {
            out.writeWithLength(expiry.key());
            out.writeLong(expiry.time());
            out.writeLong(expiry.session());
        }
    }

    private static Expiries readExpiries(SnapshotInput in) throws IOException {
        Expiries expiries = new Expiries();
        for (int left = in.readInt(); left > 0; left--) {
            expiries.put(new Expiry(in.readWithLength(), in.readLong(), in.readLong()));
        }
        return expiries;
    }
}
