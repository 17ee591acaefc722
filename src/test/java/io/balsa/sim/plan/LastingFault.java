package io.balsa.sim.plan;

import java.time.Duration;
import java.util.SplittableRandom;

/**
 * The faults of {@link FaultProfile#LASTING}, which stay while the cluster must work. The <i>victim</i> is one server
 * of the run, most often its leader.
 */
public enum LastingFault {
    /** Each message and timer of each server takes time. */
    SLOW_PROCESSORS(2, 10),
    /** All servers run for a quarter of each period and stand still for the rest, together or each by itself. */
    QUOTA(75, 900),
    /** All syncs are slow, those of term and vote too. */
    SLOW_DISKS(20, 600),
    /** Round trips between servers take up to one second. */
    DELAY(50, 500),
    /** Round trips between servers take up to five seconds. */
    LONG_DELAY(500, 2500),
    /** Only the victim's disk is slow. */
    ONE_SLOW_DISK(200, 3000),
    /** Only the round trips of the victim are long. */
    DISTANT(200, 2500),
    /** The victim sends, but hears no server. */
    DEAF,
    /** The victim hears all servers, but none hears it. */
    MUTE,
    /** The victim's process is stopped. */
    FROZEN,
    /** The victim's state differs from that of the others, so it is suspended. */
    SUSPENDED,
    /** One server does not hear the victim. */
    UNHEARD_BY_ONE,
    /** Two halves reach each other only through one server. */
    BRIDGED,
    /** The voters stand in a row, and each reaches only its neighbours. */
    CHAIN,
    /** Each voter reaches only one server, which is not the victim. */
    STAR,
    /** The other faults begin when the leader has just appended a joint configuration. */
    JOINT,
    /** Under the other faults the servers find each other by discovery, and found the cluster with all their votes. */
    FOUNDING,
    /** Under the other faults a new server must catch up from a snapshot and become a voter. */
    GROWTH,
    /** Under the other faults the leader must hand over. */
    HAND_OVER,
    /** For twelve seconds clients offer ten times what the cluster can do; see {@code OverloadRun}. */
    EXCESS_LOAD,
    /** Each task takes so long that heartbeats at the configured rate would need more than the leader's processor. */
    SATURATED(50, 80),
    /** A client reads under the leader's lease twice a second, so that heartbeats keep their configured interval. */
    LEASE_READS;

    private final int leastMillis;
    private final int mostMillis;

    LastingFault() {
        this(0, 0);
    }

    LastingFault(int leastMillis, int mostMillis) {
        this.leastMillis = leastMillis;
        this.mostMillis = mostMillis;
    }

    /** Draws the longest time of one task, stop, sync or delivery; a quarter of the draws are the upper limit. */
    Duration drawSize(SplittableRandom random) {
        return Duration.ofMillis(random.nextInt(4) == 0 ? mostMillis : random.nextInt(leastMillis, mostMillis + 1));
    }
}
