package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.config.NodeConfig;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.NamespaceHosts;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.pekko.Balsa;
import io.balsa.role.Environment;
import io.balsa.role.RaftNode;
import io.balsa.tls.keys.SharedSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each kind of node, at an address beyond loopback in a network namespace that has no way out. Spring has another class
 * path, so its node is in {@code ClosedApplicationIT}.
 */
final class ClosedByDefaultIT {
    private static final String HOST = "db";
    private static final String SHARDS =
            "raft.shards.parts { count = 1, state-machine = io.balsa.kv.KeyValueMachine }\n";

    @TempDir
    private Path folder;

    @AutoClose
    private JavaPrograms programs;

    @AutoClose
    private NamespaceHosts hosts;

    /** The ways to start a node. {@link #main} runs all but those of {@code bin/node.sh}. */
    enum Kind {
        NODE_SH,
        RAFT_START,
        EXTENSION,
        IN_OWN_SYSTEM,
        /** {@code bin/node.sh} with the opt-out. It shows that the attempts of the stranger can succeed. */
        OPEN;

        static final List<Kind> CLOSED = List.of(NODE_SH, RAFT_START, EXTENSION, IN_OWN_SYSTEM);

        int port() {
            return 7051 + List.of(values()).indexOf(this);
        }

        boolean hasShard() {
            return this != IN_OWN_SYSTEM;
        }

        public static void main(String[] arguments) {
            Config config = ConfigFactory.load();
            switch (valueOf(arguments[0])) {
                case RAFT_START -> Raft.start(config, new KeyValueMachine());
                case EXTENSION -> Balsa.get(ActorSystem.create(Behaviors.empty(), "shop"));
                default -> {
                    NodeConfig node = NodeConfig.of(config);
                    ActorSystem.create(guardian(node), node.systemName(), node.actorSystemConfig());
                }
            }
        }

        private static Behavior<Void> guardian(NodeConfig node) {
            return Behaviors.setup(context -> {
                context.watch(context.spawn(
                        RaftNode.create(Environment.production(node.settings(), new KeyValueMachine())),
                        RaftNode.NAME,
                        DispatcherSelector.fromConfig(RaftNode.DISPATCHER)));
                return Behaviors.empty();
            });
        }
    }

    @BeforeEach
    void makeHost() throws Exception {
        hosts = NamespaceHosts.start(HOST);
        programs = new JavaPrograms(folder);
    }

    @Test
    void withoutProtectionNoKindStarts() throws Exception {
        for (Kind kind : Kind.CLOSED) {
            start(kind, "");
        }
        Shell.Result check = Shell.run(nodeSh(Kind.NODE_SH, "--check").toArray(String[]::new));

        assertThat(check.code()).isEqualTo(6);
        assertThat(check.err()).contains("without mutual TLS", "bin/certs.sh secret FILE", "raft.tls.secret-file");
        String reason =
                check.err().substring(check.err().indexOf("the nodes' port")).strip();
        for (Kind kind : Kind.CLOSED) {
            Waiting.await(
                    kind + " refuses",
                    () -> programs.said(kind.name()).toString().contains(reason));
            Waiting.await(kind + " has no port", () -> portsOf(kind).isEmpty());
        }
        assertThat(folder.resolve("data")).doesNotExist();
    }

    /** The host's name leads to 127.0.1.1, as on Debian, and a peer is elsewhere. */
    @Test
    void aNodeThatWouldListenAtAllAddressesIsRefusedToo() throws Exception {
        write(Kind.NODE_SH, "raft.peers { n = \"" + HOST + ":7051\", other = \"10.0.0.2:7051\" }");

        Shell.Result check = Shell.run(nodeSh(Kind.NODE_SH, "--check").toArray(String[]::new));

        assertThat(check.code()).isEqualTo(6);
        assertThat(check.err()).contains("listens at 0.0.0.0 without mutual TLS");
    }

