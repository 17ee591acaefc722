package io.balsa.show;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.kv.KvReply;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A change of a key, or a gap in the changes, as a line without headings, because more may follow.
 *
 * <p>A reader that knows nothing at the beginning, takes over each {@code put} and {@code del}, and forgets everything
 * at a {@code gap} always has the present values.
 */
@InternalApi
public final class ChangeLine {
    private static final String MISSING = "changes are missing here; the present values follow";

    private ChangeLine() {}

    /** Returns the line for a new value, or for a key that was removed or has expired. */
    public static Answer of(KvReply.Change change) {
        Map<String, Object> json = fields(change.index(), change.value().isPresent() ? "put" : "del");
        Answer.put(json, "key", "keyEncoding", change.key());
        if (change.value().isEmpty()) {
            return line(json, change.index(), "del", change.key());
        }
        Answer.put(json, "value", "encoding", change.value().get());
        return line(json, change.index(), "put", change.key(), change.value().get());
    }

    /**
     * Returns the line that says that changes are missing, and that the present values follow.
     *
     * @param index the index for which these are valid
     */
    public static Answer gap(long index) {
        return line(fields(index, "gap"), index, "gap", MISSING);
    }

    /** Returns the line with the position from which the watch of a set can go on. */
    public static Answer position(String position) {
        Map<String, Object> json = fields(0, "position");
        json.put("position", position);
        return line(json, 0, "position", position);
    }

    /** Returns a key and its value as a JSON object, with the names that they have in a change. */
    public static Map<String, Object> fields(KvReply.Pair pair) {
        Map<String, Object> json = new LinkedHashMap<>();
        Answer.put(json, "key", "keyEncoding", pair.key());
        Answer.put(json, "value", "encoding", pair.value());
        return json;
    }

    /**
     * Returns a listed pair as a JSON object. A value that was cut has its whole size in {@code valueBytes}, and one
     * that expires has {@code ttlMs} or {@code endsWithSession}.
     */
    public static Map<String, Object> fields(KvReply.Listed pair) {
        boolean cut = pair.value().length < pair.valueBytes();
        Map<String, Object> json =
                fields(new KvReply.Pair(pair.key(), cut ? wholeCharacters(pair.value()) : pair.value()));
        if (cut) {
            json.put("valueBytes", pair.valueBytes());
        }
        if (pair.endsWithSession()) {
            json.put("endsWithSession", true);
        } else {
            pair.ttlMillis().ifPresent(millis -> json.put("ttlMs", millis));
        }
        return json;
    }

    /** Leaves out the last character of a text if it was cut in two, so that the rest is still shown as text. */
    private static byte[] wholeCharacters(byte[] beginning) {
        ByteBuffer in = ByteBuffer.wrap(beginning);
        CoderResult result = UTF_8.newDecoder().decode(in, CharBuffer.allocate(beginning.length), false);
        return result.isError() ? beginning : Arrays.copyOf(beginning, in.position());
    }

    private static Map<String, Object> fields(long index, String operation) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("index", index);
        json.put("operation", operation);
        return json;
    }

    private static Answer line(Map<String, Object> json, Object... cells) {
        return Answer.of(json, TextTable.exactLine(cells), TextTable.visibleLine(cells));
    }
}
