package io.balsa.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import java.util.Arrays;

/** The character that programs of Windows write before a text in UTF-8. */
@InternalApi
public final class ByteOrderMark {
    public static final char CHARACTER = '\uFEFF';

    private static final byte[] BYTES = String.valueOf(CHARACTER).getBytes(UTF_8);

    private ByteOrderMark() {}

    /** Returns a text in UTF-8 without the mark at its beginning. */
    public static byte[] strip(byte[] text) {
        boolean hasMark = Bytes.startsWith(text, BYTES);
        return hasMark ? Arrays.copyOfRange(text, BYTES.length, text.length) : text;
    }
}
