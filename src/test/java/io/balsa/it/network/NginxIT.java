package io.balsa.it.network;

import static io.balsa.it.fixture.Waiting.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.coordination.Registration;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.NamespaceHosts;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client behind nginx, with the lines of {@code client.md}. */
@Tag("platform")
final class NginxIT {

    private final int port = Ports.free();

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

    @AutoClose
    private JavaPrograms programs;

    @BeforeEach
    void startNode() throws Exception {
        NamespaceHosts.require("nginx", "-v");
        programs = new JavaPrograms(folder);
        nodes = Nodes.started(folder.resolve("data"), 1, Map.of());
        nodes.awaitNewestFormats();
    }

    /** The time to live is long, so that only the release and the removal can free the lock and the key. */
    @Test
    void aReleaseARemovalAndAWatchOutlastARefusal() throws Exception {
        CompletableFuture<Optional<String>> seen = new CompletableFuture<>();
        String large = "x".repeat(200_000);
        startNginx(linesOfThePage());
        try (Connection client = open();
                Coordination shared = Coordination.of(client, LIMIT)) {
            FirstAnswer.await(client);
            Held held = shared.lock("l").acquire(LIMIT);
            Registration registration = shared.map("nodes").register("one", "up");
            shared.map("m").watch("k", change -> seen.complete(change.value()));

            programs.kill("nginx");
            CompletionStage<?> givenBack = held.closeAsync().thenCombine(registration.closeAsync(), (a, b) -> "both");
            refuseForAWhile();
            startNginx(linesOfThePage());

            assertThat(givenBack).succeedsWithin(LIMIT);
            assertThat(shared.lock("l").tryAcquire()).isPresent();
            assertThat(shared.map("nodes").entries()).isEmpty();
            shared.map("m").put("k", large);
            assertThat(seen).succeedsWithin(LIMIT).isEqualTo(Optional.of(large));
        }
    }

    private void refuseForAWhile() throws Exception {
        startNginx("server { listen 127.0.0.1:" + port + "; return 403; }");
        Waiting.await(
                "nginx refuses the client twice",
                () -> Files.readAllLines(folder.resolve("access.log")).stream()
                                .filter(line -> line.contains("\" 403 "))
                                .count()
                        >= 2);
        programs.kill("nginx");
    }

    private String linesOfThePage() throws IOException {
        return SitePages.read("client.md")
                .replaceFirst("(?s).*```nginx\n(.*?)```.*", "$1")
                .replace("listen 80;", "listen 127.0.0.1:" + port + ";")
                .replaceAll("db\\d\\.example:8051", "127.0.0.1:" + nodes.port(1));
    }

    private void startNginx(String lines) throws IOException {
        Path file = Files.writeString(folder.resolve("nginx.conf"), """
            daemon off; master_process off; pid nginx.pid; error_log stderr;
            events {}
            http {
                access_log access.log;
                client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                %s
            }
            """.formatted(lines));
        programs.start("nginx", List.of("nginx", "-p", folder.toString(), "-c", file.toString()));
    }

    private Connection open() {
        return Connection.open(
                Timeouts.with(ConfigFactory.parseMap(Map.of("raft.client.endpoints", "http://127.0.0.1:" + port))));
    }
}
