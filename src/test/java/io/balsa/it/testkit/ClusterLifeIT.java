package io.balsa.it.testkit;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.BadConfigException;
import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.model.FormatLevel;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a {@link TestCluster} starts, fails and ends. */
final class ClusterLifeIT {
    private final TestCluster.Builder three = TestCluster.of(FailingMachine::new);

    @Test
    void aFailedNodeEndsRequestsWaitsAndCloseWithItsCause() {
        // Longer than the test waits, so that only the failure of the node can end the request.
        TestCluster cluster = three.setting("raft.client.timeout", "10 m").start();
        try {
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(formatLevel(node))
                            .as("right after the start")
                            .isEqualTo(FormatLevel.NEWEST));

            assertThatThrownBy(() -> join(cluster.client().submit(FailingMachine.POISON)))
                    .hasMessageContaining(FailingMachine.BUG);
            assertThatThrownBy(cluster::leader).hasRootCauseMessage(FailingMachine.BUG);
        } finally {
            assertThatExceptionOfType(AssertionError.class)
                    .isThrownBy(cluster::close)
                    .withRootCauseInstanceOf(ArithmeticException.class);
        }
        cluster.close();
        assertThatIllegalStateException().isThrownBy(cluster::client).withMessageContaining("is closed");
    }

    private static int formatLevel(TestNode node) {
        return join(node.raft().admin().nodes().status(node.address()))
                .formats()
                .orElseThrow()
                .cluster();
    }

    @Test
    void theFirstCommandMeetsTheNewestVersionAndOlderCodeDoesNotStart() {
        try (TestCluster cluster = TestCluster.start(BankV2::new)) {
            join(TypedClient.of(cluster.leader().raft()).submit(new BankV2.Freeze("ann")));
            cluster.awaitApplied();
            TestNode node = cluster.followers().get(0);

            assertThatThrownBy(() -> node.restart(Bank::new)).hasMessageContaining("version 2");
            assertThat(node.isRunning()).isFalse();

            node.restart();
            cluster.awaitApplied();
            assertThat(node.inspect(BankV2.class, BankV2::state).frozen()).containsExactly("ann");
        }
    }

    @Test
    void aTestMayAllowFailures() {
        try (TestCluster cluster = three.nodes(1).allowFailures().start()) {
            TestNode node = cluster.leader();
            assertThat(node.failure()).isEmpty();

            node.raft().submit(FailingMachine.POISON);

            cluster.await("the node fails", () -> !node.isRunning());
            assertThat(node.failure().orElseThrow()).hasRootCauseMessage(FailingMachine.BUG);
        }
    }

    @Test
    void aWaitEndsWithTheStateOfAllNodes() {
        try (TestCluster cluster = three.timeout(Duration.ofMillis(100)).start()) {
            cluster.nodes().get(0).crash();
            cluster.nodes().get(1).isolate();

            assertThatExceptionOfType(AssertionError.class)
                    .isThrownBy(cluster::leader)
                    .withMessageContainingAll("100 ms", "follows one leader", "node-1: down", "cut off from [node-2]")
                    .withMessageMatching("(?s).*node-3: \\w+ in term \\d+.*applied \\d+.*");
        }
    }

    @Test
    void mistakesAreNamed() {
        FailingMachine shared = new FailingMachine();

        assertThatIllegalArgumentException().isThrownBy(() -> three.nodes(0)).withMessageContaining("at least 1");
        assertThatIllegalArgumentException().isThrownBy(() -> three.timeout(Duration.ZERO));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> three.setting("raft.peers.node-9", "127.0.0.1:7051"))
                .withMessageContaining("chooses raft.peers itself");
        assertThatExceptionOfType(BadConfigException.class)
                .isThrownBy(three.setting("raft.heartbeat", "1 s")::start)
                .withMessageContaining("raft.heartbeat");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestCluster.start(() -> shared))
                .withMessageContaining("the same object twice");
    }

    @Test
    void nothingIsLeftInAProcessWithoutTestLibraries(@TempDir Path folder) throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        String libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.matches(".*(junit|opentest4j|assertj|picocli)[^/]*\\.jar"))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> options = List.of("--add-opens=java.base/java.lang=ALL-UNNAMED", "-Djava.io.tmpdir=" + temporary);
        List<String> command = JavaPrograms.on(libraries, LeakProgram.class, options);
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start("leaks", command);
            programs.await("leaks", "done");

            assertThat(programs.said("leaks"))
                    .containsSubsequence("JUnit: false", "failed start left []", "interrupted: true", "close left []");
        }
    }
}
