package io.balsa.http.api;

import io.balsa.model.ShardSet;
import io.balsa.protocol.ShardReport;
import io.balsa.shard.ShardMap;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Sums up each set from the reports of its leaders. The rate of writes is measured between calls, so that it costs
 * nothing while no dashboard asks. Thread-safe.
 */
final class SetSummaries {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** A rate covers up to this time, because the reports of the shards reach a node in steps. */
    private static final long WINDOW = 10 * SECOND;

    private final LongSupplier nanoTime;

    /** At most one for each second of the window, the oldest first. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    /** The applied index of each shard at one moment. */
    private record Sample(long time, Map<String, Long> applied) {}

    /**
     * @param leaders how many of the shards each node leads
     * @param usedBytes of the shards that have a leader
     * @param versions of the state machine; several while the shards change to a new one
     * @param writesPerSecond log entries; empty without an earlier call in the window
     */
    record Summary(
            String name,
            int shards,
            int leaderless,
            Map<String, Long> leaders,
            long usedBytes,
            List<Integer> versions,
            Optional<Double> writesPerSecond) {}

    SetSummaries(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized List<Summary> of(ShardMap map) {
        // A leader that replays its log applies old entries, which are not writes.
        Sample now = new Sample(
                nanoTime.getAsLong(),
                map.leaders().values().stream()
                        .filter(report -> report.replaying().isEmpty())
                        .collect(Collectors.toMap(ShardReport::group, ShardReport::appliedIndex)));
        samples.removeIf(sample -> now.time() - sample.time() > WINDOW);
        if (samples.isEmpty() || now.time() - samples.getLast().time() >= SECOND) {
            samples.add(now);
        }
        return map.sharding().sets().stream().map(set -> summary(set, map, now)).toList();
    }

    private Summary summary(ShardSet set, ShardMap map, Sample now) {
        List<ShardReport> reports = set.groups().stream()
                .flatMap(group -> map.leader(group).stream())
                .toList();
        return new Summary(
                set.name(),
                set.count(),
                set.count() - reports.size(),
                reports.stream()
                        .collect(Collectors.groupingBy(
                                report -> report.node().name(), TreeMap::new, Collectors.counting())),
                reports.stream()
                        .mapToLong(report -> report.usedBytes() + report.diskBytes())
                        .sum(),
                reports.stream()
                        .flatMap(report -> report.version().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                set.groups().stream()
                        .flatMap(group -> rate(group, now).stream())
                        .reduce(Double::sum));
    }

    private Optional<Double> rate(String group, Sample now) {
        return samples.stream()
                .filter(earlier -> now.time() - earlier.time() >= SECOND)
                .filter(earlier ->
                        earlier.applied().containsKey(group) && now.applied().containsKey(group))
                .findFirst()
                .map(earlier ->
                        Math.max(0, now.applied().get(group) - earlier.applied().get(group))
                                * (double) SECOND
                                / (now.time() - earlier.time()));
    }
}
