package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.ClusterStatus;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code raft.discovery} in programs, and with TLS. */
@Tag("light")
final class EmbeddedDiscoveryIT {
    private final CertificateAuthority authority = new CertificateAuthority("cluster");
    private final List<Raft> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.forEach(Raft::close);
    }

    @Test
    void aNodeWithItsCertificateJoins() throws Exception {
        String address = "127.0.0.1:" + threePorts() + "{n}";
        for (int number = 0; number < 3; number++) {
            Config config = withTls("node-" + number).withFallback(discovery(address, 2, true));
            nodes.add(Raft.start(Timeouts.with(config), new CountingMachine()));
        }
        nodes.forEach(FirstAnswer::await);

        Waiting.await("three voters", () -> voters() == 3);
        // The status may show a joint configuration, which needs both founders. It commits before this command does.
        Waiting.join(nodes.get(2).submit(new byte[] {0}));
        nodes.get(0).close();
        assertThat(Waiting.join(nodes.get(2).submit(new byte[] {1})).index()).isPositive();
    }

    /** Only the first of the addresses, 127.0.0.1, is looked at, because it is the only founder's. */
    @Test
    void theExtensionStartsTheNodeWhoseAddressThisMachineHas() throws Exception {
        Config config = ConfigFactory.parseMap(Map.of("raft.discovery.first", 1))
                .withFallback(discovery("127.0.0.{n}:" + Ports.free(), 1, false));
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "application", config);
        try {
            Raft node = Balsa.get(system).raft();
            Waiting.await("it leads", node::isLeader);

            assertThat(Waiting.join(node.admin().status()).leader()).contains("node-1");
        } finally {
            system.terminate();
            Waiting.join(system.getWhenTerminated());
        }
    }

    private long voters() {
        return Waiting.join(nodes.get(0).admin().status()).members().stream()
                .filter(ClusterStatus.Member::voter)
                .count();
    }

    /** Reserves three ports that end in 0, 1 and 2, and returns their other digits. */
    private static int threePorts() {
        return IntStream.generate(() -> Ports.free() / 10 + 1)
                .limit(100)
                .filter(tens -> IntStream.range(0, 3).allMatch(last -> Ports.reserve(tens * 10 + last)))
                .findFirst()
                .orElseThrow();
    }

    private Config discovery(String address, int count, boolean allowJoin) {
        return ConfigFactory.parseMap(Map.of(
                "raft.cluster-id",
                "it",
                "raft.warmup",
                false,
                "raft.data-dir",
                folder.toString(),
                "raft.discovery.address",
                address,
                "raft.discovery.count",
                count,
                "raft.discovery.allow-join",
                allowJoin));
    }

    private Config withTls(String node) throws IOException {
        Path own = authority.issue(folder.resolve(node + ".p12"), "urn:balsa:node:" + node);
        Path trust = authority.trust(folder.resolve(node + "-trust.p12"));
        Path password = CertificateAuthority.password(folder.resolve(node + "-password"));
        return ConfigFactory.parseMap(Map.of(
                "raft.node-id", node,
                "raft.tls.enabled", true,
                "raft.tls.key-store", own.toString(),
                "raft.tls.trust-store", trust.toString(),
                "raft.tls.password-file", password.toString()));
    }
}
