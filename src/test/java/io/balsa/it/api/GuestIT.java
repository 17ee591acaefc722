package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.GuestProgram;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.machine.StateMachine;
import io.balsa.protocol.Target;
import io.balsa.threads.Waits;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node and a client in the process of another program: its hooks, its threads and its mistakes. */
@Tag("light")
final class GuestIT {
    @TempDir
    private Path folder;

    private final int httpPort = Ports.free();

    /** Fails at the command 1, and waits at the command 2 until the test lets it go on. */
    private static final class Machine implements StateMachine {
        private final CompletableFuture<Void> mayGoOn = new CompletableFuture<>();

        @Override
        public byte[] apply(long index, byte[] command) {
            if (command[0] == 1) {
                throw new ArithmeticException("a mistake of the program");
            }
            if (command[0] == 2) {
                Waiting.join(mayGoOn);
            }
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void aShutdownHookFinishesItsJobAndReleasesItsLocks() throws Exception {
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start("hook", GuestProgram.class, config());
            programs.await("hook", "runs");

            programs.stop("hook");

            assertThat(programs.said("hook")).contains("tasks: []", "free: [node, client, http]");
        }
    }

    @Test
    void aShutdownHookThatWaitsForTheNodeEndsAfterHalfAMinute() throws Exception {
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start("waits", GuestProgram.class, config());
            programs.await("waits", "runs");
            long begin = System.nanoTime();

            programs.stop("waits");

            assertThat(programs.said("waits")).contains("closed: true");
            assertThat(Duration.ofNanos(System.nanoTime() - begin))
                    .as("the time that other hooks have for their work")
                    .isGreaterThanOrEqualTo(Duration.ofSeconds(30));
        }
    }

    @Test
    void noThreadIsLeftAfterClose() throws Exception {
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start("threads", GuestProgram.class, config());

            Waiting.await(
                    "it has closed everything",
                    () -> programs.said("threads").stream()
                            .anyMatch(line -> line.startsWith("left") || line.startsWith("Exception")));

            assertThat(programs.said("threads")).contains("left: []");
        }
    }

    @EachClientKind
    void aCallbackThatBlocksCostsNoLockAndIsNamedInTheLog(ClientKind kind) throws Exception {
        Machine machine = new Machine();
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (LogLines log = new LogLines(Connection.class);
                Raft raft = Raft.start(config(), machine);
                Connection client = client(kind, raft);
                Coordination shared = Coordination.of(client, Duration.ofSeconds(6))) {
            FirstAnswer.await(client);
            Held held = shared.lock("a").acquire(Waiting.LIMIT);
            client.submit(new byte[] {2}).thenRun(() -> Waiting.join(unblocked));
            machine.mayGoOn.complete(null);

            Waiting.join(client.submit(new byte[] {0}));
            Waits.uninterruptibly(new CompletableFuture<>(), Duration.ofSeconds(6));

            assertThat(held.isHeld()).as("after its time to live").isTrue();
            log.await("a callback has kept the answers of the client waiting");
            unblocked.complete(null);
        }
    }

    @Test
    void afterAMistakeOfTheStateMachineRequestsNameIt() {
        try (Raft raft = Raft.start(config(), new Machine())) {
            FirstAnswer.await(raft);
            CompletionStage<Boolean> stopped = raft.whenStopped();

            assertThat(raft.submit(new byte[] {1}))
                    .failsWithin(Waiting.LIMIT)
                    .withThrowableThat()
                    .withMessageContaining("a mistake of the program");

            assertThat(Waiting.join(stopped)).isFalse();
            assertThat(raft.submit(new byte[] {0}))
                    .failsWithin(Waiting.LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(UnavailableException.class)
                    .withMessageContaining("a mistake of the program")
                    .withMessageContaining("end this process");
        }
    }

    private Connection client(ClientKind kind, Raft raft) {
        return kind == ClientKind.ACTOR
                ? raft.connection().share()
                : Connection.open(List.of("http://127.0.0.1:" + httpPort), new Target("it", "main"), config());
    }

    private Config config() {
        return Timeouts.with(ConfigFactory.parseMap(Map.of(
                        "cluster-id", "it",
                        "node-id", "n",
                        "warmup", "off",
                        "http.embedded", "on",
                        "http.port", httpPort,
                        "data-dir", folder.toString(),
                        "peers.n", "pekko://raft@127.0.0.1:" + Ports.free() + "/user/raft"))
                .atKey("raft"));
    }
}
