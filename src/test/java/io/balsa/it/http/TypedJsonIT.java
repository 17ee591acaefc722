package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.example.Counter;
import io.balsa.example.WorkQueue;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.EchoMachine;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.site.ShownOutput;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Typed machines over HTTP and on the command line, at a node whose main machine is not the key-value store. */
@Tag("light")
final class TypedJsonIT {
    private static final String API = "/api/v1/";
    private static final String KEY = "Idempotency-Key";
    private static final String NUMBERS = "{\"exact\":0.10000000000000000000000001,\"whole\":9007199254740993}";
    private static final String ECHO = "{\"numbers\":" + NUMBERS + "}";
    private static final String ADD = "{\"task\":\"mail\",\"timeout\":\"PT1H\"}";
    private static final String CLAIM = "{\"patience\":\"PT1H\"}";

    @TempDir
    private static Path folder;

    @AutoClose
    private static Nodes nodes;

    /** Each test that changes a state has a machine of its own. */
    @BeforeAll
    static void start() throws Exception {
        nodes = new Nodes(folder, 1, Map.of("raft.state-machine", EchoMachine.class.getName()));
        nodes.set("raft.http.max-waiting", 4);
        nodes.set("raft.machines.bytes", CountingMachine.class.getName());
        nodes.set("raft.machines.counter", Counter.class.getName());
        List.of("once", "awaited", "events", "verbs", "here", "there")
                .forEach(name -> nodes.set("raft.machines." + name, EchoMachine.class.getName()));
        List.of("stash", "gone", "died", "crowd", "large", "cut")
                .forEach(name -> nodes.set("raft.machines." + name, WorkQueue.class.getName()));
        nodes.start(1);
        nodes.awaitReady(1);
        nodes.awaitNewestFormats();
    }

    @Test
    void numbersKeepAllTheirDigits() throws Exception {
        assertThat(post("commands/Echo", ECHO).text())
                .matches("\\{\"ok\":true,\"index\":\\d+,\"reply\":\\Q" + NUMBERS + "\\E}");
        assertThat(verb("send", "Echo", ECHO).text()).isEqualTo(NUMBERS + "\n");
        assertThat(verb("-o", "json", "send", "Ping").text()).endsWith("\"reply\":null}\n");
    }

    @Test
    void datesAndWholeNumbersOfOtherLanguagesAreUnderstood() throws Exception {
        String noon = "\"2030-01-31T12:00:00Z\"";

        assertThat(post("commands/Stamp", "{\"at\":1896091200000}").text()).contains(noon);
        assertThat(verb("send", "Stamp", "{\"at\":\"2030-01-31 13:00:00+01\"}").text())
                .contains(noon);
        assertThat(post("queries/AtLeast", "{\"count\":0.0}").status()).isEqualTo(200);
        assertThat(verb("query", "AtLeast", "{\"count\":0.0}", "--wait", "1s").code())
                .isZero();
    }

