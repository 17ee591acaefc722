package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A known node that comes back with an empty data folder. */
@Tag("long")
final class RefusedNodeIT {
    private static final String NODE = "node-3";

    @TempDir
    Path folder;

    @Test
    void logsWhyItsPeersRefuseItAndReturnsWithItsOldFolder() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(folder)) {
            int http = Ports.free();
            nodes.startAll();
            nodes.awaitLeader();
            assertThat(nodes.verb("put", "k", "v").code()).isZero();
            nodes.awaitEqualLogs();
            nodes.stop(NODE);
            Path aside = Files.move(nodes.data(NODE), folder.resolve("aside"));

            nodes.set(NODE, "raft.http = { enabled = on, port = " + http + " }");
            nodes.serveHttp();
            nodes.start(NODE);
            nodes.await("the reason", () -> nodes.said(NODE).stream()
                    .anyMatch(line -> line.contains("node-3 is refused by node-1, node-2")
                            && line.contains("client.sh member replace")
                            && line.contains("Its data folder is " + nodes.data(NODE))));
            HttpResponse<String> ready = ready(http);
            assertThat(ready.statusCode()).isEqualTo(503);
            assertThat(ready.body()).contains("node-3 is refused by node-1, node-2");

            nodes.stop(NODE);
            Files.move(nodes.data(NODE), folder.resolve("empty"));
            Files.move(aside, nodes.data(NODE));
            nodes.start(NODE);
            nodes.awaitEqualLogs();
            nodes.await("readiness", () -> isReady(http));
        }
    }

    private static boolean isReady(int port) throws Exception {
        try {
            return ready(port).statusCode() == 200;
        } catch (ConnectException early) {
            return false;
        }
    }

    private static HttpResponse<String> ready(int port) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/ready"))
                .timeout(Waiting.LIMIT)
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }
}
