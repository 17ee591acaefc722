package io.balsa.bench;

import io.balsa.cli.local.LocalFailure;
import io.balsa.it.fixture.ProcessorLimit;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.ShardSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures whether shards make more nodes faster, and let them hold more. Each node gets a small part of a
 * core, so that one machine can stand for many. All clusters get the same load, and the nodes of those that
 * wait for their turn are stopped.
 */
@Command(
        name = "shards",
        mixinStandardHelpOptions = true,
        description = "Shards on many nodes against shards on three, and against one group on three. Needs root.")
final class ShardGrowth implements Callable<Integer> {
    private static final int SETTLING_SECONDS = 3;

    @Option(names = "--nodes", paramLabel = "N", description = "The nodes of the large cluster; default: 9.")
    private int nodes = 9;

    @Option(names = "--shards", paramLabel = "N", description = "How many shards; default: 18.")
    private int shards = 18;

    @Option(
            names = "--in-flight",
            paramLabel = "K",
            split = ",",
            description = "Commands in flight in a whole cluster, for one or more loads; default: 1152,3456.")
    private List<Integer> loads = List.of(1152, 3456);

    @Option(names = "--millicores", paramLabel = "M", description = "The limit of each node; default: 150.")
    private int millicores = 150;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "Seconds of load without a limit, for each node of a cluster; default: 40.")
    private int warmup = 40;

    @Option(names = "--seconds", paramLabel = "S", description = "How long each turn measures; default: 8.")
    private int seconds = 8;

    @Option(names = "--turns", paramLabel = "N", description = "How many turns; default: 4.")
    private int turns = 4;

    private final Map<Series, List<Double>> rates = new HashMap<>();

    private record Series(ShardedLoad cluster, int inFlight) {}

    @Override
    public Integer call() throws Exception {
        if (nodes < 3
                || shards > ShardSet.MAX_SHARDS
                || IntStream.of(shards, seconds, turns, Collections.min(loads)).anyMatch(value -> value < 1)) {
            throw new LocalFailure("choose 3 or more nodes, 1 to 256 shards, and at least 1 for the other options");
        }
        List<ShardedLoad> clusters = List.of(warm(3, 0), warm(3, shards), warm(nodes, shards));
        for (int turn = 1; turn <= turns; turn++) {
            for (ShardedLoad cluster : clusters) {
                measure(cluster, turn);
            }
        }
        for (int inFlight : loads) {
            compare(clusters.get(2), clusters.get(1), inFlight);
            compare(clusters.get(2), clusters.get(0), inFlight);
        }
        compareState(clusters);
        return 0;
    }

    private ShardedLoad warm(int size, int count) throws IOException, LocalFailure {
        ShardedLoad cluster = ShardedLoad.embedded(size, count, "");
        ProgressDisplay.phase(cluster.name() + ": warming up, " + (warmup * size) + " s");

        loads.forEach(inFlight -> cluster.run(inFlight, warmup * size / loads.size()));
        cluster.signal("STOP");
        return cluster;
    }

    private void measure(ShardedLoad cluster, int turn) throws Exception {
        ProgressDisplay.phase(cluster.name() + ": turn " + turn);
        cluster.signal("CONT");
        cluster.run(loads.get(0), SETTLING_SECONDS);
        Waiting.await("even leaders", cluster::hasEvenLeaders);
        try (ProcessorLimit limit = new ProcessorLimit()) {
            cluster.limit(limit, millicores);
            for (int inFlight : loads) {
                CsvRow row = cluster.measure(inFlight, seconds);
                rates.computeIfAbsent(new Series(cluster, inFlight), first -> new ArrayList<>())
                        .add(row.number("ops_per_s"));
                print(row);
            }
        }

        cluster.signal("STOP");
    }

    /** Prints the median of the turns' ratios, and their range. */
    private void compare(ShardedLoad large, ShardedLoad small, int inFlight) throws IOException {
        List<Double> above = rates.get(new Series(large, inFlight));
        List<Double> below = rates.get(new Series(small, inFlight));
        Ratios ratios = new Ratios(IntStream.range(0, turns)
                .mapToObj(turn -> above.get(turn) / below.get(turn))
                .toList());
        String note = large.name() + " / " + small.name() + " = " + ratios;
        print(new CsvRow("shards-ratio").put("k", inFlight).put("note", note));
    }

    /** All nodes have the same heap, and so the same quota. */
    private static void compareState(List<ShardedLoad> clusters) throws IOException, LocalFailure {
        double largest = 0;
        for (ShardedLoad cluster : List.of(clusters.get(2), clusters.get(1), clusters.get(0))) {
            ProgressDisplay.phase(cluster.name() + ": filling");
            cluster.signal("CONT");
            double mib = cluster.fill() / (double) (1 << 20);
            cluster.signal("STOP");
            largest = largest == 0 ? mib : largest;
            print(new CsvRow("shards-state")
                    .put(
                            "note",
                            String.format(
                                    Locale.ROOT,
                                    "%s; %.0f MiB of values; the large cluster / this = %.2f",
                                    cluster.name(),
                                    mib,
                                    largest / mib)));
        }
    }

    static void print(CsvRow row) throws IOException {
        ProgressDisplay.end();
        row.write(Optional.empty());
    }
}
