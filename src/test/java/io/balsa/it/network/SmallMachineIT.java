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
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * and time to live.
 */
@Tag("long")
final class SmallMachineIT {
    private static final int MILLICORES = 500;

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

        boolean isServed() {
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
            nodes.await("all are served", this::areAllServed);
            String leader = nodes.awaitLeader();
            long term = nodes.awaitStatus(leader).term();
            assertThat(term).as(nodes.output()).isLessThanOrEqualTo(3);

            nodes.freeze(leader);
            Thread.sleep(2_000);
            nodes.thaw(leader);
            for (long end = System.nanoTime() + WATCHED.toNanos(); System.nanoTime() - end < 0; Thread.sleep(200)) {
                nodes.await("all are served after the pause", this::areAllServed);
            }

            assertThat(losses).as(nodes.output()).isEmpty();
            assertThat(nodes.awaitStatus(leader).term()).as(nodes.output()).isLessThanOrEqualTo(term + 2);
            programs.forEach(program -> program.shared.close());
        }
    }

    /** Returns the HTTP addresses. */
    private List<String> start(NodeProcesses nodes, ProcessorLimit limit) throws IOException {
        Files.writeString(nodes.conf(), Files.readString(nodes.conf()).replace("rehearsal = off", ""));
        nodes.runFrom(Shell.HOME, Map.of("JAVA_OPTS", "-Xmx512m -XX:ActiveProcessorCount=1"));
        List<String> endpoints = new ArrayList<>();
        for (String id : nodes.ids()) {
            endpoints.add(nodes.serveHttp(id));
            nodes.start(id);
            try {
                limit.limit(nodes.process(id), MILLICORES);
            } catch (IOException refused) {
                NamespaceHosts.skipUnlessEmpty("the right to make control groups", refused.toString());
            }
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

    private boolean areAllServed() {
        List<CompletableFuture<Boolean>> answers = programs.stream()
                .map(program -> CompletableFuture.supplyAsync(program::isServed, threads))
                .toList();
        return answers.stream().map(Waiting::join).reduce(true, Boolean::logicalAnd);
    }
}
