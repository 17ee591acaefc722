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
@Tag("platform")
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

    /** Sends a command to the node of another process. */
    static final class Calling {
        private Calling() {}

        public static void main(String[] args) throws Exception {
            Connection client = connect();
            FirstAnswer.await(client);
            byte[] reply = Waiting.join(client.submit(new byte[] {'e', 8})).reply();
            System.out.println(Version.current() + " replied " + reply[1]);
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
            programs.start("shop", command(classPath(version), Working.class, tls));
            programs.await("shop", version + " leased true, replied 7, " + Pattern.quote(STATE));

            SocketFactory sockets = tls
                    ? TlsClient.context(folder.resolve("keys"), folder.resolve("trust"))
                            .getSocketFactory()
                    : SocketFactory.getDefault();
            awaitRefusedFrame(programs, sockets);
        }
    }

    @Test
    void anOlderOneIsRefusedAtEveryStart() throws Exception {
        assertThat(refusedStarts(classPath("1.0.3"), "has Pekko 1.0.3. With this one, Balsa cannot check the data"))
                .containsExactly("node", "client", "extension", "own node", "own client");
    }

    @Test
    void theSlf4jOfAnOlderOneIsRefusedAtEveryStart() throws Exception {
        String newer = classPath("1.1.0");
        Path old = Path.of("target/pekko-versions/1.0.3/slf4j-api-1.7.36.jar").toAbsolutePath();

        assertThat(refusedStarts(old + File.pathSeparator + newer, "Balsa needs SLF4J 2"))
                .containsExactly("node", "client", "extension", "own node", "own client");
    }

    @Test
    void aNewerOneRunsWithAWarningAndChecksFrames() throws Exception {
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start("shop", command(classPath(newer()), Working.class, false));
            programs.await("shop", "2.0.0 leased true, replied 7, " + Pattern.quote(STATE));

            assertThat(programs.said("shop"))
                    .filteredOn(line -> line.endsWith("Pekko 1.7, and not with Pekko 2.0.0"))
                    .hasSize(1);
            awaitRefusedFrame(programs, SocketFactory.getDefault());
        }
    }

    /** A start calls none of these methods: a static one, one of a class, and one of an interface. */
    @Test
    void aNewerOneThatLacksMethodsIsRefusedAtEveryStart() throws Exception {
        AlteredPekko pekko = newer().without("io.TcpMessage", "abort")
                .without("remote.artery.Association", "swapState")
                .without("actor.typed.javadsl.ActorContext", "watchWith");
        String lacks = "has Pekko 2.0.0, which lacks or has changed org.apache.pekko.actor.typed.javadsl.ActorContext"
                + ".watchWith, org.apache.pekko.io.TcpMessage.abort, org.apache.pekko.remote.artery.Association"
                + ".swapState. Use one version";

        assertThat(refusedStarts(classPath(pekko), lacks))
                .containsExactly("node", "client", "extension", "own node", "own client");
    }

    @Test
    @Tag("soak")
    void aNewerOneThatHidesTheDataOfSocketsRunsOnlyAsItsRefusalSays() throws Exception {
        String classPath = classPath(newer().without("stream.impl.fusing.GraphInterpreterShell$AsyncInput", "evt"));
        String setting = "pekko.stream.materializer.mailbox.mailbox-type"
                + " = org.apache.pekko.dispatch.SingleConsumerOnlyUnboundedMailbox";
        String option = setting.replace(" ", "");

        assertThat(refusedStarts(classPath, "set " + setting + " (for Balsa's Pekko extension, under raft.extension)"))
                .containsExactly("node", "client", "extension");
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start(
                    "unchecked", command(classPath, Working.class, false, "-D" + option, "-Draft.extension." + option));
            programs.await("unchecked", "2.0.0 leased true, replied 7, " + Pattern.quote(STATE));
            assertThat(programs.said("unchecked")).anyMatch(line -> line.contains("port " + port + " is not checked"));
        }
    }

    @Test
    @Tag("soak")
    void aPekkoThatBeginsConnectionsWithOtherBytesReachesTheOldestOne() throws Exception {
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start("shop", command(classPath("1.1.0"), Working.class, false));
            programs.await("shop", "1.1.0 leased true, replied 7, " + Pattern.quote(STATE));
            programs.start("client", command(classPath(newer()), Calling.class, false));
            programs.await("client", "2.0.0 replied 8");
        }
    }

    private AlteredPekko newer() throws IOException {
        return AlteredPekko.in(folder.resolve("newer"));
    }

    private void awaitRefusedFrame(JavaPrograms programs, SocketFactory sockets) throws Exception {
        try (Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(ArteryFrames.greeting(2));
            socket.getOutputStream().write(ArteryFrames.frame(1 << 30));
            programs.await("shop", "WARN io.balsa.transport.PeerPort .*closed .*:" + socket.getLocalPort());
        }
    }

    /** Returns the ways to start that are refused with these words. */
    private List<String> refusedStarts(String classPath, String words) throws Exception {
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start("shop", command(classPath, Refused.class, false));
            programs.await("shop", "done");
            return programs.said("shop").stream()
                    .filter(line -> line.contains(words))
                    .map(line -> line.substring(0, line.indexOf(':')))
                    .toList();
        }
    }

    private List<String> command(String classPath, Class<?> main, boolean tls, String... more) throws IOException {
        Path config = Files.writeString(
                folder.resolve("shop.conf"), config(tls).root().render());
        Path log = Files.writeString(folder.resolve("logback.xml"), LOG);
        Stream<String> options = Stream.of("-Dconfig.file=" + config, "-Dlogback.configurationFile=" + log);
        return JavaPrograms.on(
                classPath, main, Stream.concat(options, Stream.of(more)).toList());
    }

    private Config config(boolean tls) throws IOException {
        CertificateAuthority authority = new CertificateAuthority("ours");
        Path keys = authority.issue(folder.resolve("keys"), "urn:balsa:node:n");
        Path trust = authority.trust(folder.resolve("trust"));
        Path password = CertificateAuthority.password(folder.resolve("password"));
        return ConfigFactory.parseString("""
                        raft {
                          cluster-id = shop, node-id = n, data-dir = data, warmup = off
                          state-machine = "io.balsa.it.fixture.CountingMachine"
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

    private static String classPath(AlteredPekko pekko) {
        return pekko.folder() + File.pathSeparator + System.getProperty("java.class.path");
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
