package io.balsa.bench;

import io.balsa.cli.local.LocalFailure;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.ShardSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures key-value shards on three nodes. The nodes of the clusters that wait for their turn are stopped. */
@Command(
        name = "shard-load",
        mixinStandardHelpOptions = true,
        description = "Busy shards on three nodes, against those of other distributions.")
final class BusyShards implements Callable<Integer> {
    private static final int SETTLING_SECONDS = 3;

    @Option(names = "--shards", paramLabel = "N", description = "How many shards; default: 48.")
    private int shards = 48;

    @Option(
            names = "--in-flight",
            paramLabel = "K",
            split = ",",
            description = "Commands in flight in a whole cluster, for one or more loads; default: 64,1024.")
    private List<Integer> loads = List.of(64, 1024);

    @Option(names = "--against", paramLabel = "DIR", description = "The folder of another distribution; repeatable.")
    private List<Path> others = List.of();

    @Option(names = "--embedded", description = "Puts a user's state machine beside each shard's key-value store.")
    private boolean embedded;

    @Option(names = "--warmup", paramLabel = "S", description = "Seconds of load for each cluster; default: 60.")
    private int warmup = 60;

    @Option(names = "--seconds", paramLabel = "S", description = "How long each turn measures; default: 4.")
    private int seconds = 4;

    @Option(names = "--turns", paramLabel = "N", description = "How many turns; default: 4.")
    private int turns = 4;

    private final Map<Series, List<Double>> rates = new HashMap<>();

    private record Series(ShardedLoad cluster, int inFlight) {}

    @Override
    public Integer call() throws Exception {
        check();
        List<ShardedLoad> clusters = new ArrayList<>(List.of(warm(startOwn())));
        for (Path other : others) {
            clusters.add(warm(start(other.toAbsolutePath())));
        }
        for (int turn = 1; turn <= turns; turn++) {
            for (ShardedLoad cluster : clusters) {
                measure(cluster, turn);
            }
        }
        for (int other = 0; other < others.size(); other++) {
            for (int inFlight : loads) {
                compare(clusters.get(0), clusters.get(other + 1), others.get(other), inFlight);
            }
        }
        return 0;
    }

    private void check() throws LocalFailure {
        if (shards > ShardSet.MAX_SHARDS
                || Stream.concat(Stream.of(shards, seconds, turns), loads.stream())
                        .anyMatch(value -> value < 1)) {
            throw new LocalFailure("choose 1 to 256 shards, and at least 1 for the other options");
        }
        if (!others.stream().allMatch(other -> Files.exists(other.resolve("bin/node.sh")))) {
            throw new LocalFailure("--against needs a folder with bin/node.sh");
        }
    }

    private ShardedLoad startOwn() throws IOException, LocalFailure {
        return embedded ? ShardedLoad.embedded(3, shards, "") : ShardedLoad.standalone(3, shards, "");
    }

    private ShardedLoad start(Path home) throws IOException, LocalFailure {
        return embedded ? ShardedLoad.embedded(home, 3, shards) : ShardedLoad.standalone(home, 3, shards, "");
    }

    private ShardedLoad warm(ShardedLoad cluster) throws IOException, LocalFailure {
        ProgressDisplay.phase(cluster.name() + ": warming up, " + warmup + " s");
        loads.forEach(inFlight -> cluster.run(inFlight, warmup / loads.size()));
        cluster.signal("STOP");
        return cluster;
    }

    private void measure(ShardedLoad cluster, int turn) throws Exception {
        ProgressDisplay.phase(cluster.name() + ": turn " + turn);
        cluster.signal("CONT");
        cluster.run(loads.get(0), SETTLING_SECONDS);
        Waiting.await("even leaders", cluster::hasEvenLeaders);
        for (int inFlight : loads) {
            CsvRow row = cluster.measure(inFlight, seconds);
            rates.computeIfAbsent(new Series(cluster, inFlight), first -> new ArrayList<>())
                    .add(row.number("ops_per_s"));
            ShardGrowth.print(row);
        }
        cluster.signal("STOP");
    }

    private void compare(ShardedLoad own, ShardedLoad other, Path folder, int inFlight) throws IOException {
        List<Double> above = rates.get(new Series(own, inFlight));
        List<Double> below = rates.get(new Series(other, inFlight));
        Ratios ratios = new Ratios(IntStream.range(0, turns)
                .mapToObj(turn -> above.get(turn) / below.get(turn))
                .toList());
        String note = own.name() + "; this / " + folder.getFileName() + " = " + ratios;
        ShardGrowth.print(new CsvRow("shard-load-ratio").put("k", inFlight).put("note", note));
    }
}
