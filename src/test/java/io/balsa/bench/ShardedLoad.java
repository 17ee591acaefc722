package io.balsa.bench;

import io.balsa.Applied;
import io.balsa.cli.bench.ClosedLoop;
import io.balsa.cli.bench.LoadResult;
import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeCommandLine;
import io.balsa.cli.local.NodeProcess;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClusterStatus;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome;
import io.balsa.it.fixture.ProcessorLimit;
import io.balsa.it.fixture.Waiting;
import io.balsa.protocol.reply.ShardStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One cluster of a benchmark of shards, with an actor client in this process that writes
 * to all its groups alike.
 */
final class ShardedLoad {
    static final String SET = "bench";

    private static final String HEAP = "-Xms512m -Xmx512m ";
    private static final int VALUE_BYTES = 256;
    private static final int FILLING_BYTES = 8192;
    private static final int FILLING_IN_FLIGHT = 64;

    private final LocalCluster cluster;
    private final List<BalsaClient> groups;
    private final String name;

    private ShardedLoad(int nodes, int shards, NodeCommandLine command) throws IOException, LocalFailure {
        this.name = (shards == 0 ? "one group" : shards + " shards") + " on " + nodes + " nodes";
        ProgressDisplay.phase(name + ": starting");
        Path folder = Files.createTempDirectory(Path.of(System.getProperty("bench.folder")), "cluster");
        List<String> settings = shards == 0 ? List.of() : List.of("raft.shards." + SET + ".count = " + shards);
        this.cluster = LocalCluster.start(command, folder, nodes, settings);
        // Nine cold JVMs on two cores need longer than LocalCluster waits for a leader.
        Waiting.served(() -> cluster.connection().submit(ClientSource.put(0, 1)));
        this.groups = shards == 0
                ? List.of(cluster.connection())
                : Waiting.served(() -> cluster.connection().shards(SET)).all();
    }

    /**
     * Starts programs whose groups have a {@link Troublemaker} beside their key-value store.
     *
     * @param shards 0 for nodes that have only the main group
     */
    static ShardedLoad embedded(int nodes, int shards, String flags) throws IOException, LocalFailure {
        return new ShardedLoad(
                nodes, shards, InsideNode.launch(home(), HEAP + flags + " -D" + InsideNode.SHARDS + "=" + shards));
    }

    /** Does the same with another distribution. */
    static ShardedLoad embedded(Path home, int nodes, int shards) throws IOException, LocalFailure {
        return new ShardedLoad(
                nodes, shards, InsideNode.launchFrom(home, HEAP + "-D" + InsideNode.SHARDS + "=" + shards));
    }

    /** Starts nodes with {@code bin/node.sh}, which uses the class archive if there is one. */
    static ShardedLoad standalone(int nodes, int shards, String flags) throws IOException, LocalFailure {
        return standalone(home(), nodes, shards, flags);
    }

    /** Does the same with another distribution. */
    static ShardedLoad standalone(Path home, int nodes, int shards, String flags) throws IOException, LocalFailure {
        return new ShardedLoad(nodes, shards, NodeCommandLine.script(home, HEAP + flags));
    }

    private static Path home() {
        return Path.of(System.getProperty("bench.home"));
    }

    String name() {
        return name;
    }

    Collection<NodeProcess> nodes() {
        return cluster.nodes();
    }

    List<BalsaClient> groups() {
        return groups;
    }

    void limit(ProcessorLimit limit, int millicores) throws IOException {
        for (NodeProcess node : nodes()) {
            limit.limit(node.process(), millicores);
        }
    }

    /** Writes to all groups alike until one is at its quota, and returns the bytes of the values up to then. */
    long fill() {
        for (int keys = 0; ; keys += FILLING_IN_FLIGHT) {
            List<CompletionStage<Applied>> puts = IntStream.range(keys, keys + FILLING_IN_FLIGHT)
                    .mapToObj(key -> groups.get(key % groups.size()).submit(ClientSource.put(key, FILLING_BYTES)))
                    .toList();
            try {
                puts.forEach(Waiting::join);
            } catch (CompletionException failed) {
                requireQuota(failed);
                return (long) keys * FILLING_BYTES;
            }
        }
    }

