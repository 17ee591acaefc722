package io.balsa.show.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.util.RawValue;
import io.balsa.show.JsonSyntax;
import java.util.Base64;
import java.util.Map;

/** Puts bytes that are JSON into an answer as they are. */
final class JsonText {
    private JsonText() {}

    /**
     * Adds a field with a value that a codec has written. If that is no JSON, the field has it in base64, and the field
     * {@code encoding} says so.
     *
     * @return the value on one line, for people and scripts
     */
    static String put(Map<String, Object> json, String field, byte[] value) {
        if (JsonSyntax.flawIn(value).isEmpty()) {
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
