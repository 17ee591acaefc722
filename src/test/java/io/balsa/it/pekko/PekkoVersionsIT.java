package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.config.ActorSystemCheck;
import io.balsa.config.NodeConfig;
import io.balsa.config.system.IncompatibleLibrariesException;
import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.TlsClient;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.protocol.Target;
import io.balsa.tls.CertificateAuthority;
import io.balsa.transport.ArteryFrames;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.apache.pekko.Version;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Applications with other versions of Pekko, each with the libraries that its Pekko asks for. Skipped until {@code
 * src/test/pekko-versions/fetch.sh} has run; with {@code -Dbalsa.pekko-versions=required} it fails instead.
 */
@Tag("long")
final class PekkoVersionsIT {
    private static final String OF_PEKKO = "(pekko|jackson|scala|ssl-config|config|agrona|slf4j-api)-.*";
    private static final String LOG = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%level %logger %msg%n</pattern></encoder>
              </appender>
              <root level="WARN"><appender-ref ref="out"/></root>
            </configuration>
            """;

    private static final String STATE = "{\"accounts\":{\"balances\":{\"ann\":599,\"bob\":401}},\"frozen\":[\"bob\"]}";

    private final int port = Ports.free();

    @TempDir
    private Path folder;

    /** Starts a node by the extension, takes a lease, and sends a command through the node's port. */
    static final class Working {
        private Working() {}

        public static void main(String[] args) throws Exception {
            ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
            Waiting.await(
                    "leases work",
                    () -> Waiting.join(Balsa.get(system).tryLease().handle((done, failure) -> failure == null)));
            Connection client = connect();
            FirstAnswer.await(client);
            Lease lease = LeaseProvider.get(system).getLease("lease", "raft.lease", "owner");
            boolean leased = Waiting.join(lease.acquire()) && lease.checkLease() && Waiting.join(lease.release());
            byte[] command = {'e', 7};
            byte[] reply = Waiting.join(client.submit(command)).reply();
            System.out.println(Version.current() + " leased " + leased + ", replied " + reply[1] + ", " + typed());
        }

        /** Nodes with different versions of Jackson compare these bytes. */
        private static String typed() {
            BankV2 bank = new BankV2();
            bank.apply(1, bank.encode(new Bank.Transfer("ann", "bob", 1)));
            bank.upgrade(2);
            bank.apply(2, bank.encode(new BankV2.Freeze("bob")));
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            bank.freeze().accept(snapshot);
            return snapshot.toString(StandardCharsets.UTF_8);
        }
    }

    /** Tries every way to start, and prints how it has ended. */
    static final class Refused {
        private Refused() {}

        public static void main(String[] args) {
            ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
            Config config = system.settings().config();
            attempt("node", () -> Raft.start(config, new CountingMachine()));
            attempt("client", PekkoVersionsIT::connect);
            attempt("extension", () -> Balsa.get(system));
            attempt("own node", () -> NodeConfig.of(config));
            attempt("own client", () -> ActorSystemCheck.requireClient(config));
            System.out.println("done");
        }

        private static void attempt(String name, Runnable start) {
            try {
                start.run();
            } catch (IncompatibleLibrariesException refusal) {
                System.out.println(name + ": " + refusal.getMessage());
            }
        }
    }

    private static Connection connect() {
        Config config = ConfigFactory.load();
        return Connection.open(List.of(config.getString("raft.peers.n")), new Target("shop", "main"), config);
    }

    @ParameterizedTest
    @Tag("soak")
    @CsvSource({"1.1.0, false", "1.7.1, true"})
    void theyDoSoOverTheOtherTransport(String version, boolean tls) throws Exception {
        theEndsOfTheRangeWorkAndCheckFrames(version, tls);
    }

    @ParameterizedTest
    @CsvSource({"1.1.0, true", "1.7.1, false"})
    void theEndsOfTheRangeWorkAndCheckFrames(String version, boolean tls) throws Exception {
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start("shop", command(version, Working.class, tls));
            programs.await("shop", version + " leased true, replied 7, " + Pattern.quote(STATE));

            SocketFactory sockets = tls
                    ? TlsClient.context(folder.resolve("keys"), folder.resolve("trust"))
                            .getSocketFactory()
                    : SocketFactory.getDefault();
            try (Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(ArteryFrames.greeting(2));
                socket.getOutputStream().write(ArteryFrames.frame(1 << 30));
                programs.await("shop", "WARN io.balsa.transport.PeerPort .*closed .*:" + socket.getLocalPort());
            }
        }
    }

    @Test
    void anOlderOneIsRefusedAtEveryStart() throws Exception {
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start("shop", command("1.0.3", Refused.class, false));
            programs.await("shop", "done");

            assertThat(programs.said("shop"))
                    .filteredOn(line -> line.contains("has Pekko 1.0.3. With this one, Balsa cannot check the data"))
                    .map(line -> line.substring(0, line.indexOf(':')))
                    .containsExactly("node", "client", "extension", "own node", "own client");
        }
    }

    private List<String> command(String version, Class<?> main, boolean tls) throws IOException {
        Path config = Files.writeString(
                folder.resolve("shop.conf"), config(tls).root().render());
        Path log = Files.writeString(folder.resolve("logback.xml"), LOG);
        return JavaPrograms.on(
                classPath(version), main, List.of("-Dconfig.file=" + config, "-Dlogback.configurationFile=" + log));
    }

    private Config config(boolean tls) throws IOException {
        CertificateAuthority authority = new CertificateAuthority("ours");
        Path keys = authority.issue(folder.resolve("keys"), "urn:balsa:node:n");
        Path trust = authority.trust(folder.resolve("trust"));
        Path password = CertificateAuthority.password(folder.resolve("password"));
        return ConfigFactory.parseString("""
                        raft {
                          cluster-id = shop, node-id = n, data-dir = data, rehearsal = off
                          extension.state-machine = "io.balsa.it.fixture.CountingMachine"
                        }
                        """)
                .withFallback(ConfigFactory.parseMap(Map.of(
                        "raft.peers.n",
                        "pekko://raft@127.0.0.1:" + port + "/user/raft",
                        "raft.tls.enabled",
                        tls,
                        "raft.tls.key-store",
                        keys.toString(),
                        "raft.tls.trust-store",
                        trust.toString(),
                        "raft.tls.password-file",
                        password.toString())));
    }

    /** Returns the class path of the tests, with another Pekko and its libraries. */
    private static String classPath(String version) {
        Path libraries = Path.of("target", "pekko-versions", version).toAbsolutePath();
        if (!System.getProperty("balsa.pekko-versions", "").equals("required")) {
            assumeThat(libraries).isDirectory();
        }
        assertThat(libraries).isDirectory();
        Stream<String> rest = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !new File(entry).getName().matches(OF_PEKKO));
        return Stream.concat(Stream.of(libraries + File.separator + "*"), rest)
                .collect(Collectors.joining(File.pathSeparator));
    }
}
