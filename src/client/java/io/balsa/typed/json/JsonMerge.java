package io.balsa.typed.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.balsa.InternalApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Carries the unknown fields of stored JSON over into its replacement, wherever their object is certain to be the same:
 * in the value itself, and in each nested object that is unchanged. A changed one may be another customer or address.
 * The caller checks whether all fields have found a place.
 */
@InternalApi
public final class JsonMerge {
    /** Stands for an element of an array among the {@link #namesIn} a text. */
    public static final String ELEMENT = "[]";

    private static final ObjectMapper TREES = Mappers.forTrees();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final Set<String> unknown;
    private final int ownDepth;

    /**
     * @param unknown the names of the unknown fields
     * @param isSealed whether the value's own fields are inside an object that names its record
     */
    public JsonMerge(Set<String> unknown, boolean isSealed) {
        this.unknown = unknown;
        this.ownDepth = isSealed ? 1 : 0;
    }

    /** @param known what the program writes for the stored value */
    public String merge(String stored, String known, String next) throws IOException {
        return new String(TREES.writeValueAsBytes(merge(parse(stored), parse(known), parse(next), 0)), UTF_8);
    }

    private JsonNode merge(JsonNode stored, JsonNode known, JsonNode next, int depth) {
        if (known.equals(next) && !stored.isMissingNode()) {
            return stored;
        } else if (stored.isArray() && next.isArray()) {
            return elements(stored, next);
        } else if (!stored.isObject() || !next.isObject()) {
            return next;
        }
        ObjectNode merged = NODES.objectNode();
        next.fieldNames()
                .forEachRemaining(name ->
                        merged.set(name, merge(stored.path(name), known.path(name), next.get(name), depth + 1)));
        stored.properties().stream()
                .filter(field -> depth == ownDepth && isUnknown(field.getKey(), known))
                .forEach(field -> merged.putIfAbsent(field.getKey(), field.getValue()));
        return merged;
    }

    /** Elements are found by their content, because an insertion or the order of a set moves them. */
    private JsonNode elements(JsonNode stored, JsonNode next) {
        Set<Integer> left = new LinkedHashSet<>();
        for (int at = 0; at < stored.size(); at++) {
            left.add(at);
        }
        ArrayNode merged = NODES.arrayNode();
        next.forEach(element -> merged.add(take(left.iterator(), stored, element)));
        return merged;
    }

    private JsonNode take(Iterator<Integer> left, JsonNode stored, JsonNode element) {
        while (element.isContainerNode() && left.hasNext()) {
            JsonNode candidate = stored.get(left.next());
            if (isSame(candidate, element)) {
                left.remove();
                return candidate;
            }
        }
        return element;
    }

    /** Returns whether two nodes differ only in unknown fields, and in nulls that the stored one leaves out. */
    private boolean isSame(JsonNode stored, JsonNode next) {
        if (stored.isObject() && next.isObject()) {
            return next.properties().stream().allMatch(field -> isSame(stored.path(field.getKey()), field.getValue()))
                    && stored.properties().stream()
                            .allMatch(field -> next.has(field.getKey()) || unknown.contains(field.getKey()));
        } else if (stored.isArray() && next.isArray()) {
            int at = 0;
            while (at < next.size() && isSame(stored.path(at), next.get(at))) {
                at++;
            }
            return at == next.size() && at == stored.size();
        }
        return stored.equals(next) || (stored.isMissingNode() && next.isNull());
    }

    private boolean isUnknown(String name, JsonNode known) {
        return unknown.contains(name) && !known.has(name);
    }

    /**
     * Returns the name of each field that has a value, at any depth, and an {@link #ELEMENT} for each element.
     *
     * @throws IOException when the text is not JSON
     */
    public static List<String> namesIn(String json) throws IOException {
        List<String> names = new ArrayList<>();
        addNames(parse(json), names);
        return names;
    }

    private static void addNames(JsonNode node, List<String> names) {
        node.properties().stream()
                .filter(field -> !field.getValue().isNull())
                .forEach(field -> names.add(field.getKey()));
        for (JsonNode part : node) {
            if (node.isArray()) {
                names.add(ELEMENT);
            }
            addNames(part, names);
        }
    }

    private static JsonNode parse(String json) throws IOException {
        try (JsonParser parser = TREES.createParser(SurrogateEscapes.decode(json))) {
            JsonNode tree = parser.nextToken() == null ? null : node(parser);
            if (tree == null || parser.nextToken() != null) {
                throw new IOException("it is not one value of JSON");
            }
            return tree;
        }
    }

    /** Keeps a number as its text. Jackson's own trees lose digits, or the sign of a zero. */
    private static JsonNode node(JsonParser parser) throws IOException {
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            ObjectNode object = NODES.objectNode();
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                object.set(name, node(parser));
            }
            return object;
        } else if (parser.hasToken(JsonToken.START_ARRAY)) {
            ArrayNode array = NODES.arrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(node(parser));
            }
            return array;
        } else if (parser.hasToken(JsonToken.VALUE_STRING)) {
            return NODES.textNode(parser.getText());
        }
        return parser.hasToken(JsonToken.VALUE_NULL)
                ? NODES.nullNode()
                : NODES.rawValueNode(new RawValue(parser.getText()));
    }
}
