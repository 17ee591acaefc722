package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NamedNodes;
import io.balsa.it.fixture.NamespaceHosts;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes with the same file and no name in it, each on its own machine. A name is known only from the start of its node
 * on, as in Kubernetes and compose.
 */
final class DiscoveryIT {
    private static final long LATE_SECONDS = Long.getLong("balsa.discovery.late", 60);
    private static final String WAITS = "does not bootstrap a cluster: it waits for ";

    @TempDir
    private Path folder;

    private NamespaceHosts hosts;
    private NamedNodes nodes;
    private String address;
    private boolean randomHostNames;

    @AfterEach
    void stop() throws IOException {
        if (nodes != null) {
            nodes.close();
        }
        if (hosts != null) {
            hosts.close();
        }
    }

    /**
     * In CI, {@code DiscoverySeedsTest} founds and joins under faults, and {@code EmbeddedDiscoveryIT} with real nodes.
     */
    @Test
    @Tag("soak")
    void twoPodsFoundAClusterAndAThirdJoinsIt() throws Exception {
        prepare(3, ".balsa");
        hosts.split("app-0");
        start(2, List.of("app-1", "app-0"));
        nodes.await("app-1", WAITS + "[app-0]");
        hosts.heal();
        awaitVoters(2, 2);

        start(3, List.of("app-2"));
        awaitVoters(2, 3);
        firstRequest("app-0", "put", "nodes", "3");

        List.of("app-0", "app-1").forEach(nodes::kill);
        hosts.move("app-1");
        start(3, List.of("app-1"));
        nodes.awaitLeader();
        assertThat(firstRequest("app-2", "get", "nodes")).isEqualTo("3");
    }

    @Test
    @Tag("soak")
    void threePodsFoundAClusterAndTwoMoreJoinIt() throws Exception {
        prepare(5, ".balsa");
        hosts.split("app-0");
        start(3, List.of("app-2", "app-0", "app-1"));
        nodes.await("app-2", WAITS + "[app-0]");
        nodes.await("app-0", WAITS + "[app-1, app-2]");
        hosts.heal();
        awaitVoters(3, 3);

        hosts.split("app-3", "app-4");
        start(5, List.of("app-4", "app-3"));
        nodes.await("app-3", WAITS + "[app-0, app-1, app-2]");
        hosts.heal();
        awaitVoters(3, 5);
        firstRequest("app-0", "put", "nodes", "5");

        List.of("app-0", "app-1", "app-2").forEach(nodes::kill);
        hosts.move("app-2");
        start(5, List.of("app-2"));
        nodes.awaitLeader();
        assertThat(firstRequest("app-4", "get", "nodes")).isEqualTo("5");
    }

    @Test
    void theReplicasOfAComposeServiceFindTheirNames() throws Exception {
        prepare(2, "");
        randomHostNames = true;
        start(2, List.of("app-1", "app-0"));

        awaitVoters(2, 2);
    }

    /** The order of the starts comes from {@code -Dbalsa.discovery.seed}. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    @Tag("soak")
    void theFoundersWaitForOneThatIsLateAndForASplitToEnd(int count) throws Exception {
        prepare(count, ".balsa");
        List<String> order = new ArrayList<>(names(count));
        Collections.shuffle(order, new Random(Long.getLong("balsa.discovery.seed", 1)));
        String late = order.remove(0);
        start(count, order);
        nodes.await(order.get(0), WAITS + "[" + late + "]");
        TimeUnit.SECONDS.sleep(LATE_SECONDS);

        hosts.split(late, order.get(0));
        start(count, List.of(late));
        nodes.await(late, WAITS + new TreeSet<>(order.subList(1, order.size())));
        for (String node : names(count)) {
            assertThat(nodes.logOf(node)).doesNotContain("→ Leader");
        }
        hosts.heal();
        awaitVoters(count, count);
    }

    /** The verb is the first request of a cold JVM to cold nodes, so its time includes making all connections. */
    private String firstRequest(String machine, String... verb) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("--timeout", "30s"));
        words.addAll(List.of(verb));
        return nodes.client(hosts.on(machine), words.toArray(String[]::new));
    }

    private void prepare(int machines, String domain) throws Exception {
        hosts = NamespaceHosts.start(names(machines).toArray(String[]::new));
        hosts.nameLikeContainers(domain);
        address = "app-{n}" + domain + ":7051";
        SortedMap<String, String> endpoints = new TreeMap<>();
        names(machines).forEach(name -> endpoints.put(name, name + domain + ":7051"));
        nodes = new NamedNodes(folder, endpoints, "");
    }

    private void start(int count, List<String> names) throws IOException {
        for (String name : names) {
            nodes.configure(name, """
                    raft { cluster-id = it, warmup = off, http.enabled = off }
                    raft.anybody-on-the-network-may-do-anything = on
                    raft.discovery { address = "%s", count = %s, allow-join = on }
                    """.formatted(address, String.valueOf(count)));
            hosts.announce(name);
            String hostName = randomHostNames ? Integer.toHexString(name.hashCode()) : name;
            nodes.start(name, hosts.onHostCalled(name, hostName));
        }
    }

    /** Waits until each node has had a leader, and the nodes beyond the founders have their votes. */
    private void awaitVoters(int founders, int all) throws Exception {
        nodes.awaitLeader();
        String complete = "voters=" + names(all) + ", outgoing=[]";
        Waiting.await(complete, () -> founders == all || names(all).stream().anyMatch(node -> logs(node, complete)));
    }

    private boolean logs(String node, String words) {
        try {
            return nodes.logOf(node).contains(words);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(number -> "app-" + number).toList();
    }
}
