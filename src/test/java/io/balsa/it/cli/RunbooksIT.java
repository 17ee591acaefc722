package io.balsa.it.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.client.Verification;
import io.balsa.it.fixture.Nodes;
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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brings three nodes into the trouble of each runbook in {@code monitoring.md}, and out of it with the commands that
 * the page has. A command must exit with 0, unless its comment names another code.
 */
@Tag("light")
final class RunbooksIT {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final Pattern COMMAND =
            Pattern.compile("(?m)^ *bin/client\\.sh ((?:\\|\\n|[^#\\n])*)(?:# exits with (\\d+))?");
    private static final byte[] POISON = {(byte) 0xff, 'p'};

    private final Map<String, Object> settings = new HashMap<>();
    private final AtomicLong failedAt = new AtomicLong();

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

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
        return nodes.put(1, "/api/v1/kv/" + key, "v".repeat(8000)).status();
    }

    /** Asks for a lock in a new session, which is never closed. */
    private int acquire(String lock) throws Exception {
        long session = Waiting.join(nodes.raft(1).connection().runtime().openSession(Duration.ofHours(1)))
                .session();
        return nodes.put(1, "/api/v1/locks/" + lock, "careless", "Idempotency-Key", session + ":1")
                .status();
    }

    private void assertReadyButNotWell(String alarm) throws Exception {
        for (int id : IDS) {
            awaitStatus(id, "/health", 503);
            awaitStatus(id, "/ready", 200);
        }
        assertThat(client("diagnose")).contains(alarm);
    }

    @Test
    void replicasDiffer() throws Exception {
        start(id -> new Counter(id == 3 ? 2 : 1));
        Verification before = Waiting.join(nodes.raft(1).admin().verify(Waiting.LIMIT));
        assertThat(before.isSound()).isTrue();
        Waiting.join(nodes.raft(1).submit(new byte[] {1}));
        assertThat(nodes.post(1, "/api/v1/verify", "").text()).startsWith("{\"ok\":false,");
        awaitStatus(3, "/ready", 503);
        awaitStatus(1, "/health", 503);
        awaitStatus(1, "/ready", 200);
        assertThat(nodes.get(3, "/metrics").text()).containsPattern("alarm=\"replica-suspended\".* 1\\.0");

        List<String> said = run("Replicas differ", Map.of());

        assertThat(said.get(0)).containsPattern("replica-suspended +node-3").contains("replicas-differ", "(main)");
        assertThat(said.get(1)).containsPattern("\\(main\\) +differs|not compared: node-3 \\(suspended\\)");
        assertThat(said.get(said.size() - 1)).startsWith("3 of 3 replicas compared");
        showsFindings("a replica differs", said.get(0), "replica-suspended");
        shows("refill node-3", said.get(2) + said.get(3));
        assertThat(count(3)).isEqualTo("1");
        awaitHealth();
    }

    @Test
    void aPoisonCommand() throws Exception {
        start(id -> new Counter(1));
        Waiting.join(nodes.raft(1).submit(new byte[] {1}));
        CompletionStage<?> _ = nodes.raft(1).submit(POISON);
        restartUntilHeld();
        assertThat(nodes.get(1, "/ready").status()).isEqualTo(503);
        assertThat(nodes.get(1, "/alive").status()).isEqualTo(200);
        assertThat(nodes.get(1, "/health").text()).doesNotContain("a secret");
        assertThat(nodes.post(1, "/api/v1/log/1/skip", "").status()).isEqualTo(409);
        assertThat(client("status")).contains("poison-command");

        List<String> said = run("A poison command", Map.of("INDEX", failedAt.toString()));

        assertThat(said.get(0)).contains("poison-command", "index " + failedAt, "a secret");
        assertThat(said.get(1)).contains("00000000  ff 70 ");
        showsFindings("names the index", said.get(0), "poison-command");
        shows("log skip", said.get(1) + said.get(2));
        assertThat(client("log", "show")).contains("skips " + failedAt);
        Waiting.join(nodes.raft(2).submit(new byte[] {1}));
        Waiting.await("two commands, and nothing of the skipped one", () -> count(2).equals("2"));
        awaitHealth();
    }

    /** Does what a supervisor does: starts each node again that has stopped. */
    private void restartUntilHeld() throws Exception {
        Waiting.await("all nodes are held", () -> {
            for (int id : IDS) {
                if (nodes.raft(id).whenStopped().toCompletableFuture().isDone()) {
                    nodes.crash(id);
                    start(id, new Counter(1));
                }
            }
            return IDS.stream().allMatch(this::isHeld);
        });
    }

    /** A node that fails within this JVM can leave a connection open, so the wait for its answer ends with the node. */
    private boolean isHeld(int id) {
        CompletableFuture<Boolean> held = nodes.sendAsync(id, "GET /ready", "")
                .handle((ready, stopping) -> ready != null && ready.text().contains("poison-command"));
        CompletionStage<Boolean> stopped = nodes.raft(id).whenStopped().handle((done, failure) -> false);
        return Waiting.join(held.applyToEither(stopped, first -> first));
    }

    /** Runs the commands of a section, with other words for its examples. Returns the output of each. */
    private List<String> run(String heading, Map<String, String> examples) throws Exception {
        String rest = SitePages.read("monitoring.md").split("\n### " + heading + "\n", 2)[1];
        List<String> said = new ArrayList<>();
        for (Matcher line = COMMAND.matcher(rest.split("\n##", 2)[0]); line.find(); ) {
            String[] words = Stream.of(line.group(1).split(" +"))
                    .map(word -> examples.getOrDefault(word, word))
                    .toArray(String[]::new);
            Shell.Result ended = line.group(1).contains("|") ? pipeline(line.group()) : verb(words);
            said.add(ended.text());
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

    /** Starts real clients. They use HTTP, with which they start faster. */
    private Shell.Result pipeline(String line) throws Exception {
        return Shell.run(
                Map.of("RAFT_ENDPOINTS", nodes.url(1)),
                "bash",
                "-o",
                "pipefail",
                "-c",
                "cd \"$0\" && " + line,
                Shell.HOME.toString());
    }

    private String client(String... words) {
        return verb(words).text();
    }

    /** Leaves out the findings that depend on the machine that runs the test. */
    private Shell.Result verb(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        if (words[0].equals("diagnose")) {
            line.addAll(List.of("--except", "slow-disk,short-of-cpu"));
        }
        return nodes.verb(line.toArray(String[]::new));
    }

    private void start(IntFunction<StateMachine> machines) throws Exception {
        settings.put("raft.cluster-id", "runbooks");
        settings.put("raft.snapshot.restores-whole-state", true);
        nodes = new Nodes(folder, IDS.size(), settings);
        IDS.forEach(id -> start(id, machines.apply(id)));
        nodes.awaitReady(1, 2, 3);
        awaitHealth();
        nodes.awaitNewestFormats();
    }

    /** The page refills node-3, which a leader refuses. */
    private void start(int id, StateMachine machine) {
        nodes.start(id, Map.of("raft.priority", id == 3 ? 0 : 1), machine);
    }

    private String count(int id) {
        return new String(
                Waiting.join(nodes.raft(id).read(new byte[1], Consistency.STALE))
                        .reply(),
                UTF_8);
    }

    private void awaitHealth() throws Exception {
        for (int id : IDS) {
            awaitStatus(id, "/health", 200);
        }
    }

    private void awaitStatus(int id, String path, int status) throws Exception {
        Waiting.await(
                path + " of node-" + id + " is " + status,
                () -> nodes.get(id, path).status() == status);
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
