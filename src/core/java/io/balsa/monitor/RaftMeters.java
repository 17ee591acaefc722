package io.balsa.monitor;

import io.balsa.InternalApi;
import io.balsa.measure.Measures;
import io.balsa.model.EffectReport;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.trace.RaftEvent;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of one node, in any registry of Micrometer. They come from three sources:
 *
 * <ul>
 *   <li>The status of the node, as it was last {@linkplain #show shown}, for values that change all the time.
 *   <li>{@link RaftEventCounts}, for what happens now and then.
 *   <li>{@link Measures}, which the node itself keeps for what happens to every command.
 * </ul>
 */
@InternalApi
public final class RaftMeters {
    private static final List<String> ROLES = List.of("Follower", "PreCandidate", "Candidate", "Leader");

    private final MeterRegistry registry;
    private final Tags tags;
    private final RaftEventCounts events;
    private final PeerMeters peers;
    private final StoreMeters store;
    private final EffectMeters effects;
    private volatile Supplier<List<EffectReport>> reports = List::of;
    private volatile Status status;

    /**
     * Registers the metrics.
     *
     * @param tags for every metric
     * @param full returns true while the disk has no room for more of the log
     */
    public RaftMeters(MeterRegistry registry, Tags tags, RaftEventCounts events, BooleanSupplier full) {
        this.registry = registry;
        this.tags = tags;
        this.events = events;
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
                events::snapshotBytes);
        this.peers = new PeerMeters(registry, tags);
        this.store = new StoreMeters(registry, tags);
        this.effects = new EffectMeters(registry, tags);
    }

    /** Registers the counters that the node keeps itself. */
    public void measures(Measures measures) {
        CounterExporter.register(measures, registry, tags);
        reports = measures::effects;
        gauge(
                "raft.disk.wait.seconds",
                "How long the oldest unfinished write or sync has waited for the disk",
                () -> measures.diskWait().toMillis() / 1000.0);
        for (String use : List.of("own", "chain", "authority")) {
            Gauge.builder(
                            "raft.certificate.expiry.timestamp.seconds",
                            () -> measures.certificateEnd(use)
                                    .map(end -> (double) end.getEpochSecond())
                                    .orElse(Double.NaN))
                    .description("When the first certificate of this use expires, in Unix time; NaN if there is none")
                    .tag("use", use)
                    .tags(tags)
                    .register(registry);
        }
    }

    /** Gives the gauges the values of this status. */
    public synchronized void show(Status now) {
        status = now;
        peers.read(now);
        store.read(now.store());
        effects.read(reports.get());
    }

    /** Gives the gauges no value, because the node does not answer. Its last status could still say that it leads. */
    public synchronized void showNothing() {
        status = null;
        peers.clear();
        store.read(Optional.empty());
        effects.read(List.of());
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
        statusGauge(
                "raft.log.last.index",
                "The last index in memory",
                now -> now.last().index());
        statusGauge(
                "raft.log.durable.index",
                "The last index that is synced to disk",
                now -> now.durable().index());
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
        statusGauge(
                "raft.members",
                "Members in the node's configuration",
                now -> now.peers().size());
    }

    private void roles() {
        for (String role : ROLES) {
            Gauge.builder("raft.role", () -> read(now -> now.role().equals(role) ? 1 : 0))
                    .description("1 for the current role of the node")
                    .tag("role", role.toLowerCase(Locale.ROOT))
                    .tags(tags)
                    .register(registry);
        }
    }

    private void replica() {
        replicaGauge("raft.state.used.bytes", "Size of the state, as the quota counts it", Replica::usedBytes);
        replicaGauge(
                "raft.state.quota.bytes",
                "The quota of the group, which may share it; 0 for none",
                Replica::quotaBytes);
        replicaGauge("raft.sessions", "Open sessions", Replica::sessions);
        replicaGauge(
                "raft.agreed.index",
                "The last index at which the node found the replicas equal; 0 for none since its start",
                Replica::agreedIndex);
        for (String name : Alarm.NAMES) {
            Gauge.builder("raft.alarm", () -> read(now -> isRaised(name, now) ? 1 : 0))
                    .description("1 while the node raises this alarm")
                    .tag("alarm", name)
                    .tags(tags)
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
        FunctionCounter.builder(name, events, all -> (double) all.of(event))
                .description(what)
                .tags(tags.and(labels))
                .register(registry);
    }

    private void gauge(String name, String what, Supplier<Number> value) {
        Gauge.builder(name, value).description(what).tags(tags).register(registry);
    }

    private void statusGauge(String name, String what, ToDoubleFunction<Status> value) {
        gauge(name, what, () -> read(value));
    }

    private double read(ToDoubleFunction<Status> value) {
        Status now = status;
        return now == null ? Double.NaN : value.applyAsDouble(now);
    }
}
