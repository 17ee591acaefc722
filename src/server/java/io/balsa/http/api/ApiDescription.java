package io.balsa.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.balsa.InternalApi;
import io.balsa.http.handler.Responses;
import io.balsa.show.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The OpenAPI description that a node serves: {@code openapi.json} with the paths of a set. They are paths of their
 * own, because a position or a session is a number in a group and a text in a set, and generated clients need one type.
 *
 * <p>The file describes each operation once. An operation that a set has too has the field {@code x-set}. There and in
 * its parts and schemas, that field says what differs in a set: {@code false} leaves the part out, and an object
 * replaces its fields, but adds to {@code parameters} and {@code properties}.
 */
@InternalApi
public final class ApiDescription {
    private static final String IN_SET = "x-set";
    private static final String SUFFIX = "InSet";
    private static final String REFERENCE = "$ref";
    private static final byte[] SERVED = Json.encode(new ApiDescription().withSets());

    private final ObjectNode document = read();

    private ApiDescription() {}

    /** Returns the document in JSON. The first call builds it. */
    public static byte[] served() {
        return SERVED.clone();
    }

    private static ObjectNode read() {
        try {
            return (ObjectNode) new ObjectMapper().readTree(Responses.resource("openapi.json"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ObjectNode withSets() {
        ObjectNode all = document.deepCopy();
        document.get("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, operation) -> {
                    if (operation.has(IN_SET)) {
                        all.withObjectProperty("paths")
                                .withObjectProperty("/sets/{set}" + path)
                                .set(method, ofSet(operation));
                    }
                }));
        document.at("/components/schemas").forEachEntry((name, schema) -> {
            if (schema.has(IN_SET)) {
                all.withObject("/components/schemas").set(name + SUFFIX, adapt(schema.deepCopy()));
            }
        });
        removeMarks(all);
        return all;
    }

    /** Any request to a set may find it unknown, or not placed yet. */
    private ObjectNode ofSet(JsonNode operation) {
        ObjectNode copy = adapt(operation.deepCopy());
        copy.put("operationId", operation.get("operationId").asText() + SUFFIX).remove("x-scope");
        copy.withArrayProperty("parameters").insert(0, document.at("/components/parameters/set"));
        for (String status : List.of("404", "503")) {
            copy.withObjectProperty("responses").putObject(status).put(REFERENCE, "#/components/responses/problem");
        }
        return copy;
    }

    /** Changes a part of the document, and all below it, to what holds in a set. */
    private <T extends JsonNode> T adapt(T part) {
        if (part instanceof ObjectNode object) {
            object.path(IN_SET).forEachEntry((name, value) -> change(object, name, value));
            object.remove(IN_SET);
            object.removeIf(ApiDescription::isLeftOut);
            String target = object.path(REFERENCE).asText();
            if (!target.isEmpty() && document.at(target.substring(1)).has(IN_SET)) {
                object.put(REFERENCE, target + SUFFIX);
            }
        } else if (part instanceof ArrayNode array) {
            array.removeIf(ApiDescription::isLeftOut);
        }
        part.forEach(this::adapt);
        return part;
    }

    private static void change(ObjectNode part, String name, JsonNode value) {
        switch (name) {
            case "parameters" -> part.withArrayProperty(name).addAll((ArrayNode) value);
            case "properties" -> part.withObjectProperty(name).setAll((ObjectNode) value);
            default -> part.set(name, value);
        }
    }

    private static boolean isLeftOut(JsonNode part) {
        return part.path(IN_SET).equals(BooleanNode.FALSE);
    }

    private static void removeMarks(JsonNode part) {
        if (part instanceof ObjectNode object) {
            object.remove(IN_SET);
        }
        part.forEach(ApiDescription::removeMarks);
    }
}
