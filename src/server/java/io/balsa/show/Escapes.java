package io.balsa.show;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Writes bytes as text on one line. A tab, a line feed and a carriage return become {@code \t}, {@code \n} and {@code
 * \r}; each byte of another control character, and each that is not UTF-8, becomes {@code \xHH}.
 */
final class Escapes {
    private static final HexFormat BYTES = HexFormat.of().withPrefix("\\x");
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\p{L}\\p{N}_@%+=:,./-]+");

    private Escapes() {}

    /** Returns the text for people, in which a backslash is one backslash. */
    static String visible(byte[] bytes) {
        return escaped(bytes, "\\");
    }

    /** Returns the text for scripts, in which a backslash is doubled, so that {@code printf %b} gives the bytes. */
    static String exact(byte[] bytes) {
        return escaped(bytes, "\\\\");
    }

    /** Returns the bytes as one word of a shell or a script, with quotes only if it needs them. */
    static String quoted(byte[] bytes) {
        String text = visible(bytes);
        if (PLAIN_WORD.matcher(text).matches()) {
            return text;
        }
        return text.equals(new String(bytes, UTF_8))
                ? "'" + text.replace("'", "'\\''") + "'"
                : "$'" + exact(bytes).replace("'", "\\'") + "'";
    }

    private static String escaped(byte[] bytes, String backslash) {
        StringBuilder text = new StringBuilder(bytes.length);
        CharsetDecoder decoder = UTF_8.newDecoder();
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        CharBuffer letters = CharBuffer.allocate(bytes.length);
        while (rest.hasRemaining()) {
            boolean isInvalid = decoder.decode(rest, letters.clear(), true).isError();
            letters.flip().chars().forEach(letter -> append(text, (char) letter, backslash));
            if (isInvalid) {
                BYTES.formatHex(text, new byte[] {rest.get()});
            }
        }
        return text.toString();
    }

    private static void append(StringBuilder text, char letter, String backslash) {
        switch (letter) {
            case '\\' -> text.append(backslash);
            case '\n' -> text.append("\\n");
            case '\r' -> text.append("\\r");
            case '\t' -> text.append("\\t");
            default -> {
                if (Character.isISOControl(letter)) {
                    BYTES.formatHex(text, String.valueOf(letter).getBytes(UTF_8));
                } else {
                    text.append(letter);
                }
            }
        }
    }
}
