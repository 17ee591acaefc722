package io.balsa.sim.runs;

import io.balsa.sim.plan.FaultKind;
import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.runtime.EventCounts;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How often each counted event must at least happen in a hundred seeds: a run with fewer proves nothing about it. The
 * numbers are about a third of what an ordinary run shows.
 */
public final class MinimumCounts {
    private static final int SEEDS = 100;
    private static final long FOR_OTHER_FAULTS = 25;

    /** For the faults that other profiles have too. Those of programs take their place. */
    private static final long FOR_OTHER_FAULTS_WITH_LOCKS = 8;

    private static final long FOR_STORE_FAULTS = 45;

    /** Half of the seeds with state on disk leave some of the other faults out. */
    private static final long FOR_OTHER_FAULTS_WITH_STORE = 4;

    /** For damaged disks, which never come together with changes of members. */
    private static final long FOR_FILE_DAMAGE = 12;

    private static final Map<String, Long> PER_HUNDRED_SEEDS = Map.ofEntries(
            Map.entry("hashes", 100L),
            Map.entry("events", 1_000_000L),
            Map.entry("virtualSeconds", 1000L),
            Map.entry("elections", 100L),
            Map.entry("votes", 200L),
            Map.entry("appendAcks", 100_000L),
            Map.entry("handedOver", 20L),
            Map.entry("logsReadBack", 1000L),
            Map.entry("committed", 50_000L),
            Map.entry("truncated", 200L),
            Map.entry("snapshots", 2500L),
            Map.entry("compactions", 800L),
            Map.entry("chunks", 500L),
            Map.entry("installed", 20L),
            Map.entry("delivered", 300_000L),
            Map.entry("lost", 3000L),
            Map.entry("duplicated", 8000L),
            Map.entry("cut", 1500L),
            Map.entry("bytesLost", 2000L),
            Map.entry("tornWrites", 5L),
            Map.entry("namesLost", 2L),
            Map.entry("disksRefused", 7L),
            Map.entry("flippedBits", 3L),
            Map.entry("truncatedFiles", 3L),
            Map.entry("misdirectedWrites", 3L),
            Map.entry("writes", 40_000L),
            Map.entry("reads", 8000L),
            Map.entry("confirmedReads", 4000L),
            Map.entry("leaseReads", 1800L),
            Map.entry("followerReads", 2300L),
            Map.entry("recentReads", 2100L),
            Map.entry("tooOld", 200L),
            Map.entry("refused", 2000L),
            Map.entry("retries", 1000L),
            Map.entry("unknown", 100L),
            Map.entry("expired", 70L),
            Map.entry("expiredByTime", 70L),
            Map.entry("byRealClients", 5000L),
            Map.entry("inOrder", 2000L),
            Map.entry("busy", 500L),
            Map.entry("configurations", 120L),
            Map.entry("promoted", 25L),
            Map.entry("disksLost", 15L),
            Map.entry("changesMade", 30L),
            Map.entry("changesRefused", 20L),
            Map.entry("comparedClusters", 70L),
            Map.entry("equalDigests", 4000L),
            Map.entry("agreements", 5000L),
            Map.entry("refills", 7L),
            Map.entry("storesCompared", 25L),
            Map.entry("storeReads", 2000L),
            Map.entry("restoresRead", 50L),
            Map.entry("filesReceived", 20L),
            Map.entry("dedupeHits", 1000L));

    private static final Map<String, Long> WITH_LOCKS = Map.ofEntries(
            Map.entry("hashes", 100L),
            Map.entry("events", 1_500_000L),
            Map.entry("elections", 130L),
            Map.entry("snapshots", 2500L),
            Map.entry("installed", 40L),
            Map.entry("comparedClusters", 70L),
            Map.entry("equalDigests", 4000L),
            Map.entry("grants", 1500L),
            Map.entry("fromQueue", 1200L),
            Map.entry("afterLoss", 100L),
            Map.entry("sessionsLost", 220L),
            Map.entry("sessionsEnded", 200L),
            Map.entry("valuesExpired", 900L),
            Map.entry("sharedGrants", 250L),
            Map.entry("waitsCancelled", 250L),
            Map.entry("waitsInVain", 600L),
            Map.entry("callsCutOff", 80L),
            Map.entry("changesWatched", 5000L),
            Map.entry("gaps", 8L),
            Map.entry("changesHeard", 12_000L),
            Map.entry("watchResets", 3L),
            Map.entry("registeredAgain", 90L),
            Map.entry("entriesRead", 15_000L),
            Map.entry("logGaps", 15L),
            Map.entry("feedsFrozen", 7L),
            Map.entry("startsAtFormerMember", 2L),
            Map.entry("adminStatuses", 300L),
            Map.entry("adminSnapshots", 6L),
            Map.entry("adminTransfers", 3L),
            Map.entry("adminChanges", 20L),
            Map.entry("adminRefusals", 3L));

