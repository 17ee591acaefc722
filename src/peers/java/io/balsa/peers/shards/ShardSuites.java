package io.balsa.peers.shards;

import io.balsa.it.fixture.ProcessorLimit;
import io.balsa.model.ShardSet;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Suite;
import io.balsa.peers.run.Timing;
import io.balsa.peers.run.Turns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The suites with shards. Under load, the nodes of the clusters that wait for their turn are stopped. */
public final class ShardSuites {
    private static final Duration SETTLING = Duration.ofSeconds(3);
    private static final String[] HEAP = {"-Xms512m", "-Xmx512m"};
    private static final int MILLICORES = 150;

    private final Plan plan;

    @Option(
            names = "--shards",
            paramLabel = "N",
            split = ",",
            description = "How many shards; default: 12,48,256 in shard_idle, 48 in shard_load, 18 in shards.")
    private List<Integer> counts = List.of();

    @Option(
            names = "--in-flight",
            paramLabel = "K",
            split = ",",
            description = "Commands in flight in a cluster; default: 64,1024 in shard_load, 1152,3456 in shards.")
    private List<Integer> inFlight = List.of();

    @Option(names = "--embedded", description = "In shard_load, puts a user's state machine into each shard.")
    private boolean embedded;

    @Option(names = "--nodes", paramLabel = "N", description = "The size of the large cluster in shards; default: 9.")
    private int nodes = 9;

    public ShardSuites(Plan plan) {
        this.plan = plan;
    }

    public void check() {
        plan.require(
                counts.stream().allMatch(count -> count >= 1 && count <= ShardSet.MAX_SHARDS)
                        && inFlight.stream().allMatch(commands -> commands >= 1)
                        && nodes >= 3,
                "choose 1 to " + ShardSet.MAX_SHARDS + " --shards, 1 or more --in-flight, and 3 or more --nodes");
    }

    public void run() throws Exception {
        if (plan.has(Suite.SHARD_IDLE)) {
            new IdleShards(plan.timing(Suite.SHARD_IDLE)).run(or(counts, 12, 48, 256));
        }
        for (int count : plan.has(Suite.SHARD_LOAD) ? or(counts, 48) : List.<Integer>of()) {
            busy(count, or(inFlight, 64, 1024));
        }
        for (int count : plan.has(Suite.SHARDS) ? or(counts, 18) : List.<Integer>of()) {
            growth(count, or(inFlight, 1152, 3456));
        }
    }

    private static List<Integer> or(List<Integer> given, Integer... defaults) {
        return given.isEmpty() ? List.of(defaults) : given;
    }

    private void busy(int count, List<Integer> loads) throws Exception {
        Timing timing = plan.timing(Suite.SHARD_LOAD);
        List<ShardedCluster> clusters = new ArrayList<>();
        for (Subject subject : plan.subjects(Suite.SHARD_LOAD)) {
            ShardedCluster cluster = ShardedCluster.started(subject.with(subject.name(), HEAP), 3, count, embedded);
            clusters.add(warm(cluster, loads, timing.warmup()));
        }
        compare(count + " shards on three nodes", clusters, loads, timing, 0);
        for (ShardedCluster cluster : clusters) {
            cluster.close();
        }
    }

    /**
     * Measures whether shards make more nodes faster, and let them hold more. Each node gets a small part of a core, so
     * that one host can stand for many. It then has only the C1 compiler, as it would with {@code bin/node.sh}.
     */
    private void growth(int count, List<Integer> loads) throws Exception {
        Timing timing = plan.timing(Suite.SHARDS);
        Subject small = Subject.of(Subject.BALSA).with("", HEAP).with("", "-XX:TieredStopAtLevel=1");
        Duration each = timing.warmup();
        List<ShardedCluster> clusters = List.of(
                warm(
                        ShardedCluster.started(small.with(nodes + " nodes"), nodes, count, true),
                        loads,
                        each.multipliedBy(nodes)),
                warm(ShardedCluster.started(small.with("3 nodes"), 3, count, true), loads, each.multipliedBy(3)),
                warm(ShardedCluster.started(small.with("one group"), 3, 0, true), loads, each.multipliedBy(3)));
        compare(count + " shards, and one group on three nodes", clusters, loads, timing, plan.millicores(MILLICORES));
        Turns.compare("the capacity, with equal heaps", 1, clusters, cluster -> {
            cluster.signal("CONT");
            cluster.load(loads.getFirst(), SETTLING);
            Figures figures = new Figures().with("MiB of values", cluster.fill() / (double) (1 << 20));
            cluster.close();
            return figures;
        });
    }

    private static ShardedCluster warm(ShardedCluster cluster, List<Integer> loads, Duration time) throws Exception {
        loads.forEach(commands -> cluster.load(commands, time.dividedBy(loads.size())));
        cluster.signal("STOP");
        return cluster;
    }

    private static void compare(
            String title, List<ShardedCluster> clusters, List<Integer> loads, Timing timing, int millicores)
            throws Exception {
        for (int commands : loads) {
            Turns.compare(title + ", " + commands + " in flight", timing.turns(), clusters, cluster -> {
                cluster.signal("CONT");
                cluster.load(commands, SETTLING);
                cluster.awaitEvenLeaders();
                long terms = cluster.terms();
                Figures figures;
                try (ProcessorLimit limit = new ProcessorLimit()) {
                    cluster.limit(limit, millicores);
                    figures = cluster.load(commands, timing.turn());
                }
                figures.with("elections", (double) (cluster.terms() - terms));
                cluster.signal("STOP");
                return figures;
            });
        }
    }
}
