package io.balsa.kv;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A reply of the key-value machine. It is encoded as the status, then the body.
 *
 * @param body depends on the command or query; meaningless unless the status is {@link Status#OK}
 */
public record KvReply(Status status, byte[] body) {
    /** Encoded replies without a body, one for each status. They are shared. */
    private static final byte[][] WITHOUT_BODY = withoutBody();

    /** The body that says why a command is {@link Status#MALFORMED}. Older clients ignore it. */
    private static final byte FOREIGN_TAG = 1;

    /** The result of a command or query. The numbers are used in encoded replies. */
    public enum Status {
        OK(0),
        /** The key has no value. */
        NOT_FOUND(1),
        /** The value is not as expected. */
        MISMATCH(2),
        /** The bytes are not a command or query of this version, or the key is empty, or its tag is another shard's. */
        MALFORMED(3),
        /** The key is longer than {@link KvCommand#MAX_KEY_BYTES}. */
        TOO_LARGE(4),
        /** The value is not a 64-bit integer, or the sum would not be. */
        NOT_A_NUMBER(5);

        private static final Status[] ALL = values();

        private final int number;

        Status(int number) {
            this.number = number;
        }

        /** Returns {@link #OK}, or why the machine refuses a key. */
        static Status ofKey(byte[] key) {
            if (key.length == 0) {
                return MALFORMED;
            }
            return key.length > KvCommand.MAX_KEY_BYTES ? TOO_LARGE : OK;
        }
    }

    /** A key and its value. */
    public record Pair(byte[] key, byte[] value) {
        /** Returns the size of the pair in a page. */
        int bytes() {
            return 2 * Integer.BYTES + key.length + value.length;
        }
    }

    /**
     * A part of the requested pairs.
     *
     * @param next the start of the next page, see {@link KvQuery.Scan#after(byte[])}; empty when there are no more
     *     pairs
     */
    public record Page(List<Pair> pairs, Optional<byte[]> next) {}

    /**
     * A pair in a {@link Listing}. It does not name the session that it ends with, because a client that knows the id
     * of a session can end it.
     *
     * @param value the value, or its beginning if the query has asked for no more
     * @param valueBytes the size of the whole value
     * @param ttlMillis the milliseconds until the value expires, from 1 on; 0 when it ends with a session; empty when
     *     it stays
     */
    public record Listed(byte[] key, byte[] value, int valueBytes, OptionalLong ttlMillis) {
        private static final long STAYS = -1;

        static Listed of(Pair pair, int maxValueBytes, OptionalLong ttlMillis) {
            byte[] whole = pair.value();
            byte[] value = whole.length > maxValueBytes ? Arrays.copyOf(whole, maxValueBytes) : whole;
            return new Listed(pair.key(), value, whole.length, ttlMillis);
        }

        public boolean endsWithSession() {
            return ttlMillis.equals(OptionalLong.of(0));
        }

        private void writeTo(ByteWriter out) {
            out.bytes(key).bytes(value).integer(valueBytes).number(ttlMillis.orElse(STAYS));
        }

        private static Listed read(ByteReader<MalformedException> in) throws MalformedException {
            return new Listed(in.bytes(), in.bytes(), in.count(), ttlOf(in.number()));
        }

        private static OptionalLong ttlOf(long encoded) {
            return encoded < 0 ? OptionalLong.empty() : OptionalLong.of(encoded);
        }
    }

    /**
     * A part of the pairs that a {@link KvQuery.ScanWithExpiry} has asked for.
     *
     * @param next as in a {@link Page}
     * @param knowsExpiries false for the page of a plain scan: then all pairs seem to stay
     */
    public record Listing(List<Listed> pairs, Optional<byte[]> next, boolean knowsExpiries) {}

    /**
     * A key that was changed.
     *
     * @param index index of the entry that has changed it. A {@link KvCommand.Transaction}, or an entry at which
     *     several values expire, makes several changes with the same index
     * @param value the new value; empty when it was removed or has expired
     */
    public record Change(long index, byte[] key, Optional<byte[]> value) {
        /** Returns the size of the change in a reply. */
        int bytes() {
            return Long.BYTES + 2 * Integer.BYTES + key.length + (value.isPresent() ? value.get().length : 0);
        }
    }

    /**
     * The changes that a {@link KvQuery.Changes} has asked for. Machines keep only the newest ones. After a gap, {@code
     * changes} has the present pairs instead, sorted by key: then a key without a pair has no value any more.
     *
     * @param changes in the order of the log; after a gap, their index is that of the last change of the machine
     * @param next the {@link KvQuery.Changes#after} for the following query. With it, a client misses no later change
     *     and sees none twice
     * @param gap whether the machine cannot return all changes that were asked for: it has forgotten some, or a single
     *     entry has changed more keys than fit into a reply
     * @param more whether not all fitted into this reply. The following query returns the other changes; after a gap, a
     *     {@link KvQuery.Scan} after the last key returns the other pairs
     * @param generation of {@code next}, in the reply to a {@link KvQuery.ChangesInGeneration}; otherwise 0
     */
    public record Changes(List<Change> changes, long next, boolean gap, boolean more, long generation) {
        private static final int GAP = 1;
        private static final int MORE = 2;
        private static final int GENERATION = 4;

        public Changes(List<Change> changes, long next, boolean gap, boolean more) {
            this(changes, next, gap, more, 0);
        }
    }

    /**
     * The changes that a {@link KvQuery.ChangesWithExpiry} has asked for.
     *
     * @param ttlMillis for each change, the present time to live of its key, as a {@link Listed} has it, or
     *     {@link #GONE}
     */
    @InternalApi
    public record ExpiringChanges(Changes changes, List<OptionalLong> ttlMillis) {
        /** Stands for the time to live of a key that a change after this page has removed. */
        public static final OptionalLong GONE = OptionalLong.of(Long.MAX_VALUE);
    }

    /**
     * The effect of a command on its key.
     *
     * @param created whether the key had no value before; for a transaction, whether one of its keys had none
     * @param fingerprint the {@link #fingerprint} of the command. A client that repeats a command with a session and
     *     sequence can detect with it that the reply belongs to another command
     */
    public record Written(boolean created, int fingerprint) {
        private static final int BYTES = 1 + Integer.BYTES;
    }

    /** Returns the reply to a command that would create a key whose tag belongs to another shard. */
    static KvReply ofForeignTag() {
        return new KvReply(Status.MALFORMED, new byte[] {FOREIGN_TAG});
    }

    /** Returns whether the command was refused because the tag of a key belongs to another shard. */
    @InternalApi
    public boolean isOfForeignTag() {
        return status == Status.MALFORMED && body.length == 1 && body[0] == FOREIGN_TAG;
    }

    public boolean isOk() {
        return status == Status.OK;
    }

    /** Returns the encoded reply with this status and no body. The array is shared and must not be changed. */
    static byte[] bytes(Status status) {
        return WITHOUT_BODY[status.number];
    }

    /** Creates the reply to a command that has stored or removed a value. */
    static KvReply ofWrite(boolean created, byte[] command) {
        ByteBuffer out = ByteBuffer.allocate(Written.BYTES);
        return new KvReply(
                Status.OK,
                out.put((byte) (created ? 1 : 0)).putInt(fingerprint(command)).array());
    }

    /**
     * Returns a checksum of a command. Two different commands have the same one with a probability of one in four
     * billion.
     */
    public static int fingerprint(byte[] command) {
        return Bytes.crc32c(command);
    }

    static KvReply ofNumber(long number) {
        return new KvReply(
                Status.OK, ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    static KvReply ofPage(Page page) {
        ByteWriter body = new ByteWriter()
                .optionalBytes(page.next())
                .list(page.pairs(), (out, pair) -> out.bytes(pair.key()).bytes(pair.value()));
        return new KvReply(Status.OK, body.end());
    }

    static KvReply ofListing(Listing listing) {
        ByteWriter body = new ByteWriter()
                .flag(listing.knowsExpiries())
                .optionalBytes(listing.next())
                .list(listing.pairs(), (out, pair) -> pair.writeTo(out));
        return new KvReply(Status.OK, body.end());
    }

    static KvReply ofChanges(Changes page) {
        ByteWriter body = new ByteWriter()
                .octet((page.gap() ? Changes.GAP : 0)
                        | (page.more() ? Changes.MORE : 0)
                        | (page.generation() != 0 ? Changes.GENERATION : 0))
                .number(page.next())
                .list(
                        page.changes(),
                        (out, one) -> out.number(one.index()).bytes(one.key()).optionalBytes(one.value()));
        return new KvReply(Status.OK, (page.generation() != 0 ? body.number(page.generation()) : body).end());
    }

    static KvReply ofExpiringChanges(ExpiringChanges page) {
        ByteWriter body = new ByteWriter()
                .bytes(ofChanges(page.changes()).body())
                .list(page.ttlMillis(), (out, ttl) -> out.number(ttl.orElse(Listed.STAYS)));
        return new KvReply(Status.OK, body.end());
    }

    /** Returns the value, in the reply to a {@link KvQuery.Get}. */
    public byte[] value() {
        return body;
    }

    /**
     * Returns the effect of a command that has stored or removed a value; empty in replies to anything else, and in
     * those of earlier versions.
     */
    public Optional<Written> written() {
        if (body.length != Written.BYTES) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(body);
        return Optional.of(new Written(in.get() != 0, in.getInt()));
    }

    /**
     * Returns the sum of an {@link KvCommand.Increment}, or the index of an {@link KvCommand.Append}.
     *
     * @throws MalformedException when this is the reply to something else
     */
    public long number() throws MalformedException {
        return ByteReader.decode(body, MalformedException::new, ByteReader::number);
    }

    /**
     * Returns the pairs, in the reply to a {@link KvQuery.Scan}.
     *
     * @throws MalformedException when this is the reply to something else
     */
    public Page page() throws MalformedException {
        return ByteReader.decode(body, MalformedException::new, in -> {
            Optional<byte[]> next = in.optionalBytes();
            return new Page(in.list(in.integer(), pair -> new Pair(pair.bytes(), pair.bytes())), next);
        });
    }

    /**
     * Returns the pairs, in the reply to a {@link KvQuery.ScanWithExpiry}.
     *
     * @throws MalformedException when this is the reply to something else
     */
    public Listing listing() throws MalformedException {
        return ByteReader.decode(body, MalformedException::new, in -> {
            boolean knowsExpiries = in.flag();
            Optional<byte[]> next = in.optionalBytes();
            return new Listing(in.list(in.integer(), Listed::read), next, knowsExpiries);
        });
    }

    /**
     * Returns the changes, in the reply to a {@link KvQuery.Changes}.
     *
     * @throws MalformedException when this is the reply to something else
     */
    public Changes changes() throws MalformedException {
        return ByteReader.decode(body, MalformedException::new, in -> {
            byte flags = in.octet();
            long next = in.number();
            List<Change> changes =
                    in.list(in.integer(), one -> new Change(one.number(), one.bytes(), one.optionalBytes()));
            long generation = (flags & Changes.GENERATION) != 0 ? in.number() : 0;
            return new Changes(changes, next, (flags & Changes.GAP) != 0, (flags & Changes.MORE) != 0, generation);
        });
    }

    /** @throws MalformedException when this is not the reply to a {@link KvQuery.ChangesWithExpiry} */
    @InternalApi
    public ExpiringChanges expiringChanges() throws MalformedException {
        return ByteReader.decode(
                body,
                MalformedException::new,
                in -> new ExpiringChanges(
                        new KvReply(status, in.bytes()).changes(),
                        in.list(in.integer(), ttl -> Listed.ttlOf(ttl.number()))));
    }

    public byte[] encode() {
        return ByteBuffer.allocate(1 + body.length)
                .put((byte) status.number)
                .put(body)
                .array();
    }

    /**
     * Decodes a reply from {@link #encode}.
     *
     * @throws MalformedException when the status is unknown. The body is not checked
     */
    public static KvReply decode(byte[] bytes) throws MalformedException {
        ByteReader<MalformedException> in = new ByteReader<>(bytes, MalformedException::new);
        return new KvReply(in.oneOf(Status.ALL, status -> status.number, "status"), in.rest());
    }

    private static byte[][] withoutBody() {
        Status[] known = Status.ALL;
        byte[][] replies = new byte[known.length][];
        for (Status status : known) {
            replies[status.number] = new KvReply(status, new byte[0]).encode();
        }
        return replies;
    }
}
