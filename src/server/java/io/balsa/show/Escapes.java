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
            append(text, letters.array(), letters.position(), backslash);
            if (isInvalid) {
                BYTES.formatHex(text, new byte[] {rest.get()});
            }
        }
        return text.toString();
    }

    private static void append(StringBuilder text, char[] letters, int length, String backslash) {
        int plain = 0;
        for (int i = 0; i < length; i++) {
            if (letters[i] == '\\' || Character.isISOControl(letters[i])) {
                text.append(letters, plain, i - plain).append(escaped(letters[i], backslash));
                plain = i + 1;
            }
        }
        text.append(letters, plain, length - plain);
    }

    private static String escaped(char letter, String backslash) {
        return switch (letter) {
            case '\\' -> backslash;
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> BYTES.formatHex(String.valueOf(letter).getBytes(UTF_8));
        };
    }
}