    @Test
    void withTheSecretNoPortServesAStranger() throws Exception {
        SharedSecret.createIfMissing(folder.resolve("secret"));
        Files.writeString(folder.resolve("authority.pem"), SharedSecret.authoritiesInPem(folder.resolve("secret")));
        start(Kind.OPEN, "raft.anybody-on-the-network-may-do-anything = on");
        for (Kind kind : Kind.CLOSED) {
            start(kind, "raft.tls.secret-file = secret");
        }
        List<String> ports = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            programs.await(kind.name(), ".*→ Leader.*");
            int asked = kind == Kind.NODE_SH || kind == Kind.OPEN ? 2 : 1;
            Waiting.await(kind + " listens", () -> portsOf(kind).size() >= asked);
            assertThat(portsOf(kind)).as("the ports of " + kind).hasSize(asked);
            portsOf(kind).forEach(port -> ports.add(kind + "@" + port));
        }

        List<String> visit = JavaPrograms.command(PortVisitor.class, List.of(), ports.toArray(String[]::new));
        programs.start("visitor", hosts.on(HOST, visit.toArray(String[]::new)));

        try {
            Waiting.await("the visitor ends", () -> !programs.isAlive("visitor"));
        } catch (AssertionError late) {
            programs.printAll();
            throw late;
        }
        assertThat(programs.said("visitor")).contains(PortVisitor.DONE);
        assertThatTheOpenNodeIsReported();
    }

    private void assertThatTheOpenNodeIsReported() throws Exception {
        String[] diagnose = {Shell.HOME + "/bin/client.sh", "--endpoints", "http://127.0.0.1:8055", "diagnose"};

        assertThat(programs.said("OPEN")).anyMatch(line -> line.matches(".*WARN.*may-do-anything is on.*"));
        assertThat(Shell.run(Timeouts.variables(), hosts.on(HOST, diagnose).toArray(String[]::new))
                        .err())
                .contains("has answered without credentials");
    }

    private void start(Kind kind, String protection) throws IOException {
        Path file = write(kind, protection);
        List<String> java = JavaPrograms.command(Kind.class, List.of("-Dconfig.file=" + file, log()), kind.name());
        boolean script = kind == Kind.NODE_SH || kind == Kind.OPEN;
        programs.start(kind.name(), script ? nodeSh(kind) : hosts.on(HOST, java.toArray(String[]::new)));
    }

    private static String log() {
        return "-Dlogback.configurationFile=" + Path.of("conf", "logback.xml").toAbsolutePath();
    }

    private Path write(Kind kind, String more) throws IOException {
        String least = String.format(
                Locale.ROOT,
                "raft { cluster-id = shop, node-id = n, data-dir = data/%s, peers.n = \"%s:%d\" }%n",
                kind,
                hosts.address(HOST),
                kind.port());
        return Files.writeString(
                folder.resolve(kind + ".conf"), least + "raft.warmup = off\n" + (kind.hasShard() ? SHARDS : "") + more);
    }

    private List<String> nodeSh(Kind kind, String... options) {
        List<String> line = hosts.on(HOST, "env", "JAVA_OPTS=" + NodeProcesses.JAVA_OPTS);
        line.addAll(List.of(Shell.HOME + "/bin/node.sh", folder + "/" + kind + ".conf"));
        line.addAll(List.of(options));
        return line;
    }

    /** Returns the TCP and UDP ports at which the process of a node listens, as {@code HOST:PORT}. */
    private List<String> portsOf(Kind kind) throws Exception {
        Shell.Result sockets = Shell.run(hosts.on(HOST, "ss", "-Hlntup").toArray(String[]::new));
        assertThat(sockets.code()).as(sockets.err()).isZero();
        return sockets.text()
                .lines()
                .filter(line -> line.contains("pid=" + programs.pid(kind.name()) + ","))
                .map(line -> line.split(" +", -1)[4].replaceFirst("\\[::ffff:(.*)]", "$1"))
                .toList();
    }
}
