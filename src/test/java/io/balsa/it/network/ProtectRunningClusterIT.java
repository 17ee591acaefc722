package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Version;
import io.balsa.it.fixture.Waiting;
import io.balsa.released.Release;
import io.balsa.tls.keys.SharedSecret;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes processes of the last release, without TLS, to the shared secret in the steps of {@code security.md}. */
@Tag("slow-3")
final class ProtectRunningClusterIT {
    private static final String OPT_OUT = "raft.anybody-on-the-network-may-do-anything";

    @TempDir
    private Path folder;

    @AutoClose
    private NodeProcesses nodes;

    @Test
    void theClusterServesUntilItsOneRestartAndThenOnlyHolders() throws Exception {

        nodes = new NodeProcesses(folder);
        nodes.runFrom(Version.of(Release.last(), folder).home(), Map.of());
        nodes.startAll();
        upgradeNodeByNode();
        Path secret = folder.resolve("secret");
        SharedSecret.createIfMissing(secret);
        for (String id : nodes.ids()) {
            nodes.set(id, OPT_OUT + " = off, raft.tls.secret-file = \"" + secret + "\"");
            assertThat(nodes.stop(id)).isZero();
        }
        nodes.startAll();

        try (Connection holder = nodes.connect(ConfigFactory.parseMap(Map.of(SharedSecret.SETTING, secret.toString()))
                .withFallback(Timeouts.client()))) {
            KeyValueClient store = new KeyValueClient(holder);
            Waiting.served(() -> store.startPut("protected", "yes"));
            for (String id : nodes.ids()) {
                assertThat(store.get(id)).contains("stopped");
            }
        }
        assertThat(nodes.verb("--timeout", "3s", "get", "protected").err()).contains("--secret-file");
    }

    private void upgradeNodeByNode() throws Exception {
        nodes.awaitLeader();
        nodes.runFrom(Shell.HOME, Map.of());
        try (Connection plain = nodes.connect()) {
            for (String id : nodes.ids()) {
                nodes.stop(id);
                new KeyValueClient(plain).put(id, "stopped");
                nodes.set(id, OPT_OUT + " = on");
                nodes.start(id);
                nodes.awaitCaughtUp(id, nodes.awaitLeader());
            }
        }
    }
}
