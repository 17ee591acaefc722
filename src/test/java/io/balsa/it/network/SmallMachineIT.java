package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.it.fixture.NamespaceHosts;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.ProcessorLimit;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three cold nodes with half a core each, and six clients that start with them: all with the shipped flags, timeouts
 * and time to live. Holds the promise for small machines: all clients are served within a minute, the term stays at 3
 * or less, and after a pause of the leader of 2 s all are served again within 10 s and have kept their locks.
 */
@Timing
@Tag("slow-2")
final class SmallMachineIT {
    private static final int MILLICORES = 500;
    private static final Duration AFTER_START = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration AFTER_PAUSE = Duration.ofSeconds(10);

    /** Starts the node when its input ends. {@code bin/node.sh} chooses flags by the limit that it has at its start. */
    private static final String LATER = "#!/bin/sh\nread -r _\nexec \"$REAL_NODE\" \"$@\"\n";

    /** Longer than the default time to live, so that a session that is not renewed in time is lost. */
    private static final Duration WATCHED = Duration.ofSeconds(12);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Program> programs = new ArrayList<>();
    private final List<String> losses = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    /** Holds a lock and counts. */
    private final class Program {
        private final String name = "program-" + programs.size();
        private final Connection connection;
        private final Coordination shared;
        private Optional<Held> lock = Optional.empty();

        Program(Connection connection) {
            this.connection = connection;
            this.shared = Coordination.of(connection);
        }

        /** Asks until it is served, and returns whether that was before the deadline. */
        boolean isServedBefore(long deadline) {
            boolean served = false;
            while (!served && System.nanoTime() - deadline < 0) {
                served = isServed();
            }
            return served && System.nanoTime() - deadline < 0;
        }

        private boolean isServed() {
            try {
                lock = lock.or(() ->
                        Optional.of(shared.lock(name).acquire(Waiting.LIMIT).onLost(losses::add)));
                return shared.counter(name).increment() > 0;
            } catch (UnavailableException | OutcomeUnknownException notYet) {
                return false;
            }
        }
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        programs.forEach(program -> program.connection.close());
    }

    @Test
    void allAreServedAndKeepTheirLocksThroughAPauseOfTheLeader() throws Exception {
        try (ProcessorLimit limit = new ProcessorLimit();
                NodeProcesses nodes = new NodeProcesses(folder)) {
            connect(nodes, start(nodes, limit));
            assertAllServedWithin(AFTER_START, nodes);
            String leader = nodes.awaitLeader();
            long term = nodes.awaitStatus(leader).term();
            assertThat(term).as(nodes.output()).isLessThanOrEqualTo(3);

            nodes.freeze(leader);
            Thread.sleep(PAUSE.toMillis());
            nodes.thaw(leader);
            for (long end = System.nanoTime() + WATCHED.toNanos(); System.nanoTime() - end < 0; Thread.sleep(200)) {
                assertAllServedWithin(AFTER_PAUSE, nodes);
            }

            assertThat(losses).as(nodes.output()).isEmpty();
            assertThat(nodes.awaitStatus(leader).term()).as(nodes.output()).isLessThanOrEqualTo(term + 2);
            programs.forEach(program -> program.shared.close());
        }
    }

    /** Returns the HTTP addresses. */
    private List<String> start(NodeProcesses nodes, ProcessorLimit limit) throws IOException {
        nodes.asShipped();
        nodes.jvm("-XX:ActiveProcessorCount=1");
        Path script =
                Files.writeString(Files.createDirectory(folder.resolve("bin")).resolve("node.sh"), LATER);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        nodes.runFrom(
                folder, Map.of("REAL_NODE", Shell.HOME.resolve("bin/node.sh").toString()));
        List<String> endpoints = new ArrayList<>();
        for (String id : nodes.ids()) {
            endpoints.add(nodes.serveHttp(id));
            nodes.start(id);
            try {
                limit.limit(nodes.process(id), MILLICORES);
            } catch (IOException refused) {
                NamespaceHosts.skipUnlessEmpty("the right to make control groups", refused.toString());
            }
            nodes.process(id).getOutputStream().close();
        }
        return endpoints;
    }

    private void connect(NodeProcesses nodes, List<String> http) {
        Config overHttp = ConfigFactory.parseMap(Map.of("raft.client.endpoints", http));
        for (int pair = 0; pair < 3; pair++) {
            programs.add(new Program(nodes.connect(ConfigFactory.load())));
            programs.add(new Program(Connection.open(overHttp.withFallback(ConfigFactory.load()))));
        }
    }

    private void assertAllServedWithin(Duration limit, NodeProcesses nodes) throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        List<CompletableFuture<Boolean>> answers = programs.stream()
                .map(program -> CompletableFuture.supplyAsync(() -> program.isServedBefore(deadline), threads))
                .toList();
        assertThat(answers.stream().map(Waiting::join).toList())
                .as("served within %s s%s", limit.toSeconds(), nodes.output())
                .containsOnly(true);
    }
}
