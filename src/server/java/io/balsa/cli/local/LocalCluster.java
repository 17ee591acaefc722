package io.balsa.cli.local;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.Connection;
import io.balsa.client.Survey;
import io.balsa.client.Timers;
import io.balsa.model.Entries;
import io.balsa.platform.lookup.Addresses;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply.LogPage;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.ClusterView;
import io.balsa.threads.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A cluster of real processes on free ports of this machine, with all their files in one folder, and a client. */
@InternalApi
public final class LocalCluster implements AutoCloseable {
    /** The cluster id and group of the nodes. */
    public static final Target TARGET = new Target("demo", "main");

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Shorter than the client's timeout, so that a wait notices nodes that have ended before they answered. */
    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(5);

    private final SortedMap<String, NodeProcess> nodes;
    private final Connection connection;

    private LocalCluster(SortedMap<String, NodeProcess> nodes) {
        this.nodes = Collections.unmodifiableSortedMap(nodes);
        String timeout = "raft.client.timeout = " + TIMEOUT.toMillis() + " ms";
        this.connection = Connection.open(
                List.copyOf(addresses().values()),
                TARGET,
                ConfigFactory.load(LocalCluster.class.getClassLoader(), ConfigFactory.parseString(timeout)));
    }

    /**
     * Writes the configuration of {@code count} nodes and starts them.
     *
     * @param settings lines of HOCON for all of them
     */
    public static LocalCluster start(NodeCommandLine nodeCommand, Path folder, int count, List<String> settings)
            throws IOException {
        SortedMap<String, NodeProcess> nodes = new TreeMap<>();
        for (int port : IntStream.generate(Addresses::freeLoopbackPort)
                .distinct()
                .limit(count)
                .toArray()) {
            String id = "node-" + (nodes.size() + 1);
            nodes.put(id, new NodeProcess(nodeCommand, folder, id, "pekko://raft@127.0.0.1:" + port + "/user/raft"));
        }
        configure(folder, nodes.values(), settings);
        for (NodeProcess node : nodes.values()) {
            node.start();
        }
        return new LocalCluster(nodes);
    }

    public NodeProcess node(String id) {
        return nodes.get(id);
    }

    public Collection<NodeProcess> nodes() {
        return nodes.values();
    }

    /** Waits for a leader that hears a majority, in a newer term than this one. */
    public ClusterView awaitLeader(long term) throws LocalFailure {
        return await("no leader", nodes.size() / 2 + 1, view -> view.isLed() && view.quorum() && view.term() > term);
    }

    /** Waits until every node has applied everything up to {@code index}. */
    public ClusterView awaitApplied(long index) throws LocalFailure {
        return await(
                "not every node has applied index " + index,
                nodes.size(),
                view -> view.nodes().values().stream()
                        .allMatch(node -> node.status()
                                .map(status -> status.applied() >= index)
                                .orElse(false)));
    }

    public Applied submit(byte[] command) throws LocalFailure {
        return join(connection.submit(command));
    }

    /** Returns the client of this cluster. Its timeout is long enough for an election. */
    public Connection connection() {
        return connection;
    }

    /** The log of one node up to {@code last}. */
    public Entries log(NodeProcess node, long last) throws LocalFailure {
        List<Entries> pages = new ArrayList<>();
        long next = 1;
        while (next <= last) {
            LogPage page = join(connection.admin().nodes().log(node.address(), next, last));
            if (page.entries().isEmpty()) {
                throw new LocalFailure(node.id() + " lacks index " + next);
            }
            pages.add(page.entries());
            next = page.entries().last().index() + 1;
        }
        return Entries.concat(pages);
    }

    /** Closes the client. The nodes keep running. */
    @Override
    public void close() {
        connection.close();
    }

    /** Waits for a condition that cannot come true unless at least {@code needed} nodes run. */
    private ClusterView await(String otherwise, int needed, Predicate<ClusterView> condition) throws LocalFailure {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            long running = nodes().stream().filter(NodeProcess::isAlive).count();
            if (running < needed) {
                throw new LocalFailure(otherwise + ": only " + running + " of " + nodes.size() + " nodes run");
            }
            Optional<ClusterView> view = view().filter(condition);
            if (view.isPresent()) {
                return view.get();
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        throw new LocalFailure(otherwise + " after " + TIMEOUT.toSeconds() + " s");
    }

    private Optional<ClusterView> view() {
        CompletionStage<Map<String, Status>> answers = Survey.take(
                connection.admin().nodes()::status,
                addresses().values(),
                new Survey.Timeouts(PAUSE, Duration.ZERO),
                Timers.OF_PROCESS);
        if (!Waits.uninterruptibly(answers, SURVEY_TIMEOUT)) {
            return Optional.empty();
        }
        try {
            return Optional.of(ClusterView.of(addresses(), join(answers)));
        } catch (LocalFailure noAnswer) {
            return Optional.empty();
        }
    }

    /** Returns the addresses of the nodes by their ids. */
    public SortedMap<String, String> addresses() {
        SortedMap<String, String> addresses = new TreeMap<>();
        nodes.forEach((id, node) -> addresses.put(id, node.address()));
        return addresses;
    }

    private static <T> T join(CompletionStage<T> stage) throws LocalFailure {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException failed) {
            throw new LocalFailure(failed.getCause().getMessage());
        }
    }

    private static void configure(Path folder, Collection<NodeProcess> nodes, List<String> settings)
            throws IOException {
        StringBuilder shared = new StringBuilder("raft {\n  cluster-id = \"" + TARGET.cluster() + "\"\n  peers {\n");
        nodes.forEach(node -> shared.append("    " + node.id() + " = \"" + node.address() + "\"\n"));
        // A node refuses a relative path when a cluster of the same name has its data near the installation.
        String data =
                ConfigUtil.quoteString(folder.toAbsolutePath().resolve("data").toString());
        shared.append("  }\n  data-dir = " + data + "\n  http.enabled = off\n}\n")
                .append(String.join("\n", settings));
        Files.writeString(folder.resolve("cluster.conf"), shared + "\n");
        for (NodeProcess node : nodes) {
            Files.writeString(
                    folder.resolve(node.id() + ".conf"),
                    "include \"cluster.conf\"\nraft.node-id = \"" + node.id() + "\"\n");
        }
    }
}