    private static void requireQuota(CompletionException failed) {
        if (!(failed.getCause() instanceof RefusedException refused && refused.refusal() == Outcome.Refusal.QUOTA)) {
            throw failed;
        }
    }

    /** Stops or continues all nodes, by the name of the signal. */
    void signal(String signal) throws IOException, LocalFailure {
        List<String> command = new ArrayList<>(List.of("kill", "-" + signal));
        nodes().forEach(node -> command.add(Long.toString(node.process().pid())));
        if (Waiting.join(new ProcessBuilder(command).start().onExit()).exitValue() != 0) {
            throw new LocalFailure(name + ": a node has ended");
        }
    }

    /** Whether all groups have a leader, and no node leads more than its share. */
    boolean hasEvenLeaders() {
        List<String> leaders =
                statuses().flatMap(status -> status.leader().stream()).toList();
        int share = (groups.size() + nodes().size() - 1) / nodes().size();
        return leaders.size() == groups.size()
                && leaders.stream().allMatch(node -> Collections.frequency(leaders, node) <= share);
    }

    /** Returns the names of the shards that a node leads, as the main group knows them. That wakes no shard. */
    List<String> ledBy(NodeProcess node) {
        return Waiting.served(() ->
                        cluster.connection().admin().administration().shards().list())
                .shards()
                .stream()
                .filter(shard -> shard.leader().equals(Optional.of(node.id())))
                .map(ShardStatus::group)
                .toList();
    }

    private Stream<ClusterStatus> statuses() {
        return groups.stream().map(group -> group.admin().status()).toList().stream()
                .map(Waiting::join);
    }

    /** Keeps commands in flight, each for a key of its own. */
    LoadResult run(int inFlight, int seconds) {
        return run(groups, inFlight, seconds);
    }

    static LoadResult run(List<BalsaClient> groups, int inFlight, int seconds) {
        ClosedLoop loops = ClosedLoop.lasting(Duration.ofSeconds(seconds));
        for (int i = 0; i < inFlight; i++) {
            BalsaClient group = groups.get(i % groups.size());
            byte[] put = ClientSource.put(i, VALUE_BYTES);
            loops.start(() -> group.submit(put));
        }
        return loops.finish();
    }

    CsvRow measure(int inFlight, int seconds) {
        long terms = statuses().mapToLong(ClusterStatus::term).sum();
        ProcessUsage before = ProcessUsage.ofAll(cluster);
        double nodesBefore = nodeMicros();
        LoadResult result = run(inFlight, seconds);
        double millicores = (nodeMicros() - nodesBefore) * 1e6 / result.nanos() / nodes().size();
        double micros = ProcessUsage.ofAll(cluster).since(before).cpuMicros();
        long elections = statuses().mapToLong(ClusterStatus::term).sum() - terms;
        return new CsvRow("shards")
                .put("nodes", nodes().size())
                .put("k", inFlight)
                .put("size", VALUE_BYTES)
                .put(result)
                .put("ops_per_s", result.opsPerSecond(), 0)
                .put("cpu_us_per_op", micros / result.times().getTotalCount(), 1)
                .put("note", name + "; " + Math.round(millicores) + " millicores each; " + elections + " elections");
    }

    /** Returns the mean millicores of a node while it gets no request. */
    long idle(int seconds) throws InterruptedException {
        double before = nodeMicros();
        TimeUnit.SECONDS.sleep(seconds);
        return Math.round((nodeMicros() - before) / 1e3 / seconds / nodes().size());
    }

    double nodeMicros() {
        return nodes().stream()
                .map(ProcessUsage::of)
                .mapToDouble(ProcessUsage::cpuMicros)
                .sum();
    }

    /** Closes the client, and kills the nodes. */
    void stop() throws IOException {
        cluster.close();
        for (NodeProcess node : nodes()) {
            node.kill();
        }
    }
}
