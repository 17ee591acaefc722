package io.balsa.it.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.InProcessClient;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each verb has the same output and exit code over HTTP as through the actor client. A script runs once in each way on
 * the same cluster, so it must undo what its second run would notice.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("light")
final class HttpVerbsIT {
    private Path folder;
    private Nodes nodes;

    private interface Script {
        void play(Session session) throws Exception;
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        nodes = new Nodes(folder, 3, Map.of("raft.verify.interval", 0));
        nodes.startLedByFirst(1, 2, 3); // another leader in the second run of a script would change its output
        awaitCalm();
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    void exportImportAndDeletingAPrefix() throws Exception {
        Path file = folder.resolve("keys.json");
        new Session(ClientKind.HTTP).run(0, "txn --put out/a=grüße --put out/b=2");
        compare(UnaryOperator.identity(), session -> {
            session.run(0, "export out/ --overwrite --file " + file);
            session.run(0, "import --prefix out/ --to-prefix in/ " + file);
            assertThat(session.run(0, "export in/"))
                    .isEqualTo(session.run(0, "export out/").replace("out/", "in/"));
            assertThat(session.run(0, "del --prefix in/")).contains("deleted 2 keys");
        });
    }

    @Test
    void readsOfKeys() throws Exception {
        new Session(ClientKind.HTTP).run(0, "txn --put read/a=grüße --put read/b=2");
        compare(UnaryOperator.identity(), session -> {
            assertThat(session.run(0, "-o text get read/a")).isEqualTo("grüße");
            session.run(0, "-o json get read/b --consistency lease");
            session.run(0, "get read/b --read-from any");
            session.run(0, "scan read/");
            session.run(1, "get read/nothing");
        });
    }

    @Test
    void writesOfKeys() throws Exception {
        compare(HttpVerbsIT::withoutNumbers, session -> {
            session.run(0, "put write/a one --ttl 1h");
            session.run(0, "-o json cas write/a one two");
            session.run(1, "cas write/a one three");
            assertThat(session.run(0, "-o text incr write/n 5").strip()).isEqualTo("5");
            session.run(1, "incr write/a");
            session.run(0, "txn --if write/a=two --delete write/n");
            session.run(0, "del write/a");
            session.run(1, "del write/a");
            session.run(0, "log append hello");
        });
    }

    @Test
    void sessions() throws Exception {
        compare(HttpVerbsIT::withoutNumbers, session -> {
            String id = session.run(0, "-o text session open").strip();
            String pair = " --session " + id + " --seq 1";
            assertThat(session.run(0, "incr once" + pair)).isEqualTo(session.run(0, "incr once" + pair));
            assertThat(session.unrecorded("session list").text()).contains(id);
            session.run(0, "session close " + id);
            session.run(1, "incr once" + pair);
        });
    }

    @Test
    void viewsOfTheCluster() throws Exception {
        awaitCalm();
        compare(HttpVerbsIT::withoutNumbers, session -> {
            assertThat(session.run(0, "status")).contains("node-1", "node-2", "node-3", "quorum ok");
            session.run(0, "-o json status");
            session.run(0, "member list");
            session.run(0, "leader show");
            session.run(0, "replication");
            session.run(0, "diagnose --except slow-disk,short-of-cpu,clock-drift");
        });
    }

    @Test
    void viewsOfTheLog() throws Exception {
        String index = index(new Session(ClientKind.HTTP).run(0, "-o json log append shown"));
        awaitCalm();
        compare(UnaryOperator.identity(), session -> {
            assertThat(session.run(0, "log show --first 1 --from " + index)).contains("shown");
            session.run(0, "log show --node node-3 --entry " + index);
            session.run(2, "log show --node nobody");
        });
    }

