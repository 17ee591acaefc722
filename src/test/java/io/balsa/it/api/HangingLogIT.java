package io.balsa.it.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.threads.HangingLog;
import io.balsa.threads.LogLine;
import io.balsa.threads.LogQueue;
import io.balsa.threads.QueuedLogger;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes start, elect, write and stop while their log takes no line, and they lose no audit line. */
final class HangingLogIT {
    /** An operator's file, with one appender that blocks, and with all of Pekko's lines. */
    private static final String OWN_LOGBACK = """
            <configuration>
              <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%msg%n</pattern></encoder>
              </appender>
              <root level="DEBUG"><appender-ref ref="OUT"/></root>
            </configuration>
            """;

    @TempDir
    private Path folder;

    private final int http = Ports.free();
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void end() {
        processes.forEach(Process::destroyForcibly);
        Waiting.awaitEnd(processes);
    }

    @Test
    void embeddedNodesGoOnWhileTheAppenderOfTheirProgramBlocks() {
        try (HangingLog log = new HangingLog()) {
            try (TestCluster cluster = TestCluster.of(CountingMachine::new)
                    .setting("pekko.loglevel", "INFO")
                    .start()) {
                TestNode first = cluster.leader();
                first.crash();
                Waiting.served(() -> cluster.client().submit("e".getBytes(UTF_8)));
                assertThat(cluster.leader().id()).isNotEqualTo(first.id());
            }

            List<ILoggingEvent> lines = log.resume();
            assertThat(lines)
                    .filteredOn(line -> line.getFormattedMessage().contains("→ Leader"))
                    .hasSizeGreaterThan(1)
                    .allMatch(line -> line.getMDCPropertyMap().containsKey("pekkoSource"));
            assertThat(lines).anyMatch(line -> line.getFormattedMessage().contains("Remoting shut down"));
            assertThat(LogQueue.shared().dropped(false)).isZero();
        }
    }

    @Test
    void httpRefusesAdministrationBeforeItsLinesWouldBeDropped() throws Exception {
        try (HangingLog log = new HangingLog();
                Nodes nodes = new Nodes(folder, 1, Map.of())) {
            nodes.startLedByFirst(1);
            while (LogQueue.shared().hasRoomForAudit()) {
                QueuedLogger.of(LogLine.AUDIT).info("x".repeat(100_000));
            }

            HttpCaller.Answer refused = nodes.post(1, "/api/v1/snapshot", "");
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.text()).contains("cannot be audited");
            assertThat(refused.json().get("outcome").asText()).isEqualTo("none");
            Shell.Result verb = nodes.verb("--endpoints", nodes.url(1), "snapshot", "trigger");
            assertThat(verb.err()).contains("cannot be audited");
            assertThat(nodes.put(1, "/api/v1/kv/k", "v").status()).isEqualTo(201);

            assertThat(log.resume())
                    .noneMatch(line -> line.getFormattedMessage().contains("is asked by"));
            assertThat(nodes.post(1, "/api/v1/snapshot", "").status()).isEqualTo(200);
        }
    }

    @Test
    void aProcessWhoseOutputIsNotReadServesAndStopsAndItsNextStartLogsTheAuditLines() throws Exception {
        Process node = start(ProcessBuilder.Redirect.PIPE);
        for (int i = 0; i < 20; i++) {
            send("POST", "/api/v1/members", "{\"unknown\":\"" + "x".repeat(10_000) + "\"}");
        }
        assertThat(send("POST", "/api/v1/snapshot", "")).isEqualTo(200);
        assertThat(send("PUT", "/api/v1/kv/k", "v")).isEqualTo(201);

        node.toHandle().destroy(); // Process.destroy would also close the pipe
        assertThat(node.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(node.exitValue()).isZero();
        Path saved = folder.resolve("data/n1/main/unwritten-audit.txt");
        assertThat(saved).content(UTF_8).contains("POST /api/v1/snapshot: ok");

        Path output = folder.resolve("output");
        start(ProcessBuilder.Redirect.to(output.toFile()));
        Waiting.await("the saved lines are logged", () -> !Files.exists(saved));
        assertThat(output).content(UTF_8).contains("before the last stop: unknown sender: POST /api/v1/snapshot: ok");
    }

    private Process start(ProcessBuilder.Redirect output) throws Exception {
        Path conf = folder.resolve("n1.conf");
        if (!Files.exists(conf)) {
            Files.writeString(
                    conf,
                    "raft { cluster-id = log, node-id = n1, data-dir = data, peers.n1 = \"127.0.0.1:" + Ports.free()
                            + "\", http.port = " + http + ", warmup = off }");
        }
        Path logback = Files.writeString(folder.resolve("own.xml"), OWN_LOGBACK);
        ProcessBuilder builder = new ProcessBuilder(
                        Shell.HOME.resolve("bin/node.sh").toString(), conf.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output);
        builder.environment().put("JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Dlogback.configurationFile=" + logback);
        Process node = builder.start();
        processes.add(node);
        Waiting.await("the node is ready", this::isReady);
        return node;
    }

    private boolean isReady() throws InterruptedException {
        try {
            return send("GET", "/ready", "") == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    private int send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Waiting.LIMIT)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
}
