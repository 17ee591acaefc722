package io.balsa.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Raft;
import io.balsa.config.HttpSettings;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Protects one node with the commands and settings of {@code security.md}. */
@Tag("slow-3")
final class SecurityPageIT {
    @TempDir
    private Path folder;

    private Raft node;

    private final int port = Ports.freeWithHttp();
    private PageCommands page;

    @BeforeEach
    void open() throws IOException {
        Files.createSymbolicLink(folder.resolve("bin"), Shell.HOME.resolve("bin"));
        Placeholders names = new Placeholders()
                .put("8051", HttpSettings.beside(port))
                .put("db1.example", "127.0.0.1")
                .files(folder, "shop.secret", "certs/node-1.p12", "certs/trust.p12", "certs/password");
        page = new PageCommands("security.md", folder, names);
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void anAdminHasTheSecretAndCurlAToken() throws Exception {
        page.run(page.block("certs.sh secret"));
        page.run(page.block("> app.token"));
        start("raft.tls.secret-file", "raft.http.token-file = \"" + folder.resolve("tokens") + "\"");

        page.run(page.block("put greeting"));

        assertThat(page.run(page.block("Bearer"))).isEqualTo("hello");
    }

    @Test
    void aNodeStartsWithItsCertificate() throws Exception {
        page.run(page.block("certs.sh client"));
        start("key-store = ", "raft.http.tls = on");

        assertThat(page.run(page.block("--dir new"))).contains("made new/node-1.p12");
    }

    private void start(String block, String more) throws Exception {
        Files.writeString(
                folder.resolve("node-1.conf"),
                page.names().inTest(page.block(block)) + """
                raft { cluster-id = shop, node-id = node-1, peers.node-1 = "127.0.0.1:%s", data-dir = "%s" }
                raft { http.embedded = on, warmup = off }
                """.formatted(port, folder.resolve("data")));
        node = NodesInTestJvm.start(folder, "node-1", more);
    }
}