    @Test
    void snapshotsAndBackups() throws Exception {
        compare(HttpVerbsIT::withoutNumbers, session -> {
            session.run(0, "put saved yes");
            awaitCalm();
            session.run(0, "snapshot trigger");
            session.run(0, "backup save " + folder.resolve("backup"));
            session.run(0, "backup inspect " + folder.resolve("backup"));
            Files.delete(folder.resolve("backup"));
        });
        compare(UnaryOperator.identity(), session -> {
            session.run(0, "snapshot list");
            session.run(0, "snapshot inspect --node node-2");
        });
    }

    @Test
    void replicas() throws Exception {
        awaitCalm();
        compare(HttpVerbsIT::withoutNumbers, session -> {
            assertThat(session.run(0, "verify")).contains("3 of 3 replicas");
            session.run(0, "refill node-2");
            session.run(7, "refill node-1");
            session.run(7, "log skip 1");
        });
    }

    @Test
    void transfersOfTheLeadership() throws Exception {
        awaitCalm();
        compare(HttpVerbsIT::withoutNumbers, session -> {
            session.run(2, "leader transfer nobody");
            assertThat(session.run(0, "leader transfer node-2")).contains("node-2");
            assertThat(session.run(0, "goLeader node-1")).contains("node-1");
        });
    }

    @Test
    void changesOfTheMembers() throws Exception {
        awaitCalm();
        nodes.join();
        String absent = "127.0.0.1:" + Ports.free();
        compare(text -> text.replaceAll("(?m)(yes|no) +\\S+$", "$1"), session -> {
            session.run(0, "member add node-5 " + absent);
            session.run(0, "member replace node-5");
            session.run(0, "member replace node-5 node-4 " + nodes.address(4));
            session.run(0, "member promote node-4");
            session.run(0, "member demote node-4");
            session.run(7, "leader transfer node-4");
            session.run(0, "member remove node-4");
            session.run(7, "member remove node-1 node-2 node-3");
        });
        nodes.crash(4);
    }

    @Test
    void verbsThatRunUntilTheyAreInterrupted() throws Exception {
        compare(HttpVerbsIT::withoutNumbers, session -> {
            String index = index(session.run(0, "-o json put followed first"));
            Running watch = session.begin("watch followed").await("first");
            Running subscribe =
                    session.begin("subscribe followed --from " + index).await("first");
            session.run(0, "put followed second");
            session.end(watch.await("second"));
            session.end(subscribe.await("second"));
        });
    }

    @Test
    void locksAndElections() throws Exception {
        compare(HttpVerbsIT::withoutNumbers, session -> {
            session.run(42, "lock job --", "sh", "-c", "test \"$BALSA_FENCE\" -gt 0 && exit 42");
            Path started = folder.resolve("elected-" + session.kind);
            Running leading =
                    session.begin("elect job --value me --", "sh", "-c", "touch " + started + "; exec sleep 600");
            Waiting.await("its program runs", () -> Files.exists(started));
            assertThat(session.run(0, "elect job")).contains("me");
            session.run(0, "locks");
            session.run(1, "lock job --wait 0 -- true");
            session.run(1, "break-lock job --fence 1");
            session.end(leading);
            session.run(1, "elect job");
        });
    }

    @Test
    void aBrokenLockEndsItsProgram() throws Exception {
        compare(HttpVerbsIT::withoutNumbers, session -> {
            Path started = folder.resolve("started-" + session.kind);
            Running holder = session.begin("lock broken --ttl 6s --", "sh", "-c", "touch " + started + "; sleep 600");
            Waiting.await("the program runs", () -> Files.exists(started));
            session.run(0, "break-lock broken");
            assertThat(session.record(holder.result()).code()).isEqualTo(10);
        });
    }

    @Test
    void bench() throws Exception {
        compare(
                HttpVerbsIT::withoutNumbers,
                session -> assertThat(session.run(0, "bench --seconds 1 --clients 2"))
                        .contains("errors 0"));
        assertThat(new Session(ClientKind.ACTOR).run(0, "-o json bench --seconds 1 --clients 1 --in-flight 4"))
                .contains("\"errors\":0,", "\"opsPerSecond\":", "\"p999\":");
    }

