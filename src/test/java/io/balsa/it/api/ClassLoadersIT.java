package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.machine.StateMachine;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaSetup;
import io.balsa.protocol.Target;
import io.balsa.sim.cost.NoState;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and clients start on threads whose context class loader does not know Balsa, as in Play or Spring Boot. */
@Tag("light")
final class ClassLoadersIT {
    private static final byte[] COMMAND = {1};
    private static final ClassLoader FOREIGN = ClassLoader.getPlatformClassLoader();

    private final ClassLoader before = Thread.currentThread().getContextClassLoader();
    private final CompletableFuture<ClassLoader> ofMachine = new CompletableFuture<>();
    private final StateMachine machine = new NoState() {
        @Override
        public byte[] apply(long index, byte[] command) {
            ofMachine.complete(Thread.currentThread().getContextClassLoader());
            return command;
        }
    };

    @TempDir
    private Path folder;

    @AfterEach
    void restore() {
        Thread.currentThread().setContextClassLoader(before);
    }

    @Test
    void aNodeWithHttpAndAClientUseTheLoaderOfBalsa() {
        String settings = "raft.http { embedded = on, port = " + Ports.free() + " }";
        try (PekkoApplications applications = new PekkoApplications(folder, 1, settings)) {
            Config node = applications.config(0).withOnlyPath("raft");
            List<String> nodes = List.of(node.getString("raft.peers.node-0"));
            Thread.currentThread().setContextClassLoader(FOREIGN);

            try (Raft raft = Raft.start(node, machine);
                    Connection client = Connection.open(nodes, new Target("shop", "main"), ConfigFactory.load(node))) {
                long index = Waiting.served(() -> client.submit(COMMAND)).index();

                assertThat(Waiting.join(raft.submit(COMMAND)).index()).isGreaterThan(index);
                assertThat(Waiting.join(ofMachine)).isSameAs(Raft.class.getClassLoader());
            }
        }
    }

    /** The application has a library with defaults for Pekko that the loader of Balsa does not find. */
    @Test
    void theExtensionUsesTheLoaderOfItsActorSystem() throws IOException {
        Files.writeString(folder.resolve("reference.conf"), "pekko.of-another-library = on");
        try (URLClassLoader application =
                        new URLClassLoader(new URL[] {folder.toUri().toURL()}, before);
                PekkoApplications applications = new PekkoApplications(folder.resolve("data"), 1, "")) {
            ActorSystem<Void> system = applications.create(ActorSystemSetup.create(
                    BootstrapSetup.create(applications.config(0)).withClassloader(application),
                    BalsaSetup.create(() -> machine)));
            Thread.currentThread().setContextClassLoader(FOREIGN);

            Waiting.served(() -> Balsa.get(system).raft().submit(COMMAND));

            assertThat(Waiting.join(ofMachine)).isSameAs(application);
            assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(FOREIGN);
        }
    }
}
