package io.balsa.show;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The answer of a verb or a route, in each format. Every format ends with a line feed, except the text of a single
 * value. Only the format that is asked for is built.
 */
@InternalApi
public final class Answer {
    private final Supplier<Object> json;
    private final Supplier<byte[]> text;
    private final Supplier<byte[]> table;

    private Answer(Supplier<Object> json, Supplier<byte[]> text, Supplier<byte[]> table) {
        this.json = json;
        this.text = text;
        this.table = table;
    }

    /** The formats of an answer. */
    public enum Format {
        /** For people. */
        TABLE,
        /** For programs: one document on one line, in UTF-8. */
        JSON,
        /**
         * For scripts: a single value byte for byte; everything else as lines without headings, with tabs between the
         * cells.
         */
        TEXT
    }

    /** Returns an answer of one line, the same for people and scripts. */
    public static Answer of(Object json, String line) {
        return of(json, line, line);
    }

    /** Returns an answer of one value. Scripts get its bytes only, people also a line feed. */
    public static Answer of(Object json, byte[] value) {
        return new Answer(() -> json, () -> value, () -> line(value));
    }

    /** Returns an answer whose bytes go to scripts as they are. People get whole lines that describe them. */
    static Answer of(Object json, byte[] value, Supplier<String> people) {
        return new Answer(() -> json, () -> value, () -> utf8(people.get()));
    }

    /** Returns an answer with one line for scripts and another for people. */
    public static Answer of(Object json, String text, String people) {
        return new Answer(() -> json, () -> utf8(text + "\n"), () -> utf8(people + "\n"));
    }

    /** Returns an answer of one line, of which only the format that is printed is computed. */
    static Answer lazy(Supplier<Object> json, Supplier<String> text, Supplier<String> people) {
        return new Answer(json, () -> utf8(text.get() + "\n"), () -> utf8(people.get() + "\n"));
    }

    public static Answer of(Object json, TextTable table) {
        return new Answer(() -> json, () -> utf8(table.tabbed()), () -> utf8(table.aligned()));
    }

    /** Returns a table below a title, which scripts do not get. */
    public static Answer of(Object json, String title, TextTable table) {
        return new Answer(() -> json, () -> utf8(table.tabbed()), () -> utf8(title + "\n" + table.aligned()));
    }

    /** Returns the same answer with more whole lines for people. */
    Answer followedBy(String lines) {
        return new Answer(json, text, () -> utf8(new String(table.get(), StandardCharsets.UTF_8) + lines));
    }

    /** Returns the answer as a map or a record for {@link Json}. Field names are in camelCase. */
    public Object json() {
        return json.get();
    }

    public byte[] in(Format format) {
        return switch (format) {
            case TABLE -> table.get();
            case TEXT -> text.get();
            case JSON -> line(Json.encode(json()));
        };
    }

    /** Returns the bytes as text if they are valid UTF-8, otherwise in base64. */
    public static String readable(byte[] bytes) {
        String text = decode(bytes);
        return text != null ? text : Base64.getEncoder().encodeToString(bytes);
    }

    /** Returns true if {@link #readable} returns base64. */
    public static boolean isBinary(byte[] bytes) {
        return decode(bytes) == null;
    }

    /**
     * Adds a field with these bytes as {@link #readable} returns them. If that is base64, another field says so.
     *
     * @param encoding the name of that other field
     */
    public static void put(Map<String, Object> json, String field, String encoding, byte[] value) {
        String text = decode(value);
        json.put(field, text != null ? text : readable(value));
        if (text == null) {
            json.put(encoding, "base64");
        }
    }

    private static String decode(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    private static byte[] line(byte[] bytes) {
        byte[] line = Arrays.copyOf(bytes, bytes.length + 1);
        line[bytes.length] = '\n';
        return line;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