    @Test
    void aCommandWithAKeyIsAppliedOnce() throws Exception {
        long session = session("");
        Answer first = post("commands/Ping?machine=once", "", KEY, session + ":1");

        assertThat(post("commands/Ping?machine=once", "", KEY, session + ":1").text())
                .isEqualTo(first.text());
        assertThat(verb("send", "Ping", "--machine", "once", "--session", "" + session, "--seq", "1")
                        .code())
                .isZero();
        assertThat(verb("query", "Count", "--machine", "once", "--consistency", "stale")
                        .text())
                .isEqualTo("1\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "commands/Eco                     | {}                  | 422 | no command Eco; it has Echo, Ping",
                "commands/Count                   | {}                  | 422 | has no command Count",
                "commands/Echo                    | {}                  | 422 | as Echo(Numbers numbers)",
                "queries/AtLeast                  | {'count':1.5}       | 422 | AtLeast(long count)",
                "commands/Stamp                   | {'at':'20300131'}   | 422 | must be a time with an offset",
                "queries/AtLeast                  | {}                  | 422 | AtLeast(long count)",
                "commands/Ping                    | {'a':1              | 400 | is not valid JSON",
                "commands/Ping                    | {} {}               | 400 | more follows",
                "queries/AtLeast                  | {'count':1,'count':2} | 400 | Duplicate field",
                "commands/balsa.RemoveReader      | 7                   | 400 | no request is called",
                "commands/Ping%20x                | {}                  | 400 | no request is called",
                "commands/Ping?machine=A          | {}                  | 400 | lower case",
                "commands/Ping?machine=none       | {}                  | 404 | no state machine called none",
                "queries/Count?machine=none       | {}                  | 404 | no state machine called none",
                "commands/Ping?machine=bytes      | {}                  | 501 | is not a typed one",
                "commands/Ping?machine=counter    | {}                  | 501 | is not a typed one",
                "commands/Ping?machine=balsa.keys | {}                  | 501 | is not a typed one",
                "queries/Unconditional?wait=1s    | {}                  | 400 | add readyWhen",
                "commands                         | {'op':'incr'}       | 501 | is not the key-value store"
            })
    void aWrongRequestIsExplained(String path, String json, int status, String detail) throws Exception {
        long before = lastIndex();

        Answer answer = post(path, json.replace('\'', '"'));

        assertThat(answer.json().get("detail").asText()).contains(detail);
        assertThat(answer.status()).isEqualTo(status);
        if (status != 422) {
            assertThat(nodes.get(1, API + "log?from=" + (before + 1)).text()).doesNotContain("Ping");
        }
    }

    @Test
    void theVerbsOfTheKeyValueStoreSendNoCommand() throws Exception {
        for (String line : List.of("put unsent v", "get unsent", "watch unsent", "log append unsent")) {
            Shell.Result result = verb(line.split(" "));

            assertThat(result.code()).isEqualTo(1);
            assertThat(result.err()).contains("is not the key-value store", "client.sh send");
        }
        assertThat(verb("log", "show").text()).doesNotContain("unsent");
    }

    @Test
    void aQueryWaitsForItsCondition() throws Exception {
        CompletableFuture<Answer> waiting = postAsync("queries/AtLeast?machine=awaited&wait=5m", "{\"count\":1}");
        awaitWaiting(1);

        post("commands/Ping?machine=awaited", "");

        assertThat(Waiting.join(waiting).json().get("reply").asLong()).isEqualTo(1);
        assertThat(post("queries/AtLeast?machine=awaited&wait=200ms", "{\"count\":2}")
                        .text())
                .endsWith("\"reply\":1}");
    }

    @Test
    void aStashedCommandWaitsAndItsAnswerCanBeFetchedAgain() throws Exception {
        String key = session("") + ":1";
        CompletableFuture<Answer> claim = postAsync("commands/Claim?machine=stash", CLAIM, KEY, key);
        awaitWaiting(1);

        post("commands/Add?machine=stash", ADD);

        assertThat(Waiting.join(claim).json().at("/reply/task").asText()).isEqualTo("mail");
        assertThat(post("commands/Claim?machine=stash", CLAIM, KEY, key).text())
                .isEqualTo(Waiting.join(claim).text());
    }

    @Test
    void aClaimWaitsAlthoughLargeJobsWereHandedOutBefore() throws Exception {
        long session = session("");
        for (int job = 1; job <= 20; job++) {
            CompletableFuture<Answer> claim =
                    postAsync("commands/Claim?machine=large", CLAIM, KEY, session + ":" + job);
            Waiting.await("the claim waits", () -> claim.isDone() || nodes.waitingRequests(1) == 1);
            long id = post("commands/Add?machine=large", ADD.replace("mail", "x".repeat(1_000_000)))
                    .json()
                    .get("reply")
                    .asLong();

            assertThat(Waiting.join(claim).json().at("/reply/id").asLong()).isEqualTo(id);
            post("commands/Finish?machine=large", "{\"attempt\":1,\"id\":" + id + "}");
        }
    }

