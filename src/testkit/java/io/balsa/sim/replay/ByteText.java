package io.balsa.sim.replay;

import io.balsa.InternalApi;
import java.util.Arrays;
import java.util.HexFormat;

/** Writes bytes for people: printable ASCII as it is, and any other byte as {@code \x} and two digits. */
@InternalApi
public final class ByteText {
    private static final int MOST_BYTES = 120;
    private static final int BYTES_BEFORE = 24;

    private ByteText() {}

    public static String of(byte[] bytes) {
        return from(0, bytes);
    }

    /** Returns the part of the bytes in which they begin to differ from others. */
    public static String whereDifferent(byte[] bytes, byte[] others) {
        int first = Arrays.mismatch(bytes, others);
        return from(first < MOST_BYTES - BYTES_BEFORE ? 0 : first - BYTES_BEFORE, bytes);
    }

    private static String from(int start, byte[] bytes) {
        int end = Math.min(bytes.length, start + MOST_BYTES);
        StringBuilder text = new StringBuilder(start > 0 ? "(from byte " + start + ") " : "");
        for (int at = start; at < end; at++) {
            byte next = bytes[at];
            text.append(
                    next >= ' ' && next <= '~'
                            ? Character.toString(next)
                            : "\\x" + HexFormat.of().toHexDigits(next));
        }
        return bytes.length == 0 ? "(no bytes)" : text + (end < bytes.length ? "... (" + bytes.length + " bytes)" : "");
    }
}
