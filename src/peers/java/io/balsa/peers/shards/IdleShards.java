package io.balsa.peers.shards;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Timing;
import io.balsa.peers.run.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures idle clusters of three nodes side by side, and then kills a node of the one with the most shards. */
final class IdleShards {
    private static final Pattern ELECTED =
            Pattern.compile("(" + ShardedCluster.SET + "-\\d+): \\S+ Candidate \\S+ Leader term \\d+");

    /** The optimizing compiler would still be at work on a node that has had so little to do. */
    private static final String[] OPTIONS = {"-Xms32m", "-Xmx256m", "-XX:TieredStopAtLevel=1"};

    private final Timing timing;

    IdleShards(Timing timing) {
        this.timing = timing;
    }

    void run(List<Integer> counts) throws Exception {
        List<ShardedCluster> clusters = new ArrayList<>(List.of(start(0)));
        for (int count : new TreeSet<>(counts)) {
            clusters.add(start(count));
        }
        ShardedCluster largest = clusters.getLast();
        settle(largest);
        compare(clusters);
        for (ShardedCluster other : clusters.subList(0, clusters.size() - 1)) {
            other.close();
        }
        Turns.compare(
                "kill -9 of a node, until all its shards have a leader", timing.turns(), List.of(largest), this::kill);
        largest.close();
    }

    private static ShardedCluster start(int shards) throws Exception {
        return ShardedCluster.started(Subject.of(Subject.BALSA).with(shards + " shards", OPTIONS), 3, shards, false);
    }

    private void settle(ShardedCluster cluster) throws Exception {
        cluster.awaitEvenLeaders();
        Thread.sleep(timing.warmup());
    }

    private void compare(List<ShardedCluster> clusters) throws Exception {
        System.out.println("\nan idle node with shards");
        Map<ShardedCluster, List<Figures>> results = Turns.idle(timing.turns(), clusters, timing.turn());
        for (ShardedCluster cluster : clusters) {
            for (int turn = 0; turn < timing.turns(); turn++) {
                Figures figures = results.get(cluster).get(turn);
                double without = results.get(clusters.getFirst()).get(turn).of(Turns.IDLE);
                figures.with("compared with no shards", figures.of(Turns.IDLE) / without)
                        .with("most threads", largest(cluster, "Threads:"))
                        .with("most resident MiB", largest(cluster, "VmRSS:") / 1024);
            }
        }
        Turns.print(results);
    }

    private static double largest(ShardedCluster cluster, String field) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Place place : cluster.places()) {
            lines.addAll(Files.readAllLines(
                    Path.of("/proc/" + cluster.at(place).handle().pid() + "/status")));
        }
        return lines.stream()
                .filter(line -> line.startsWith(field))
                .mapToDouble(line -> Double.parseDouble(line.replaceAll("\\D", "")))
                .max()
                .orElseThrow();
    }

    /** Reads the logs of the survivors, because questions would slow their elections down. */
    private Figures kill(ShardedCluster cluster) throws Exception {
        Place victim = cluster.places().getFirst();
        if (!cluster.at(victim).handle().isAlive()) {
            cluster.start(victim);
            settle(cluster);
        }
        Set<String> orphans = ConcurrentHashMap.newKeySet();
        orphans.addAll(cluster.ledBy(victim));
        int count = orphans.size();
        Semaphore elected = new Semaphore(0);
        cluster.places()
                .forEach(place -> cluster.at(place).listen(line -> {
                    Matcher election = ELECTED.matcher(line);
                    elected.release(election.find() && orphans.remove(election.group(1)) ? 1 : 0);
                }));
        long began = System.nanoTime();
        cluster.at(victim).kill();
        if (!elected.tryAcquire(count, Child.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException(orphans + " have no leader");
        }
        return new Figures().with("ms", (System.nanoTime() - began) / 1e6).with("shards", count);
    }
}
