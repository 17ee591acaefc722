package io.balsa.show.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.util.RawValue;
import io.balsa.show.JsonSyntax;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/** Checks that bytes are JSON, and puts them into an answer as they are. */
final class JsonText {
    /** The limit of Jackson's parsers. A machine has a lower one for its requests. */
    private static final int MOST_DEPTH = 1000;

    private JsonText() {}

    /** Returns why the bytes are not one JSON document in UTF-8; empty when they are. */
    static Optional<String> flawIn(byte[] bytes) {
        return JsonSyntax.flawIn(bytes, MOST_DEPTH);
    }

    /**
     * Adds a field with a value that a codec has written. If that is no JSON, the field has it in base64, and the field
     * {@code encoding} says so.
     *
     * @return the value on one line, for people and scripts
     */
    static String put(Map<String, Object> json, String field, byte[] value) {
        if (flawIn(value).isEmpty()) {
            String line = new String(value, UTF_8).replaceAll("[\\r\\n\\t]", " ");
            json.put(field, new RawValue(line));
            return line;
        }
        String encoded = Base64.getEncoder().encodeToString(value);
        json.put(field, encoded);
        json.put("encoding", "base64");
        return "base64:" + encoded;
    }
}