    @Test
    void aWaitThatIsCutShortSaysSo() throws Exception {
        long session = session("");
        CompletableFuture<Answer> claim = postAsync("commands/Claim?machine=cut", CLAIM, KEY, session + ":1");
        Waiting.await("the metric", () -> hasMetric("raft_stash_commands", "machine=\"cut\"", 1));
        nodes.delete(1, API + "sessions/" + session);

        assertThat(Waiting.join(claim).text()).endsWith("\"cutShort\":\"session-ended\",\"reply\":null}");
        assertThat(post("commands/Claim?machine=cut", "{\"patience\":\"PT0.01S\"}")
                        .text())
                .doesNotContain("cutShort");
    }

    private static boolean hasMetric(String name, String labels, int value) throws Exception {
        return nodes.get(1, "/metrics")
                .text()
                .lines()
                .anyMatch(line -> line.startsWith(name) && line.contains(labels) && line.endsWith(" " + value + ".0"));
    }

    @Test
    void aBookmarkOrPositionFromElsewhereDeletesNoEvent() throws Exception {
        for (String machine : List.of("here", "there", "there")) {
            post("commands/Echo?machine=" + machine, ECHO);
        }
        nodes.put(1, API + "readers/db?machine=here", "");
        JsonNode event =
                nodes.get(1, API + "readers/db/events?machine=here").json().at("/events/0");
        String bookmark = event.get("bookmark").asText();

        assertThat(event.get("date").asText()).endsWith("Z");
        assertThat(nodes.put(1, API + "readers/db?machine=there&after=1", "").status())
                .isEqualTo(410);
        assertThat(nodes.put(1, API + "readers/db?machine=there&after=1@x", "").status())
                .isEqualTo(400);
        nodes.put(1, API + "readers/db?machine=there", "");
        for (String line : List.of("add db --after ", "read db --after ", "confirm db ")) {
            assertThat(verb(("readers --machine there " + line + bookmark).split(" "))
                            .err())
                    .contains("belongs to another");
        }
        assertThat(nodes.post(1, API + "readers/db/confirm?machine=here&position=" + bookmark, "")
                        .status())
                .isEqualTo(200);
        Waiting.await("the metric", () -> hasMetric("raft_reader_lag_events", "machine=\"there\"", 2));
    }

