package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Browser;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Waiting;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stream of events, read by a browser's EventSource, which never reconnects after an answer other than 200. */
@Tag("slow-1")
final class EventSourceIT {
    private static final int CONNECTING = 0;
    private static final int OPEN = 1;
    private static final String STREAMS = "raft_http_event_streams{cluster=\"http\",group=\"main\"}";

    @TempDir
    private Path folder;

    @Test
    void aBrowserThatFindsNoSlotComesBack() throws Exception {
        try (Browser browser = Browser.open();
                Nodes nodes = Nodes.started(folder, 1, Map.of("raft.http.max-event-streams", 1))) {
            // Any document gives the script the node's origin. The dashboard would compete for the slot.
            browser.goWithoutPolicy("http://127.0.0.1:" + nodes.port(1) + "/metrics");
            try (Socket other = RawHttp.send(nodes.port(1), "GET /api/v1/events HTTP/1.0", "", "")) {
                assertThat(other.getInputStream().read()).isPositive();
                Waiting.await(
                        "all slots are taken",
                        () -> nodes.get(1, "/metrics").text().contains(STREAMS + " 1.0"));
                browser.run(
                        "window.source = new EventSource('/api/v1/events'); window.turnedAway = 0; window.heard = 0;"
                                + "source.onerror = () => turnedAway++;"
                                + "source.addEventListener('snapshotTaken', () => heard++);");
                Waiting.await("it is turned away", () -> number(browser, "turnedAway") > 0);
                assertThat(number(browser, "source.readyState")).isEqualTo(CONNECTING);
            }

            Waiting.await("it has come back", () -> number(browser, "source.readyState") != CONNECTING);
            assertThat(number(browser, "source.readyState")).isEqualTo(OPEN);
            Waiting.await("it hears what happens", () -> {
                nodes.put(1, "/api/v1/kv/k", "v");
                nodes.post(1, "/api/v1/snapshot", "");
                return number(browser, "heard") > 0;
            });
        }
    }

    private static long number(Browser browser, String name) {
        return (long) browser.run("return " + name);
    }
}