    private static final Map<String, Long> WITH_STORE = Map.ofEntries(
            Map.entry("hashes", 100L),
            Map.entry("events", 1_500_000L),
            Map.entry("elections", 150L),
            Map.entry("snapshots", 4000L),
            Map.entry("installed", 80L),
            Map.entry("comparedClusters", 70L),
            Map.entry("equalDigests", 4000L),
            Map.entry("valuesExpired", 200L),
            Map.entry("changesHeard", 3000L),
            Map.entry("storesCompared", 200L),
            Map.entry("storeWrites", 10_000L),
            Map.entry("storeReads", 10_000L),
            Map.entry("restoresRead", 500L),
            Map.entry("filesReceived", 250L),
            Map.entry("movesToDisk", 30L),
            Map.entry("movesToHeap", 20L),
            Map.entry("damageRefilled", 8L),
            Map.entry("crashesInCheckpoint", 20L),
            Map.entry("crashesInTransfer", 10L),
            Map.entry("crashesInStart", 35L),
            Map.entry("crashesInFlush", 30L),
            Map.entry("overDiskQuota", 100L),
            Map.entry("withinDiskQuota", 100L));

    private static final Map<String, Long> WITH_MISTAKES = Map.ofEntries(
            Map.entry("EMPTIED", 40L),
            Map.entry("SET_BACK", 40L),
            Map.entry("RECOVERED", 30L),
            Map.entry("RESTORED", 30L),
            Map.entry("RESTORED_DIFFERENTLY", 30L),
            Map.entry("emptiedWithFOUNDERS", 5L),
            Map.entry("emptiedWithALONE", 5L),
            Map.entry("emptiedWithJOIN", 5L),
            Map.entry("emptiedWithDISCOVERY", 5L),
            Map.entry("upgrades", 5L),
            Map.entry("writes", 5000L),
            Map.entry("reads", 3000L),
            Map.entry("installed", 30L),
            Map.entry("refusedOtherId", 30L),
            Map.entry("refusedTermLedTwice", 1L),
            Map.entry("refusedOtherCommits", 1L),
            Map.entry("refusedLeader", 1L),
            Map.entry("refusedElection", 8L),
            Map.entry("refusedFounding", 1L),
            Map.entry("repairsByMajority", 25L),
            Map.entry("repairsByRecovery", 15L));

    private static final Map<String, Long> WITH_LASTING_FAULTS = Map.of(
            "SATURATED", 5L,
            "LEASE_READS", 5L,
            "slowedHeartbeats", 1000L,
            "hastenedHeartbeats", 5L,
            "quickFailovers", 5L,
            "servedUnderLoad", 400L);

    private MinimumCounts() {}

    /**
     * Lists what happened too seldom, with its count and the minimum; empty when everything happened often enough.
     *
     * @param seeds for how many runs the minimums are meant
     * @param span how long the faults of each last
     */
    public static String below(EventCounts total, FaultProfile profile, long seeds, Duration span) {
        double hundreds = (double) seeds / SEEDS * span.toMillis() / RunPlan.FAULT_PERIOD.toMillis();
        Map<String, Long> minimums = new TreeMap<>(
                switch (profile) {
                    case LOCKS -> WITH_LOCKS;
                    case STORE -> WITH_STORE;
                    case MISTAKES -> WITH_MISTAKES;
                    case LASTING -> WITH_LASTING_FAULTS;
                    default -> PER_HUNDRED_SEEDS;
                });
        for (FaultKind fault : FaultKind.values()) {
            minimums.put(fault.name(), minimumOf(fault, profile));
        }
        return minimums.entrySet().stream()
                .filter(minimum -> total.get(minimum.getKey()) < (long) (minimum.getValue() * hundreds))
                .map(minimum -> minimum.getKey() + "=" + total.get(minimum.getKey()) + " (at least "
                        + (long) (minimum.getValue() * hundreds) + ")")
                .collect(Collectors.joining(", "));
    }

    private static long minimumOf(FaultKind fault, FaultProfile profile) {
        if (profile == FaultProfile.MISTAKES || profile == FaultProfile.LASTING) {
            return 0;
        }
        if (profile == FaultProfile.STORE) {
            return withStore(fault);
        }
        if (fault.isOfStore()) {
            return FOR_STORE_FAULTS / 8; // a quarter of the seeds have state on disk
        }
        return profile == FaultProfile.LOCKS ? withLocks(fault) : withoutLocks(fault);
    }

    private static long withStore(FaultKind fault) {
        if (fault.isOfStore()) {
            return FOR_STORE_FAULTS;
        }
        return fault.isOfPrograms() ? 0 : FOR_OTHER_FAULTS_WITH_STORE;
    }

    private static long withLocks(FaultKind fault) {
        return fault.isOfPrograms() ? FOR_OTHER_FAULTS : FOR_OTHER_FAULTS_WITH_LOCKS;
    }

    private static long withoutLocks(FaultKind fault) {
        if (fault.isOfPrograms()) {
            return 0;
        }
        return fault == FaultKind.FILE_DAMAGE ? FOR_FILE_DAMAGE : FOR_OTHER_FAULTS;
    }
}
