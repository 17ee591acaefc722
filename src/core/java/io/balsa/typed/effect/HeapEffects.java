package io.balsa.typed.effect;

import io.balsa.InternalApi;
import io.balsa.machine.codec.SnapshotInput;
import io.balsa.machine.codec.SnapshotOutput;
import io.balsa.store.KeyRange;
import io.balsa.store.PairTree;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.util.Arrays;
import java.util.Iterator;

/**
 * The effects in the snapshot of a machine on the heap. They stand before its state: a mark, each key and value after a
 * true, a false, and a checksum. Without a pair nothing stands there.
 *
 * @param state the rest of the snapshot
 */
@InternalApi
public record HeapEffects(PairTree pairs, InputStream state) {
    /** No JSON begins with it. Its last byte is the version of the format. */
    private static final byte[] MARK = {(byte) 0xB5, 'e', 'f', 'f', 'e', 'c', 't', 1};

    public static void write(SortedPairs pairs, OutputStream to) throws IOException {
        Iterator<Entry> rest = pairs.iterate(KeyRange.ALL);
        if (!rest.hasNext()) {
            return;
        }
        to.write(MARK);
        SnapshotOutput out = new SnapshotOutput(to);
        while (rest.hasNext()) {
            Entry pair = rest.next();
            out.writeBoolean(true);
            out.writeWithLength(pair.key());
            out.writeWithLength(pair.value());
        }
        out.writeBoolean(false);
        out.end();
    }

    public static HeapEffects read(InputStream snapshot) throws IOException {
        PairTree pairs = new PairTree();
        byte[] beginning = snapshot.readNBytes(MARK.length);
        if (!Arrays.equals(beginning, MARK)) {
            PushbackInputStream state = new PushbackInputStream(snapshot, MARK.length);
            state.unread(beginning);
            return new HeapEffects(pairs, state);
        }
        SnapshotInput in = new SnapshotInput(snapshot, "timers and events");
        while (in.readBoolean()) {
            pairs.exchange(in.readWithLength(), in.readWithLength());
        }
        in.end();
        return new HeapEffects(pairs, snapshot);
    }
}
