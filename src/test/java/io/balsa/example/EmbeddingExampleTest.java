package io.balsa.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.Raft;
import io.balsa.client.Admin;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClusterStatus;
import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.client.LogSubscription;
import io.balsa.client.RefusedException;
import io.balsa.config.BadConfigException;
import io.balsa.it.fixture.Ports;
import io.balsa.machine.NamedMachines;
import io.balsa.model.LogEntry;
import io.balsa.site.FirstExample;
import io.balsa.site.ShownOutput;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The programs of the page about embedding. They do the same on a node, a connection and a named machine. */
@Timeout(120)
@Tag("long")
final class EmbeddingExampleTest {
    @RegisterExtension
    static final TestClusterExtension NODE = TestClusterExtension.of(TestCluster.of(EmbeddingExampleTest::machines)
            .nodes(1)
            .setting("raft.client.timeout", "1 m")
            .setting("raft.election-timeout.min", "2 s")
            .setting("raft.election-timeout.max", "3 s"));

    private static Config config;
    private static Raft raft;
    private static Connection connection;

    @BeforeAll
    static void start(TestCluster cluster) {
        config = cluster.config();
        raft = cluster.leader().raft();
        connection = cluster.client();
    }

    private static NamedMachines machines() {
        return NamedMachines.of(new Counter()).with("visits", new Counter());
    }

    static Stream<Named<BalsaClient>> clients() {
        return Stream.of(
                Named.of("a node", raft),
                Named.of("a connection", connection),
                Named.of("a named machine of a node", raft.machine("visits")),
                Named.of("a named machine of a connection", connection.machine("visits")));
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("clients")
    void everyKindOfReadSeesACommand(BalsaClient cluster) {
        byte[] command = new byte[0];
        byte[] query = new byte[0];
        // begin submit
        CompletionStage<Applied> applied = cluster.submit(command);
        CompletionStage<byte[]> answer =
                applied.thenCompose(done -> cluster.read(query)).thenApply(Applied::reply);
        // end submit

        Applied done = join(applied);
        assertThat(join(answer)).isEqualTo(done.reply());
        assertThat(Stream.of(
                        cluster.read(query, Consistency.LEASE),
                        cluster.read(query, Duration.ofMinutes(1)),
                        cluster.await(query, Duration.ofMinutes(1))))
                .allSatisfy(read -> assertThat(join(read).index()).isGreaterThanOrEqualTo(done.index()))
                .allSatisfy(read -> assertThat(join(read).reply()).isEqualTo(done.reply()));
    }

    @Test
    void theFirstProgramPrintsWhatThePageShows(@TempDir Path folder) throws Exception {
        String printed = FirstExample.run(
                "embedding.md",
                folder,
                source -> source.replace("7051", Integer.toString(Ports.free()))
                        .replace("data/visits", folder.resolve("data").toString()));

        ShownOutput.check("embedding.md", "Visits.java", printed);
    }

    @Test
    void eachMachineHasItsOwnState() {
        byte[] before = join(raft.read(new byte[0])).reply();

        join(connection.machine("visits").submit(new byte[0]));

        assertThat(join(raft.read(new byte[0])).reply()).isEqualTo(before);
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("clients")
    void aSubscriptionHasTheCommandsOfItsMachine(BalsaClient cluster) {
        long from = join(cluster.submit("first".getBytes(UTF_8))).index();
        BalsaClient other = cluster.equals(raft) || cluster.equals(connection) ? raft.machine("visits") : raft;
        join(other.submit("of another machine".getBytes(UTF_8)));
        join(cluster.submit("second".getBytes(UTF_8)));
        List<byte[]> commands = new ArrayList<>();
        int wanted = 2;

        Duration wait = Duration.ofSeconds(1);
        try (LogSubscription log = cluster.subscribe(from)) {
            while (commands.size() < wanted) {
                List<LogEntry> entries = log.next(wait).toCompletableFuture().join();
                entries.forEach(entry -> entry.command().ifPresent(commands::add));
            }
        }

        assertThat(commands).map(bytes -> new String(bytes, UTF_8)).containsExactly("first", "second");
    }

    @Test
    void aNodeJoinsAndLeaves() {
        String address = "127.0.0.1:" + Ports.free();
        BalsaClient cluster = connection;
        Config joining = ConfigFactory.parseMap(
                Map.of("raft.node-id", "node-2", "raft.join", "on", "raft.peers.node-2", address));
        try (Raft second = Raft.start(joining.withFallback(config), machines())) {
            Admin admin = cluster.admin();
            CompletionStage<ClusterStatus> status = admin.add("node-2", address)
                    .thenCompose(added -> admin.promote("node-2"))
                    .thenCompose(promoted -> admin.status());
            assertThat(join(status).members()).hasSize(2).allMatch(ClusterStatus.Member::voter);

            assertThat(join(second.admin().snapshot("node-1"))).isPositive();
            join(admin.demote("node-2"));
            assertThat(join(admin.status()).member("node-2").orElseThrow().voter())
                    .isFalse();
            join(raft.machine("visits").admin().remove("node-2"));
            assertThat(join(admin.status()).member("node-2")).isEmpty();
        }
    }

    @Test
    void mistakesAreNamed() {
        assertThatIllegalArgumentException().isThrownBy(Connection::open).withMessageContaining("127.0.0.1:7051");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Connection.open("localhost"))
                .withMessageContainingAll("localhost", "HOST:PORT");
        assertThatExceptionOfType(BadConfigException.class)
                .isThrownBy(() -> Connection.open(ConfigFactory.empty()))
                .withMessageContaining("raft.peers");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeptSession.open(raft.machine("visits"), Duration.ofSeconds(5)))
                .withMessageContaining("machine(name)");
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> join(raft.admin().remove("node-9")))
                .withCauseInstanceOf(RefusedException.class);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
    }
}
