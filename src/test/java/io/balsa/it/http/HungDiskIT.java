package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The probes and metrics of a node whose raft actor waits for a sync that never ends. */
@Tag("light")
@EnabledOnOs(OS.LINUX)
final class HungDiskIT {
    private static final String FAULTS = "src/test/resources/io/balsa/rocksdb/faults.c";

    /** A probe needs one second. A question to the raft actor would fail only after five minutes. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    @TempDir
    private Path folder;

    private String url;

    @Test
    void theyAnswerAndNameTheDisk() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(folder, 2, "client.timeout = 5 m")) {
            nodes.serveHttp("node-1");
            url = nodes.serveHttp("node-2");
            nodes.set("node-2", "raft.priority = 0");
            nodes.start("node-1");
            nodes.runFrom(Shell.HOME, Map.of("LD_PRELOAD", compileFaults(), "FAULTS", folder.toString()));
            nodes.start("node-2");
            nodes.awaitLeader();
            nodes.await("node-2 serves HTTP", this::listens);
            nodes.await("node-2 is ready", () -> get("/ready").statusCode() == 200);

            Files.createFile(folder.resolve("hang"));
            nodes.kill("node-1");
            nodes.runFrom(Shell.HOME, Map.of("FAULTS", folder.resolve("none").toString()));
            nodes.start("node-1"); // it asks for a vote, which node-2 must save
            nodes.await("node-2 waits for its disk", () -> get("/ready").body().contains("its disk has not answered"));

            assertProbesOfHungNode();
            Files.delete(folder.resolve("hang"));
            nodes.await("node-2 is ready again", () -> get("/ready").statusCode() == 200);
        }
    }

    private boolean listens() throws IOException, InterruptedException {
        try {
            return get("/alive").statusCode() == 200;
        } catch (ConnectException starting) {
            return false;
        }
    }

    private void assertProbesOfHungNode() throws IOException, InterruptedException {
        assertThat(get("/ready").statusCode()).isEqualTo(503);
        HttpResponse<String> health = get("/health");
        assertThat(health.statusCode()).isEqualTo(503);
        assertThat(health.body()).contains("node-2", "its disk has not answered");
        assertThat(get("/alive").statusCode()).as("before the timeout").isEqualTo(200);
        assertThat(get("/metrics").body())
                .containsPattern("raft_disk_wait_seconds\\{.*} [1-9]")
                .containsPattern("raft_leader_known\\{.*} NaN");
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                    .timeout(LIMIT)
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }

    private String compileFaults() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/cc")), "skipped, there is no C compiler");
        String library = folder.resolve("faults.so").toString();
        Process compiler = new ProcessBuilder("/usr/bin/cc", "-shared", "-fPIC", "-o", library, FAULTS, "-ldl").start();
        assertThat(compiler.waitFor(1, TimeUnit.MINUTES) && compiler.exitValue() == 0)
                .isTrue();
        return library;
    }
}
