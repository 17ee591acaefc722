package io.balsa.it.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.cli.InProcessClient;
import io.balsa.cli.VerbScopes;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Orders;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.Payload;
import io.balsa.model.Scope;
import io.balsa.protocol.reply.AdminReply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs every verb and every route on a cluster with shards, by the table {@code every-group.txt}. */
final class EveryGroupIT {
    /** The beginnings of the metrics that are about a whole node or cluster. All others must exist for each group. */
    private static final String OF_NO_GROUP = "raft_(shards_|http_(event_streams|waiting|tunnels)|client_pending).*";

    /** Only groups with a typed state machine have these. */
    private static final String OF_EFFECTS = "raft_(events|stash|timers)_.*";

    private static final Pattern IN_SHARD = Pattern.compile("(--group |/groups/)(\\w+-\\d)|--shard |/shards/accounts/");

    private final Map<String, Scope> scopes = new TreeMap<>(VerbScopes.all());
    private final SoftAssertions softly = new SoftAssertions();
    private String captured = "";

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

    private record Row(String name, String request, String code, String pattern) {
        static Row of(String line) {
            String[] cells = line.split(" \\| ", -1);
            return new Row(cells[0], cells[1], cells[2], cells[3]);
        }

        boolean isRoute() {
            return request.startsWith("/");
        }

        boolean isInShard() {
            return IN_SHARD.matcher(request).lookingAt();
        }

        boolean namesNoGroup() {
            return !isInShard() && !request.matches("(--group |/groups/)main.*");
        }
    }

    private record Seen(String code, String text) {}

    @BeforeEach
    void readScopesOfRoutes() throws IOException {
        try (InputStream description = getClass().getResourceAsStream("/io/balsa/http/openapi.json")) {
            new ObjectMapper()
                    .readTree(description)
                    .get("paths")
                    .forEachEntry((path, methods) -> methods.forEachEntry((method, operation) -> scopes.put(
                            method.toUpperCase(Locale.ROOT) + " " + path,
                            Scope.valueOf(operation.get("x-scope").asText().toUpperCase(Locale.ROOT)))));
        }
    }

    private static List<String> lines() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/every-group.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    @Test
    void everyVerbAndRouteHasTheRowsOfItsScope() throws IOException {
        Map<String, List<Row>> rows = lines().stream().map(Row::of).collect(Collectors.groupingBy(Row::name));

        assertThat(rows.keySet()).containsExactlyInAnyOrderElementsOf(scopes.keySet());
        scopes.forEach((name, scope) -> {
            if (scope == Scope.GROUP || scope == Scope.SET) {
                assertThat(rows.get(name))
                        .as("a row in a shard")
                        .anyMatch(row -> row.isInShard() || row.request().contains("/n/accounts-1"));
            }
            if (scope == Scope.SET) {
                assertThat(rows.get(name)).as("a row without a group").anyMatch(Row::namesNoGroup);
            }
        });
    }

    @Test
    void everyRowHolds() throws Exception {
        start();
        for (String line : lines()) {
            check(Row.of(line.replace("$folder", folder.toString()).replace("$it", captured)));
        }
        softly.assertThat(metricsOf("main"))
                .as("metrics that a shard lacks")
                .filteredOn(name -> !name.matches(OF_NO_GROUP) && !name.matches(OF_EFFECTS))
                .isSubsetOf(metricsOf("accounts-0"));
        softly.assertThat(metricsOf("main"))
                .filteredOn(name -> name.matches(OF_EFFECTS))
                .isNotEmpty()
                .isSubsetOf(metricsOf("orders-0"));
        softly.assertAll();
    }

    private void start() throws Exception {
        String orders = Orders.class.getName();
        nodes = Nodes.startedWithShards(
                folder.resolve("data"),
                4,
                Map.of(
                        "raft.quota",
                        "8 MiB",
                        "raft.http.courtesy",
                        "on",
                        "raft.machines.orders",
                        orders,
                        "raft.shards.orders.count",
                        1,
                        "raft.shards.orders.state-machine",
                        orders));
        Waiting.await(
                "orders-0 has a leader",
                () -> nodes.get(1, "/groups/orders-0/api/v1/locks").status() == 200);
        Files.writeString(
                folder.resolve("new.conf"),
                "raft { cluster-id = new, node-id = n, peers.n = \"127.0.0.1:1\", shards.accounts.count = 2 }");
    }