    /** The reasons name the addresses that the client has tried, so only their form is the same. */
    @Test
    void noNodeAndAnotherCluster() throws Exception {
        int free = Ports.free();
        compare(HttpVerbsIT::withoutReasons, session -> {
            String nowhere = "--timeout 500ms --endpoints " + (session.kind == ClientKind.HTTP ? "http://" : "")
                    + "127.0.0.1:" + free;
            for (String verb : List.of("put k v", "status", "subscribe --from 1", "lock job --wait 0 -- true")) {
                session.run(3, nowhere + " " + verb);
            }
            for (String verb : List.of("put k v", "status", "subscribe --from 1", "verify")) {
                session.run(7, "--cluster other " + verb);
            }
            assertThat(session.unrecorded(nowhere + " diagnose").code()).isEqualTo(9);
            Shell.Result foreign = session.unrecorded("--cluster other diagnose");
            assertThat(foreign.code()).isEqualTo(9);
            assertThat(foreign.text()).contains("wrong-entry", "belongs to cluster \"http\"");
        });
    }

    @Test
    void noQuorum() throws Exception {
        new Session(ClientKind.HTTP).run(0, "put before outage");
        awaitCalm();
        nodes.crash(2);
        nodes.crash(3);
        try {
            Waiting.await(
                    "no leader",
                    () -> new Session(ClientKind.HTTP)
                            .unrecorded("status")
                            .text()
                            .contains("leader none"));
            compare(text -> withoutNumbers(withoutReasons(text)), session -> {
                session.run(3, "--timeout 1s put during outage");
                session.run(3, "--timeout 1s get before");
                assertThat(session.run(0, "get before --consistency stale")).isEqualTo("outage\n");
                assertThat(session.run(0, "status")).contains("quorum lost");
                session.run(3, "--timeout 1s member remove node-1");
                assertThat(session.run(9, "diagnose --except slow-disk,short-of-cpu,clock-drift"))
                        .contains("no-quorum");
            });
        } finally {
            nodes.startLedByFirst(2, 3);
            awaitCalm();
        }
    }

    @Test
    void aVariableOrAFileNamesTheEndpoints() throws Exception {
        new Session(ClientKind.ACTOR).run(0, "put named yes");
        String client = Shell.HOME.resolve("bin/client.sh").toString();
        String endpoints = endpoints(ClientKind.HTTP);
        Path file = Files.writeString(
                folder.resolve("client.conf"),
                "raft.client.endpoints = [\"" + endpoints.replace(",", "\", \"") + "\"]");

        assertThat(List.of(
                        nodes.verb("--endpoints", endpoints, "get", "named"),
                        Shell.run(Map.of("RAFT_ENDPOINTS", endpoints), client, "get", "named"),
                        Shell.run(client, "--config", file.toString(), "get", "named")))
                .allSatisfy(result -> assertThat(result.code() + result.err() + " " + result.text())
                        .isEqualTo("0 yes\n"));
    }

    @Test
    void aClientAtTheWrongPortIsToldTheRightOne() {
        Session session = new Session(ClientKind.HTTP);
        String http = "127.0.0.1:" + nodes.port(1);
        String peer = nodes.endpoint(1);

        assertThat(session.unrecorded("--timeout 2s --endpoints " + http + " status")
                        .err())
                .contains("write --endpoints http://" + http);
        assertThat(session.unrecorded("--timeout 2s --endpoints http://" + peer + " status")
                        .err())
                .contains("check that this is raft.http.port");
    }

    private void compare(UnaryOperator<String> mask, Script script) throws Exception {
        Map<ClientKind, String> outputs = new EnumMap<>(ClientKind.class);
        for (ClientKind kind : ClientKind.values()) {
            try (Session session = new Session(kind)) {
                script.play(session);
                outputs.put(kind, mask.apply(session.transcript.toString()));
            }
        }
        assertThat(outputs.get(ClientKind.HTTP)).isEqualTo(outputs.get(ClientKind.ACTOR));
    }

