package io.balsa.it.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.balsa.it.fixture.EchoMachine;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Walks the OpenAPI document of a node: each route takes what the document allows, and refuses everything else. */
@Tag("light")
final class HttpInputsIT {
    private static final String COMMANDS = "/api/v1/commands";
    private static final String KV = "/api/v1/kv/";
    private static final String KEY = "Idempotency-Key";
    private static final String REMOVAL = "DELETE " + KV + "kept HTTP/1.1\r\nHost: localhost\r\nConnection: close";
    private static final Map<String, String> CONDITIONS = Map.of(
            "If-Match", "\"tag\"",
            "If-None-Match", "*",
            "If-Unmodified-Since", "Sat, 01 Jan 2000 00:00:00 GMT",
            "Last-Event-ID", "0-0",
            "Idempotency-Key", "1:1");

    /** What a parameter needs beside it, as its description says. After an index that is too large nothing waits. */
    private static final Map<String, String> COMPANIONS = Map.of(
            "GET wait", "&after=1000000",
            "GET generation", "&after=1000000",
            "GET maxAge", "&consistency=stale",
            "POST maxAge", "&consistency=stale",
            "GET maxAgeMs", "&consistency=stale",
            "GET skip", "&session=1",
            "PUT permits", "&limit=" + Integer.MAX_VALUE);

    @TempDir
    private static Path folder;

    @AutoClose
    private static Nodes nodes;

    private static JsonNode document;
    private static long session;
    private static long sequence;

    private record Operation(String method, String template, JsonNode description) {
        List<String> names(String place) {
            List<String> names = new ArrayList<>();
            description.path("parameters").forEach(parameter -> {
                if (parameter.get("in").asText().equals(place)) {
                    names.add(parameter.get("name").asText());
                }
            });
            return names;
        }

        @Override
        public String toString() {
            return method + " " + template;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        nodes = new Nodes(folder, 1, Map.of("raft.http.courtesy", "on"));
        nodes.set("raft.machines.1234", EchoMachine.class.getName());
        nodes.start(1);
        nodes.awaitReady(1);
        nodes.awaitNewestFormats();
        document = nodes.get(1, "/api/v1/openapi.json").json();
        session = nodes.post(1, "/api/v1/sessions", "").json().get("session").asLong();
    }

    @Test
    void everyRouteRefusesWhatItsDescriptionDoesNotList() throws Exception {
        Set<String> parameters = new TreeSet<>(Set.of("unheardOf"));
        operations().forEach(operation -> parameters.addAll(operation.names("query")));
        for (Operation operation : operations()) {
            for (String name : without(parameters, operation.names("query"))) {
                assertParameter(operation, name);
            }
            List<String> taken = operation.names("header");
            if (operation.method().equals("GET")) {
                taken.add(KEY);
            }
            for (String name : without(CONDITIONS.keySet(), taken)) {
                assertRefused(operation, name, send(operation, "", "", name, CONDITIONS.get(name)));
            }
            if (!operation.description().has("requestBody")) {
                assertRefused(operation, "body", send(operation, "", "{\"ttl\":\"1s\"}"));
            }
        }
    }

    /** Links, caches and probes add parameters of their own to the routes that have none. */
    private static void assertParameter(Operation operation, String name) throws Exception {
        if (operation.template().matches("/|/page/.*|/alive|/ready|/health|/metrics|/api/v1/shards")) {
            assertThat(send(operation, name + "=1", "").status())
                    .isEqualTo(send(operation, "", "").status());
        } else {
            assertRefused(operation, name, send(operation, name + "=1", ""));
        }
    }

    @Test
    void everyRouteRefusesAParameterThatComesTwiceAndAnEmptyCondition() throws Exception {
        for (Operation operation : operations()) {
            for (String name : operation.names("query")) {
                assertRefused(operation, name + " is given twice", send(operation, name + "=1&" + name + "=2", ""));
            }
            for (String name : without(Set.copyOf(operation.names("header")), List.of("Last-Event-ID"))) {
                assertRefused(operation, name + " is empty", send(operation, "", "", name, ""));
            }
        }
    }

