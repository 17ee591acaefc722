package io.balsa.show.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.util.RawValue;
import io.balsa.show.Answer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/** Checks that bytes are JSON, and puts them into an answer as they are. */
final class JsonText {
    /** It builds no tree and converts no number, so it needs no limits. The machine has its own. */
    private static final JsonFactory SYNTAX = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private JsonText() {}

    /** Returns why the bytes are not one JSON document in UTF-8; empty when they are. */
    static Optional<String> flawIn(byte[] bytes) {
        if (Answer.isBinary(bytes)) {
            return Optional.of("it is not in UTF-8");
        }
        try (JsonParser parser = SYNTAX.createParser(new String(bytes, UTF_8))) {
            if (parser.nextToken() == null) {
                return Optional.of("it is empty");
            }
            parser.skipChildren();
            return parser.nextToken() == null ? Optional.empty() : Optional.of("more follows after its end");
        } catch (JsonProcessingException malformed) {
            return Optional.of(malformed.getOriginalMessage().replaceAll("\\s*\\(start marker.*|\\s*\\(for .*", ""));
        } catch (IOException e) {
            throw new UncheckedIOException("reading a text cannot fail", e);
        }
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
