package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.it.fixture.HttpNodes;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Waiting;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A download of a backup that its client gives up. */
final class HttpBackupIT {
    @TempDir
    private Path folder;

    @Test
    void aClientThatLeavesCausesNoErrorAndFreesItsPlace() throws Exception {
        try (HttpNodes nodes = new HttpNodes(folder, 1, Map.of());
                LogLines errors = new LogLines(Level.ERROR)) {
            nodes.start(1);
            nodes.awaitReady(1);
            for (int i = 0; i < 8; i++) {
                nodes.put(1, "/api/v1/kv/k" + i, "v".repeat(500_000));
            }

            for (int i = 0; i < 9; i++) { // more than twice as many as the leader sends at once
                Waiting.await("a download begins", () -> beginAndLeave(nodes.port(1)));
            }

            Waiting.await("a whole backup", () -> nodes.get(1, "/api/v1/backup").body().length > 4_000_000);
            assertThat(errors.all()).isEmpty();
        }
    }

    private static boolean beginAndLeave(int port) throws Exception {
        try (Socket socket = RawHttp.send(port, "GET /api/v1/backup HTTP/1.1", "Host: 127.0.0.1:" + port, "", "")) {
            return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII).endsWith("200");
        }
    }
}
