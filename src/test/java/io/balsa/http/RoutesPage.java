package io.balsa.http;

import static io.balsa.site.PlainText.toMarkdown;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.http.handler.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Writes the page of all routes from {@code openapi.json}. {@code HttpRoutesIT} records its examples. */
public final class RoutesPage {
    private static final String HEAD = """
            # HTTP routes

            *This page is generated from `openapi.json` and the answers of a running node. The build fails when it is
            out of date.*

            This page describes every route (endpoint) of the REST API. [HTTP](http-api.md) shows how to use them
            together, and each node serves the OpenAPI description at `/api/v1/openapi.json`.

            - **The role** of a route applies once [tokens or HTTPS](security.md#http) are on. The `read` role is
              not checked with `raft.http.protect-reads = off`.
            - **The [scope](shards-operations.md#scopes)** applies to a cluster with shards. Without a prefix, a route
              with scope *group* or *set* covers only `main`, and one with scope *cluster* covers all groups.
            - **A prefix** before the path selects shards, as in `/sets/accounts/api/v1/kv/acme`. `/groups/NAME` selects
              one group, and `/shards/SET/KEY` the shard that owns a key. `/sets/SET` selects a whole set, for values,
              commands, queries, sessions, locks and readers. The `Raft-Group` header names the group that
              answered, if there was only one.
            - **A duration** is a number with `ms`, `s`, `m`, `h` or `d`. Without a unit it is in seconds.
            - **The examples** start with one node, which runs a work queue as the state machine `queue`. `$session` is
              the id from [`POST /api/v1/sessions`](#post-apiv1sessions). `$last` is the id of an event, and `$index`
              comes from an alarm.
            - **The responses** are indented here. `…` marks an omission, and general headers such as `Date` are not
              shown.
            """;

    /** A route belongs to the first section that matches the first word of its path. */
    private record Section(String title, String words) {}

    private static final List<Section> SECTIONS = List.of(
            new Section("Values", "kv"),
            new Section("Commands and queries", "commands|queries"),
            new Section("Sessions", "sessions"),
            new Section("Locks", "locks"),
            new Section("Readers of events", "readers"),
            new Section("Administration", "members|leader|snapshot|backup|verify|log"),
            new Section("Shards", "shards"),
            new Section("Monitoring", "status|diagnosis|replication|config|history|events|alive|ready|health|metrics"),
            new Section("Other routes", ".*"));

    private final JsonNode api = OpenApiTest.description();
    private final Map<String, String> examples;

    /** Takes the Markdown of an example for each {@code operationId}. */
    public RoutesPage(Map<String, String> examples) {
        this.examples = examples;
    }

    public String text() {
        assertThat(examples.keySet())
                .as("the operations that have an example")
                .hasSameElementsAs(api.findValuesAsText("operationId"));
        StringBuilder page = new StringBuilder(HEAD);
        List<Route> left = new ArrayList<>(OpenApiTest.routes());
        for (Section section : SECTIONS) {
            List<Route> routes = left.stream()
                    .filter(route -> route.template().matches("(/api/v1)?/(" + section.words() + ")(/.*)?"))
                    .toList();
            left.removeAll(routes);
            page.append("\n## ").append(section.title()).append('\n');
            routes.forEach(route -> page.append(describe(route)));
        }
        return page + errors() + "\n## Protocol\n\n" + sentence(api.at("/info/description")) + "\n";
    }

    private String describe(Route route) {
        JsonNode operation =
                api.get("paths").get(route.template()).get(route.method().toLowerCase(Locale.ROOT));
        String role = route.least()
                .map(least -> "Role: `" + least.name().toLowerCase(Locale.ROOT) + "`.")
                .orElse("It needs no role.");
        String parameters =
                operation.path("parameters").valueStream().map(this::parameter).collect(joining());
        return "\n### `%s %s`\n\n".formatted(route.method(), route.template())
                + words(
                        sentence(operation.get("summary")),
                        sentence(operation.path("description")),
                        role,
                        scope(operation))
                + "\n"
                + list("Parameters", parameters)
                + list("Body", body(operation.path("requestBody")))
                + list("Responses", answers(operation.get("responses")))
                + examples.get(operation.get("operationId").asText());
    }

    private static String scope(JsonNode operation) {
        return "Scope: " + operation.get("x-scope").asText() + (operation.has("servers") ? ", without a prefix." : ".");
    }

    private String parameter(JsonNode parameter) {
        String place =
                parameter.get("in").asText() + (parameter.path("required").asBoolean() ? ", required" : "");
        assertThat(parameter.path("description").asText())
                .as("description of " + parameter)
                .isNotBlank();
        return item(parameter.get("name").asText(), place + ", " + type(parameter.get("schema")), parameter);
    }

