package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that people type into the address line of a browser, with {@code raft.http.courtesy} on. */
@Tag("light")
final class HttpCourtesyIT {
    @TempDir
    private static Path folder;

    @AutoClose
    private static Nodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = Nodes.started(folder, 1, Map.of("raft.http.courtesy", "on", "raft.verify.interval", 0));
        nodes.awaitNewestFormats();
    }

    @Test
    void aBrowserCanAppend() throws Exception {
        Answer age = nodes.get(1, "/req?age=42");
        Answer data = nodes.get(1, "/commit?data=two%20words");

        assertThat(age.status()).isEqualTo(200);
        assertThat(age.text()).isEqualTo("OK\n");
        assertThat(data.json().asBoolean()).isTrue();
        JsonNode newestFirst = nodes.get(1, "/logs?n=-2").json().get("entries");
        assertThat(newestFirst.findValuesAsText("command")).containsExactly("two words", "age=42");
        assertThat(nodes.get(1, "/logs?n=1")
                        .json()
                        .get("entries")
                        .get(0)
                        .get("index")
                        .asLong())
                .isEqualTo(1);
        assertThat(nodes.get(1, "/info").json().get("leader").asText()).isEqualTo("node-1");
    }

    /** Requests of crawlers and link checkers, and mistakes, add nothing to the log. */
    @Test
    void nothingElseAppends() throws Exception {
        long before = last();

        for (String path :
                new String[] {"/req", "/req?", "/req?age=", "/req?AGE=1", "/req?age=1&b=2", "/commit", "/commit?x"}) {
            assertProblem(nodes.get(1, path), 400, "bad-request");
        }
        assertThat(nodes.send(1, "HEAD /req?age=33", BodyPublishers.noBody()).status())
                .isEqualTo(400);
        assertProblem(nodes.post(1, "/req?age=33", "{}"), 405, "method-not-allowed");
        assertThat(last()).isEqualTo(before);
    }

    private static long last() throws Exception {
        return nodes.get(1, "/api/v1/log?limit=1").json().get("lastIndex").asLong();
    }
}
