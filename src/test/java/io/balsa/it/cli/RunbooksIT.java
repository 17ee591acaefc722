package io.balsa.it.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Consistency;
import io.balsa.Raft;
import io.balsa.cli.InProcessClient;
import io.balsa.client.Verification;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.it.manual.Reports;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.Digestible;
import io.balsa.machine.StateMachine;
import io.balsa.site.ShownOutput;
import io.balsa.site.SitePages;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brings three nodes into the trouble of each runbook in {@code monitoring.md}, and out of it with the commands that
 * the page has. A command must exit with 0, unless its comment names another code.
 */
@Tag("long")
@Tag("light")
final class RunbooksIT {
    private static final List<String> IDS = List.of("node-1", "node-2", "node-3");
    private static final Pattern COMMAND =
            Pattern.compile("(?m)^ *bin/client\\.sh ((?:\\|\\n|[^#\\n])*)(?:# exits with (\\d+))?");
    private static final byte[] POISON = {(byte) 0xff, 'p'};

    private final List<Integer> ports = Ports.free(2 * IDS.size());
    private final Map<String, Raft> nodes = new HashMap<>();
    private final Map<String, Object> settings = new HashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final AtomicLong failedAt = new AtomicLong();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.values().forEach(Raft::close);
    }

    @Test
    void theStateIsFull() throws Exception {
        settings.put("raft.quota", "64 KiB");
        start(id -> new KeyValueMachine());
        Waiting.await("the quota", () -> client("status").contains(" of 0.1 MiB"));
        assertThat(put("kept")).isEqualTo(201);
        AtomicLong keys = new AtomicLong();
        Waiting.await("a refusal", () -> put("tmp%2F" + keys.incrementAndGet()) == 507);
        assertReadyButNotWell("quota-exceeded");

        List<String> said = run("The state is full", Map.of());

        showsFindings("the state is full", said.get(0), "quota-exceeded");
        assertThat(put("kept")).isEqualTo(200);
        assertThat(put("new")).isEqualTo(201);
        awaitHealth();
    }

    @Test
    void aClientHoldsTooManySessions() throws Exception {
        settings.put("raft.session.max", 16);
        start(id -> new KeyValueMachine());
        assertThat(acquire("backup")).isEqualTo(200);
        AtomicLong jobs = new AtomicLong();
        Waiting.await("a refusal", () -> acquire("job-" + jobs.incrementAndGet()) != 200);
        assertReadyButNotWell("sessions-full");

        List<String> said = run("A client holds too many sessions", Map.of());

        assertThat(said.get(0)).contains("backup", "job-1");
        ShownOutput.check(
                "monitoring.md",
                "session list",
                said.get(0),
                table -> Reports.kindsOfRows(table, "SESSION .*|.* lock .*"));
        shows("break-lock", said.get(2));
        assertThat(acquire("job-1")).isEqualTo(200);
        assertThat(acquire("backup")).isEqualTo(200);
        awaitHealth();
    }

    private int put(String key) throws Exception {
        return send(request("node-1", "/api/v1/kv/" + key).PUT(BodyPublishers.ofString("v".repeat(8000))))
                .statusCode();
    }

    /** Asks for a lock in a new session, which is never closed. */
    private int acquire(String lock) throws Exception {
        long session = Waiting.join(nodes.get("node-1").connection().openSession(Duration.ofHours(1)))
                .session();
        return send(request("node-1", "/api/v1/locks/" + lock)
                        .header("Idempotency-Key", session + ":1")
                        .PUT(BodyPublishers.ofString("careless")))
                .statusCode();
    }

    private void assertReadyButNotWell(String alarm) throws Exception {
        for (String id : IDS) {
            awaitStatus(id, "/health", 503);
            awaitStatus(id, "/ready", 200);
        }
        assertThat(client("diagnose")).contains(alarm);
    }

    @Test
    void replicasDiffer() throws Exception {
        start(id -> new Counter(id.equals("node-3") ? 2 : 1));
        Verification before = Waiting.join(nodes.get("node-1").admin().verify(Waiting.LIMIT));
        assertThat(before.isSound()).isTrue();
        Waiting.join(nodes.get("node-1").submit(new byte[] {1}));
        assertThat(send("node-1", "POST", "/api/v1/verify").body()).startsWith("{\"ok\":false,");
        awaitStatus("node-3", "/ready", 503);
        awaitStatus("node-1", "/health", 503);
        awaitStatus("node-1", "/ready", 200);
        assertThat(send("node-3", "GET", "/metrics").body()).containsPattern("alarm=\"replica-suspended\".* 1\\.0");

        List<String> said = run("Replicas differ", Map.of());

        assertThat(said.get(0)).containsPattern("replica-suspended +node-3").contains("replicas-differ", "(main)");
        assertThat(said.get(1)).containsPattern("\\(main\\) +differs|not compared: node-3 \\(suspended\\)");
        assertThat(said.get(said.size() - 1)).startsWith("3 of 3 replicas compared");
        showsFindings("a replica differs", said.get(0), "replica-suspended");
        shows("refill node-3", said.get(2) + said.get(3));
        assertThat(count("node-3")).isEqualTo("1");
        awaitHealth();
    }

    @Test
    void aPoisonCommand() throws Exception {
        start(id -> new Counter(1));
        Waiting.join(nodes.get("node-1").submit(new byte[] {1}));
        CompletionStage<?> unused = nodes.get("node-1").submit(POISON);
        restartUntilHeld();
        assertThat(send("node-1", "GET", "/ready").statusCode()).isEqualTo(503);
        assertThat(send("node-1", "GET", "/alive").statusCode()).isEqualTo(200);
        assertThat(send("node-1", "GET", "/health").body()).doesNotContain("a secret");
        assertThat(send("node-1", "POST", "/api/v1/log/1/skip").statusCode()).isEqualTo(409);
        assertThat(client("status")).contains("poison-command");

        List<String> said = run("A poison command", Map.of("INDEX", failedAt.toString()));

        assertThat(said.get(0)).contains("poison-command", "index " + failedAt, "a secret");
        assertThat(said.get(1)).contains("00000000  ff 70 ");
        showsFindings("names the index", said.get(0), "poison-command");
        shows("log skip", said.get(1) + said.get(2));
        assertThat(client("log", "show")).contains("skips " + failedAt);
        Waiting.join(nodes.get("node-2").submit(new byte[] {1}));
        Waiting.await("two commands, and nothing of the skipped one", () -> count("node-2")
                .equals("2"));
        awaitHealth();
    }

    /** Does what a supervisor does: starts each node again that has stopped. */
    private void restartUntilHeld() throws Exception {
        Waiting.await("all nodes are held", () -> {
            for (String id : IDS) {
                if (nodes.get(id).whenStopped().toCompletableFuture().isDone()) {
                    nodes.get(id).close();
                    start(id, new Counter(1));
                }
            }
            return IDS.stream().allMatch(this::isHeld);
        });
    }

    /** A node may bind its HTTP port after its start has returned. */
    private boolean listens(String id) {
        try {
            return send(id, "GET", "/alive").statusCode() == 200;
        } catch (IOException | InterruptedException notYet) {
            return false;
        }
    }

    private boolean isHeld(String id) {
        try {
            return send(id, "GET", "/ready").body().contains("poison-command");
        } catch (IOException | InterruptedException stopping) {
            return false;
        }
    }

    /** Runs the commands of a section, with other words for its examples. Returns the output of each. */
    private List<String> run(String heading, Map<String, String> examples) throws Exception {
        String rest = SitePages.read("monitoring.md").split("\n### " + heading + "\n", 2)[1];
        List<String> said = new ArrayList<>();
        for (Matcher line = COMMAND.matcher(rest.split("\n##", 2)[0]); line.find(); ) {
            String[] words = Stream.of(line.group(1).split(" +"))
                    .map(word -> examples.getOrDefault(word, word))
                    .toArray(String[]::new);
            InProcessClient.Ended ended = line.group(1).contains("|") ? pipeline(line.group()) : verb(words);
            said.add(new String(ended.out(), UTF_8));
            assertThat(ended.code())
                    .as("%s%n%s%s", line.group(), said, ended.err())
                    .isEqualTo(line.group(2) == null ? 0 : Integer.parseInt(line.group(2)));
        }
        assertThat(said).hasSizeGreaterThan(1);
        return said;
    }

    private static void shows(String commands, String printed) throws IOException {
        ShownOutput.check("monitoring.md", commands, printed, Reports::steady);
    }

    private static void showsFindings(String commands, String printed, String kind) throws IOException {
        ShownOutput.check("monitoring.md", commands, printed, report -> Reports.findings(report, kind));
    }

    /** Starts real clients. They use HTTP, with which they start faster, and have time for a busy machine. */
    private InProcessClient.Ended pipeline(String line) throws Exception {
        Shell.Result result = Shell.run(
                Map.of("RAFT_ENDPOINTS", "http://127.0.0.1:" + httpPort("node-1"), "RAFT_CLIENT_TIMEOUT", "60s"),
                "bash",
                "-o",
                "pipefail",
                "-c",
                "cd \"$0\" && " + line,
                Shell.HOME.toString());
        return new InProcessClient.Ended(result.code(), result.out(), result.err());
    }

    private String client(String... words) {
        return new String(verb(words).out(), UTF_8);
    }

    /** Leaves out the findings that depend on the machine that runs the test. */
    private InProcessClient.Ended verb(String... words) {
        List<String> line = new ArrayList<>(List.of("--cluster", "runbooks"));
        line.addAll(List.of("--endpoints", endpoints()));
        line.addAll(List.of(words));
        if (words[0].equals("diagnose")) {
            line.addAll(List.of("--except", "slow-disk,short-of-cpu"));
        }
        return InProcessClient.run(Shell.HOME, line.toArray(String[]::new));
    }

    private void start(Function<String, StateMachine> machines) throws Exception {
        IDS.forEach(id -> start(id, machines.apply(id)));
        Waiting.await("all nodes serve HTTP", () -> IDS.stream().allMatch(this::listens));
        awaitHealth();
        Waiting.await(
                "format level 4", () -> send("node-1", "POST", "/api/v1/verify").statusCode() == 200);
    }

    private void start(String id, StateMachine machine) {
        Map<String, Object> own = new HashMap<>(settings);
        IDS.forEach(peer -> own.put("raft.peers." + peer, "pekko://raft@" + endpoint(peer) + "/user/raft"));
        own.putAll(Map.of("raft.cluster-id", "runbooks", "raft.node-id", id, "raft.data-dir", folder.toString()));
        own.putAll(Map.of("raft.http.embedded", "on", "raft.http.port", httpPort(id)));
        own.put("raft.warmup", "off");
        own.put("raft.priority", id.equals("node-3") ? 0 : 1); // the page refills it, which a leader refuses
        nodes.put(id, Raft.start(ConfigFactory.parseMap(own), machine));
    }

    private String endpoint(String id) {
        return "127.0.0.1:" + ports.get(IDS.indexOf(id));
    }

    private String endpoints() {
        return String.join(",", IDS.stream().map(this::endpoint).toList());
    }

    private int httpPort(String id) {
        return ports.get(IDS.size() + IDS.indexOf(id));
    }

    private String count(String id) {
        return new String(
                Waiting.join(nodes.get(id).read(new byte[1], Consistency.STALE)).reply(), UTF_8);
    }

    private void awaitHealth() throws Exception {
        for (String id : IDS) {
            awaitStatus(id, "/health", 200);
        }
    }

    private void awaitStatus(String id, String path, int status) throws Exception {
        Waiting.await(
                path + " of " + id + " is " + status,
                () -> send(id, "GET", path).statusCode() == status);
    }

    private HttpResponse<String> send(String id, String method, String path) throws IOException, InterruptedException {
        return send(request(id, path).method(method, BodyPublishers.noBody()));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String id, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort(id) + path))
                .timeout(Waiting.LIMIT);
    }

    /** Adds its step for each command, and throws in the middle of {@link #POISON}. */
    private final class Counter implements StateMachine, Digestible {
        private final int step;
        private long count;

        Counter(int step) {
            this.step = step;
        }

        @Override
        public byte[] apply(long index, byte[] command) {
            count += step;
            if (command[0] == POISON[0]) {
                failedAt.compareAndSet(0, index);
                throw new IllegalArgumentException("a secret of a client");
            }
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] query) {
            return Long.toString(count).getBytes(UTF_8);
        }

        @Override
        public Supplier<byte[]> digest() {
            byte[] now = query(new byte[0]);
            return () -> now;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }
}
