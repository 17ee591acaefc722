package io.balsa.kv;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.FormatLevel.Rules;
import java.util.List;
import java.util.Optional;

/**
 * A command that changes the key-value machine. It is encoded as the version of the format, the kind, and the
 * components of the record in their order, the last one without a length. A list is encoded as its size, then its
 * elements.
 */
public sealed interface KvCommand {
    /** Largest size of a key in bytes. A key has at least one byte. */
    int MAX_KEY_BYTES = 4 * 1024;

    /** Stores a value, and replaces an existing one. Answered with {@link KvReply.Written}. */
    record Put(byte[] key, byte[] value) implements KvCommand {
        @Override
        public byte[] encode() {
            return Kind.PUT.begin().bytes(key).rest(value);
        }
    }

    /** Removes a value. Answered with {@link KvReply.Written}, or {@code NOT_FOUND}. */
    record Delete(byte[] key) implements KvCommand {
        @Override
        public byte[] encode() {
            return Kind.DELETE.begin().rest(key);
        }
    }

    /**
     * Stores a value if the current one is as expected. Answered with {@link KvReply.Written}; with {@code MISMATCH};
     * or with {@code NOT_FOUND} when a value was expected and there is none.
     *
     * @param expected empty when the key is expected to have no value
     */
    record CompareAndSet(byte[] key, Optional<byte[]> expected, byte[] value) implements KvCommand {
        @Override
        public byte[] encode() {
            return Kind.COMPARE_AND_SET
                    .begin()
                    .bytes(key)
                    .optionalBytes(expected)
                    .rest(value);
        }
    }

    /**
     * Adds to a value that is a decimal 64-bit integer. A missing value counts as 0. Answered with the sum, or with
     * {@code NOT_A_NUMBER} when the value is not such a number or the sum does not fit into 64 bits.
     */
    record Increment(byte[] key, long by) implements KvCommand {
        @Override
        public byte[] encode() {
            return Kind.INCREMENT.begin().bytes(key).number(by).end();
        }
    }

    /** Adds a text to the log and changes no key. Answered with the index of its entry. */
    record Append(byte[] text) implements KvCommand {
        @Override
        public byte[] key() {
            return new byte[0];
        }

        @Override
        public byte[] encode() {
            return Kind.APPEND.begin().rest(text);
        }
    }

    /**
     * Stores a value that is removed later, by itself. Answered with {@link KvReply.Written}. Another {@link Put},
     * {@link PutExpiring}, {@link CompareAndSet} or {@link Delete} of the key replaces the value together with its
     * expiry; an {@link Increment} and a {@link PutKeepingExpiry} keep the expiry.
     *
     * @param ttlMillis how long the value stays, in milliseconds of log time; 0 to remove it when the session of this
     *     command ends. {@code MALFORMED} when it is negative, or 0 for a command without session
     */
    record PutExpiring(byte[] key, long ttlMillis, byte[] value) implements KvCommand {
        @Override
        public byte[] encode() {
            return Kind.PUT_EXPIRING.begin().bytes(key).number(ttlMillis).rest(value);
        }
    }

    /**
     * Replaces a value, which ends when the present one would have: at the same time, with the same session, or never.
     * Answered with {@link KvReply.Written}, or with {@code NOT_FOUND} when the key has no value, so that a key which
     * has just expired does not come back for ever.
     */
    record PutKeepingExpiry(byte[] key, byte[] value) implements KvCommand {
        /** Returns the command that does this only if the present value is as expected; else {@code MISMATCH}. */
        public KvCommand ifEquals(byte[] expected) {
            return new Transaction(List.of(new Condition(key, Optional.of(expected))), List.of(this));
        }

        @Override
        public byte[] encode() {
            return Kind.PUT_KEEPING_EXPIRY.begin().bytes(key).rest(value);
        }
    }

    /**
     * Does several writes at one index if all conditions hold. Answered with {@link KvReply.Written}; or with {@code
     * MISMATCH}, and then it has changed nothing.
     *
     * @param conditions at most {@link #MAX_PARTS}
     * @param writes at most {@link #MAX_PARTS}, done in this order. Each one is a {@link Put}, a {@link PutExpiring},
     *     a {@link Delete}, which may be of a key without a value, or a {@link PutKeepingExpiry}, which adds the
     *     condition that its key has a value; {@code MALFORMED} with any other command
     */
    record Transaction(List<Condition> conditions, List<KvCommand> writes) implements KvCommand {
        /** Largest number of conditions, and of writes. */
        public static final int MAX_PARTS = 1000;

        @Override
        public byte[] key() {
            return new byte[0];
        }

        @Override
        public byte[] encode() {
            return Kind.TRANSACTION
                    .begin()
                    .list(conditions, (out, one) -> out.bytes(one.key()).optionalBytes(one.expected()))
                    .list(writes, (out, write) -> out.bytes(write.encode()))
                    .end();
        }

