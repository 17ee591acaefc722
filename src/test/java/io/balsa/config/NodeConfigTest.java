package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A valid configuration becomes settings and the configuration of an actor system. */
final class NodeConfigTest {
    private static final String MODULES = "pekko.serialization.jackson.jackson-modules";

    @TempDir
    Path folder;

    @Test
    void theExamplesAreValid() {
        for (String node : List.of("node-1", "node-2", "node-3")) {
            NodeConfig config = NodeConfig.load(Path.of("conf", node + ".conf"));

            assertThat(config.settings().nodeId()).isEqualTo(NodeId.of(node));
            assertThat(config.settings().bootstrap().voters()).hasSize(3);
        }
    }

    /** So a data folder that was created with one form opens with the other. */
    @Test
    void peersMeanTheSameInBothForms() {
        String node = "raft { cluster-id = c, node-id = a, peers { a = \"%s\", b = \"%s\" } }";
        NodeConfig brief = NodeConfig.of(ConfigFactory.parseString(node.formatted("127.0.0.1:7051", "[::1]:7052")));
        NodeConfig full = NodeConfig.of(ConfigFactory.parseString(
                node.formatted("pekko://raft@127.0.0.1:7051/user/raft", "pekko://raft@[::1]:7052/user/raft")));

        brief.requirePeers();
        assertThat(brief.settings()).isEqualTo(full.settings());
        assertThat(brief.systemName()).isEqualTo("raft");
        assertThat(ClientConfig.ofApplication(brief.actorSystemConfig()).members())
                .isEqualTo(full.settings().bootstrap().members());
    }

    @Test
    void defaultsAreThoseOfTheReference() {
        Settings settings = NodeConfig.load(Path.of("conf/node-1.conf")).settings();

        assertThat(settings.clusterId()).isEqualTo("demo");
        assertThat(settings.group()).isEqualTo("main");
        assertThat(settings.dataDir()).isEqualTo(Path.of("data/node-1/main"));
        assertThat(settings.timing())
                .isEqualTo(new Settings.Timing(
                        Duration.ofMillis(100),
                        Duration.ofMillis(500),
                        Duration.ofSeconds(1),
                        Duration.ofMillis(300),
                        Duration.ofMillis(700),
                        Duration.ofSeconds(10),
                        10));
        assertThat(settings.storage())
                .isEqualTo(new Settings.Storage(true, 16 << 20, 256 << 20, 16 << 20, 32 << 20, Duration.ofSeconds(1)));
        assertThat(settings.replication()).isEqualTo(new Settings.Replication(60 << 10, 8, 65_536, 4 << 20, 16 << 20));
        assertThat(settings.limits())
                .isEqualTo(new Settings.Limits(
                        1 << 20, 64 << 20, HeapDefaults.ofThisProcess().pendingReads()));
        assertThat(settings.sessions()).isEqualTo(new Settings.Sessions(10_000, 8192, Duration.ofHours(1), 64 << 20));
        assertThat(settings.subscriptions()).isEqualTo(new Settings.Subscriptions(64, 1 << 20, Duration.ofSeconds(30)));
        assertThat(settings.tracing()).isEqualTo(new Settings.Tracing(Optional.empty(), 256 << 20, 16 << 20));
    }

    @Test
    void eachNodeHasATraceOfItsOwn() {
        Settings settings = NodeConfig.of(embedded(Map.of("raft.trace.file", "traces/%n.jsonl")))
                .settings();

        assertThat(settings.tracing().file()).contains(Path.of("traces", settings.nodeId() + ".jsonl"));
    }

    @Test
    void anEmbeddingProgramNeedsOnlyItsPeersAndItsName() {
        NodeConfig config = NodeConfig.of(embedded(Map.of()));

        assertThat(config.systemName()).isEqualTo("app");
        assertThat(config.settings().address()).isEqualTo("pekko://app@localhost:7059/user/raft");
        Config pekko = config.actorSystemConfig().getConfig("pekko");
        assertThat(pekko.getString("actor.provider")).isEqualTo("remote");
        assertThat(pekko.getString("remote.artery.canonical.hostname")).isEqualTo("localhost");
        assertThat(pekko.getInt("remote.artery.canonical.port")).isEqualTo(7059);
        assertThat(pekko.getInt("remote.artery.advanced.outbound-max-restarts")).isEqualTo(Integer.MAX_VALUE);
        assertThat(pekko.getConfig("actor.serialization-bindings").root())
                .containsKeys("io.balsa.protocol.Rpc", "io.balsa.protocol.Subscription$Deliver");
    }