    private static String index(String json) {
        return json.replaceAll("(?s).*\"index\":(\\d+).*", "$1");
    }

    /** Hides indexes, terms, ids and measurements, but not exit codes and the numbers in names and addresses. */
    private static String withoutNumbers(String text) {
        String number = "(?<![\\d.]|node-|1:|exit=)(?!127\\.)[0-9a-f]*\\d[0-9a-f.]*";
        return text.replaceAll(number + "( (ms|s|min|entry|entries)\\b)?", "#").replaceAll(" +", " ");
    }

    private static String withoutReasons(String text) {
        return text.replaceAll("(?m)^(error|hint): .+$", "$1");
    }

    /** Waits until node-1 leads, and all members have applied its whole log. */
    private void awaitCalm() throws Exception {
        Session session = new Session(ClientKind.HTTP);
        Waiting.await("node-1 leads", () -> nodes.awaitLeader() == 1);
        Waiting.await("all have applied the log", () -> {
            String status = session.unrecorded("-o json status").text();
            return status.matches(
                    "(?s).*?\"last\":(\\d+).*?(\"commit\":\\1,\"applied\":\\1,.*?\"trails\":(0|null).*?){3}");
        });
    }

    /** The leader is the last, so that a client has to find it. */
    private String endpoints(ClientKind kind) {
        return IntStream.of(3, 2, 1)
                .mapToObj(number -> nodes.endpoint(kind, number))
                .collect(Collectors.joining(","));
    }

    /** A verb on a thread of its own. */
    private record Running(Thread thread, ByteArrayOutputStream out, FutureTask<Shell.Result> task) {
        Running await(String words) throws Exception {
            Waiting.await("it prints " + words, () -> out.toString(UTF_8).contains(words));
            return this;
        }

        Shell.Result result() throws Exception {
            return task.get(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Runs verbs in one way, and records their exit codes and what they print. */
    private final class Session implements AutoCloseable {
        private final ClientKind kind;
        private final StringBuilder transcript = new StringBuilder();
        private final List<Thread> threads = new ArrayList<>();

        Session(ClientKind kind) {
            this.kind = kind;
        }

        /** Runs a verb that must end with this code, and returns its output. */
        String run(int code, String words, String... more) {
            Shell.Result result = record(execute(new ByteArrayOutputStream(), words, more));
            assertThat(result.code())
                    .as("%s, %s: %s%s", kind, words, result.text(), result.err())
                    .isEqualTo(code);
            return result.text();
        }

        Shell.Result unrecorded(String words) {
            return execute(new ByteArrayOutputStream(), words);
        }

        Running begin(String words, String... more) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            FutureTask<Shell.Result> task = new FutureTask<>(() -> execute(out, words, more));
            Thread thread = new Thread(task);
            threads.add(thread);
            thread.start();
            return new Running(thread, out, task);
        }

        void end(Running verb) throws Exception {
            verb.thread().interrupt();
            record(verb.result());
        }

        Shell.Result record(Shell.Result result) {
            transcript.append(result.text() + result.err() + "exit=" + result.code() + "\n");
            return result;
        }

        private Shell.Result execute(ByteArrayOutputStream out, String words, String... more) {
            List<String> line = new ArrayList<>(List.of(words.split(" ", -1)));
            line.addAll(List.of(more));
            Map<String, String> variables = Map.of("RAFT_ENDPOINTS", endpoints(kind));
            InProcessClient.Ended ended = InProcessClient.run(Shell.HOME, variables, out, line.toArray(String[]::new));
            return new Shell.Result(ended.code(), ended.out(), ended.err(), 0);
        }

        @Override
        public void close() {
            threads.forEach(Thread::interrupt);
        }
    }
}
