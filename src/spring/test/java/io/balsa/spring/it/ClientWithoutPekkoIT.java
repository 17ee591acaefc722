package io.balsa.spring.it;

import static org.assertj.core.api.Assertions.assertThat;

import example.client.Visitor;
import io.balsa.coordination.Coordination;
import io.balsa.kv.KeyValueMachine;
import io.balsa.spring.Apps;
import io.balsa.testkit.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** An application with {@code balsa-client} in the place of {@code balsa-core} has no Pekko, and all its beans. */
final class ClientWithoutPekkoIT {
    private static final String OF_THE_NODE = "balsa-core|^core/|pekko|scala|ssl-config|agrona|cbor|devtools";

    @Test
    void aClientWithoutPekkoUsesTheClusterAndShowsItsHealth(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        int http = Apps.port();
        Probe probe = new Probe(Apps.port());
        List<Path> libraries = new ArrayList<>(Programs.libraries(OF_THE_NODE));
        libraries.add(Path.of(System.getProperty("client.jar")));
        try (Programs programs = new Programs(folder);
                TestCluster cluster = TestCluster.of(KeyValueMachine::new)
                        .nodes(1)
                        .setting("raft.http.embedded", "on")
                        .setting("raft.http.port", http)
                        .start()) {
            List<String> launch = List.of(
                    "-jar", programs.executableJar(Visitor.class, libraries).toString());
            Map<String, String> variables = Map.of("BALSA_CLIENT_ENDPOINTS", "http://127.0.0.1:" + http);
            Process client = programs.start("client", variables, launch, probe.properties());

            Apps.await(
                    "a visit",
                    () -> !client.isAlive() || programs.output("client").contains("visit 1"));

            assertThat(programs.output("client")).contains("visit 1").doesNotContain("development", "Error");
            assertThat(Coordination.of(cluster.client()).counter("visits").get())
                    .isEqualTo(1);
            assertThat(probe.body("health/balsa"))
                    .contains("UP", cluster.leader().id());
            cluster.leader().stop();
            assertThat(probe.body("health/balsa")).contains("DOWN");
            assertThat(probe.isUp("health/liveness")).isTrue();
        }
    }
}