    private void check(Row row) throws Exception {
        long before = commandsOfMain();
        Pattern pattern = Pattern.compile(row.pattern().replaceFirst("^!", ""), Pattern.DOTALL);
        Seen seen = row.isRoute() ? send(row) : run(row, pattern);
        Matcher match = pattern.matcher(seen.text());
        boolean isFound = match.find();
        String what = row + " has answered "
                + seen.text().substring(0, Math.min(600, seen.text().length()));

        softly.assertThat(seen.code()).as(what).isEqualTo(row.code());
        softly.assertThat(isFound).as(what).isNotEqualTo(row.pattern().startsWith("!"));
        if (row.isInShard()) {
            softly.assertThat(commandsOfMain())
                    .as("commands of main after " + row)
                    .isEqualTo(before);
        } else if (row.namesNoGroup() && scopes.get(row.name()) == Scope.SET) {
            softly.assertThat(seen.text())
                    .as(what)
                    .contains(row.isRoute() ? "Raft-Group: main" : "the shards of accounts");
        }
        captured = isFound && match.groupCount() > 0 ? match.group(1) : captured;
    }

    private long commandsOfMain() {
        AdminReply.LogPage log = Waiting.join(nodes.raft(1).admin().nodes().log(nodes.address(1), 1, Long.MAX_VALUE));
        return StreamSupport.stream(log.entries().spliterator(), false)
                .filter(entry -> entry.payload() instanceof Payload.Command)
                .count();
    }

    /** Asks the node that has no replica of {@code accounts-1}. */
    private Seen send(Row row) throws Exception {
        String[] parts = (row.request() + " ").split(" ", -1);
        boolean isKey = parts[1].startsWith("@");
        String[] headers = isKey
                ? new String[] {"Idempotency-Key", parts[1].substring(1)}
                : new String[] {"Content-Type", "application/json"};
        HttpCaller.Answer answer = nodes.send(
                3,
                row.name().split(" ", 2)[0] + " " + parts[0],
                BodyPublishers.ofString(isKey ? "" : parts[1]),
                headers);
        return new Seen(
                Integer.toString(answer.status()),
                answer.text() + "\nRaft-Group: " + answer.header("Raft-Group").replaceFirst("-\\d$", ""));
    }

    private Seen run(Row row, Pattern awaited) throws Exception {
        String[] line = Stream.of(row.request().split(" ", -1))
                .map(word -> word.replace("''", ""))
                .toArray(String[]::new);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Map<String, String> variables = Map.of("RAFT_ENDPOINTS", nodes.url(3));
        FutureTask<Integer> verb = new FutureTask<>(() -> InProcessClient.runInto(out, out, folder, variables, line));
        Thread thread = new Thread(verb, "verb");
        thread.start();
        boolean isEndless = row.code().equals("-");
        try {
            Waiting.await(
                    row.toString(),
                    () -> verb.isDone()
                            || (isEndless
                                    && awaited.matcher(out.toString(UTF_8)).find()));
        } finally {
            thread.interrupt();
        }
        int code = verb.get(1, TimeUnit.MINUTES);
        return new Seen(isEndless ? "-" : Integer.toString(code), out.toString(UTF_8));
    }

    private Set<String> metricsOf(String group) throws Exception {
        Set<String> names = new TreeSet<>();
        for (int node = 1; node <= 4; node++) {
            nodes.get(node, "/metrics")
                    .text()
                    .lines()
                    .filter(line -> line.startsWith("raft_") && line.contains("group=\"" + group + "\""))
                    .forEach(line -> names.add(line.substring(0, line.indexOf('{'))));
        }
        return names;
    }
}
