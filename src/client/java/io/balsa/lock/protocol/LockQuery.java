package io.balsa.lock.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import java.util.Optional;

/**
 * A query to the lock machine, which changes nothing. It is encoded like a {@link LockCommand}, and its constructors
 * check names in the same way. The answer to an invalid query is a {@link LockReply} with {@code MALFORMED}.
 */
@InternalApi
public sealed interface LockQuery {

    /**
     * Asks who holds a name and who waits for it. Answered with a {@link LockState}.
     *
     * <p>If the client gives the query time to wait, it is answered as soon as {@link LockState#fence} differs from
     * {@code knownFence}. The fence is 0 when the name is free.
     */
    record Get(String name, long knownFence) implements LockQuery {
        public Get {
            LockName.check(name);
        }

        @Override
        public byte[] encode() {
            return ByteWriter.ofKind(LockKinds.GET)
                    .text(name)
                    .number(knownFence)
                    .end();
        }
    }

    /**
     * Asks what an owner has of a name. Answered with a {@link LockReply}: {@code GRANTED}, {@code WAITING} or {@code
     * NOT_HELD}.
     *
     * <p>If the client gives the query time to wait, it is answered as soon as the owner is not in the queue.
     *
     * @param session the session in which the owner has sent its commands
     */
    record Await(String name, long session, long owner) implements LockQuery {
        public Await {
            LockName.check(name);
        }

        @Override
        public byte[] encode() {
            return ByteWriter.ofKind(LockKinds.AWAIT)
                    .text(name)
                    .number(session)
                    .number(owner)
                    .end();
        }
    }

    /**
     * Asks for the names that are in use and begin with {@code prefix}, sorted as by {@link String#compareTo}. Answered
     * with a {@link LockState.Page}.
     *
     * @param after returns only names after this one; empty for the first page
     * @param limit largest number of names, from 1 on; the machine may return fewer
     */
    record Find(String prefix, Optional<String> after, int limit) implements LockQuery {
        /** Largest number of names in a page. */
        public static final int MAX_STATES = 1000;

        /** Size in bytes from which on a page gets no further name. */
        public static final int MAX_BYTES = 48 * 1024;

        public Find {
            LockName.checkPrefix(prefix);
            after.ifPresent(LockName::checkPrefix);
        }

        /** Returns the query for the first page, of the largest size. */
        public static Find of(String prefix) {
            return new Find(prefix, Optional.empty(), MAX_STATES);
        }

        /** Returns the query for the next page, with {@link LockState.Page#next} of the previous one. */
        public Find after(String next) {
            return new Find(prefix, Optional.of(next), limit);
        }

        @Override
        public byte[] encode() {
            return ByteWriter.ofKind(LockKinds.FIND)
                    .text(prefix)
                    .optionalText(after)
                    .integer(limit)
                    .end();
        }
    }

    byte[] encode();

    /**
     * Decodes a query from {@link #encode}.
     *
     * @throws LockFormatException when the bytes are anything else
     */
    static LockQuery decode(byte[] bytes) throws LockFormatException {
        return ByteReader.decode(bytes, LockFormatException::new, LockQuery::read);
    }

    private static LockQuery read(ByteReader<LockFormatException> in) throws LockFormatException {
        byte kind = in.afterVersion().octet();
        return switch (kind) {
            case LockKinds.GET -> new Get(in.text(), in.number());
            case LockKinds.AWAIT -> new Await(in.text(), in.number(), in.number());
            case LockKinds.FIND -> new Find(in.text(), in.optionalText(), in.integer());
            default -> throw new LockFormatException("unknown kind of query " + kind);
        };
    }
}
