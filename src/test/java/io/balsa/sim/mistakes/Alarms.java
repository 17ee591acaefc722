package io.balsa.sim.mistakes;

import io.balsa.protocol.reply.Alarm;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.runtime.EventCounts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the refusals that servers report to their operator, to show that the runs reach each of them. */
final class Alarms {
    private static final long PAUSE_NANOS = Duration.ofMillis(250).toNanos();

    /** The names of the counts, by the words of an alarm. */
    private static final Map<String, String> REASONS = new TreeMap<>(Map.of(
            "belongs to the history", "refusedOtherId",
            "has had two leaders", "refusedTermLedTwice",
            "have committed different entries", "refusedOtherCommits",
            "leads without the committed entry", "refusedLeader",
            "recover has given up", "refusedElection",
            "does not bootstrap a new one", "refusedFounding"));

    private final Cluster cluster;
    private final EventCounts counts;

    Alarms(Cluster cluster, EventCounts counts) {
        this.cluster = cluster;
        this.counts = counts;
    }

    /** Looks at all servers from now on. A reason counts once in a run. */
    void watch() {
        for (Alarm alarm : raised()) {
            REASONS.forEach((words, name) ->
                    counts.add(name, counts.get(name) == 0 && alarm.problem().contains(words) ? 1 : 0));
        }
        cluster.environment().runtime().after(PAUSE_NANOS, this::watch);
    }

    List<Alarm> raised() {
        return cluster.servers().stream()
                .flatMap(server -> server.inspection().stream())
                .flatMap(now -> now.replicaStatus().alarms().stream())
                .toList();
    }
}
