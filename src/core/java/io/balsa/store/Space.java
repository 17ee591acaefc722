package io.balsa.store;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import io.balsa.store.StoreView.Entry;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * The keys of one state machine in the store. It keeps their size and a hash up to date, so that neither the quota nor
 * a comparison of replicas has to read them. Only the applier's thread may use it, and may write during an iteration.
 */
@InternalApi
public final class Space implements SortedPairs.Mutable {
    /** What a pair counts besides its key and value, in bytes. Replicas decide by it, so it must not change. */
    private static final int PAIR_BYTES = 32;

    private final BufferedStore store;
    private final byte[] prefix;
    private Summary summary = Summary.EMPTY;
    private Optional<FrozenStore> frozen = Optional.empty();
    private final WatchedKeys watched = new WatchedKeys();

    /**
     * What is known of the pairs without reading them.
     *
     * @param bytes the sum of {@link #bytesOf} for all pairs
     * @param hash the sum of {@link #hashOf} for all pairs
     */
    public record Summary(long bytes, long hash) {
        public static final Summary EMPTY = new Summary(0, 0);

        public void write(DataOutput out) throws IOException {
            out.writeLong(bytes);
            out.writeLong(hash);
        }

        public static Summary read(DataInput in) throws IOException {
            return new Summary(in.readLong(), in.readLong());
        }
    }

    /** @param machine the name that snapshots have for the machine */
    public Space(BufferedStore store, String machine) {
        byte[] name = machine.getBytes(StandardCharsets.UTF_8);
        this.store = store;
        this.prefix = Bytes.join(new byte[] {(byte) name.length}, name);
    }

    /** Returns what a pair counts towards the quota on disk; 0 when the value is null. */
    public static long bytesOf(int keyLength, byte[] value) {
        return value == null ? 0 : PAIR_BYTES + (long) keyLength + value.length;
    }

    /**
     * Returns the hash of a pair; 0 when the value is null. Checksums are linear, so they are mixed before they are
     * added: two keys that swap their values must change the sum. Members of different versions compare these sums,
     * so the function must not change.
     */
    public static long hashOf(byte[] key, byte[] value) {
        if (value == null) {
            return 0;
        }
        CRC32C high = new CRC32C();
        CRC32 low = new CRC32();
        high.update(key);
        high.update(value);
        low.update(key);
        low.update(value);
        return mix(mix(high.getValue() << Integer.SIZE | low.getValue()) + key.length + 1);
    }

    private static long mix(long number) {
        long mixed = (number ^ (number >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    public BufferedStore store() {
        return store;
    }

    public Summary summary() {
        return summary;
    }

    /** The store has got other content, whose pairs of this machine have this summary. */
    public void assume(Summary restored) {
        summary = restored;
        wakeQueries();
    }

    /** Makes the conditions of all waiting queries run again. */
    public void wakeQueries() {
        watched.allWritten();
    }

    WatchedKeys watchedKeys() {
        return watched;
    }

    @Override
    public byte[] find(byte[] key) {
        return store.find(Bytes.join(prefix, key));
    }

    @Override
    public Iterator<Entry> iterate(KeyRange range) {
        return store.now().within(prefix).iterate(range);
    }

    @Override
    public byte[] exchange(byte[] key, byte[] value) {
        byte[] whole = Bytes.join(prefix, key);
        byte[] before = store.find(whole);
        if (before != null || value != null) {
            write(key, whole, before, value);
        }
        return before;
    }

    /** Only a store on the heap checks that the key is new. The replicas of a node's store must all count alike. */
    @Override
    public void add(byte[] key, byte[] value) {
        if (store.isOnHeap() && find(key) != null) {
            throw new IllegalStateException("putNew has got a key that has a value: use put");
        }
        write(key, Bytes.join(prefix, key), null, value);
    }

    private void write(byte[] key, byte[] whole, byte[] before, byte[] value) {
        summary = new Summary(
                summary.bytes() + bytesOf(key.length, value) - bytesOf(key.length, before),
                summary.hash() + hashOf(key, value) - hashOf(key, before));
        watched.written(key);
        store.write(whole, value);
    }

    /** Removes all pairs. */
    public void clear() {
        iterate(KeyRange.ALL).forEachRemaining(entry -> store.write(Bytes.join(prefix, entry.key()), null));
        assume(Summary.EMPTY);
    }

    /** Returns the pairs of this machine in a frozen store. Any thread may call this. */
    public SortedPairs in(FrozenStore all) {
        return all.pairs().within(prefix);
    }

    /** Freezes the store for a snapshot, which should close it. It is closed by the next call at the latest. */
    public FrozenStore freeze() {
        frozen.ifPresent(FrozenStore::close);
        frozen = Optional.of(store.freeze());
        return frozen.get();
    }
}