    @Test
    void everyRouteTakesTheValuesOfItsParameters() throws Exception {
        int sent = 0;
        for (Operation operation : operations()) {
            for (String query : allowedQueries(operation)) {
                assertTaken(operation + "?" + query, sendWhole(operation, withRequired(operation, query)));
                sent++;
            }
        }
        assertThat(sent).isGreaterThan(80);
    }

    @Test
    void everyCommandTakesItsFieldsAndRefusesThoseOfTheOthers() throws Exception {
        JsonNode commands = document.at("/components/schemas/command/oneOf");
        ObjectNode all = JsonNodeFactory.instance.objectNode();
        commands.forEach(schema -> all.setAll((ObjectNode) values(schema).get(0)));
        for (JsonNode schema : commands) {
            for (JsonNode command : values(schema)) {
                assertTaken(command, nodes.post(1, COMMANDS, command.toString(), KEY, session + ":" + ++sequence));
            }
            ObjectNode own = (ObjectNode) values(schema).get(0);
            for (String field : without(names(all), List.copyOf(names(own)))) {
                JsonNode command = own.deepCopy().set(field, all.get(field));
                assertRefused(command, "field " + field, nodes.post(1, COMMANDS, command.toString(), KEY, "1:1"));
            }
        }
        assertThat(names(all)).hasSize(9);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'op':'del','key':'c','expected':'mine'}                  | 412 | theirs",
                "{'op':'del','key':'c','expected':null}                    | 200 | ",
                "{'op':'del','key':'c','expected':'theirs'}                | 200 | ",
                "{'op':'del','key':'c','ttl':null,'if':[]}                 | 200 | ",
                "{'op':'put','key':'c','value':'v','expected':null}        | 412 | theirs",
                "{'op':'put','key':'c','value':'v','expected':'theirs'}    | 200 | v",
                "{'op':'incr','key':'c','expected':'1'}                    | 400 | theirs",
                "{'op':'txn','then':[{'op':'del','key':'c','value':'v'}]}  | 400 | theirs"
            })
    void aConditionIsHonouredOrRefused(String command, int status, String left) throws Exception {
        nodes.put(1, KV + "c", "theirs");

        assertThat(nodes.post(1, COMMANDS, command.replace('\'', '"')).status()).isEqualTo(status);

        Answer now = nodes.get(1, KV + "c");
        assertThat(now.status() == 404 ? null : now.text()).isEqualTo(left);
    }

    @Test
    void theValueOfACompareAndSetExpires() throws Exception {
        String cas = "{\"op\":\"cas\",\"key\":\"brief\",\"expected\":null,\"value\":\"v\",\"ttl\":\"0.1s\"}";

        assertThat(nodes.post(1, COMMANDS, cas).status()).isEqualTo(200);

        Waiting.await("it expires", () -> nodes.get(1, KV + "brief").status() == 404);
    }

    @Test
    void aRefusedRemovalRemovesNothing() throws Exception {
        nodes.put(1, KV + "kept", "theirs");

        Answer refused = Waiting.join(nodes.sendAsync(1, "DELETE " + KV + "kept", "{\"expected\":\"mine\"}"));

        assertRefused("DELETE", "body", refused);
        assertThat(nodes.get(1, KV + "kept").text()).isEqualTo("theirs");
    }

    /** Pekko hands a body over whole if it comes with the head, and otherwise as a stream. */
    @ParameterizedTest
    @CsvSource({"x, 1", "' ', 17", "x, 17", "x, 18", "x, 19", "x, 1000"})
    void aBodyIsRefusedInTheSameWordsHoweverItArrives(String letter, int length) throws Exception {
        nodes.put(1, KV + "kept", "theirs");
        String body = letter.repeat(length);
        String announced = "Content-Length: " + length;

        List<String> answers = List.of(
                remove(announced, "", body),
                removeWhenAsked(announced, body),
                remove("Transfer-Encoding: chunked", "", Integer.toHexString(length), body, "0", "", ""));

        assertThat(answers)
                .allSatisfy(answer ->
                        assertThat(answer).contains("HTTP/1.1 400 ", "this request takes no body, so send none"));
        assertThat(nodes.get(1, KV + "kept").text()).isEqualTo("theirs");
    }

    private static String remove(String... rest) throws IOException {
        return RawHttp.exchange(nodes.port(1), REMOVAL, String.join("\r\n", rest));
    }

    /** Sends the body only after the node has answered the head. */
    private static String removeWhenAsked(String header, String body) throws IOException {
        try (Socket socket = RawHttp.send(nodes.port(1), REMOVAL, header, "Expect: 100-continue", "", "")) {
            String status = new String(socket.getInputStream().readNBytes("HTTP/1.1 100".length()), UTF_8);
            if (status.endsWith("100")) {
                socket.getOutputStream().write(body.getBytes(UTF_8));
            }
            return status + new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void aRenewalTakesAKeyOfItsOwnSessionOnly() throws Exception {
        String path = "/api/v1/sessions/" + session;

        assertThat(nodes.put(1, path, "", KEY, session + ":1").status()).isEqualTo(200);
        assertRefused(path, "another session", nodes.put(1, path, "", KEY, "1:1"));
    }

    @Test
    void anEmptyObjectIsNoBody() throws Exception {
        assertThat(nodes.post(1, "/api/v1/sessions", "{ }").status()).isEqualTo(201);
    }

    @Test
    void aWaitDoesNotBeginWithAParameterThatWillBeRefused() throws Exception {
        String request = "GET " + KV + "none?wait=5m&maxAgeMs=1&after=" + lastIndex();

        assertRefused(request, "stale", Waiting.join(nodes.sendAsync(1, request, "")));
    }

    /** The main machine is not a typed one, so its routes need the name of another. */
    private static String withRequired(Operation operation, String query) {
        String all = query;
        for (String name : List.of("machine", "position")) {
            all += operation.names("query").contains(name) && !query.contains(name + "=") ? "&" + name + "=1234" : "";
        }
        return all;
    }

    /** Returns each value of each parameter, and all defaults together, as generated clients send them. */
    private static List<String> allowedQueries(Operation operation) {
        List<String> queries = new ArrayList<>();
        List<String> defaults = new ArrayList<>();
        for (JsonNode parameter : operation.description().path("parameters")) {
            String name = parameter.get("name").asText();
            JsonNode schema = parameter.get("schema");
            if (operation.names("query").contains(name) && !name.equals("lastEventId")) {
                String companion = COMPANIONS.getOrDefault(operation.method() + " " + name, "");
                values(schema).forEach(value -> queries.add(name + "=" + value.asText() + companion));
            }
            if (schema.has("default")) {
                defaults.add(name + "=" + schema.get("default").asText());
            }
        }
        if (!defaults.isEmpty()) {
            queries.add(String.join("&", defaults));
        }
        return queries;
    }

    /** Returns values that a schema allows: all that it names, and its limits. */
    private static List<JsonNode> values(JsonNode schema) {
        List<JsonNode> values = new ArrayList<>();
        JsonNodeFactory json = JsonNodeFactory.instance;
        if (schema.has("$ref")) {
            return values(document.at(schema.get("$ref").asText().substring(1)));
        }
        List.of("anyOf", "oneOf").forEach(word -> schema.path(word).forEach(one -> values.addAll(values(one))));
        List.of("enum", "examples").forEach(word -> schema.path(word).forEach(values::add));
        if (schema.has("const")) {
            values.add(schema.get("const"));
        }
        return !values.isEmpty()
                ? values
                : switch (schema.get("type").asText()) {
                    case "object" -> objects(schema);
                    case "array" -> List.of(json.arrayNode().addAll(values(schema.get("items"))));
                    case "integer" ->
                        List.of(
                                json.numberNode(schema.path("minimum").asLong(Long.MIN_VALUE)),
                                json.numberNode(schema.path("maximum").asLong(Long.MAX_VALUE)));
                    case "boolean" -> List.of(json.booleanNode(true), json.booleanNode(false));
                    case "string" -> List.of(json.textNode("1234"));
                    default -> List.of(json.textNode("1234"), json.nullNode());
                };
    }

    /** Returns an object with all fields first, then one with the required ones, and one for each value of a field. */
    private static List<JsonNode> objects(JsonNode schema) {
        JsonNode fields = schema.get("properties");
        ObjectNode full = JsonNodeFactory.instance.objectNode();
        names(fields).forEach(name -> full.set(name, values(fields.get(name)).get(0)));
        ObjectNode least = JsonNodeFactory.instance.objectNode();
        schema.get("required").forEach(name -> least.set(name.asText(), full.get(name.asText())));
        List<JsonNode> objects = new ArrayList<>(List.of(full, least));
        for (String name : names(fields)) {
            values(fields.get(name))
                    .forEach(value -> objects.add(least.deepCopy().set(name, value)));
        }
        objects.forEach(object -> addWhatItsValuesRequire(schema, (ObjectNode) object, full));
        return objects;
    }

    /** A schema may require further fields with {@code if} and {@code then}, where a field has a certain value. */
    private static void addWhatItsValuesRequire(JsonNode schema, ObjectNode object, ObjectNode full) {
        if (schema.at("/if/properties").properties().stream()
                .allMatch(field -> field.getValue().get("const").equals(object.get(field.getKey())))) {
            schema.at("/then/required").forEach(name -> object.set(name.asText(), full.get(name.asText())));
        }
    }

    private static List<Operation> operations() {
        List<Operation> operations = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                operations.add(
                        new Operation(method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue()));
            }
        }
        operations.removeIf(operation -> operation.template().startsWith("/sets/")); // SetToolsIT has sets
        return operations;
    }

    /** Each request has a name of its own in its path, so that it does not wait for the lock of another. */
    private static Answer send(Operation operation, String query, String body, String... headers) {
        String path = operation
                .template()
                .replace("commands/{name}", "commands/Ping")
                .replace("queries/{name}", "queries/Count")
                .replaceAll("\\{[a-z]+}", Long.toString(++sequence));
        String target = operation.method() + " " + path + (query.isEmpty() ? "" : "?" + query);
        return Waiting.join(nodes.sendAsync(1, target, body, headers));
    }

    private static Answer sendWhole(Operation operation, String query) throws Exception {
        return operation.template().endsWith("/drain")
                ? nodes.post(1, operation.template() + "?" + query, "{\"members\":[\"node-1\"]}")
                : send(operation, query, "", nextKey(operation));
    }

    private static String[] nextKey(Operation operation) {
        return operation.names("header").contains(KEY) ? new String[] {KEY, session + ":" + ++sequence} : new String[0];
    }

    private static void assertRefused(Object request, String reason, Answer answer) throws Exception {
        assertThat(answer.status()).as("%s with %s", request, reason).isEqualTo(400);
        assertThat(answer.json().get("detail").asText()).as("%s", request).contains(reason);
    }

    /** The state of the cluster may still be against the request. */
    private static void assertTaken(Object request, Answer answer) {
        assertThat(answer.status()).as("%s: %s", request, answer.text()).isIn(200, 201, 404, 409, 410, 412);
    }

    private static long lastIndex() throws Exception {
        return nodes.get(1, "/api/v1/log?limit=1").json().get("lastIndex").asLong();
    }

    private static Set<String> names(JsonNode object) {
        Set<String> names = new TreeSet<>();
        object.fieldNames().forEachRemaining(names::add);
        return names;
    }

    private static List<String> without(Set<String> all, List<String> some) {
        return all.stream().filter(name -> !some.contains(name)).toList();
    }
}
