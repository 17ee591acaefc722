package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.kv.KeyValueMachine;
import io.balsa.tls.PemSamples;
import io.balsa.tls.keys.SharedSecret;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program is compiled and run with the six jars of {@code balsa-client} alone. */
final class ClientJarIT {
    /** What needs the copied modules of Jackson, the copied class of the core, or the log without SLF4J. */
    private static final String MORE = """
            record Visit(java.time.Instant at, java.util.Optional<String> by) {}
            var visits = shared.map("visits").as(Visit.class);
            visits.put("last", new Visit(java.time.Instant.EPOCH, java.util.Optional.of("ann")));
            System.out.println(visits.get("last").orElseThrow());
            System.out.println(cluster.admin().status().toCompletableFuture().join().leader());
            cluster.admin().promote("node-1").toCompletableFuture().join();
            Connection.class.getDeclaredMethods();
            io.balsa.client.KeptSession.open(cluster, Duration.ofDays(9)).toCompletableFuture().join().close();
            try {
                Connection.open("127.0.0.1:1");
            } catch (IllegalArgumentException refused) {
                System.out.println(refused.getMessage());
            }
            Connection.open(com.typesafe.config.ConfigFactory.parseMap(java.util.Map.of(
                    "raft.client.endpoints", "https://127.0.0.1:1", "raft.tls.secret-file", "SECRET"))).close();
            Connection.open(com.typesafe.config.ConfigFactory.parseMap(java.util.Map.of(
                    "raft.client.endpoints", "https://127.0.0.1:1", "raft.tls.trust-store", "SAMPLES/root.crt",
                    "raft.tls.certificate-file", "SAMPLES/ec.crt", "raft.tls.key-file", "SAMPLES/ec.key"))).close();
            """;

    @TempDir
    private Path folder;

    @Test
    void theProgramOfTheManualRunsWithSixJars() throws Exception {
        int port = Ports.free();
        SharedSecret.createIfMissing(folder.resolve("secret"));
        String program = firstProgram("src/site/markdown/client.md", port)
                .replace("System.out", MORE + "System.out")
                .replace("SAMPLES", PemSamples.path("root.crt").getParent().toString())
                .replace("SECRET", folder.resolve("secret").toString());
        Path source = Files.writeString(folder.resolve("Invoice.java"), program);

        try (Raft raft = start(port)) {
            FirstAnswer.await(raft);
            raft.admin().promote("node-1").toCompletableFuture().join();
            Shell.Result result = run(source);

            assertThat(result.text())
                    .as(result.err())
                    .contains("Visit[at=1970-01-01T00:00:00Z, by=Optional[ann]]", "Optional[node-1]")
                    .contains("depend on balsa-core", "locked with fence");
            assertThat(result.text()).contains("has shortened a session's time to live from PT216H");
        }
    }

    @Test
    void aTimeoutFromOutsideReachesEveryWayToOpenAClient() throws Exception {
        Path source = Files.writeString(folder.resolve("Timeouts.java"), """
                import io.balsa.client.Connection;
                public class Timeouts {
                    public static void main(String[] args) {
                        var config = com.typesafe.config.ConfigFactory.parseString(args[1]);
                        try (var one = Connection.open(args[0]); var other = Connection.open(config)) {
                            System.out.print(one.timeout() + " " + other.timeout());
                        }
                    }
                }
                """);
        String address = "127.0.0.1:" + Ports.free();

        assertTimeouts(
                source, sixJars(), "http://" + address, "raft.client.endpoints = \"http://%s\"".formatted(address));
        assertTimeouts(
                source, Shell.HOME + "/lib/*", address, "raft { cluster-id = c, peers.n = \"%s\" }".formatted(address));
    }

    private static void assertTimeouts(Path source, String jars, String address, String config) throws Exception {
        String java = ProcessHandle.current().info().command().orElseThrow();
        Shell.Result result = Shell.run(
                Map.of("RAFT_CLIENT_TIMEOUT", "17s", "RAFT_CLIENT_MAX_IN_FLIGHT", "", "RAFT_TLS_ENABLED", "on"),
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jars,
                source.toString(),
                address,
                config);
        assertThat(result.text()).as(result.err()).contains("PT17S PT17S");
    }

    private static String firstProgram(String page, int port) throws IOException {
        return Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of(page)))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1)
                .replace("8051", Integer.toString(port));
    }

    private static Shell.Result run(Path source) throws Exception {
        String java = ProcessHandle.current().info().command().orElseThrow();
        String withBackend = sixJars() + File.pathSeparator + String.join(File.pathSeparator, jars("logback-.*"));
        return Shell.run(java, "-XX:TieredStopAtLevel=1", "-cp", withBackend, source.toString());
    }

    private Raft start(int port) {
        return Raft.start(
                ConfigFactory.parseMap(Map.of(
                        "raft.cluster-id", "jar",
                        "raft.node-id", "node-1",
                        "raft.peers.node-1", "127.0.0.1:" + Ports.free(),
                        "raft.data-dir", folder.resolve("data").toString(),
                        "raft.warmup", "off",
                        "raft.http.embedded", "on",
                        "raft.http.port", port)),
                new KeyValueMachine());
    }

    private static String sixJars() throws IOException {
        String version = Shell.HOME.getFileName().toString().substring("balsa-".length());
        Path client = Shell.HOME.resolveSibling("client").resolve("balsa-client-" + version + ".jar");
        List<String> libraries = jars("(config|slf4j-api|jackson-(core|annotations|databind))-[0-9].*");
        assertThat(libraries).hasSize(5);
        return client + File.pathSeparator + String.join(File.pathSeparator, libraries);
    }

    private static List<String> jars(String names) throws IOException {
        try (Stream<Path> all = Files.list(Shell.HOME.resolve("lib"))) {
            return all.filter(jar -> jar.getFileName().toString().matches(names))
                    .map(Path::toString)
                    .toList();
        }
    }
}
