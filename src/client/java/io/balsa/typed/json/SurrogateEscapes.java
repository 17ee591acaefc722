package io.balsa.typed.json;

import io.balsa.InternalApi;
import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.HexFormat;

/**
 * Replaces the escapes of surrogates in JSON with the characters themselves, before Jackson parses it.
 *
 * <p>A map's key may have half of a surrogate pair, which Jackson writes as an escape. Newer versions, such as 2.21.8
 * and 2.23.1, refuse that escape in a key, but accept the character. Without this class a node could not read its own
 * snapshot, and replicas with different versions of Jackson would disagree about a command.
 */
@InternalApi
public final class SurrogateEscapes {
    private static final int ESCAPE_LENGTH = 6;
    private static final int BUFFER_LENGTH = 8192;

    private final CharBuffer input;

    /** Whether the last character was a backslash that began an escape. */
    private boolean inEscape;

    private SurrogateEscapes(CharBuffer input) {
        this.input = input;
    }

    /** Returns the same JSON without escaped surrogates. */
    public static String decode(String json) {
        if (!json.contains("\\u")) {
            return json;
        }
        SurrogateEscapes escapes = new SurrogateEscapes(CharBuffer.wrap(json));
        StringBuilder decoded = new StringBuilder(json.length());
        while (escapes.input.hasRemaining()) {
            decoded.append(escapes.next());
        }
        return decoded.toString();
    }

    /** Returns a reader of the same JSON without escaped surrogates. */
    public static Reader decode(Reader json) {
        SurrogateEscapes escapes =
                new SurrogateEscapes(CharBuffer.allocate(BUFFER_LENGTH).flip());
        return new Reader() {
            @Override
            public int read(char[] target, int offset, int length) throws IOException {
                int count = 0;
                while (count < length && escapes.fillFrom(json)) {
                    target[offset + count++] = escapes.next();
                }
                return count == 0 && length > 0 ? -1 : count;
            }

            @Override
            public void close() throws IOException {
                json.close();
            }
        };
    }

    /** Reads ahead by at least the length of an escape. Returns false at the end of the text. */
    private boolean fillFrom(Reader json) throws IOException {
        boolean hasMore = true;
        while (hasMore && input.remaining() < ESCAPE_LENGTH) {
            hasMore = json.read(input.compact()) >= 0;
            input.flip();
        }
        return input.hasRemaining();
    }

    private char next() {
        char next = input.get();
        inEscape = next == '\\' && !inEscape;
        if (!inEscape || !isAtCodeUnit()) {
            return next;
        }
        char escaped = (char) HexFormat.fromHexDigits(input, 1, ESCAPE_LENGTH - 1);
        if (!Character.isSurrogate(escaped)) {
            return next;
        }
        inEscape = false;
        input.position(input.position() + ESCAPE_LENGTH - 1);
        return escaped;
    }

    /** Returns true if the letter u and four hexadecimal digits follow. */
    private boolean isAtCodeUnit() {
        boolean matches = input.remaining() >= ESCAPE_LENGTH - 1 && input.charAt(0) == 'u';
        for (int i = 1; matches && i < ESCAPE_LENGTH - 1; i++) {
            matches = HexFormat.isHexDigit(input.charAt(i));
        }
        return matches;
    }
}