        private static Transaction read(ByteReader<MalformedException> in) throws MalformedException {
            return new Transaction(
                    in.list(count(in), next -> new Condition(next.bytes(), next.optionalBytes())),
                    in.list(count(in), next -> decodeWrite(next.bytes())));
        }

        /** Decodes a write. Checks its kind first, so that nested transactions cannot exhaust the stack. */
        private static KvCommand decodeWrite(byte[] bytes) throws MalformedException {
            byte kind = new ByteReader<>(bytes, MalformedException::new)
                    .afterVersion()
                    .octet();
            if (kind != Kind.PUT.number
                    && kind != Kind.PUT_EXPIRING.number
                    && kind != Kind.DELETE.number
                    && kind != Kind.PUT_KEEPING_EXPIRY.number) {
                throw new MalformedException("a command of kind " + kind + " in a transaction");
            }
            return KvCommand.decode(bytes);
        }

        private static int count(ByteReader<MalformedException> in) throws MalformedException {
            int count = in.integer();
            if (count < 0 || count > MAX_PARTS) {
                throw new MalformedException(
                        count + " conditions or writes in a transaction; at most " + MAX_PARTS + " are allowed");
            }
            return count;
        }
    }

    /**
     * A condition of a {@link Transaction}.
     *
     * @param expected the value that the key must have; empty when it must have none
     */
    record Condition(byte[] key, Optional<byte[]> expected) {}

    /**
     * The table of commands; not for programs. Code that treats commands differently switches over this enum without a
     * default, so the compiler shows where a new one is missing. A released number or rule never changes.
     */
    @InternalApi
    enum Kind {
        PUT(1, "put", Put.class),
        DELETE(2, "del", Delete.class),
        COMPARE_AND_SET(3, "cas", CompareAndSet.class),
        INCREMENT(4, "incr", Increment.class),
        APPEND(5, "append", Append.class),
        PUT_EXPIRING(6, "put", PutExpiring.class),
        TRANSACTION(7, "txn", Transaction.class),
        PUT_KEEPING_EXPIRY(8, "put", PutKeepingExpiry.class);

        private static final Kind[] ALL = values();

        private final int number;
        private final String verb;
        private final Class<? extends KvCommand> type;

        Kind(int number, String verb, Class<? extends KvCommand> type) {
            this.number = number;
            this.verb = verb;
            this.type = type;
        }

        public static Kind of(KvCommand command) {
            for (Kind kind : ALL) {
                if (kind.type == command.getClass()) {
                    return kind;
                }
            }
            throw new IllegalStateException("KvCommand.Kind has no constant for " + command.getClass());
        }

        /** Returns whether the machine knows a command and all its parts under these rules. */
        public static boolean isKnown(KvCommand command, Rules rules) {
            return switch (of(command)) {
                case PUT, DELETE, COMPARE_AND_SET, INCREMENT, APPEND -> true;
                case PUT_EXPIRING -> rules.hasExpiries();
                case TRANSACTION ->
                    rules.hasExpiries()
                            && ((Transaction) command).writes().stream().allMatch(write -> isKnown(write, rules));
                case PUT_KEEPING_EXPIRY -> rules.keepsExpiries();
            };
        }

        /** Returns the name of the command on the command line, in the field {@code op} of HTTP, and in listed logs. */
        public String verb() {
            return verb;
        }

        private ByteWriter begin() {
            return ByteWriter.ofKind(number);
        }
    }

    /** Returns the key that the command changes; empty for an {@link Append} and a {@link Transaction}. */
    byte[] key();

    byte[] encode();

    /**
     * Decodes a command from {@link #encode}. Accepts keys of any length; the machine checks their size.
     *
     * @throws MalformedException when the bytes are anything else
     */
    static KvCommand decode(byte[] bytes) throws MalformedException {
        return ByteReader.decode(bytes, MalformedException::new, KvCommand::read);
    }

    private static KvCommand read(ByteReader<MalformedException> in) throws MalformedException {
        return switch (in.afterVersion().oneOf(Kind.ALL, kind -> kind.number, "kind of command")) {
            case PUT -> new Put(in.bytes(), in.rest());
            case DELETE -> new Delete(in.rest());
            case COMPARE_AND_SET -> new CompareAndSet(in.bytes(), in.optionalBytes(), in.rest());
            case INCREMENT -> new Increment(in.bytes(), in.number());
            case APPEND -> new Append(in.rest());
            case PUT_EXPIRING -> new PutExpiring(in.bytes(), in.number(), in.rest());
            case PUT_KEEPING_EXPIRY -> new PutKeepingExpiry(in.bytes(), in.rest());
            case TRANSACTION -> Transaction.read(in);
        };
    }
}
