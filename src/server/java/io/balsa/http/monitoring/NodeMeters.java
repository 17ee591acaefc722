package io.balsa.http.monitoring;

import io.balsa.InternalApi;
import io.balsa.client.NodeAdmin;
import io.balsa.measure.Measures;
import io.balsa.monitor.HistogramExporter;
import io.balsa.monitor.RaftEventCounts;
import io.balsa.monitor.RaftMeters;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.shard.LocalShards;
import io.balsa.shard.ShardMeters;
import io.balsa.trace.RaftEvent;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What a node serves at {@code /metrics}: its {@link RaftMeters}, and the metrics of HTTP and of the JVM. */
@InternalApi
public final class NodeMeters {
    private static final Duration[] LATENCIES = {
        Duration.ofMillis(1),
        Duration.ofMillis(5),
        Duration.ofMillis(20),
        Duration.ofMillis(100),
        Duration.ofMillis(500),
        Duration.ofSeconds(2),
        Duration.ofSeconds(10)
    };

    private final Map<RequestKind, Timer> requestTimers = new ConcurrentHashMap<>();
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final RaftEventCounts events = new RaftEventCounts();
    private final RaftMeters raft;
    private final HistogramExporter histogramExporter;
    private volatile Optional<ShardMeters> ofShards = Optional.empty();

    /**
     * Every metric has labels for the cluster and the group, because one Prometheus may have several.
     *
     * @param full returns true while the disk has no room for more of the log
     */
    NodeMeters(Target node, BooleanSupplier full) {
        registry.config().commonTags("cluster", node.cluster(), "group", node.group());
        this.raft = new RaftMeters(registry, Tags.empty(), events, full);
        this.histogramExporter = new HistogramExporter(node, registry.getPrometheusRegistry());
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    /** Counts an event of the node. */
    void hear(RaftEvent event) {
        events.hear(event);
    }

    /**
     * Counts a request that was answered.
     *
     * @param route its template, or {@code none} for an unknown path
     * @param outcome ok, or the code of the problem
     */
    public void answered(String group, String method, String route, String outcome, Duration took) {
        requestTimers
                .computeIfAbsent(new RequestKind(group, method, route, outcome), this::requestTimer)
                .record(took);
    }

    private record RequestKind(String group, String method, String route, String outcome) {}

    private Timer requestTimer(RequestKind kind) {
        return Timer.builder("raft.http.requests")
                .description("HTTP requests, and how long their answers took")
                .tag("group", kind.group())
                .tags("method", kind.method(), "route", kind.route(), "outcome", kind.outcome())
                .serviceLevelObjectives(LATENCIES)
                .register(registry);
    }

    /** Registers the measurements that the node keeps itself. */
    public void measures(Measures measures, LocalShards shards) {
        histogramExporter.register(measures, shards::measures);
        raft.measures(measures);
        ofShards = Optional.of(new ShardMeters(shards, registry));
    }

    /** Brings the metrics of the node's shards up to date, before a {@link #scrape}. */
    CompletionStage<Void> askShards(NodeAdmin nodes) {
        return ofShards.orElseThrow().update(nodes);
    }

    /** Registers the size of the requests that the node's client has accepted and not yet answered. */
    public void pendingBytes(Supplier<Number> bytes) {
        gauge("raft.client.pending.bytes", "Bytes of HTTP commands and queries that wait for an answer", bytes);
    }

    /** Registers the number of readers of the event stream. */
    public void streams(Supplier<Number> readers) {
        gauge("raft.http.event.streams", "Readers of the event stream", readers);
    }

    /** Registers the number of requests that wait for a lock or a change. */
    public void waiting(Supplier<Number> requests) {
        gauge("raft.http.waiting.requests", "HTTP requests that wait for a lock or a change", requests);
    }

    /** Registers the number of tunnels. */
    public void tunnels(Supplier<Number> tunnels) {
        gauge("raft.http.tunnels", "Java clients that are connected to the HTTP port", tunnels);
    }

    private void gauge(String name, String what, Supplier<Number> value) {
        Gauge.builder(name, value).description(what).register(registry);
    }

    /**
     * Returns all metrics in the text format of Prometheus, version 0.0.4. Synchronized, so that all values are of one
     * status.
     *
     * @param now the status of the node
     */
    synchronized String scrape(Status now) {
        raft.show(now);
        return registry.scrape();
    }

    /** Does {@link #scrape} while the node does not answer. The gauges of its status then have no value. */
    synchronized String scrapeWithoutStatus() {
        raft.showNothing();
        return registry.scrape();
    }
}
