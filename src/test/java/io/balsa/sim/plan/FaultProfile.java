package io.balsa.sim.plan;

import java.util.EnumSet;
import java.util.Set;

/**
 * Selects the kinds of faults that a run may have. {@link #PLAIN} has all but those that wait for a certain moment.
 */
public enum FaultProfile {
    ALL,
    PLAIN,
    DISK,
    NETWORK,
    CLIENT,
    MEMBERS,
    SNAPSHOTS,
    LEASES,
    /** All kinds of faults, with programs that use locks, watches, subscriptions and the administration. */
    LOCKS,

    /** All kinds of faults, on clusters with state on disk. A third of them have the clients of {@link #LOCKS}. */
    STORE,

    /** Faults that stay while the cluster must work, and load beyond its capacity; see {@code LastingRun}. */
    LASTING,
    /** An operator empties folders, sets them back, recovers and restores; see {@code MistakeRun}. */
    MISTAKES;

    private static final Set<FaultKind> OF_DISKS = EnumSet.of(
            FaultKind.CRASH,
            FaultKind.POWER_CUT,
            FaultKind.FULL_DISK,
            FaultKind.FAILED_SYNC,
            FaultKind.FAILED_WRITE,
            FaultKind.FAILED_READ,
            FaultKind.NO_SPACE,
            FaultKind.HANGING_SYNC,
            FaultKind.FILE_DAMAGE);
    private static final Set<FaultKind> OF_NETWORKS = EnumSet.of(
            FaultKind.PARTITION,
            FaultKind.ONE_WAY,
            FaultKind.BRIDGE,
            FaultKind.FLAPPING,
            FaultKind.CLOG,
            FaultKind.COUP,
            FaultKind.PAUSE);
    private static final Set<FaultKind> FOR_CLIENTS = EnumSet.of(
            FaultKind.CRASH, FaultKind.PARTITION, FaultKind.PAUSE, FaultKind.OVERLOAD, FaultKind.CLIENT_DIES);

    private static final Set<FaultKind> OF_SNAPSHOTS = EnumSet.of(
            FaultKind.LATECOMER,
            FaultKind.OVERTAKEN,
            FaultKind.UNHEARD,
            FaultKind.SCHISM,
            FaultKind.SNAPSHOT,
            FaultKind.CRASH,
            FaultKind.POWER_CUT,
            FaultKind.HANGING_SYNC,
            FaultKind.ONE_WAY);

    private static final Set<FaultKind> OF_LEASES = EnumSet.of(
            FaultKind.COMEBACK,
            FaultKind.COUP,
            FaultKind.PARTITION,
            FaultKind.TRANSFER,
            FaultKind.PAUSE,
            FaultKind.CRASH);

    private static final Set<FaultKind> FOR_MEMBERS = EnumSet.of(
            FaultKind.REFORM,
            FaultKind.LOST_DISK,
            FaultKind.CRASH,
            FaultKind.PARTITION,
            FaultKind.BRIDGE,
            FaultKind.PAUSE,
            FaultKind.POWER_CUT,
            FaultKind.TRANSFER);

    /**
     * Whether its runs may have faults that wait for a certain moment, and conditions that make rare situations likely.
     */
    boolean hasTriggeredFaults() {
        return this == ALL || this == SNAPSHOTS || this == LEASES || this == LOCKS || this == STORE;
    }

    /** Whether many of its runs together have all kinds of faults, or all kinds of mistakes. */
    public boolean hasAllFaults() {
        return this == ALL || this == LOCKS || this == STORE || this == LASTING || this == MISTAKES;
    }

    boolean allows(FaultKind fault) {
        return switch (this) {
            case ALL, LOCKS, STORE -> true;
            case PLAIN -> !fault.isTriggered();
            case DISK -> OF_DISKS.contains(fault);
            case NETWORK -> OF_NETWORKS.contains(fault);
            case SNAPSHOTS -> OF_SNAPSHOTS.contains(fault);
            case LEASES -> OF_LEASES.contains(fault);
            case MEMBERS -> FOR_MEMBERS.contains(fault);
            case CLIENT -> FOR_CLIENTS.contains(fault);
            case LASTING, MISTAKES -> false;
        };
    }
}
