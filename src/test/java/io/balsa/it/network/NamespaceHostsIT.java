package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NamedNodes;
import io.balsa.it.fixture.NamespaceHosts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes and a client, each on its own machine, connected by host names alone.
 *
 * <p>In CI, {@code ListeningAddressTest} and {@code HostNamesIT} have the rules for names, and the programs of
 * {@code LockHoldersIT} have hosts of their own.
 */
@Tag("soak")
final class NamespaceHostsIT {
    private static final Map<String, String> ENDPOINTS =
            Map.of("db1", "db1:7051", "db2", "db2:7051", "db3", "db3:7051");

    @TempDir
    private Path folder;

    /** On the machine of a node its own name leads to loopback, and for one of the two the leader is elsewhere. */
    @Test
    void aClusterWorksByHostNamesAlone() throws Exception {
        try (NamespaceHosts machines = NamespaceHosts.start("db1", "db2", "desk");
                NamedNodes nodes = new NamedNodes(folder, new TreeMap<>(ENDPOINTS).headMap("db3"), "")) {
            nodes.protect();
            nodes.start("db1", machines.on("db1"));
            nodes.start("db2", machines.on("db2"));
            nodes.awaitLeader();

            nodes.client(machines.on("desk"), "put", "k", "v");

            assertThat(nodes.client(machines.on("db1"), "get", "k")).isEqualTo("v");
            assertThat(nodes.client(machines.on("db2"), "get", "k")).isEqualTo("v");
        }
    }

    @Test
    void itGoesOnWithoutItsLeader() throws Exception {
        try (NamespaceHosts namespaceHosts = NamespaceHosts.start("db1", "db2", "db3", "desk");
                NamedNodes nodes = new NamedNodes(folder, new TreeMap<>(ENDPOINTS), "")) {
            nodes.protect();
            List<String> desk = namespaceHosts.on("desk");
            for (String node : ENDPOINTS.keySet()) {
                nodes.start(node, namespaceHosts.on(node));
            }
            nodes.awaitLeader();
            String leader = nodes.client(desk, "leader", "show").strip();

            nodes.kill(leader);
            nodes.client(desk, "put", "k", "v");

            for (String node :
                    ENDPOINTS.keySet().stream().filter(id -> !id.equals(leader)).toList()) {
                assertThat(nodes.client(namespaceHosts.on(node), "get", "k")).isEqualTo("v");
            }
        }
    }
}