    private String body(JsonNode body) {
        String need = body.path("required").asBoolean() ? "required" : "optional";
        String choice = body.path("content").size() > 1 ? "one of the types is " : "";
        return body.path("content")
                .propertyStream()
                .map(type -> item(type.getKey(), choice + need, body)
                        + fields(type.getValue().path("schema")).indent(4))
                .collect(joining());
    }

    private String answers(JsonNode responses) {
        StringBuilder answers = new StringBuilder();
        List<String> errors = new ArrayList<>();
        responses.forEachEntry((status, response) -> {
            if (response.has("$ref")) {
                errors.add(status);
                return;
            }
            answers.append("- **%s**: %s\n".formatted(status, sentence(response.get("description"))));
            response.path("headers")
                    .forEachEntry((name, header) ->
                            answers.append(item(name, "header", header).indent(4)));
            answers.append(
                    fields(response.at("/content/application~1json/schema")).indent(4));
        });
        return answers + "- [Errors](#errors): " + String.join(", ", errors) + ".\n";
    }

    /** Lists the fields of an object, of the elements of a list, or of each alternative. */
    private String fields(JsonNode reference) {
        JsonNode schema = resolved(reference);
        if (schema.has("items")) {
            return fields(schema.get("items"));
        }
        StringBuilder fields = new StringBuilder();
        for (JsonNode form : schema.path("oneOf")) {
            fields.append("- **%s**\n%s"
                    .formatted(form.get("title").asText(), fields(form).indent(4)));
        }
        List<String> required =
                schema.path("required").valueStream().map(JsonNode::asText).toList();
        boolean isInput = schema.has("additionalProperties");
        schema.path("properties").forEachEntry((name, field) -> {
            String facts = (isInput && required.contains(name) ? "required, " : "") + type(field);
            fields.append(item(name, facts, resolved(field)))
                    .append(fields(field).indent(4));
        });
        return fields.toString();
    }

    private String type(JsonNode schema) {
        return kind(schema)
                + fact(" from %s", schema.path("minimum"))
                + fact(" to %s", schema.path("maximum"))
                + fact(" of up to %s", schema.path("maxItems"))
                + fact(", default `%s`", schema.path("default"));
    }

    private String kind(JsonNode schema) {
        if (schema.has("$ref")) {
            return schema.get("$ref").asText().endsWith("/duration") ? "duration" : kind(resolved(schema));
        }
        Stream<String> kinds = Stream.of(
                        schema.path("anyOf").valueStream().map(this::kind),
                        schema.path("enum").valueStream().map(value -> fact("`%s`", value)),
                        schema.path("type").valueStream().map(JsonNode::asText))
                .flatMap(some -> some);
        String choice = kinds.collect(joining(" or ")) + fact("`%s`", schema.path("const"));
        return choice.isEmpty() ? schema.path("type").asText("any JSON") : choice;
    }

    /** The description of the field {@code code} ends with all codes, by status. */
    private String errors() {
        JsonNode problem = api.at("/components/schemas/problem");
        String codes = toMarkdown(problem.at("/properties/code/description").asText())
                .replaceFirst(".*By status: ", "")
                .replaceAll("(?:^|; )(\\d{3}) ", "\n- **$1**: ")
                .replaceAll("(?<=: |, |and )([a-z-]+)(?![^(]*\\))", "`$1`");
        return "\n## Errors\n\nAn error has the type `application/problem+json`. [HTTP](http-api.md#errors) shows one,"
                + " and says when to retry.\n"
                + list("Fields", fields(problem).replaceFirst(" By status: .*", ""))
                + list("Codes by status", codes.strip() + "\n");
    }

    private JsonNode resolved(JsonNode schema) {
        return schema.has("$ref") ? api.at(schema.get("$ref").asText().substring(1)) : schema;
    }

    private static String fact(String pattern, JsonNode value) {
        return value.isMissingNode() ? "" : pattern.replace("%s", value.asText());
    }

    private static String item(String name, String facts, JsonNode described) {
        String text = sentence(described.path("description"));
        return "- `%s` (%s)%s\n".formatted(name, facts, text.isEmpty() ? "" : ": " + text);
    }

    private static String list(String title, String items) {
        return items.isEmpty() ? "" : "\n**" + title + "**\n\n" + items;
    }

    private static String sentence(JsonNode text) {
        return toMarkdown(text.asText()).replaceFirst("(?<=[^.])$", ".");
    }

    private static String words(String... parts) {
        return Stream.of(parts).filter(part -> !part.isEmpty()).collect(joining(" "));
    }
}
