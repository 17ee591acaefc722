package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.it.fixture.NamedNodes;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Host names that get their address late, or change it. A hosts file for the JVM takes the place of a name server. */
@Timing
@Tag("slow-3")
final class HostNamesIT {
    /**
     * A node must start although its name has no address yet, as when a machine boots. Later it gets another address,
     * as a new container does. Both nodes are needed to commit, and each must connect to the other.
     */
    @Test
    void aNodeWaitsForItsNameAndIsFoundUnderAnotherAddress(@TempDir Path folder) throws Exception {
        hosts(folder, "127.0.0.1 n1.test");
        try (NamedNodes nodes = nodes(folder, "n1", "n2")) {
            nodes.protect();
            nodes.start("n1", List.of());
            nodes.start("n2", List.of());
            nodes.await("n2", "knows this name; waiting");
            hosts(folder, "127.0.0.1 n1.test\n127.0.0.2 n2.test");
            nodes.awaitLeader();

            nodes.kill("n2");
            hosts(folder, "127.0.0.1 n1.test\n127.0.0.3 n2.test");
            nodes.start("n2", List.of());
            nodes.awaitAllUp();

            // The time in which n1 must forget the old address. By default a JVM remembers it for 30 s.
            nodes.client(List.of(), "--timeout", "20s", "put", "k", "v");
        }
    }

    @Test
    void aClientSaysThatANameIsUnknown(@TempDir Path folder) throws Exception {
        hosts(folder, "127.0.0.1 localhost");

        Shell.Result result = Shell.run(
                Map.of("JAVA_OPTS", "-Djdk.net.hosts.file=" + folder.resolve("hosts")),
                Shell.HOME.resolve("bin/client.sh").toString(),
                "--endpoints",
                "n1.test:7051",
                "--timeout",
                "1s",
                "get",
                "k");

        assertThat(result.code()).isEqualTo(3);
        assertThat(result.err()).contains("hint: neither the hosts file nor a name server knows n1.test");
    }

    @Test
    void aClientSaysThatANameForSeveralNodesNeedsHttp(@TempDir Path folder) throws Exception {
        hosts(folder, "127.0.0.1 localhost all.test\n127.0.0.2 all.test");
        int port = Ports.free();
        String settings = """
                raft { cluster-id = names, node-id = n1, data-dir = "%s", peers.n1 = "127.0.0.1:%s", warmup = off }
                """.formatted(folder.resolve("data"), port);
        try (Raft raft = Raft.start(Timeouts.with(ConfigFactory.parseString(settings)), new KeyValueMachine())) {
            Waiting.served(() -> raft.admin().status());

            Shell.Result result = Shell.run(
                    Map.of("JAVA_OPTS", "-Djdk.net.hosts.file=" + folder.resolve("hosts")),
                    Shell.HOME.resolve("bin/client.sh").toString(),
                    "--endpoints",
                    "all.test:" + port,
                    "--timeout",
                    "1s",
                    "get",
                    "k");

            assertThat(result.err()).contains("all.test has 2 addresses", "--endpoints http://all.test:");
        }
    }

    private static NamedNodes nodes(Path folder, String... names) throws IOException {
        Map<String, String> endpoints = new TreeMap<>();
        for (String name : names) {
            endpoints.put(name, name + ".test:" + Ports.free());
        }
        return new NamedNodes(folder, new TreeMap<>(endpoints), " -Djdk.net.hosts.file=" + folder.resolve("hosts"));
    }

    /** Replaces the file by renaming, because the JVM may read it at any time. */
    private static void hosts(Path folder, String text) throws IOException {
        Path file = Files.writeString(folder.resolve("hosts.new"), text + "\n");
        Files.move(file, folder.resolve("hosts"), StandardCopyOption.REPLACE_EXISTING);
    }
}
