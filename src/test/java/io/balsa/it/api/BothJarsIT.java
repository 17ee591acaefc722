package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.TypedMap;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program has {@code balsa-client} and {@code balsa-core}, as two of its libraries may bring them. */
@Tag("slow-5")
final class BothJarsIT {
    private static final String VERSION = Shell.HOME.getFileName().toString().substring("balsa-".length());
    private static final Path CLIENT = Shell.HOME.resolveSibling("client/balsa-client-" + VERSION + ".jar");
    private static final Path CORE = Shell.HOME.resolve("lib/balsa-core-" + VERSION + ".jar");

    @TempDir
    private Path folder;

    /** Starts a node and both kinds of clients. */
    static final class Program {
        /** The two jars have different copies of Jackson's modules for these types. */
        record Visit(Instant at, Optional<String> by) {}

        private Program() {}

        public static void main(String[] args) {
            try (Raft raft = Raft.start(ConfigFactory.systemProperties(), new KeyValueMachine());
                    Connection http = Connection.open("http://127.0.0.1:" + System.getProperty("raft.http.port"));
                    Connection actor = Connection.open(System.getProperty("raft.peers.node-1"));
                    Coordination writer = Coordination.of(http);
                    Coordination reader = Coordination.of(actor)) {
                Object _ = raft.admin().promote("node-1").toCompletableFuture().join();
                TypedMap<Visit> visits = writer.map("visits").as(Visit.class);
                visits.put("last", new Visit(Instant.EPOCH, Optional.of("ann")));
                System.out.println(reader.map("visits").as(Visit.class).get("last"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void equalVersionsWorkInEitherOrder(boolean clientFirst) throws Exception {
        Shell.Result result = clientFirst ? run(CLIENT, CORE) : run(CORE, CLIENT);

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.text()).contains("Visit[at=1970-01-01T00:00:00Z, by=Optional[ann]]");
    }

    @Test
    void aClientOfAnotherVersionMayNotHideTheClassesOfTheCore() throws Exception {
        Shell.Result result = run(clientOf("99.0.0"), CORE);

        assertThat(result.code()).isOne();
        assertThat(result.err()).contains("IllegalStateException", "balsa-client 99.0.0", "balsa-core " + VERSION);
        assertThat(folder.resolve("data")).doesNotExist();
    }

    private Path clientOf(String version) throws IOException {
        Path other = Files.copy(CLIENT, folder.resolve("other.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(other)) {
            Path manifest = jar.getPath("META-INF/MANIFEST.MF");
            Files.writeString(manifest, Files.readString(manifest).replace(VERSION, version));
        }
        return other;
    }

    private Shell.Result run(Path first, Path second) throws Exception {
        Path tests = Path.of(Program.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<String> settings = List.of(
                "-Draft.cluster-id=jars",
                "-Draft.node-id=node-1",
                "-Draft.peers.node-1=127.0.0.1:" + Ports.free(),
                "-Draft.data-dir=" + folder.resolve("data"),
                "-Draft.warmup=off",
                "-Draft.http.embedded=on",
                "-Draft.http.port=" + Ports.free(),
                "-Draft.client.timeout=" + Waiting.LIMIT.toSeconds() + "s");
        try (Stream<Path> libraries = Files.list(Shell.HOME.resolve("lib"))) {
            String classPath = Stream.concat(
                            Stream.of(first, second, tests),
                            libraries.filter(jar -> jar.toString().endsWith(".jar") && !jar.equals(CORE)))
                    .map(Path::toString)
                    .collect(Collectors.joining(File.pathSeparator));
            return Shell.run(JavaPrograms.on(classPath, Program.class, settings).toArray(String[]::new));
        }
    }
}
