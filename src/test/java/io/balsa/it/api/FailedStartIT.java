package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.machine.StateMachine;
import io.balsa.protocol.Target;
import io.balsa.sim.cost.NoState;
import io.balsa.storage.FolderRefusedException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.remote.RemoteTransportException;
import org.apache.pekko.serialization.JSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed start leaves no thread or port behind that would keep the process from ending or from starting again. */
@Tag("light")
final class FailedStartIT {
    private static final Target TARGET = new Target("lonely", "main");

    @TempDir
    private Path folder;

    private final int port = Ports.free(1).get(0);

    /** Fails like Pekko's serializers when Jackson is too old. */
    public static final class Outdated extends JSerializer {
        public Outdated(ExtendedActorSystem system) {
            throw new NoSuchMethodError("'void " + system.name() + ".method()'");
        }

        @Override
        public int identifier() {
            return 4711;
        }

        @Override
        public boolean includeManifest() {
            return false;
        }

        @Override
        public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
            return bytes;
        }

        @Override
        public byte[] toBinary(Object message) {
            return new byte[0];
        }
    }

    /** An extension that fails when Pekko creates it, which is after the port is open. */
    public static final class Broken implements ExtensionIdProvider, ExtensionId<Extension> {
        @Override
        public ExtensionId<? extends Extension> lookup() {
            return this;
        }

        @Override
        public Extension createExtension(ExtendedActorSystem system) {
            throw new NoClassDefFoundError("of " + system.name());
        }
    }

    /** A state machine that cannot read its own snapshot. */
    private static final class Forgetful extends NoState {
        private final Runnable failure;

        Forgetful(Runnable failure) {
            this.failure = failure;
        }

        @Override
        public void restore(InputStream in) {
            failure.run();
        }
    }

    @Test
    void aLibraryThatDoesNotFitIsNamed() throws Exception {
        assertThatThrownBy(() -> start(Map.of("pekko.actor.serializers.outdated", Outdated.class.getName())))
                .hasRootCauseInstanceOf(NoSuchMethodError.class)
                .hasMessageContaining("Jackson");
        assertNothingIsLeft();
    }

    @Test
    void aFailureAfterThePortIsOpenClosesIt() throws Exception {
        assertThatThrownBy(() -> start(Map.of("pekko.extensions", List.of(Broken.class.getName()))))
                .hasRootCauseInstanceOf(NoClassDefFoundError.class);
        assertNothingIsLeft();
    }

    /** These fail the actor system, the guardian, and the raft actor. */
    @ParameterizedTest
    @ValueSource(strings = {"pekko.actor.default-dispatcher", "raft.node-dispatcher", "raft.journal-dispatcher"})
    void aSettingThatPekkoRefusesIsNamed(String dispatcher) throws Exception {
        assertThatThrownBy(() -> start(Map.of(dispatcher + ".type", "no.such.Type")))
                .hasStackTraceContaining("no.such.Type");
        assertNothingIsLeft();
    }

    @Test
    void aPortThatIsTaken() throws Exception {
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(other.isBound()).isTrue();
            assertThatThrownBy(() -> start(Map.of())).isInstanceOf(RemoteTransportException.class);
        }
        assertNothingIsLeft();
    }

    @Test
    void aFolderOfAnotherCluster() throws Exception {
        start(Map.of()).close();
        assertThatThrownBy(() -> start(Map.of("raft.cluster-id", "another")))
                .hasRootCauseInstanceOf(FolderRefusedException.class);
        assertNothingIsLeft();
    }

    @Test
    void aFolderThatIsAFile() throws Exception {
        Path file = Files.createFile(folder.resolve("file"));
        assertThatThrownBy(() -> start(Map.of("raft.data-dir", file.toString())));
        assertNothingIsLeft();
    }

    /**
     * The failure may come before or after the start returns, because the state machine reads its snapshot on another
     * thread.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMachineThatThrows(boolean error) throws Exception {
        writeSnapshot();
        AtomicInteger calls = new AtomicInteger();
        Forgetful machine = new Forgetful(() -> {
            calls.incrementAndGet();
            if (error) {
                throw new NoClassDefFoundError("com/shop/Order");
            }
            throw new IllegalStateException("forgotten");
        });

        CompletableFuture.supplyAsync(() -> start(Map.of(), machine))
                .handle((started, failure) -> failure)
                .get(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS);

        Waiting.await("the machine was asked", () -> calls.get() > 0);
        assertNothingIsLeft();
    }

    private void writeSnapshot() throws Exception {
        String address = "pekko://lonely" + port + "@127.0.0.1:" + port + "/user/raft";
        try (Raft raft = start(Map.of());
                Connection connection = Connection.open(List.of(address), TARGET, config(Map.of()))) {
            Waiting.served(() -> raft.submit(new byte[] {1}));
            FirstAnswer.await(connection);
            connection
                    .admin()
                    .nodes()
                    .snapshot(address)
                    .toCompletableFuture()
                    .get(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private Raft start(Map<String, Object> more) {
        return start(more, new CountingMachine());
    }

    private Raft start(Map<String, Object> more, StateMachine machine) {
        return Raft.start(config(more), machine);
    }

    private Config config(Map<String, Object> more) {
        return Timeouts.with(ConfigFactory.parseMap(more))
                .withFallback(ConfigFactory.parseMap(Map.of(
                        "raft.cluster-id",
                        "lonely",
                        "raft.node-id",
                        "node-1",
                        "raft.warmup",
                        "off",
                        "raft.data-dir",
                        folder.toString(),
                        "raft.peers.node-1",
                        "pekko://lonely" + port + "@127.0.0.1:" + port + "/user/raft")));
    }

    private void assertNothingIsLeft() throws Exception {
        Waiting.await(
                "an end of all threads that keep the process", () -> threads().isEmpty());
        try (Raft raft = start(Map.of())) {
            Waiting.served(() -> raft.submit(new byte[] {1}));
        }
    }

    private List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.isDaemon())
                .map(Thread::getName)
                .filter(name -> name.contains("lonely" + port) || name.contains("close-raft"))
                .toList();
    }
}
