package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Waiting;
import io.balsa.tls.CertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four processes with TLS move shards with large values, as {@code Admin} tells them. In CI, {@code SetClientSeedsTest}
 * moves shards through {@code Admin}, {@code ShardedNodesIT} moves large values between processes, and {@code
 * SharedSecretIT} has shards with TLS.
 */
@Tag("soak")
final class ShardMovesOverTlsIT {
    private static final Duration WAIT = Duration.ofMinutes(3);
    private static final String LARGE = "x".repeat(900_000);

    @TempDir
    private Path folder;

    @AutoClose
    private NodeProcesses nodes;

    @Test
    void shardsLeaveANodeAndComeBack() throws Exception {
        start();
        try (Connection cluster = nodes.connect(nodes.ids().toArray(String[]::new))) {
            List<BalsaClient> shards = Waiting.join(cluster.shards("accounts")).all();
            List<KeyValueClient> stores = shards.stream()
                    .map(shard -> new KeyValueClient(shard.connection()))
                    .toList();
            stores.forEach(store -> List.of("a", "b", "c").forEach(key -> store.put(key, LARGE)));

            assertThat(cluster.admin().drain(WAIT, "node-1")).succeedsWithin(WAIT);
            nodes.await("node-1 deletes its shards", () -> shardsOnFirstNode() == 0);
            nodes.kill("node-1");
            nodes.start("node-1");
            assertThat(cluster.admin().balance(WAIT, "node-1")).succeedsWithin(WAIT);

            assertThat(shardsOnFirstNode()).isPositive();
            assertThat(stores).allSatisfy(store -> assertThat(store.get("c")).contains(LARGE));
            assertThat(Waiting.join(cluster.admin().verify(WAIT)).shards().values())
                    .hasSize(2)
                    .allMatch(shard -> shard.isSound() && shard.digests().size() == 3);
        }
    }

    private long shardsOnFirstNode() {
        return Stream.of("accounts-0", "accounts-1")
                .map(nodes.data("node-1")::resolveSibling)
                .filter(Files::exists)
                .count();
    }

    private void start() throws Exception {
        CertificateAuthority authority = new CertificateAuthority("test");
        authority.trust(folder.resolve("trust.p12"));
        CertificateAuthority.password(folder.resolve("password"));
        nodes = new NodeProcesses(folder, 4, "shards.accounts.count = 2");
        for (String id : nodes.ids()) {
            nodes.set(id, tls(authority, "node", id));
        }
        nodes.clients(ConfigFactory.parseString(tls(authority, "admin", "operator")));
        nodes.startAll();
    }

    private String tls(CertificateAuthority authority, String role, String name) {
        Path keys = folder.resolve(name + ".p12");
        authority.issue(keys, "urn:balsa:" + role + ":" + name);
        return "raft.tls { enabled = on, key-store = \"%s\", trust-store = \"%s\", password-file = \"%s\" }"
                .formatted(keys, folder.resolve("trust.p12"), folder.resolve("password"));
    }
}
