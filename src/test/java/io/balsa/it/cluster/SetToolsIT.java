package io.balsa.it.cluster;

import static io.balsa.it.fixture.Waiting.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.cli.InProcessClient;
import io.balsa.example.Wallets;
import io.balsa.example.Wallets.Balance;
import io.balsa.example.Wallets.Deposit;
import io.balsa.example.Wallets.Deposited;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A set through HTTP and the command line. */
@Tag("light")
final class SetToolsIT {
    private static final String KEYS = "/sets/accounts/api/v1";
    private static final String WALLETS = "/sets/wallets/api/v1";

    @TempDir
    private static Path folder;

    private static Nodes nodes;

    @BeforeAll
    static void start() throws Exception {
        Map<String, Object> settings = new HashMap<>(Map.of("raft.development", "on"));
        Map.of("accounts", 3, "larger", 4, "wallets", 2, "gone", 1).forEach((set, count) -> {
            settings.put("raft.shards." + set + ".count", count);
            settings.put(
                    "raft.shards." + set + ".state-machine",
                    (set.equals("wallets") ? Wallets.class : KeyValueMachine.class).getName());
        });
        nodes = Nodes.started(folder, 1, settings);
        Waiting.await(
                "all shards serve",
                () -> nodes.raft(1).internals().shards().map().leaders().size() == 10);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Shell.Result run(String line) {
        return nodes.verb(("--endpoints " + nodes.url(1) + " --timeout 60s -o text " + line).split(" ", -1));
    }

    private static String verb(String line) {
        Shell.Result result = run(line);
        assertThat(result.code()).as(result.err()).isZero();
        return result.text().strip();
    }

    private static List<String> put(String prefix) throws Exception {
        List<String> keys =
                IntStream.range(10, 30).mapToObj(number -> prefix + number).toList();
        for (String key : keys) {
            assertThat(nodes.put(1, KEYS + "/kv/" + key, "v").status()).isEqualTo(201);
        }
        return keys;
    }

    @Test
    void aDevelopmentNodeIsHealthyWithOneReplica() throws Exception {
        Waiting.await("it is healthy", () -> nodes.get(1, "/health").status() == 200);
        assertThat(nodes.get(1, "/api/v1/status").text()).doesNotContain("fewer than");
    }

    @Test
    void keysMoveIntoALargerSet() throws Exception {
        List<String> keys = put("move");
        Path file = folder.resolve("keys.json");

        verb("--set accounts export move --file " + file);
        assertThat(verb("--set larger import " + file)).startsWith("created 20");
        assertThat(verb("--set larger import " + file)).endsWith("20 unchanged");
        assertThat(verb("--set accounts del --prefix move")).isEqualTo("20");

        assertThat(verb("--set larger scan move").lines())
                .isEqualTo(keys.stream().map(key -> key + "\tv").toList());
        assertThat(keys.subList(0, 6))
                .allMatch(key -> verb("--set larger get " + key).equals("v"));
        assertThat(verb("--set accounts scan move")).isEmpty();
    }

    @Test
    void aListPagesAndItsChangesResume() throws Exception {
        List<String> keys = put("page");
        JsonNode first = nodes.get(1, KEYS + "/kv?prefix=page&limit=15").json();
        JsonNode second = nodes.get(
                        1, KEYS + "/kv?prefix=page&next=" + first.path("next").asText())
                .json();
        assertThat(Stream.of(first, second).flatMap(page -> page.findValuesAsText("key").stream()))
                .isEqualTo(keys);

        String position = first.path("index").asText();
        for (String key : keys.subList(0, 5)) {
            CompletableFuture<Answer> waiting =
                    nodes.sendAsync(1, "GET " + KEYS + "/kv?prefix=page&wait=2m&after=" + position, "");
            nodes.delete(1, KEYS + "/kv/" + key);
            JsonNode changes = join(waiting).json();
            assertThat(changes.findValuesAsText("key")).containsExactly(key);
            position = changes.path("index").asText();
        }
        assertThat(nodes.get(1, KEYS + "/kv?after=7").status()).isEqualTo(400);
        assertThat(nodes.get(1, KEYS + "/kv?after=1@5,1@5,1@5").text()).contains("list the keys again");
    }

    @Test
    void aWatchGoesOnFromItsPosition() throws Exception {
        put("watch-a");
        List<String> first = watch("watch-");
        List<String> missed = put("watch-b");

        List<String> second = watch("--after=" + first.get(20), "watch-");

        assertThat(second.subList(0, second.size() - 1)).containsExactlyInAnyOrderElementsOf(missed);
    }

    /** Returns the keys up to the first position, and that position. */
    private static List<String> watch(String... more) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String[] line = Stream.concat(
                        Stream.of("--set", "accounts", "-o", "text", "watch", "--prefix"), Stream.of(more))
                .toArray(String[]::new);
        Thread verb =
                new Thread(() -> InProcessClient.run(Shell.HOME, Map.of("RAFT_ENDPOINTS", nodes.url(1)), out, line));
        verb.start();
        Waiting.await("a position is printed", () -> out.toString(UTF_8).matches("(?s).*position.*\n"));
        verb.interrupt();
        verb.join(Waiting.LIMIT.toMillis());
        return out.toString(UTF_8).lines().map(row -> row.split("\t", -1)[2]).toList();
    }

