package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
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
@Tag("light")
final class RefusedNodeIT {
    private static final String NODE = "node-3";
    private static final String REFUSAL = "node-3 is refused by node-1, node-2";

    @TempDir
    Path folder;

    @Test
    void logsWhyItsPeersRefuseItAndReturnsWithItsOldFolder() throws Exception {
        try (LogLines log = new LogLines(Level.ERROR);
                NodeProcesses nodes = new NodeProcesses(folder);
                NodesInTestJvm here = new NodesInTestJvm(nodes)) {
            here.startAll();
            nodes.awaitNewestFormats();
            nodes.awaitEqualLogs();
            here.stop(NODE);
            Path aside = Files.move(nodes.data(NODE), folder.resolve("aside"));

            int http = Ports.free();
            String withHttp = "raft.http { embedded = on, port = " + http + " }";
            here.startWith(NODE, withHttp);
            log.await(REFUSAL);
            assertThat(log.all())
                    .anySatisfy(line -> assertThat(line)
                            .contains(REFUSAL, "client.sh member replace", "Its data folder is " + nodes.data(NODE)));
            HttpResponse<String> ready = ready(http);
            assertThat(ready.statusCode()).isEqualTo(503);
            assertThat(ready.body()).contains(REFUSAL);

            here.stop(NODE);
            Files.move(nodes.data(NODE), folder.resolve("empty"));
            Files.move(aside, nodes.data(NODE));
            here.startWith(NODE, withHttp);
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