    /** Pekko's limit of three seconds for opening the port is too short on a busy machine. */
    @Test
    void aSlowMachineIsNoReasonNotToStart() {
        Config pekko = NodeConfig.of(embedded(Map.of())).actorSystemConfig().getConfig("pekko");

        assertThat(pekko.getDuration("remote.artery.bind.bind-timeout")).isGreaterThan(Duration.ofSeconds(30));
    }

    /** Each tick wakes a thread even in an idle node. Timers fire at most two ticks late. */
    @ParameterizedTest
    @CsvSource({"20 ms,1", "50 ms,2", "100 ms,5", "160 ms,8"})
    void theSchedulerTicksAsFinelyAsTheHeartbeatNeeds(String heartbeat, long millis) {
        Config pekko = NodeConfig.of(embedded(Map.of("raft.heartbeat-interval", heartbeat)))
                .actorSystemConfig()
                .getConfig("pekko");

        assertThat(pekko.getDuration("scheduler.tick-duration")).isEqualTo(Duration.ofMillis(millis));
    }

    /**
     * A message passes several actors, and on one thread none of them has to wake another thread. Look-ups may block,
     * so they run elsewhere.
     */
    @Test
    void theTransportSharesItsThreadsWithNothingThatBlocks() {
        Config pekko = NodeConfig.of(embedded(Map.of())).actorSystemConfig().getConfig("pekko");

        assertThat(pekko.getString("actor.internal-dispatcher")).isEqualTo("raft.transport-dispatcher");
        assertThat(pekko.getString("remote.artery.advanced.use-dispatcher")).isEqualTo("raft.transport-dispatcher");
        assertThat(pekko.getString("io.dns.dispatcher")).isEqualTo("pekko.actor.default-blocking-io-dispatcher");
    }

    /** Balsa's own actor system does not load modules that Balsa does not use, unless the user has set them. */
    @Test
    void whatOnlyCostsAStartTimeIsLeftOut() {
        Config shared = NodeConfig.of(embedded(Map.of())).actorSystemConfig();
        Config asked = NodeConfig.of(
                        embedded(Map.of("pekko.java-flight-recorder.enabled", "on", MODULES, List.of("X"))))
                .actorSystemConfig();

        assertThat(shared.getStringList(MODULES)).hasSizeGreaterThan(3);
        assertThat(PekkoSettings.alone(shared).getStringList(MODULES)).hasSize(2);
        assertThat(PekkoSettings.alone(shared).getBoolean("pekko.java-flight-recorder.enabled"))
                .isFalse();
        assertThat(PekkoSettings.alone(asked).getStringList(MODULES)).hasSize(3).contains("X");
        assertThat(PekkoSettings.alone(asked).getBoolean("pekko.java-flight-recorder.enabled"))
                .isTrue();
    }

    /** The user's {@code +=} extends Pekko's lists, which lack Balsa's entries. */
    @Test
    void listsKeepWhatBalsaNeeds() {
        String artery = "pekko.remote.artery.";
        Config plain = NodeConfig.of(embedded(Map.of())).actorSystemConfig();
        for (String key : List.of(
                artery + "large-message-destinations",
                artery + "trusted-selection-paths",
                "pekko.extensions",
                "pekko.loggers")) {
            Config more = ConfigFactory.parseString(key + " += \"/user/mine\"")
                    .withFallback(embedded(Map.of()))
                    .resolve();

            assertThat(NodeConfig.of(more).actorSystemConfig().getStringList(key))
                    .as(key)
                    .startsWith(plain.getStringList(key).toArray(String[]::new))
                    .endsWith("/user/mine")
                    .hasSize(plain.getStringList(key).size() + 1);
        }
        assertThat(NodeConfig.of(embedded(Map.of("pekko.loggers", List.of("mine.Logger"))))
                        .actorSystemConfig()
                        .getStringList("pekko.loggers"))
                .containsExactly("mine.Logger");
    }