    @Test
    void oneSessionServesLocksAndRepeatedCommandsInAllShards() throws Exception {
        String session = nodes.post(1, KEYS + "/sessions?ttl=10m", "")
                .json()
                .path("session")
                .asText();
        for (int door = 1; door <= 6; door++) {
            assertThat(nodes.put(1, KEYS + "/locks/door" + door, "me", "Idempotency-Key", session + ":" + door)
                            .status())
                    .isEqualTo(200);
        }
        String once = "--set accounts incr visits --seq 7 --session " + session;

        assertThat(List.of(verb(once), verb(once))).containsOnly("1");
        assertThat(verb("--set accounts locks door").lines()).hasSize(6).isSorted();
        assertThat(nodes.get(1, KEYS + "/locks?limit=2").json().findValuesAsText("name"))
                .containsExactly("door1", "door2");
        assertThat(run("--set accounts lock door3 --wait 0 -- true").code()).isOne();
        verb("--set accounts session close " + session);
        assertThat(verb("--set accounts locks door")).isEmpty();
    }

    @Test
    void recordsInJsonGoWhereJavaLooksForThem() throws Exception {
        verb("--set wallets readers add report");
        verb("--set wallets send Deposit {\"wallet\":\"w0\",\"cents\":5.0}");
        for (int number = 1; number < 8; number++) {
            nodes.post(1, WALLETS + "/commands/Deposit", "{\"cents\":5.0,\"wallet\":\"w" + number + "\"}");
        }
        TypedClient wallets = TypedClient.ofSet(nodes.raft(1), "wallets");

        assertThat(IntStream.range(0, 8)).allMatch(number -> join(wallets.read(new Balance("w" + number))) == 5);
        assertThat(verb("--set wallets query --all Total")
                        .lines()
                        .mapToInt(Integer::parseInt)
                        .sum())
                .isEqualTo(40);
        assertThat(verb("--set wallets query --all Balance {\"wallet\":\"w0\"}").lines())
                .containsExactlyInAnyOrder("0", "5");
        assertThat(nodes.post(1, WALLETS + "/queries/Total?all=true", "{}")
                        .json()
                        .path("shards"))
                .hasSize(2);
        List<String> bookmarks =
                nodes.get(1, WALLETS + "/readers/report/events").json().findValuesAsText("bookmark");
        verb("--set wallets readers confirm report " + bookmarks.get(0));
        JsonNode reader = nodes.put(1, WALLETS + "/readers/report", "").json();
        assertThat(reader.path("confirmed").asText()).contains(",");
        assertThat(verb("--set wallets readers read report --after " + bookmarks.get(5))
                        .lines())
                .hasSize(2);
        assertThat(join(wallets.readers()).kept()).isEqualTo(7);
        aReaderContinuesAfterTheNewestPositions(wallets);
    }

    private void aLongPollEndsWithTheNextEventThroughTheQueriesOfAnEarlierOne(TypedClient wallets) throws Exception {
        String newest =
                nodes.get(1, WALLETS + "/readers").json().path("positions").asText();
        String poll = WALLETS + "/readers/report/events?after=" + newest + "&wait=";
        assertThat(verb("--set wallets readers read report --wait 100ms --after " + newest))
                .isEmpty();
        assertThat(nodes.get(1, poll + "100ms").json().findValuesAsText("bookmark"))
                .isEmpty();

        var waiting = nodes.sendAsync(1, "GET " + poll + "5m", "");
        join(wallets.submit(new Deposit("w1", 1)));

        assertThat(join(waiting).json().findValuesAsText("bookmark")).hasSize(1);
    }

    private void aReaderContinuesAfterTheNewestPositions(TypedClient wallets) throws Exception {
        String newest =
                nodes.get(1, WALLETS + "/readers").json().path("positions").asText();
        assertThat(verb("--set wallets readers -o table")).startsWith("newest positions " + newest + "\n");
        join(wallets.submit(new Deposit("w0", 1)));
        try (EventSubscription<Deposited> events = wallets.events("report", Deposited.class, newest)) {
            assertThat(join(events.next(Duration.ZERO)))
                    .extracting(Event::value)
                    .containsExactly(new Deposited("w0", 1, 6));
        }
        aLongPollEndsWithTheNextEventThroughTheQueriesOfAnEarlierOne(wallets);
    }

