package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** A query to the key-value machine, which changes nothing. It is encoded like a {@link KvCommand}. */
public sealed interface KvQuery {

    /** Reads a value. Answered with the value, or {@code NOT_FOUND}. */
    record Get(byte[] key) implements KvQuery {
        @Override
        public byte[] encode() {
            return Format.begin(Format.GET, key.length).put(key).array();
        }
    }

    /**
     * Reads pairs whose key begins with {@code prefix}, sorted by key as unsigned bytes. Answered with a {@link
     * KvReply.Page}.
     *
     * @param after returns only keys after this one; empty for the first page
     * @param limit largest number of pairs, from 1 on; the machine may return fewer
     */
    record Scan(byte[] prefix, Optional<byte[]> after, int limit) implements KvQuery {
        /** Largest number of pairs in a page. */
        public static final int MAX_PAIRS = 1000;

        /** Largest size of a page in bytes, unless a single pair is larger. */
        public static final int MAX_BYTES = 48 * 1024;

        /** Returns the query for the first page, of the largest size. */
        public static Scan of(byte[] prefix) {
            return new Scan(prefix, Optional.empty(), MAX_PAIRS);
        }

        /** Returns the query for the next page, with {@link KvReply.Page#next} of the previous one. */
        public Scan after(byte[] next) {
            return new Scan(prefix, Optional.of(next), limit);
        }

        /** Returns a lower bound for the keys of this page. */
        byte[] firstKey() {
            if (after.isEmpty() || Arrays.compareUnsigned(after.get(), prefix) < 0) {
                return prefix;
            }
            return Arrays.copyOf(after.get(), after.get().length + 1);
        }

        boolean covers(byte[] key) {
            return Bytes.startsWith(key, prefix);
        }

        @Override
        public byte[] encode() {
            ByteBuffer out = Format.begin(Format.SCAN, Bytes.size(prefix) + Bytes.size(after) + Integer.BYTES);
            Bytes.put(out, prefix);
            Bytes.put(out, after);
            return out.putInt(limit).array();
        }
    }

    /**
     * Reads the changes of a key, in their order. Answered with {@link KvReply.Changes}. A client that sends it with a
     * time to wait gets the answer when there is such a change.
     *
     * <p>Known from format level 3 on; {@code MALFORMED} before.
     *
     * @param key the key, or the beginning of the keys, which may be empty
     * @param prefix whether to read the changes of all keys that begin with {@code key}
     * @param after returns only changes with a larger index. A negative number always gets the present pairs.
     *     So does a linearizable query with an index that the cluster has not reached, as after a restore
     * @param limit largest number of changes, from 1 on; the machine may return fewer. It returns more when a single
     *     entry of the log has changed more keys
     */
    record Changes(byte[] key, boolean prefix, long after, int limit) implements KvQuery {
        /** Returns {@code OK}, or why the machine refuses the key. */
        KvReply.Status fault() {
            return prefix && key.length == 0 ? KvReply.Status.OK : KvReply.Status.ofKey(key);
        }

        boolean covers(byte[] changed) {
            return prefix ? Bytes.startsWith(changed, key) : Arrays.equals(changed, key);
        }

        @Override
        public byte[] encode() {
            int size = Bytes.size(key) + Byte.BYTES + Long.BYTES + Integer.BYTES;
            ByteBuffer out = Format.begin(Format.CHANGES, size);
            Bytes.put(out, key);
            return out.put((byte) (prefix ? 1 : 0)).putLong(after).putInt(limit).array();
        }
    }

    byte[] encode();

    /**
     * Decodes a query from {@link #encode}.
     *
     * @throws MalformedException when the bytes are anything else
     */
    static KvQuery decode(byte[] bytes) throws MalformedException {
        Bytes in = Bytes.of(bytes);
        byte kind = Format.kind(in);
        KvQuery query =
                switch (kind) {
                    case Format.GET -> new Get(in.rest());
                    case Format.SCAN -> new Scan(in.text(), in.optionalText(), in.integer());
                    case Format.CHANGES -> new Changes(in.text(), in.octet() != 0, in.number(), in.integer());
                    default -> throw new MalformedException("unknown kind of query " + kind);
                };
        in.end();
        return query;
    }
}
