package io.balsa.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.BadConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A wrong set-up of leases is named at the start, with the next step. */
final class LeaseChecksTest {
    static final String ONE_PEER =
            "raft { cluster-id = shop, node-id = a, peers.a = \"pekko://raft@db1:7051/user/raft\" }\n";

    private static final String ON_LOOPBACK = "raft.peers.a = \"localhost:7051\"\n";

    private static final String RIGHT = ONE_PEER + """
            pekko.cluster {
              downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
              split-brain-resolver.active-strategy = lease-majority
              split-brain-resolver.lease-majority.lease-implementation = raft.lease
            }
            """;

    @Test
    void theDefaultsNeedNoWarning() {
        assertThat(warnings("")).isEmpty();
    }

    @Test
    void aProcessWithoutANodeDoesNotKnowTheClustersLimit() {
        assertThat(warnings("raft { node-id = null, lease.heartbeat-timeout = 61 m }"))
                .isEmpty();
    }

    /** Which of two {@code reference.conf} wins depends on the class path. */
    @Test
    void aCoordinatorInheritsNoLeaseOrGetsAWarning() throws IOException {
        Config own = ConfigFactory.parseString(Files.readString(Path.of("src/pekko/resources/reference.conf")));
        Config inherits =
                ConfigFactory.parseString("pekko.cluster.sharding.coordinator-singleton = ${pekko.cluster.singleton}");
        Config application = ConfigFactory.parseString(RIGHT + "pekko.cluster.singleton.use-lease = raft.lease");

        assertThat(warnings(ConfigFactory.load(application.withFallback(own).withFallback(inherits))))
                .isEmpty();
        assertThat(warnings(
                        ConfigFactory.load(application.withFallback(inherits).withFallback(own))))
                .singleElement()
                .asString()
                .contains("coordinator-singleton.use-lease to \"\"");
    }

    @Test
    void anActorSystemOnTheNetworkGetsNoLeasesFromNodesOnLoopback() {
        assertThatThrownBy(() -> LeaseChecks.requireSharedNodes(config(ON_LOOPBACK), Optional.of("db1")))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("each host would grant its own leases", "raft.development = on");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            raft.development = on | db1
            raft.development = off | 127.0.0.1
            raft.development = off |
            raft.peers.a = "db1:7051" | db1
            raft { node-id = null, client.endpoints = ["http://127.0.0.1:8051"] } | db1
            """)
    void nodesOnLoopbackServeOneHost(String setting, String host) {
        assertThatCode(() -> LeaseChecks.requireSharedNodes(config(ON_LOOPBACK + setting), Optional.ofNullable(host)))
                .doesNotThrowAnyException();
    }

    @Test
    void otherLeasesAreLeftAlone() {
        assertThat(LeaseChecks.usedLeases(config("raft.lease { lease-class = Other, heartbeat-timeout = 0 }")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pekko.cluster.sharding.use-lease = raft-lease | use "raft.lease"
            raft.lease { heartbeat-timeout = 900 ms, heartbeat-interval = 100 ms } | use at least 1000 ms
            raft.lease.heartbeat-timeout = 5 s | less than half
            raft.lease.lease-operation-timeout = 0 | use at least 1 ms
            """)
    void settingsThatCannotWorkAreRefused(String setting, String advice) {
        assertThatThrownBy(() -> warnings(setting))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContaining(advice);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            raft.lease { heartbeat-timeout = 2 s, heartbeat-interval = 100 ms } | raise heartbeat-timeout
            raft.lease.lease-operation-timeout = 1 s | raise lease-operation-timeout
            raft.lease.heartbeat-timeout = 61 m | cuts heartbeat-timeout to 3600000 ms
            pekko.cluster.sharding.coordinator-singleton.use-lease = raft.lease | stops the shard region for good
            raft.peers.b = "pekko://raft@db2:7051/user/raft" | use 3 or 5
            pekko.cluster.run-coordinated-shutdown-when-down = off | keeps its leases
            pekko.cluster.downing-provider-class = "" | set pekko.cluster.downing-provider-class
            pekko.cluster.split-brain-resolver.active-strategy = keep-majority | to lease-majority
            """)
    void doubtfulSettingsGetAWarning(String setting, String advice) {
        assertThat(warnings(setting)).singleElement().asString().contains(advice);
    }

    private static List<String> warnings(String setting) {
        return warnings(config(setting));
    }

    private static List<String> warnings(Config config) {
        return LeaseChecks.warnings(config, LeaseChecks.usedLeases(config).get(0));
    }

    private static Config config(String setting) {
        return ConfigFactory.load(ConfigFactory.parseString(RIGHT + setting));
    }
}
