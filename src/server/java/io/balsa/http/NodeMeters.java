package io.balsa.http;

import io.balsa.measure.Measures;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.trace.RaftEvent;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of one node. They come from three sources:
 *
 * <ul>
 *   <li>The status of the node, read at each scrape, for values that change all the time.
 *   <li>Events, counted as they arrive, for what happens now and then.
 *   <li>{@link Measures}, which the node itself keeps for what happens to every command.
 * </ul>
 */
final class NodeMeters {
    private static final List<String> ROLES = List.of("Follower", "PreCandidate", "Candidate", "Leader");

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
    private final Map<Class<? extends RaftEvent>, Counter> counters = new HashMap<>();
    private final PeerMeters peers;
    private final HistogramExporter histogramExporter;
    private volatile Status status;
    private volatile long snapshotBytes;

    /**
     * Every metric has labels for the cluster and the group, because one Prometheus may have several.
     *
     * @param full returns true while the disk has no room for more of the log
     */
    NodeMeters(Target node, BooleanSupplier full) {
        registry.config().commonTags("cluster", node.cluster(), "group", node.group());
        gauges();
        backlogs();
        roles();
        replica();
        eventCounters();
        gauge(
                "raft.storage.full",
                "1 while the disk has no room for more of the log",
                () -> full.getAsBoolean() ? 1 : 0);
        gauge(
                "raft.snapshot.size.bytes",
                "Size of the newest snapshot that was taken since the start",
                () -> snapshotBytes);
        this.peers = new PeerMeters(registry);
        this.histogramExporter = new HistogramExporter(node, registry.getPrometheusRegistry());
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    private void gauges() {
        statusGauge("raft.term", "The current term", Status::term);
        statusGauge("raft.leader", "1 if the node leads", now -> now.role().equals("Leader") ? 1 : 0);
        statusGauge(
                "raft.leader.known",
                "1 if the node leads, or follows a leader",
                now -> now.leader().isPresent() ? 1 : 0);
        statusGauge(
                "raft.quorum", "1 if a leader hears a majority, or a follower its leader", now -> now.quorum() ? 1 : 0);
        statusGauge("raft.log.first.index", "The first index that the log still holds", Status::firstIndex);
        statusGauge("raft.log.last.index", "The last index in memory", now -> now.last()
                .index());
        statusGauge("raft.log.durable.index", "The last index that is synced to disk", now -> now.durable()
                .index());
        statusGauge("raft.commit.index", "The last index known to be committed", Status::commitIndex);
        statusGauge("raft.applied.index", "The last index that the state machine has applied", Status::applied);
    }

    private void backlogs() {
        statusGauge("raft.snapshot.index", "The last index in the newest snapshot", Status::snapshotIndex);
        statusGauge(
                "raft.unsynced.entries",
                "Entries in memory and not yet on disk",
                now -> now.last().index() - now.durable().index());
        statusGauge(
                "raft.uncommitted.entries",
                "Entries in the log and not yet committed",
                now -> now.last().index() - now.commitIndex());
        statusGauge(
                "raft.apply.lag.entries",
                "Entries committed and not yet applied",
                now -> Math.max(0, now.commitIndex() - now.applied()));
        statusGauge("raft.members", "Members in the node's configuration", now -> now.peers()
                .size());
    }

    private void roles() {
        for (String role : ROLES) {
            Gauge.builder("raft.role", () -> read(now -> now.role().equals(role) ? 1 : 0))
                    .description("1 for the current role of the node")
                    .tag("role", role.toLowerCase(Locale.ROOT))
                    .register(registry);
        }
    }

    private void replica() {
        replicaGauge("raft.state.used.bytes", "Size of the state, as the quota counts it", Replica::usedBytes);
        replicaGauge("raft.state.quota.bytes", "The quota of the cluster; 0 for none", Replica::quotaBytes);
        replicaGauge("raft.sessions", "Open sessions", Replica::sessions);
        replicaGauge(
                "raft.agreed.index",
                "The last index at which the node found the replicas equal; 0 for none since its start",
                Replica::agreedIndex);
        for (String name : Alarm.NAMES) {
            Gauge.builder("raft.alarm", () -> read(now -> isRaised(name, now) ? 1 : 0))
                    .description("1 while the node raises this alarm")
                    .tag("alarm", name)
                    .register(registry);
        }
    }

    private static boolean isRaised(String name, Status now) {
        return now.alarms().stream().anyMatch(alarm -> alarm.name().equals(name));
    }

    private void replicaGauge(String name, String what, ToDoubleFunction<Replica> value) {
        statusGauge(name, what, now -> now.replica().map(value::applyAsDouble).orElse(0.0));
    }

    /**
     * Registers the counters of events. All start at 0, because a missing counter could also mean that the node does
     * not report it.
     */
    private void eventCounters() {
        String elections = "Elections in which this node was a candidate";
        counter(RaftEvent.ElectionStarted.class, "raft.elections", elections, "outcome", "started");
        counter(RaftEvent.ElectionWon.class, "raft.elections", elections, "outcome", "won");
        counter(RaftEvent.ElectionLost.class, "raft.elections", elections, "outcome", "lost");
        String snapshots = "Snapshots that this node took, or installed from a leader";
        counter(RaftEvent.SnapshotTaken.class, "raft.snapshots", snapshots, "kind", "taken");
        counter(RaftEvent.SnapshotInstalled.class, "raft.snapshots", snapshots, "kind", "installed");
        counter(RaftEvent.StateChanged.class, "raft.role.changes", "How often the node changed its role");
        counter(RaftEvent.LeaderChanged.class, "raft.leader.changes", "How often the node changed or lost its leader");
        counter(RaftEvent.TermChanged.class, "raft.term.changes", "How often the node saw a newer term");
        counter(
                RaftEvent.MembershipChanged.class,
                "raft.membership.changes",
                "How often the members in the node's configuration changed");
        counter(RaftEvent.HeartbeatLate.class, "raft.heartbeats.late", "How often the node nearly lost its leader");
        counter(
                RaftEvent.HeartbeatUnanswered.class,
                "raft.heartbeats.unanswered",
                "How often a follower did not answer a heartbeat of this leader");
        counter(RaftEvent.PeerSilent.class, "raft.peers.silenced", "How often a peer fell silent");
    }

    private void counter(Class<? extends RaftEvent> event, String name, String what, String... labels) {
        counters.put(event, Counter.builder(name).description(what).tags(labels).register(registry));
    }

    /** Counts an event of the node. */
    void hear(RaftEvent event) {
        Counter counter = counters.get(event.getClass());
        if (counter != null) {
            counter.increment();
        }
        if (event instanceof RaftEvent.SnapshotTaken taken) {
            snapshotBytes = taken.bytes();
        }
    }

    /**
     * Counts a request that was answered.
     *
     * @param route its template, or {@code none} for an unknown path
     * @param outcome ok, or the code of the problem
     */
    void answered(String method, String route, String outcome, Duration took) {
        requestTimers
                .computeIfAbsent(new RequestKind(method, route, outcome), this::requestTimer)
                .record(took);
    }

    private record RequestKind(String method, String route, String outcome) {}

    private Timer requestTimer(RequestKind kind) {
        return Timer.builder("raft.http.requests")
                .description("HTTP requests, and how long their answers took")
                .tags("method", kind.method(), "route", kind.route(), "outcome", kind.outcome())
                .serviceLevelObjectives(LATENCIES)
                .register(registry);
    }

    /** Registers the measurements that the node keeps itself. */
    void measures(Measures measures) {
        histogramExporter.register(measures);
        CounterExporter.register(measures, registry);
    }

    /** Registers the size of the requests that the node's client has accepted and not yet answered. */
    void pendingBytes(Supplier<Number> bytes) {
        gauge("raft.client.pending.bytes", "Bytes of HTTP commands and queries that wait for an answer", bytes);
    }

    /** Registers the number of readers of the event stream. */
    void streams(Supplier<Number> readers) {
        gauge("raft.http.event.streams", "Readers of the event stream", readers);
    }

    /** Registers the number of requests that wait for a lock or a change. */
    void waiting(Supplier<Number> requests) {
        gauge("raft.http.waiting.requests", "HTTP requests that wait for a lock or a change", requests);
    }

    /** Registers the number of tunnels. */
    void tunnels(Supplier<Number> tunnels) {
        gauge("raft.http.tunnels", "Java clients that are connected to the HTTP port", tunnels);
    }

    private void gauge(String name, String what, Supplier<Number> value) {
        Gauge.builder(name, value).description(what).register(registry);
    }

    /**
     * Returns all metrics in the text format of Prometheus, version 0.0.4. Synchronized, because each scrape creates
     * the series of the peers anew.
     *
     * @param now the status of the node
     */
    synchronized String scrape(Status now) {
        status = now;
        peers.read(now);
        return registry.scrape();
    }

    private void statusGauge(String name, String what, ToDoubleFunction<Status> value) {
        gauge(name, what, () -> read(value));
    }

    private double read(ToDoubleFunction<Status> value) {
        Status now = status;
        return now == null ? Double.NaN : value.applyAsDouble(now);
    }
}
