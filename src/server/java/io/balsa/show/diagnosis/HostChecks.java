package io.balsa.show.diagnosis;

import io.balsa.protocol.reply.AdminReply.Condition;
import io.balsa.protocol.reply.AdminReply.Refused;
import io.balsa.show.diagnosis.Finding.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks the hosts of the members: processors, disks, clocks, versions, and peers that a node refuses. */
final class HostChecks {
    /** Older refusals are ignored, because their reason may have been corrected since. */
    private static final long RECENT_MS = 10_000;

    private static final long SINGLE_SYNC_FACTOR = 10;

    private final List<ProbeResult> answering;
    private final Thresholds thresholds;
    private final List<Finding> findings = new ArrayList<>();

    HostChecks(Collection<ProbeResult> probeResults, Thresholds thresholds) {
        this.answering = probeResults.stream().filter(ProbeResult::answers).toList();
        this.thresholds = thresholds;
    }

    List<Finding> check() {
        answering.forEach(one -> one.condition().ifPresent(timed -> {
            checkDisk(one.id(), timed.condition());
            timed.condition()
                    .shortage()
                    .ifPresent(shortage -> findings.add(
                            Finding.of(Kind.SHORT_OF_CPU, one.id(), shortage.problem(), shortage.nextStep())));
            timed.condition().refused().stream()
                    .filter(refused -> refused.lastMillis() < RECENT_MS)
                    .forEach(refused -> findings.add(refusal(one.id(), refused)));
        }));
        checkClocks();
        checkVersions();
        return findings;
    }

    private void checkDisk(String id, Condition condition) {
        if (condition.fullMillis() >= 0) {
            findings.add(Finding.of(
                            Kind.DISK_FULL,
                            id,
                            "its disk has no room for more of the log",
                            "free space in its raft.data-dir; it then resumes automatically")
                    .since(condition.fullMillis()));
        }
        long limit = thresholds.sync().toNanos() / 1000;
        if (condition.meanSyncMicros() > limit || condition.maxSyncMicros() > SINGLE_SYNC_FACTOR * limit) {
            findings.add(Finding.of(
                    Kind.SLOW_DISK,
                    id,
                    "a sync of its log takes %s on average and %s at most (%s recent syncs)"
                            .formatted(
                                    millis(condition.meanSyncMicros()),
                                    millis(condition.maxSyncMicros()),
                                    condition.syncs()),
                    "see what else uses that disk (iostat -x 1), or give the log a faster one"));
        }
    }

    private static String millis(long micros) {
        return String.format(Locale.ROOT, "%.1f ms", micros / 1000.0);
    }

    /** Splits the reason of a refusal, which ends with the next step after a semicolon. */
    private static Finding refusal(String id, Refused refused) {
        String[] parts = refused.reason().split("; ", 2);
        return Finding.of(
                        Kind.REFUSED,
                        refused.node(),
                        id + " refuses its messages: " + parts[0],
                        parts.length == 2 ? parts[1] : "see the log of " + id)
                .since(refused.sinceMillis());
    }

    /** Compares each clock with the median. */
    private void checkClocks() {
        SortedMap<String, ProbeResult.Timed> clocks = new TreeMap<>();
        answering.forEach(one -> one.condition().ifPresent(timed -> clocks.put(one.id(), timed)));
        List<Long> sorted =
                clocks.values().stream().map(ProbeResult.Timed::ahead).sorted().toList();
        clocks.forEach((id, timed) -> {
            long ahead = timed.ahead() - sorted.get((sorted.size() - 1) / 2);
            if (Math.abs(ahead) - timed.maxError() > thresholds.drift().toMillis()) {
                findings.add(Finding.of(
                        Kind.CLOCK_DRIFT,
                        id,
                        "its clock is %s s %s the others'"
                                .formatted(
                                        String.format(Locale.ROOT, "%.1f", Math.abs(ahead) / 1000.0),
                                        ahead > 0 ? "ahead of" : "behind"),
                        "set it by NTP (chronyc tracking);"
                                + " state machines get their dates from the clocks of the voters,"
                                + " and timers fire by those dates"));
            }
        });
    }

    /** Compares the versions of the members. Skips those that did not report their condition in time. */
    private void checkVersions() {
        SortedMap<String, List<String>> versions = new TreeMap<>(answering.stream()
                .filter(one -> one.condition().isPresent())
                .collect(Collectors.groupingBy(
                        HostChecks::version, Collectors.mapping(ProbeResult::id, Collectors.toList()))));
        if (versions.size() > 1) {
            String mix = versions.entrySet().stream()
                    .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
                    .collect(Collectors.joining("; "));
            findings.add(Finding.of(
                    Kind.VERSION_MIX,
                    "cluster",
                    "versions differ: " + mix,
                    "upgrade all nodes to the newest, one by one"));
        }
    }

    private static String version(ProbeResult one) {
        return one.condition().orElseThrow().condition().version();
    }
}
