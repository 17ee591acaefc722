package io.balsa.kv;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.Bytes;
import java.util.Arrays;
import java.util.Optional;

/** A query to the key-value machine, which changes nothing. It is encoded like a {@link KvCommand}. */
public sealed interface KvQuery {

    /** Reads a value. Answered with the value, or {@code NOT_FOUND}. */
    record Get(byte[] key) implements KvQuery {
        @Override
        public byte[] encode() {
            return Kind.GET.begin().rest(key);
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

        /** Largest size of a page in bytes, unless a single pair is larger. {@link Sized} asks for another. */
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

        @Override
        public byte[] encode() {
            return writeTo(Kind.SCAN.begin()).end();
        }

        private ByteWriter writeTo(ByteWriter out) {
            return out.bytes(prefix).optionalBytes(after).integer(limit);
        }
    }

    /**
     * Reads pairs as a {@link Scan} does, and when they expire. Answered with a {@link KvReply.Listing}.
     *
     * @param maxValueBytes longer values are cut to this size; {@link #WHOLE} cuts none
     */
    record ScanWithExpiry(Scan scan, int maxValueBytes) implements KvQuery {
        /** The size to which no value is cut. */
        public static final int WHOLE = Integer.MAX_VALUE;

        @Override
        public byte[] encode() {
            return scan.writeTo(Kind.SCAN_WITH_EXPIRY.begin())
                    .integer(maxValueBytes)
                    .end();
        }
    }

    /**
     * Does a {@link Scan} or a {@link ScanWithExpiry} with another size of the page, and is answered like that.
     *
     * @param maxBytes largest size of the page, unless a single pair is larger; at most {@link #MAX_BYTES} counts
     */
    record Sized(KvQuery scan, int maxBytes) implements KvQuery {
        /** The size of the largest page in bytes. */
        public static final int MAX_BYTES = 1024 * 1024;

        /** @throws IllegalArgumentException when the query is not one of the two scans, or the size is negative */
        public Sized {
            if (!(scan instanceof Scan || scan instanceof ScanWithExpiry) || maxBytes < 0) {
                throw new IllegalArgumentException("only a Scan or a ScanWithExpiry has a size, of 0 bytes or more");
            }
        }

        @Override
        public byte[] encode() {
            ByteWriter out = Kind.SIZED.begin().integer(maxBytes);
            return (scan instanceof ScanWithExpiry listing
                            ? listing.scan().writeTo(out.flag(true)).integer(listing.maxValueBytes())
                            : ((Scan) scan).writeTo(out.flag(false)))
                    .end();
        }
    }

    /**
     * Reads the changes of a key, in their order. Answered with {@link KvReply.Changes}. A client that sends it with a
     * time to wait gets the answer when there is such a change.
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

        /** Returns the query for the present pairs of the same keys. */
        Changes present() {
            return new Changes(key, prefix, -1, limit);
        }

        boolean covers(byte[] changed) {
            return prefix ? Bytes.startsWith(changed, key) : Arrays.equals(changed, key);
        }

        @Override
        public byte[] encode() {
            return writeTo(Kind.CHANGES.begin()).end();
        }

        private ByteWriter writeTo(ByteWriter out) {
            return out.bytes(key).flag(prefix).number(after).integer(limit);
        }
    }

    /**
     * Asks for changes after an index of one generation. A restore or a forced recovery begins another generation, in
     * which the same index may be another entry; the reply is then a gap. It names the present generation.
     *
     * @param generation that of the reply which the index is from, or {@link #ANY}
     */
    record ChangesInGeneration(Changes changes, long generation) implements KvQuery {
        /** The generation of a client that has had no reply yet. */
        public static final long ANY = -1;

        boolean fits(long present) {
            return generation == ANY || generation == present;
        }

        @Override
        public byte[] encode() {
            return changes.writeTo(Kind.CHANGES_IN_GENERATION.begin())
                    .number(generation)
                    .end();
        }
    }

    /**
     * Does a {@link ChangesInGeneration} with a larger page, and also reads when the changed keys expire. Answered
     * with {@link KvReply.ExpiringChanges}.
     *
     * <p>Known from format level 8 on; {@code MALFORMED} before.
     *
     * @param maxBytes as for {@link Sized}
     */
    @InternalApi
    record ChangesWithExpiry(ChangesInGeneration changes, int maxBytes) implements KvQuery {
        /** Largest number of changes in a page. */
        public static final int MAX_CHANGES = 10_000;

        @Override
        public byte[] encode() {
            return changes.changes()
                    .writeTo(Kind.CHANGES_WITH_EXPIRY.begin())
                    .number(changes.generation())
                    .integer(maxBytes)
                    .end();
        }
    }

    /** The table of queries, as {@link KvCommand.Kind} is that of commands; not for programs. */
    @InternalApi
    enum Kind {
        GET(16, Get.class),
        SCAN(17, Scan.class),
        CHANGES(18, Changes.class),
        CHANGES_IN_GENERATION(19, ChangesInGeneration.class),
        SCAN_WITH_EXPIRY(20, ScanWithExpiry.class),
        SIZED(21, Sized.class),
        CHANGES_WITH_EXPIRY(22, ChangesWithExpiry.class);

        private static final Kind[] ALL = values();

        private final int number;
        private final Class<? extends KvQuery> type;

        Kind(int number, Class<? extends KvQuery> type) {
            this.number = number;
            this.type = type;
        }

        static Kind of(KvQuery query) {
            for (Kind kind : ALL) {
                if (kind.type == query.getClass()) {
                    return kind;
                }
            }
            throw new IllegalStateException("KvQuery.Kind has no constant for " + query.getClass());
        }

        private ByteWriter begin() {
            return ByteWriter.ofKind(number);
        }
    }

    byte[] encode();

    /**
     * Decodes a query from {@link #encode}.
     *
     * @throws MalformedException when the bytes are anything else
     */
    static KvQuery decode(byte[] bytes) throws MalformedException {
        return ByteReader.decode(bytes, MalformedException::new, KvQuery::read);
    }

    private static KvQuery read(ByteReader<MalformedException> in) throws MalformedException {
        return switch (in.afterVersion().oneOf(Kind.ALL, kind -> kind.number, "kind of query")) {
            case GET -> new Get(in.rest());
            case SCAN -> readScan(in);
            case SCAN_WITH_EXPIRY -> new ScanWithExpiry(readScan(in), in.count());
            case SIZED -> readSized(in);
            case CHANGES -> readChanges(in);
            case CHANGES_IN_GENERATION -> new ChangesInGeneration(readChanges(in), in.number());
            case CHANGES_WITH_EXPIRY ->
                new ChangesWithExpiry(new ChangesInGeneration(readChanges(in), in.number()), in.count());
        };
    }

    private static Sized readSized(ByteReader<MalformedException> in) throws MalformedException {
        int maxBytes = in.count();
        return new Sized(in.flag() ? new ScanWithExpiry(readScan(in), in.count()) : readScan(in), maxBytes);
    }

    private static Scan readScan(ByteReader<MalformedException> in) throws MalformedException {
        return new Scan(in.bytes(), in.optionalBytes(), in.integer());
    }

    private static Changes readChanges(ByteReader<MalformedException> in) throws MalformedException {
        return new Changes(in.bytes(), in.octet() != 0, in.number(), in.integer());
    }
}
