package io.balsa.sim.plan;

import io.balsa.sim.plan.RunReduction.Disturbance;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * How the servers of one run keep state on disk. It is drawn from random numbers of its own, so a seed without such
 * state takes the same course whatever is added here.
 *
 * @param keyValues where the servers have their key-value machines
 * @param ranges whether they have a {@code RangeMachine}
 * @param damage whether files of the store are damaged, on one server
 * @param bufferBytes the heap for writes that the engine does not have yet
 * @param flushBytes the size of a new table
 * @param quotaBytes the smallest quota on disk of any server; 0 for none
 * @param readers how many queries may read the store at once
 * @param slowestBackground the longest time between the submission of a background task and its run
 */
public record StoreConditions(
        Placement keyValues,
        boolean ranges,
        boolean damage,
        int bufferBytes,
        int flushBytes,
        int quotaBytes,
        int readers,
        Duration slowestBackground) {

    /** Where the servers have their key-value machines. */
    public enum Placement {
        HEAP,
        DISK,
        /** Some servers on the heap, and the others on disk. */
        MIXED,
        /** Each server chooses again at each start. */
        CHANGING
    }

    /** Returns the conditions of a seed; empty when it has no state on disk. */
    public static Optional<StoreConditions> of(long seed, FaultProfile profile, RunReduction reduction) {
        SplittableRandom random = new SplittableRandom(seed ^ 0x5704E5704E5704EL);
        boolean share = random.nextInt(4) == 0 && profile.hasTriggeredFaults() && profile != FaultProfile.LEASES;
        return (share || profile == FaultProfile.STORE) && !reduction.calm().contains(Disturbance.STATE_ON_DISK)
                ? Optional.of(drawn(random))
                : Optional.empty();
    }

    private static StoreConditions drawn(SplittableRandom random) {
        Placement[] all = Placement.values();
        Placement place = all[Math.min(random.nextInt(6), all.length - 1)]; // half of the runs have the last
        return new StoreConditions(
                place,
                random.nextInt(3) > 0 || place == Placement.HEAP,
                random.nextBoolean(),
                1 << random.nextInt(8, 15),
                1 << random.nextInt(6, 12),
                random.nextInt(3) == 0 ? random.nextInt(1500, 4000) : 0,
                random.nextInt(1, 4),
                Duration.ofMillis(random.nextInt(4) == 0 ? 0 : 1L << random.nextInt(8)));
    }

    /** A damaged server needs a sound leader, which these faults could take away for good. */
    boolean excludes(FaultKind fault) {
        return damage && (fault == FaultKind.REFORM || fault == FaultKind.LOST_DISK || fault == FaultKind.FILE_DAMAGE);
    }

    FaultKind nextFault(SplittableRandom random) {
        int choice = random.nextInt(6);
        if (choice == 0) {
            return FaultKind.STORE_FULL;
        }
        return damage && choice < 3 ? FaultKind.STORE_DAMAGE : FaultKind.STORE_CRASH;
    }
}
