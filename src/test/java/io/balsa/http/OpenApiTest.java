package io.balsa.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.balsa.cli.Durations;
import io.balsa.config.NodeConfig;
import io.balsa.http.access.HttpAddresses;
import io.balsa.http.api.ApiDescription;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.monitoring.EventListener;
import io.balsa.http.socket.ConnectionTable;
import io.balsa.kv.KvCommand;
import io.balsa.role.NodeView;
import io.balsa.shard.LocalShards;
import io.balsa.shard.NodeShards;
import io.balsa.site.ApiList;
import io.balsa.tls.CredentialFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The OpenAPI description has every route of a node, and no others. */
final class OpenApiTest {
    private final JsonNode description = description();
    private final JsonNode withSets;

    OpenApiTest() throws IOException {
        withSets = new ObjectMapper().readTree(ApiDescription.served());
    }

    @Test
    void theDescriptionAndTheRoutesAreTheSame() {
        List<String> described = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : description.get("paths").properties()) {
            path.getValue()
                    .properties()
                    .forEach(method -> described.add(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey()));
        }
        List<String> served = routes().stream()
                .map(route -> route.method() + " " + route.template())
                .toList();

        assertThat(served).hasSizeGreaterThan(20).doesNotHaveDuplicates();
        assertThat(described).containsExactlyInAnyOrderElementsOf(served);
    }

    @Test
    void eachRouteReadsWhatItsDescriptionLists() {
        for (Route route : routes()) {
            JsonNode operation = description
                    .get("paths")
                    .get(route.template())
                    .get(route.method().toLowerCase(Locale.ROOT));
            List<String> described = new ArrayList<>();
            operation
                    .path("parameters")
                    .forEach(one -> described.add(
                            one.get("in").asText() + " " + one.get("name").asText()));
            described.removeIf(one -> one.startsWith("path "));
            List<String> read = new ArrayList<>();
            route.inputs().parameters().forEach(name -> read.add("query " + name));
            route.inputs().headers().forEach(name -> read.add("header " + name));

            assertThat(read).as(route.template()).containsExactlyInAnyOrderElementsOf(described);
            assertThat(operation.path("x-scope").asText())
                    .as(route.template())
                    .isEqualToIgnoringCase(route.scope().name());
            assertThat(route.inputs().body()).as(route.template()).isEqualTo(operation.has("requestBody"));
        }
    }

    @Test
    void everyCommandOfTheKeyValueMachineIsDescribed() {
        assertThat(description.at("/components/schemas/command/oneOf"))
                .map(command -> command.at("/properties/op/const").asText())
                .hasSameElementsAs(Stream.of(KvCommand.Kind.values())
                        .map(KvCommand.Kind::verb)
                        .toList());
    }

    @Test
    void durationsAreThoseOfTheCommandLine() {
        JsonNode schema = description.at("/components/schemas/duration");
        assertThat(schema.get("examples")).hasSize(6).allSatisfy(example -> {
            assertThat(example.asText()).matches(schema.get("pattern").asText());
            assertThat(RoutedRequest.duration("ttl", example.asText()))
                    .isEqualTo(new Durations().convert(example.asText()));
        });
    }

    /** {@code HttpFieldsIT} checks the fields of answers. */
    @Test
    void requestsAndProblemsAreKept() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Route route : routes()) {
            String line = route.method() + " " + route.template();
            JsonNode operation = description
                    .get("paths")
                    .get(route.template())
                    .get(route.method().toLowerCase(Locale.ROOT));
            lines.add(line);
            operation.path("parameters").findValuesAsText("name").forEach(name -> lines.add(line + " " + name));
            fields(operation.path("requestBody")).forEach(name -> lines.add(line + " " + name));
        }
        for (String body : List.of("command", "memberChange")) {
            fields(description.at("/components/schemas/" + body)).forEach(name -> lines.add(body + " " + name));
        }
        Stream.of(ProblemType.values()).forEach(type -> lines.add("problem " + type.status() + " " + type.code()));

        ApiList.compare("http.txt", lines);
    }

    private static List<String> fields(JsonNode schema) {
        return schema.findValues("properties").stream()
                .flatMap(fields -> fields.properties().stream())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Generated clients name their methods after the operations. */
    @Test
    void everyOperationHasANameOfItsOwn() {
        List<String> names = new ArrayList<>();
        withSets.get("paths")
                .forEach(path -> path.forEach(
                        operation -> names.add(operation.path("operationId").asText())));

        assertThat(names).doesNotContain("").doesNotHaveDuplicates();
        assertThat(description.get("servers")).isNotEmpty();
    }

    /** A generated client would prefer such a server to the host that its user has configured. */
    @Test
    void noOperationOfASetHasAServerOfItsOwn() {
        assertThat(withSets.get("paths").properties())
                .filteredOn(path -> path.getKey().startsWith("/sets/"))
                .isNotEmpty()
                .allMatch(path -> path.getValue().findValues("servers").isEmpty());
    }

    @Test
    void everyWordInBracesIsAParameter() {
        withSets.get("paths")
                .properties()
                .forEach(path -> path.getValue().forEach(operation -> {
                    long inPath = operation.path("parameters").findValuesAsText("in").stream()
                            .filter("path"::equals)
                            .count();
                    assertThat(inPath)
                            .as(path.getKey())
                            .isEqualTo(
                                    path.getKey().chars().filter(c -> c == '{').count());
                }));
    }

    @Test
    void everyReferenceLeadsSomewhere() {
        assertThat(withSets.findValuesAsText("$ref"))
                .hasSizeGreaterThan(20)
                .allSatisfy(reference -> assertThat(
                                withSets.at(reference.substring(1)).isMissingNode())
                        .as(reference)
                        .isFalse());
    }

    static List<Route> routes() {
        NodeConfig config = NodeConfig.of(ConfigFactory.parseMap(Map.of(
                "raft.cluster-id", "c",
                "raft.node-id", "n",
                "raft.peers.n", "pekko://raft@127.0.0.1:7051/user/raft",
                "raft.http.courtesy", "on")));
        HttpServer.Setup setup = new HttpServer.Setup(
                config,
                new NodeView(),
                EventListener.of(config),
                true,
                new LocalShards(config.settings(), NodeShards.NONE));
        Gateway unasked = new Gateway(null, null, config, Runnable::run);
        return new AllRoutes(
                        setup,
                        unasked,
                        new HttpAddresses(config, unasked::members),
                        new ConnectionTable(1, 1, 1),
                        new CredentialFiles(config.actorSystemConfig()))
                .ofMain();
    }

    static JsonNode description() {
        try {
            return new ObjectMapper().readTree(OpenApiTest.class.getResourceAsStream("openapi.json"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