    @Test
    void theFirstBytesOfConnectionsAreThoseThatTheUserHasSet() {
        String key = "pekko.remote.artery.advanced.tcp-magic";

        assertThat(NodeConfig.of(embedded(Map.of(key, List.of("OURS"))))
                        .actorSystemConfig()
                        .getStringList(key))
                .containsExactly("OURS");
    }

    @Test
    void aPatternThatHidesLargeMessagesFromTheNodeIsRefused() {
        Config hiding = embedded(Map.of("pekko.remote.artery.large-message-destinations", List.of("/user/raft/mine")));

        assertThatThrownBy(() -> NodeConfig.of(hiding))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContaining("large-message-destinations does not cover /user/raft/bulk");
    }

    /** Pekko Cluster needs messages that this mode drops. Balsa's own actor systems are not members. */
    @Test
    void onlyAMemberOfAPekkoClusterTrustsOthers() {
        String untrusted = "pekko.remote.artery.untrusted-mode";
        Config member = NodeConfig.of(embedded(Map.of("pekko.actor.provider", "cluster")))
                .actorSystemConfig();
        Config strict = NodeConfig.of(embedded(Map.of("pekko.actor.provider", "cluster", untrusted, "on")))
                .actorSystemConfig();

        assertThat(NodeConfig.of(embedded(Map.of())).actorSystemConfig().getBoolean(untrusted))
                .isTrue();
        assertThat(member.getBoolean(untrusted)).isFalse();
        assertThat(strict.getBoolean(untrusted)).isTrue();
        assertThat(PekkoSettings.alone(member).getBoolean(untrusted)).isTrue();
        assertThat(PekkoSettings.alone(member).getString("pekko.actor.provider"))
                .isEqualTo("remote");
    }

    @Test
    void whatTheEmbeddingProgramSaysAboutPekkoStands() {
        Config pekko = NodeConfig.of(embedded(Map.of(
                        "pekko.remote.artery.advanced.maximum-large-frame-size", "8 MiB",
                        "pekko.log-dead-letters", "off",
                        "pekko.scheduler.tick-duration", "3 ms")))
                .actorSystemConfig()
                .getConfig("pekko");

        assertThat(pekko.getString("log-dead-letters")).isEqualTo("off");
        assertThat(pekko.getDuration("scheduler.tick-duration")).isEqualTo(Duration.ofMillis(3));
        assertThat(pekko.getBytes("remote.artery.advanced.maximum-large-frame-size"))
                .isEqualTo(8 << 20);
    }

    @Test
    void oneLineChangesTheEncoding() {
        Config config = NodeConfig.of(embedded(Map.of("raft.serializer", "jackson-json")))
                .actorSystemConfig();

        assertThat(config.getString("pekko.actor.serialization-bindings.\"io.balsa.protocol.Rpc\""))
                .isEqualTo("jackson-json");
    }

