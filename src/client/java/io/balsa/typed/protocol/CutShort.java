package io.balsa.typed.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteWriter;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a stashed command got its reply for the end of the wait before that end. Such a reply has two more bytes at its
 * beginning. Snapshots keep them, so they must not change.
 */
@InternalApi
public enum CutShort {
    STASH_FULL('f', "the stash is full; pause before you send the command again"),
    LONGEST_WAIT('l', "a command waits for an hour at most; send it again to wait longer"),
    DISCONNECTED('d', "the cluster has lost contact with its client; send the command again"),
    SESSION_ENDED('e', "its session has ended; send the command again in another one"),
    SKIP('s', "an operator has skipped a command; send this one again");

    private static final byte MARK = '~';
    private static final int LENGTH = 2;

    private final char letter;
    private final String explanation;

    CutShort(char letter, String explanation) {
        this.letter = letter;
        this.explanation = explanation;
    }

    /** Returns the reason in a reply; empty for one without a mark. */
    public static Optional<CutShort> in(byte[] reply) {
        return reply.length <= LENGTH || reply[0] != MARK
                ? Optional.empty()
                : Stream.of(values())
                        .filter(reason -> reason.letter == reply[1])
                        .findFirst();
    }

    /** Returns the reply of the handler, whether or not it is marked. */
    public static byte[] unmarked(byte[] reply) {
        return in(reply).isPresent() ? Arrays.copyOfRange(reply, LENGTH, reply.length) : reply;
    }

    /** Returns a reply with this reason, in place of any other. */
    public byte[] mark(byte[] reply) {
        return new ByteWriter().octet(MARK).octet(letter).rest(unmarked(reply));
    }

    /** Returns the name for programs, such as {@code stash-full}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a sentence for people, with the next step. */
    public String sentence() {
        return "the wait was cut short, because " + explanation;
    }
}
