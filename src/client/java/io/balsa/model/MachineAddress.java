package io.balsa.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * The name of a state machine before a command or query, for a group with several machines. A message without a name is
 * for the main machine.
 *
 * <p>The name begins with a fixed number of eight bytes, which no other command should begin with. After it come the
 * length of the name in one byte, the name, and the command. Bytes without a whole name of 1 to 63 bytes are a command
 * for the main machine.
 */
@InternalApi
public final class MachineAddress {
    private static final long MARK = 0xB5_62_61_6C_73_61_3A_01L;
    private static final int HEAD = Long.BYTES + 1;
    private static final int LONGEST_NAME = 63;
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0," + (LONGEST_NAME - 1) + "}");

    /** The reply of a node that has no machine of the wanted name. */
    private static final byte[] UNKNOWN =
            ByteBuffer.allocate(HEAD).putLong(MARK).array();

    private MachineAddress() {}

    /**
     * Returns the name.
     *
     * @throws IllegalArgumentException when it is not 1 to 63 lower case letters, digits, points and hyphens
     */
    public static String check(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("a machine cannot be called \"" + name
                    + "\": use up to 63 lower case letters, digits, points and hyphens");
        }
        return name;
    }

    /**
     * Puts the name before a command or query.
     *
     * @throws IllegalArgumentException when the name is empty or longer than 63 bytes
     */
    public static byte[] put(String name, byte[] content) {
        byte[] text = name.getBytes(UTF_8);
        if (text.length == 0 || text.length > LONGEST_NAME) {
            check(name);
        }
        return ByteBuffer.allocate(HEAD + text.length + content.length)
                .putLong(MARK)
                .put((byte) text.length)
                .put(text)
                .put(content)
                .array();
    }

    /**
     * Returns a command for no machine. A client sends it in its session, so that the session does not expire.
     */
    public static byte[] renewal() {
        return put("-", new byte[0]);
    }

    /** Returns whether the bytes begin with a name. */
    public static boolean isIn(byte[] message) {
        return message.length > HEAD
                && message[0] == (byte) (MARK >>> 56)
                && ByteBuffer.wrap(message).getLong() == MARK
                && isNameLength(message[Long.BYTES], message.length - HEAD);
    }

    /** Returns whether the bytes begin with a name that a machine can have. The host answers the other names itself. */
    public static boolean namesMachine(byte[] message) {
        return isIn(message) && message[HEAD] != '-';
    }

    private static boolean isNameLength(int length, int present) {
        return length > 0 && length <= Math.min(LONGEST_NAME, present);
    }

    /** Returns the name at the beginning of a message that has one. */
    public static String name(byte[] message) {
        return new String(message, HEAD, message[Long.BYTES], UTF_8);
    }

    /** Returns what follows the name in a message that has one. */
    public static byte[] content(byte[] message) {
        return Arrays.copyOfRange(message, HEAD + message[Long.BYTES], message.length);
    }

    /** Returns the reply that says that a node has no such machine. */
    public static byte[] unknown() {
        return UNKNOWN.clone();
    }

    /** Returns whether a reply says that the node has no such machine. */
    public static boolean isUnknown(byte[] reply) {
        return Arrays.equals(reply, UNKNOWN);
    }
}
