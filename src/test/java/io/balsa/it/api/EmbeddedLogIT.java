package io.balsa.it.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.Raft;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.Waiting;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log lines of embedded nodes in a program that has no rules for Balsa or Pekko. */
@Tag("light")
final class EmbeddedLogIT {
    private static final int REQUESTS = 100;

    private final TestCluster.Builder logging =
            TestCluster.of(CountingMachine::new).setting("pekko.loglevel", "INFO");
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final Level before = root.getLevel();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        root.setLevel(Level.INFO);
        root.addAppender(lines);
    }

    @AfterEach
    void leave() {
        root.detachAppender(lines);
        root.setLevel(before);
    }

    /** DEBUG is the level of a program without a {@code logback.xml}. */
    @Test
    void atDebugNoContentIsLoggedAndNoLineForEachRequest() throws Exception {
        root.setLevel(Level.DEBUG);
        byte[] secret = "e-the-secret".getBytes(UTF_8);
        int added;
        try (TestCluster cluster = logging.start()) {
            cluster.nodes().forEach(node -> Waiting.join(node.raft().submit(secret)));
            added = -said().size();
            for (int i = 0; i < REQUESTS; i++) {
                Raft raft = cluster.nodes().get(i % 3).raft();
                Waiting.join(raft.submit(secret));
                Waiting.join(raft.read(secret)).reply();
            }
            added += said().size();
            cluster.nodes().forEach(TestNode::stop);
        }

        String numbers = Arrays.toString(secret).replaceAll("[\\[\\]]", "");
        assertThat(said())
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("→ Leader"))
                .noneMatch(line -> line.contains("the-secret") || line.contains(numbers));
        assertThat(added).as("lines for %s commands: %s", REQUESTS, said()).isLessThan(REQUESTS);
    }

    /** The appender adds lines while it holds its own lock. */
    private List<ILoggingEvent> said() {
        synchronized (lines) {
            return List.copyOf(lines.list);
        }
    }

    @Test
    void logsEachImportantEventOnce() throws Exception {
        try (TestCluster cluster = logging.setting("raft.warmup", "on").start()) {
            cluster.nodes().get(2).stop();
            // Longer than the warm-up, and long enough for some ten attempts to connect to a peer.
            Thread.sleep(Duration.ofSeconds(12).toMillis());
            cluster.nodes().forEach(TestNode::stop);
        }
        List<ILoggingEvent> said = said();

        assertThat(said)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("→ Leader"))
                .anyMatch(line -> line.contains("node-3 is silent"))
                .noneMatch(line -> line.startsWith("first ") || line.startsWith("second "));
        assertThat(said)
                .as("a busy machine may hear a peer again for a moment; Pekko has nothing to warn of")
                .filteredOn(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
                .extracting(ILoggingEvent::getLoggerName)
                .allMatch(name -> name.startsWith("io.balsa."));
        assertThat(said.stream()
                        .filter(line -> line.getLoggerName().startsWith("org.apache.pekko"))
                        .collect(Collectors.groupingBy(ILoggingEvent::getLoggerName, Collectors.counting())))
                .as("once for the start and once for the end of each of three actor systems, or so")
                .allSatisfy((logger, count) -> assertThat(count).as(logger).isLessThanOrEqualTo(12));
    }
}