    /** A request that names a parameter twice is refused if its route has it, and before anything is done. */
    @Test
    void aSetHasTheDescribedRoutesAndParametersAndNoOthers() throws Exception {
        JsonNode paths = nodes.get(1, "/api/v1/openapi.json").json().get("paths");
        for (Map.Entry<String, JsonNode> path : paths.properties()) {
            if (path.getKey().matches("/api/v1/(kv|commands|queries|locks|sessions|readers).*")) {
                JsonNode ofSet = paths.path("/sets/{set}" + path.getKey());
                String target = " /sets/accounts" + path.getKey().replaceAll("\\{[a-z]+}", "1");
                path.getValue()
                        .forEachEntry((method, ofGroup) ->
                                assertDescribed(method.toUpperCase(Locale.ROOT) + target, ofGroup, ofSet.path(method)));
            }
        }
    }

    private static void assertDescribed(String request, JsonNode ofGroup, JsonNode ofSet) {
        int status = join(nodes.sendAsync(1, request + "?unheardOf=1", "")).status();
        assertThat(status).as(request).isEqualTo(ofSet.isObject() ? 400 : 405);
        for (String name : Stream.concat(queryOf(ofGroup), Stream.of("all")).toList()) {
            String answer = join(nodes.sendAsync(1, request + "?" + name + "=1&" + name + "=2", ""))
                    .text();
            assertThat(answer.contains(name + " is given twice"))
                    .as("%s takes %s: %s", request, name, answer)
                    .isEqualTo(queryOf(ofSet).anyMatch(name::equals));
        }
    }

    private static Stream<String> queryOf(JsonNode operation) {
        return operation
                .path("parameters")
                .valueStream()
                .filter(one -> one.get("in").asText().equals("query"))
                .map(one -> one.get("name").asText());
    }

    @Test
    void theAnswersOfASetFitAsItsParameters() throws Exception {
        JsonNode document = nodes.get(1, "/api/v1/openapi.json").json();
        String session =
                nodes.post(1, KEYS + "/sessions", "").json().path("session").asText();

        assertThat(session)
                .matches(document.at("/components/schemas/sessionIdInSet/pattern")
                        .asText());
        assertThat(session + ":1")
                .matches(document.at("/components/schemas/idempotencyKeyInSet/pattern")
                        .asText());
        assertThat(document.at("/paths/~1sets~1{set}~1api~1v1~1kv/get/parameters"))
                .filteredOn(one -> one.get("name").asText().equals("after"))
                .map(one -> one.at("/schema/type").asText())
                .containsExactly("string");
        assertThat(nodes.put(1, KEYS + "/sessions/" + session, "").status()).isEqualTo(200);
        assertThat(nodes.delete(1, KEYS + "/sessions/" + session).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --set accounts txn --put a=1 --put b=2 | 2 | "a" and "b"
            --set acounts get a                    | 2 | no set of shards
            --set accounts status                  | 2 | --group accounts-0
            --set accounts backup save nowhere     | 2 | --set is for keys
            --set accounts --group main get a      | 2 | leave out --group
            --set accounts watch --from 3          | 2 | use --after
            --set accounts session close 17        | 2 | not a session of these 3 shards
            --set accounts send Deposit            | 2 | not a typed one
            --set wallets export                   | 1 | not the key-value store
            --set wallets query Total              | 1 | --all
            --set wallets send Deposit             | 1 | cannot read this
            --group accounts scan                  | 7 | --set names a set
            shard remove wallets                   | 7 | --i-accept-data-loss
            """)
    void aMistakeNamesTheNextStep(String line, int code, String advice) {
        Shell.Result result = run(line);

        assertThat(result.err()).contains(advice);
        assertThat(result.code()).isEqualTo(code);
    }

    @Test
    void anEmptiedSetIsRemovedWithoutConsent() throws Exception {
        verb("--set gone put key value");
        assertThat(run("shard remove gone").err()).contains("gone-0 holds");
        verb("--set gone del key");

        verb("shard remove gone");

        Waiting.await("its folder is gone", () -> Files.notExists(folder.resolve("node-1/gone-0")));
        assertThat(folder.resolve("node-1/gone-0.kept-1")).doesNotExist();
        assertThat(nodes.get(1, "/sets/gone/api/v1/kv").status()).isEqualTo(404);
        verb("backup save " + folder.resolve("backup"));
        String restore = "backup restore " + folder.resolve("backup") + " --data " + folder
                + " --node new --new-cluster-id new --peers new=127.0.0.1:1";
        Shell.Result restored = nodes.verb(restore.split(" ", -1));
        assertThat(restored.code()).as(restored.err()).isZero();
        assertThat(folder.resolve("new/gone-0")).doesNotExist();
        assertThat(folder.resolve("new/larger-0/log").toFile().listFiles((log, name) -> name.endsWith(".log")))
                .as("all shards read theirs at once")
                .isNotEmpty()
                .allSatisfy(segment -> assertThat(segment).hasSize(1 << 20));
    }
}
