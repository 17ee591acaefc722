package io.balsa.bench;

import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeProcess;
import io.balsa.model.ShardSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures idle clusters of three nodes side by side, and then kills a node of the one with the most shards. */
@Command(
        name = "shard-idle",
        mixinStandardHelpOptions = true,
        description = "Idle nodes with shards against nodes without, and the elections after kill -9.")
final class IdleShards implements Callable<Integer> {

    private static final Pattern ELECTED =
            Pattern.compile("(" + ShardedLoad.SET + "-\\d+): \\S+ Candidate \\S+ Leader term \\d+");
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** The optimizing compiler would still be at work on a node that has had so little to do. */
    private static final String FLAGS = "-Xms32m -Xmx256m -XX:TieredStopAtLevel=1";

    @Option(names = "--shards", paramLabel = "N", split = ",", description = "For each cluster; default: 12,48,256.")
    private List<Integer> counts = List.of(12, 48, 256);

    @Option(
            names = "--settle",
            paramLabel = "S",
            description = "Seconds before the first turn, and before each kill; default: 30.")
    private int settle = 30;

    @Option(names = "--seconds", paramLabel = "S", description = "How long each turn measures; default: 10.")
    private int seconds = 10;

    @Option(names = "--turns", paramLabel = "N", description = "How many turns and kills; default: 4.")
    private int turns = 4;

    @Override
    public Integer call() throws Exception {
        if (counts.stream().anyMatch(count -> count < 3 || count > ShardSet.MAX_SHARDS) || seconds < 1 || turns < 1) {
            throw new LocalFailure("choose 3 to 256 shards, and at least 1 for the other options");
        }
        List<ShardedLoad> clusters = new ArrayList<>(List.of(ShardedLoad.standalone(3, 0, FLAGS)));
        for (int count : new TreeSet<>(counts)) {
            clusters.add(ShardedLoad.standalone(3, count, FLAGS));
        }
        ShardedLoad largest = clusters.get(clusters.size() - 1);
        settle(largest);
        compare(clusters);
        for (ShardedLoad other : clusters.subList(0, clusters.size() - 1)) {
            other.stop();
        }
        NodeProcess victim = largest.nodes().iterator().next();
        kill(largest, victim);
        for (int turn = 1; turn < turns; turn++) {
            victim.start();
            settle(largest);
            kill(largest, victim);
        }
        return 0;
    }

    private void settle(ShardedLoad cluster) throws Exception {
        await(
                "even leaders",
                2000,
                () -> cluster.nodes().stream()
                        .allMatch(node ->
                                cluster.ledBy(node).size() >= cluster.groups().size() / 3));
        TimeUnit.SECONDS.sleep(settle);
    }

    private void compare(List<ShardedLoad> clusters) throws Exception {
        List<double[]> used = new ArrayList<>();
        for (int turn = 0; turn < turns; turn++) {
            double[] millicores =
                    clusters.stream().mapToDouble(ShardedLoad::nodeMicros).toArray();
            TimeUnit.SECONDS.sleep(seconds);
            Arrays.setAll(millicores, i -> (clusters.get(i).nodeMicros() - millicores[i]) / 3e3 / seconds);
            used.add(millicores);
        }
        for (ShardedLoad cluster : clusters) {
            int i = clusters.indexOf(cluster);
            print(
                    cluster,
                    new Ratios(used.stream().map(turn -> turn[i]).toList()) + " millicores; against no shards "
                            + new Ratios(
                                    used.stream().map(turn -> turn[i] / turn[0]).toList()) + "; at most "
                            + largest(cluster, "Threads:") + " threads and " + largest(cluster, "VmRSS:") / 1024
                            + " MiB");
        }
    }

    private static long largest(ShardedLoad cluster, String field) throws IOException {
        List<String> lines = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            lines.addAll(Files.readAllLines(Path.of("/proc/" + node.process().pid() + "/status")));
        }
        return lines.stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .max()
                .orElseThrow();
    }

    /** Reads the logs of the survivors, because questions would slow their elections down. */
    private static void kill(ShardedLoad cluster, NodeProcess victim) throws Exception {
        List<String> orphans = cluster.ledBy(victim);
        Set<String> earlier = elections(cluster, victim).map(MatchResult::group).collect(Collectors.toSet());
        long begin = System.nanoTime();
        victim.process().destroyForcibly();
        await(
                "new leaders",
                100,
                () -> elections(cluster, victim)
                        .filter(one -> !earlier.contains(one.group()))
                        .map(one -> one.group(1))
                        .toList()
                        .containsAll(orphans));
        print(
                cluster,
                orphans.size() + " shards have a new leader after "
                        + Duration.ofNanos(System.nanoTime() - begin).toMillis() + " ms");
        victim.awaitEnd();
    }

    private static Stream<MatchResult> elections(ShardedLoad cluster, NodeProcess victim) throws IOException {
        List<String> lines = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            lines.addAll(node == victim ? List.of() : node.lastLines(2000));
        }
        return lines.stream()
                .filter(line -> line.contains("Leader term"))
                .flatMap(line -> ELECTED.matcher(line).results());
    }

    private static void await(String what, long pauseMillis, Callable<Boolean> condition) throws Exception {
        for (long end = System.nanoTime() + LIMIT.toNanos(); !condition.call(); Thread.sleep(pauseMillis)) {
            if (System.nanoTime() - end > 0) {
                throw new LocalFailure("no " + what + " after " + LIMIT.toMinutes() + " minutes");
            }
        }
    }

    private static void print(ShardedLoad cluster, String note) throws IOException {
        ShardGrowth.print(new CsvRow("shard-idle").put("note", cluster.name() + "; " + note));
    }
}
