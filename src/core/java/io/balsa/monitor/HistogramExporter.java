package io.balsa.monitor;

import io.balsa.InternalApi;
import io.balsa.measure.Histogram;
import io.balsa.measure.Measures;
import io.balsa.protocol.Target;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Exports the histograms of a node to Prometheus. Reads them only when Prometheus asks. */
@InternalApi
public final class HistogramExporter {
    private static final double SECOND = Duration.ofSeconds(1).toNanos();

    private final Target node;
    private final PrometheusRegistry registry;

    public HistogramExporter(Target node, PrometheusRegistry registry) {
        this.node = node;
        this.registry = registry;
    }

    /** @param ofShards returns those of the node's other groups, by their names */
    public void register(Measures measures, Supplier<Map<String, Measures>> ofShards) {
        Supplier<Map<String, Measures>> all = () -> {
            Map<String, Measures> groups = new TreeMap<>(ofShards.get());
            groups.put(node.group(), measures);
            return groups;
        };
        register("raft_sync_seconds", "How long syncs of the log took", all, Measures::syncs, SECOND);
        register("raft_sync_entries", "How many entries one sync made durable", all, Measures::batches, 1);
        register(
                "raft_commit_seconds",
                "Time from receipt of a client's command to its commit, on this leader",
                all,
                Measures::commits,
                SECOND);
    }

    private void register(
            String name,
            String what,
            Supplier<Map<String, Measures>> groups,
            Function<Measures, Histogram> histogram,
            double unit) {
        registry.register(() -> {
            HistogramSnapshot.Builder snapshot =
                    HistogramSnapshot.builder().name(name).help(what);
            groups.get()
                    .forEach((group, measures) -> snapshot.dataPoint(
                            point(group, histogram.apply(measures).counts(), unit)));
            return snapshot.build();
        });
    }

    private HistogramDataPointSnapshot point(String group, Histogram.Counts counts, double unit) {
        double[] bounds = Arrays.stream(counts.bounds())
                .mapToDouble(bound -> bound / unit)
                .toArray();
        double[] withLast = Arrays.copyOf(bounds, bounds.length + 1);
        withLast[bounds.length] = Double.POSITIVE_INFINITY;
        return HistogramDataPointSnapshot.builder()
                .labels(Labels.of("cluster", node.cluster(), "group", group))
                .classicHistogramBuckets(ClassicHistogramBuckets.of(withLast, counts.counts()))
                .sum(counts.sum() / unit)
                .build();
    }
}