    @Test
    void aClientThatHasGoneGetsNoJob() throws Exception {
        long before = lastIndex();
        String head = "POST " + API + "commands/Claim?machine=gone HTTP/1.1";
        Socket socket = RawHttp.send(
                nodes.port(1),
                head,
                "Host: localhost",
                "Content-Type: application/json",
                "Content-Length: " + CLAIM.length(),
                "",
                CLAIM);
        try (socket) {
            awaitWaiting(1);
        }
        Waiting.await(
                "it is withdrawn",
                () -> nodes.get(1, API + "log?from=" + before).text().contains("balsa.Release"));

        post("commands/Add?machine=gone", ADD);

        assertThat(post("commands/Claim?machine=gone", "{\"patience\":\"PT0S\"}")
                        .json()
                        .at("/reply/attempt")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void theJobOfASessionThatExpiresGoesToAnother() throws Exception {
        post("commands/Add?machine=died", ADD);
        long session = session("?ttl=1h");
        post("commands/Claim?machine=died", CLAIM, KEY, session + ":1");

        nodes.delete(1, API + "sessions/" + session);

        assertThat(verb("send", "Claim", CLAIM, "--machine", "died").text()).contains("\"attempt\":2");
    }

    @Test
    void stashedCommandsCountAsWaitingRequests() throws Exception {
        List<CompletableFuture<Answer>> claims = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            claims.add(postAsync("commands/Claim?machine=crowd", CLAIM));
        }
        awaitWaiting(4);

        Answer refused = post("commands/Claim?machine=crowd", CLAIM);

        assertThat(refused.status()).isEqualTo(504);
        assertThat(refused.text()).contains("taken from the stash", "raft.http.max-waiting");
        for (int i = 0; i < 4; i++) {
            post("commands/Add?machine=crowd", ADD);
        }
        assertThat(claims)
                .allSatisfy(claim -> assertThat(Waiting.join(claim).text()).contains("mail"));
    }

    @Test
    void aReaderGetsEachEventUntilItConfirmsIt() throws Exception {
        String reader = API + "readers/mail%s?machine=events%s";
        assertThat(nodes.get(1, reader.formatted("/events", ""))
                        .json()
                        .get("code")
                        .asText())
                .isEqualTo("no-such-reader");
        assertThat(nodes.put(1, reader.formatted("", ""), "").text()).isEqualTo("{\"ok\":true,\"confirmed\":0}");
        CompletableFuture<Answer> next = nodes.sendAsync(1, "GET " + reader.formatted("/events", "&wait=5m"), "");
        awaitWaiting(1);

        post("commands/Echo?machine=events", ECHO);

        assertThat(Waiting.join(next).text())
                .startsWith("{\"events\":[{\"position\":1,")
                .endsWith("\"type\":\"Numbers\",\"event\":" + NUMBERS + "}]}");
        assertThat(nodes.get(1, reader.formatted("/events", "")).text())
                .isEqualTo(Waiting.join(next).text());
        assertThat(nodes.get(1, API + "readers?machine=events").text())
                .contains("{\"name\":\"mail\",\"confirmed\":0,\"behind\":1,\"lagMs\":0}");
        assertThat(nodes.post(1, reader.formatted("/confirm", "&position=2"), "")
                        .status())
                .isEqualTo(410);
        assertThat(nodes.post(1, reader.formatted("/confirm", "&position=1"), "")
                        .status())
                .isEqualTo(200);
        assertThat(nodes.get(1, reader.formatted("/events", "")).text()).isEqualTo("{\"events\":[]}");
        assertThat(nodes.get(1, reader.formatted("/events", "&after=0")).status())
                .isEqualTo(410);
        assertThat(nodes.delete(1, reader.formatted("", "")).status()).isEqualTo(200);
        assertThat(nodes.delete(1, reader.formatted("", "")).status()).isEqualTo(404);
    }

    @Test
    void theVerbsOfReadersDoTheSame() throws Exception {
        post("commands/Echo?machine=verbs", ECHO);

        assertThat(readers("").text()).contains("events kept 1", "until the first reader is added");
        assertThat(verb("readers", "--machine", "verbs", "add", "mail").text()).isEqualTo("OK  confirmed 0\n");
        assertThat(readers("read mail -o text").text()).isEqualTo("1\tNumbers\t" + NUMBERS + "\n");
        assertThat(readers("-o text").text()).isEqualTo("mail\t0\t1\t0 s\n");
        ShownOutput.check("events.md", "readers --machine", readers("").text());
        assertThat(readers("confirm mail 1").code()).isZero();
        assertThat(readers("read mail --after 0").err()).contains("are removed", "client.sh readers --machine verbs");
        assertThat(readers("add a/b").code()).isEqualTo(2);
        Shell.Result removed = readers("remove mail");
        assertThat(removed.code()).isZero();
        ShownOutput.check("events.md", "readers remove mail", removed.text());
        assertThat(readers("remove mail").code()).isEqualTo(1);
    }

    private static Shell.Result readers(String line) {
        return verb(("readers --machine verbs " + line).split(" ", line.isEmpty() ? 0 : -1));
    }

    private static Shell.Result verb(String... line) {
        List<String> all = new ArrayList<>(List.of("--endpoints", nodes.url(1)));
        all.addAll(List.of(line));
        return nodes.verb(all.toArray(String[]::new));
    }

    private static void awaitWaiting(int count) throws Exception {
        Waiting.await(count + " requests wait", () -> nodes.waitingRequests(1) == count);
    }

    private static long lastIndex() throws Exception {
        return nodes.get(1, API + "log?limit=1").json().get("lastIndex").asLong();
    }

    private static long session(String parameters) throws Exception {
        return post("sessions" + parameters, "").json().get("session").asLong();
    }

    private static Answer post(String path, String json, String... headers) throws Exception {
        return nodes.post(1, API + path, json, headers);
    }

    private static CompletableFuture<Answer> postAsync(String path, String json, String... headers) {
        List<String> all = new ArrayList<>(List.of("Content-Type", "application/json"));
        all.addAll(List.of(headers));
        return nodes.sendAsync(1, "POST " + API + path, json, all.toArray(String[]::new));
    }
}
