package io.balsa.lock.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;

/**
 * A command for a lock, a semaphore or an election. Answered with a {@link LockReply}.
 *
 * <p>All commands except {@link Renew} and {@link ReleaseFor} need a session. The session and the {@code owner}, a
 * number that the client chooses, together say who holds or waits.
 *
 * <p>A name has 1 to {@link #MAX_NAME_BYTES} bytes of UTF-8. The constructors throw an {@link IllegalArgumentException}
 * that says what to change when a component is not in its range, so an invalid command is never sent.
 *
 * <p>A command is encoded as the version of the format, the kind, and the components of the record in their order. A
 * value, which is always the last one, has no length.
 */
@InternalApi
public sealed interface LockCommand {
    /** Largest size of a name in bytes of UTF-8. */
    int MAX_NAME_BYTES = 4 * 1024;

    /** Largest size of a value in bytes. */
    int MAX_VALUE_BYTES = 8 * 1024;

    /**
     * Asks for permits. Answered with {@code GRANTED}; with {@code WAITING} or {@code TAKEN} when they are not free; or
     * with {@code OTHER_LIMIT}.
     *
     * <p>An owner that already holds the name keeps its hold, its fence and its value, and must release it once more.
     * An owner that already waits keeps its place in the queue.
     *
     * @param limit how many permits the name has, at least 1. A lock or an election has 1. All owners must name the
     *     same limit as long as one of them holds or waits
     * @param permits how many permits the owner wants, from 1 to {@code limit}
     * @param waits whether the owner enters the queue when the permits are not free
     * @param value shown to all clients that ask for the state of the name, such as the address of a leader; at most
     *     {@link #MAX_VALUE_BYTES}
     */
    record Acquire(String name, long owner, int limit, int permits, boolean waits, byte[] value)
            implements LockCommand {
        public Acquire {
            LockName.check(name);
            if (limit < 1) {
                throw new IllegalArgumentException("The limit of " + name + " is " + limit + ": use at least 1 permit");
            }
            if (permits < 1 || permits > limit) {
                throw new IllegalArgumentException(
                        permits + " permits of " + name + " are asked for: ask for 1 to " + limit);
            }
            checkValue(value);
        }

        @Override
        public byte[] encode() {
            return ByteWriter.ofKind(LockKinds.ACQUIRE)
                    .text(name)
                    .number(owner)
                    .integer(limit)
                    .integer(permits)
                    .flag(waits)
                    .rest(value);
        }
    }

    /**
     * Gives back one acquisition, or leaves the queue. The hold ends with the last acquisition. Answered with {@code
     * RELEASED} or {@code NOT_HELD}.
     */
    record Release(String name, long owner) implements LockCommand {
        public Release {
            LockName.check(name);
        }

        @Override
        public byte[] encode() {
            return ByteWriter.ofKind(LockKinds.RELEASE).text(name).number(owner).end();
        }
    }

    /**
     * Does what {@link Release} does, for an owner of the session that is named here. A node sends it for an HTTP
     * client, because it must not use the sequence numbers of the client's session.
     *
     * @param session the session in which the owner has sent its commands; it is a secret
     * @param held whether a hold ends too. Otherwise the owner only leaves the queue, and the answer is {@code GRANTED}
     *     if it holds the name
     */
    record ReleaseFor(String name, long session, long owner, boolean held) implements LockCommand {
        public ReleaseFor {
            LockName.check(name);
        }

        @Override
        public byte[] encode() {
            return ByteWriter.ofKind(LockKinds.RELEASE_FOR)
                    .text(name)
                    .number(session)
                    .number(owner)
                    .flag(held)
                    .end();
        }
    }

    /**
     * Changes the value of a holder. Answered with {@code DONE}, or with {@code NOT_HELD} when the owner does not hold
     * the name, also when it waits for it.
     *
     * @param value at most {@link #MAX_VALUE_BYTES}
     */
    record Announce(String name, long owner, byte[] value) implements LockCommand {
        public Announce {
            LockName.check(name);
            checkValue(value);
        }

        @Override
        public byte[] encode() {
            return ByteWriter.ofKind(LockKinds.ANNOUNCE)
                    .text(name)
                    .number(owner)
                    .rest(value);
        }
    }

    /** Changes nothing. A client sends it to keep its session alive. Answered with {@code DONE}. */
    record Renew() implements LockCommand {
        @Override
        public byte[] encode() {
            return ByteWriter.ofKind(LockKinds.RENEW).end();
        }
    }

    byte[] encode();

    /**
     * Decodes a command from {@link #encode}.
     *
     * @throws LockFormatException when the bytes are anything else
     */
    static LockCommand decode(byte[] bytes) throws LockFormatException {
        return ByteReader.decode(bytes, LockFormatException::new, LockCommand::read);
    }

    private static LockCommand read(ByteReader<LockFormatException> in) throws LockFormatException {
        byte kind = in.afterVersion().octet();
        return switch (kind) {
            case LockKinds.ACQUIRE ->
                new Acquire(in.text(), in.number(), in.integer(), in.integer(), in.flag(), in.rest());
            case LockKinds.RELEASE -> new Release(in.text(), in.number());
            case LockKinds.RELEASE_FOR -> new ReleaseFor(in.text(), in.number(), in.number(), in.flag());
            case LockKinds.ANNOUNCE -> new Announce(in.text(), in.number(), in.rest());
            case LockKinds.RENEW -> new Renew();
            default -> throw new LockFormatException("unknown kind of command " + kind);
        };
    }

    private static void checkValue(byte[] value) {
        if (value.length > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "The value has " + value.length + " bytes: shorten it to at most " + MAX_VALUE_BYTES);
        }
    }
}
