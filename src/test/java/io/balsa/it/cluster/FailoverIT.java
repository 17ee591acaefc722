package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.it.fixture.CounterClient;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Holds two promises about time, with the shipped flags and defaults, for actor clients and clients on HTTP: a client
 * with the default timeout is served through a failover, and a lock with the default time to live survives {@code kill
 * -9} of the leader and its restart.
 */
@Timing
@Tag("slow-5")
final class FailoverIT {
    /** Each picks a node at random. With several, some are likely to lose theirs, and some only the leader. */
    private static final int HTTP_CLIENTS = 4;

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final List<Program> programs = new ArrayList<>();

    @TempDir
    private Path folder;

    /** Holds a lock and counts, over one connection. */
    private record Program(String name, Coordination shared, Held lock, CounterClient counter) {
        static Program start(String name, Connection connection) {
            Waiting.served(() -> new KeyValueClient(connection).startPut("warm", name));
            Coordination shared = Coordination.of(connection);
            Held lock = shared.lock(name).acquire(Waiting.LIMIT);
            return new Program(name, shared, lock, CounterClient.start(connection, name, PAUSE));
        }
    }

    @AfterEach
    void close() {
        programs.forEach(program -> program.counter().close());
        programs.forEach(program -> program.shared().close());
    }

    @Test
    void noRequestFailsAndNoLockIsLostWhenTheLeaderIsKilledAndRestarted() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(folder)) {
            start(nodes);

            String killed = nodes.awaitLeader();
            nodes.kill(killed);
            awaitAllServed();
            nodes.start(killed);
            nodes.awaitCaughtUp(killed, nodes.awaitLeader());
            // A session that is not renewed after the restart shows that only at the end of its time to live.
            TimeUnit.MILLISECONDS.sleep(Coordination.TIME_TO_LIVE.toMillis());
            awaitAllServed();

            verify(nodes);
        }
    }

    private void start(NodeProcesses nodes) throws Exception {
        nodes.asShipped();
        List<String> http = new ArrayList<>();
        for (String id : nodes.ids()) {
            http.add(nodes.serveHttp(id));
        }
        nodes.startAll();
        nodes.awaitLeader();
        nodes.awaitNewestFormats();
        programs.add(Program.start("actor", nodes.connect()));
        for (int number = 1; number <= HTTP_CLIENTS; number++) {
            Connection connection = Connection.open(http, NodeProcesses.TARGET, ConfigFactory.load());
            programs.add(Program.start("http-" + number, connection));
        }
        awaitAllServed();
    }

    private void awaitAllServed() throws Exception {
        for (Program program : programs) {
            program.counter().awaitMore(1);
        }
    }

    private void verify(NodeProcesses nodes) throws Exception {
        String output = nodes.output();
        try (Connection connection = nodes.connect();
                Coordination rival = Coordination.of(connection)) {
            Waiting.served(() -> new KeyValueClient(connection).startPut("warm", "rival"));
            for (Program program : programs) {
                String name = program.name();
                assertThat(program.lock().isHeld())
                        .as("%s holds%s", name, output)
                        .isTrue();
                assertThat(rival.lock(name).tryAcquire()).as(name).isEmpty();
                program.counter().endAndVerify();
                assertThat(program.counter().failures())
                        .as("%s%s", name, output)
                        .isEmpty();
                program.shared().close();
            }
        }
    }
}