    @Test
    void environmentWinsOverTheFile() throws IOException {
        Path file = Files.writeString(
                folder.resolve("n.conf"), """
                include "%s/conf/cluster.conf"
                raft.node-id = "node-1"
                raft.data-dir = ${?SOMEWHERE}
                """.formatted(Path.of("").toAbsolutePath()));

        Config config = ConfigFiles.load(
                ConfigFiles.parse(file),
                Map.of("RAFT_NODE_ID", "node-2", "RAFT_ELECTION_TIMEOUT_MAX", "2 s", "RAFT_ENDPOINTS", "x"));

        Settings settings = NodeConfig.of(config).settings();
        assertThat(settings.nodeId()).isEqualTo(NodeId.of("node-2"));
        assertThat(settings.timing().electionMax()).isEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void aMistakeInTheEnvironmentIsNamedAsSuch() {
        Config config =
                ConfigFiles.load(ConfigFiles.parse(Path.of("conf/node-1.conf")), Map.of("RAFT_STORAGE_SYNC", "maybe"));

        BadConfigException failure = catchThrowableOfType(BadConfigException.class, () -> NodeConfig.of(config));

        assertThat(failure)
                .hasMessage("environment variable RAFT_STORAGE_SYNC raft.storage.sync = \"maybe\" must be on or off");
    }

    @Test
    void aMisspelledVariableIsNoSilence() {
        Map<String, String> environment = Map.of(
                "RAFT_ELECTON_TIMEOUT_MIN", "50 ms",
                "RAFT_ENDPOINTS", "x",
                "RAFT_SERVICE_HOST", "10.0.0.1",
                "RAFT_SERVICE_PORT", "7051");

        BadConfigException failure = catchThrowableOfType(
                BadConfigException.class, () -> NodeConfig.load(Path.of("conf/node-1.conf"), environment));

        assertThat(failure)
                .hasMessage("conf/node-1.conf environment variable RAFT_ELECTON_TIMEOUT_MIN  is not read."
                        + " Did you mean RAFT_ELECTION_TIMEOUT_MIN?");
    }

    /** Kubernetes sets these variables in every container if the namespace has such a Service. */
    @ParameterizedTest
    @ValueSource(strings = {"RAFT", "RAFT_HTTP", "RAFT_PEERS", "RAFT_CLIENT", "RAFT_NODE", "RAFT_DATA"})
    void theAddressOfAServiceIsNoSetting(String service) {
        Map<String, String> environment = Map.of(
                service + "_SERVICE_HOST", "10.96.0.12",
                service + "_SERVICE_PORT", "8051",
                service + "_SERVICE_PORT_HTTP", "8051",
                service + "_PORT", "tcp://10.96.0.12:8051",
                service + "_PORT_8051_TCP", "tcp://10.96.0.12:8051",
                service + "_PORT_8051_TCP_PROTO", "tcp",
                service + "_PORT_8051_TCP_PORT", "8051",
                service + "_PORT_8051_TCP_ADDR", "10.96.0.12");

        NodeConfig config = NodeConfig.load(Path.of("conf/node-1.conf"), environment);

        assertThat(config.http().port()).isEqualTo(8051);
    }

    @Test
    void aPortThatIsMeantAndWrongIsAnError() {
        Path file = Path.of("conf/node-1.conf");

        assertThat(NodeConfig.load(file, Map.of("RAFT_HTTP_PORT", "9000", "RAFT_HTTP_SERVICE_PORT", "1"))
                        .http()
                        .port())
                .isEqualTo(9000);
        assertThatThrownBy(() -> NodeConfig.load(file, Map.of("RAFT_HTTP_PORT", "10.96.0.12:8051")))
                .hasMessageContaining("RAFT_HTTP_PORT raft.http.port = \"10.96.0.12:8051\" must be a whole number");
        assertThatThrownBy(() -> NodeConfig.load(file, Map.of("RAFT_HTTP_HOST", "")))
                .hasMessageContaining("RAFT_HTTP_HOST");
    }

    @Test
    void httpIsBesideTheNodesOwnPort() {
        NodeConfig beside = NodeConfig.of(embedded(Map.of()));
        NodeConfig last = NodeConfig.of(embedded(Map.of("raft.peers.me", "pekko://app@localhost:65000/user/raft")));
        NodeConfig chosen = NodeConfig.of(embedded(Map.of("raft.http.port", "80")));

        assertThat(beside.http().port()).isEqualTo(8059);
        assertThat(beside.actorSystemConfig().getInt("raft.http.port")).isEqualTo(8059);
        assertThat(last.http().port()).isEqualTo(64_000);
        assertThat(chosen.http().port()).isEqualTo(80);
        assertThat(beside.http().host()).isEqualTo("127.0.0.1");
    }

    @Test
    void problemsWithHttpSettingsAreReportedTogether() {
        assertThatThrownBy(() -> NodeConfig.of(embedded(Map.of(
                        "raft.http.port", "7059",
                        "raft.http.host", "",
                        "raft.http.max-connections", "4",
                        "raft.http.max-event-streams", "5",
                        "raft.http.max-body-size", "1 B"))))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContaining("raft.http.port = \"7059\" is the port of the node's own address in raft.peers")
                .hasMessageContaining("raft.http.host = \"\" must be a name or an address of this host")
                .hasMessageContaining("raft.http.max-event-streams 5 must be at most raft.http.max-connections (4)")
                .hasMessageContaining("raft.http.max-body-size 1 B must be from 1 KiB to 1024 MiB");
    }

    private static Config embedded(Map<String, ?> more) {
        return ConfigFactory.parseMap(more)
                .withFallback(ConfigFactory.parseMap(Map.of(
                        "raft.cluster-id", "bench",
                        "raft.node-id", "me",
                        "raft.peers.me", "pekko://app@localhost:7059/user/raft")))
                .withFallback(ConfigFactory.load());
    }
}
