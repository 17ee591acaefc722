package io.balsa.http.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.show.JsonSyntax;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A JSON object from the body of a request. The methods check the type of each field, and note which fields were read.
 */
final class JsonBody {
    private static final String TYPE = "application/json";

    private final JsonNode object;
    private final Set<String> read = new LinkedHashSet<>();

    private JsonBody(JsonNode object) {
        this.object = object;
    }

    /** Reads a body, which must be an object without other fields than these. */
    static CompletionStage<JsonBody> of(RoutedRequest routed, String... fields) {
        return of(routed, false, fields);
    }

    /** Reads a body like {@link #of(RoutedRequest, String...)}; a missing body is an empty object. */
    static CompletionStage<JsonBody> ofOptional(RoutedRequest routed, String... fields) {
        return of(routed, true, fields);
    }

    private static CompletionStage<JsonBody> of(RoutedRequest routed, boolean optional, String... fields) {
        boolean absent = optional && routed.request().entity().isKnownEmpty();
        if (!absent && !routed.mediaType().equals(TYPE)) {
            routed.discardBody();
            throw HttpProblem.of(ProblemType.UNSUPPORTED_MEDIA_TYPE, routed.mediaType() + "; send " + TYPE);
        }
        ObjectMapper mapper = mapper(routed.limits().depth());
        return routed.body()
                .thenApply(bytes -> absent ? new JsonBody(mapper.createObjectNode()) : parse(mapper, bytes, fields));
    }

    static ObjectMapper mapper(int depth) {
        return new ObjectMapper(JsonFactory.builder()
                        .streamReadConstraints(StreamReadConstraints.builder()
                                .maxNestingDepth(depth)
                                .build())
                        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                        .build())
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }

    /** Parses an object without other fields than these. */
    static JsonBody parse(ObjectMapper mapper, byte[] bytes, String... fields) {
        JsonNode document;
        try {
            document = mapper.readTree(bytes);
        } catch (IOException malformed) {
            throw HttpProblem.badRequest("the body is not valid JSON: " + JsonSyntax.describe(malformed));
        }
        if (document == null || !document.isObject()) {
            throw HttpProblem.badRequest("the body must be an object with " + String.join(", ", fields));
        }
        return of(document, fields);
    }

    private static JsonBody of(JsonNode document, String... fields) {
        Set<String> known = Set.of(fields);
        document.properties().forEach(field -> {
            if (!known.contains(field.getKey())) {
                throw HttpProblem.badRequest(
                        "the field " + field.getKey() + " is not known here; known are " + String.join(", ", fields));
            }
        });
        return new JsonBody(document);
    }

    /**
     * Refuses the fields that were not read, unless they say nothing because they are null or an empty list.
     *
     * @param reader what has read the object, for the message
     */
    void requireAllRead(String reader) {
        object.properties().forEach(field -> {
            JsonNode value = field.getValue();
            boolean saysNothing = value.isNull() || (value.isArray() && value.isEmpty());
            if (!read.contains(field.getKey()) && !saysNothing) {
                throw HttpProblem.badRequest("the field " + field.getKey() + " is not for " + reader
                        + ", so leave it out; its fields are " + String.join(", ", read));
            }
        });
    }

    /** Returns whether the object has a field, even with the value null. */
    boolean has(String field) {
        return get(field) != null;
    }

    private JsonNode get(String field) {
        read.add(field);
        return object.get(field);
    }

    /**
     * Returns a text.
     *
     * @throws HttpProblem when it is missing
     */
    String text(String field) {
        return optionalText(field).orElseThrow(() -> HttpProblem.badRequest(field + " is missing"));
    }

    /** Returns a text; empty when it is missing or null. */
    Optional<String> optionalText(String field) {
        JsonNode value = get(field);
        if (value == null || value.isNull()) {
            return Optional.empty();
        }
        require(value.isTextual(), field, "a text");
        return Optional.of(requireEncodable(field, value.textValue()));
    }

    /**
     * Refuses a text with half of a surrogate pair. It has no UTF-8 form: Java would write a question mark instead, and
     * so turn one key into another.
     */
    private static String requireEncodable(String field, String text) {
        boolean encodable = StandardCharsets.UTF_8.newEncoder().canEncode(text);
        require(encodable, field, "a text that UTF-8 can encode: it has half of a surrogate pair");
        return text;
    }

    /** Returns a 64-bit integer. */
    long number(String field, long defaultValue) {
        JsonNode value = get(field);
        if (value == null) {
            return defaultValue;
        }
        require(value.isIntegralNumber() && value.canConvertToLong(), field, "a 64-bit integer");
        return value.longValue();
    }

    boolean flag(String field) {
        JsonNode value = get(field);
        require(value == null || value.isBoolean(), field, "true or false");
        return value != null && value.booleanValue();
    }

    /** Returns a list of texts; empty when the field is missing. */
    List<String> texts(String field) {
        List<String> texts = new ArrayList<>();
        JsonNode list = get(field);
        require(list == null || list.isArray(), field, "a list of texts");
        if (list != null) {
            for (JsonNode item : list) {
                require(item.isTextual(), field, "a list of texts");
                texts.add(item.textValue());
            }
        }
        return texts;
    }

    /**
     * Reads a list of objects without other fields than these; empty when the list is missing. A problem names the
     * object, as in {@code then[0]}.
     */
    <T> List<T> objects(String field, Function<JsonBody, T> reader, String... fields) {
        List<T> objects = new ArrayList<>();
        JsonNode list = get(field);
        require(list == null || list.isArray(), field, "a list of objects");
        for (int index = 0; list != null && index < list.size(); index++) {
            String place = field + "[" + index + "]";
            require(list.get(index).isObject(), place, "an object");
            try {
                objects.add(reader.apply(of(list.get(index), fields)));
            } catch (HttpProblem problem) {
                throw problem.within(place);
            }
        }
        return objects;
    }

    /** Returns an object whose values are texts; empty when the field is missing. */
    Map<String, String> textsByName(String field) {
        Map<String, String> texts = new TreeMap<>();
        JsonNode section = get(field);
        require(section == null || section.isObject(), field, "an object whose values are texts");
        if (section != null) {
            section.properties().forEach(entry -> {
                require(entry.getValue().isTextual(), field, "an object whose values are texts");
                texts.put(entry.getKey(), entry.getValue().textValue());
            });
        }
        return texts;
    }

    private static void require(boolean condition, String field, String what) {
        if (!condition) {
            throw HttpProblem.badRequest(field + " must be " + what);
        }
    }
}
