package io.balsa.role.election;

import io.balsa.InternalApi;
import io.balsa.role.time.Clock;
import io.balsa.role.time.ElectionTimeout;

/**
 * Decides whether a leader has lost its majority (thesis §6.2). That is so when it has heard no majority for nearly an
 * election timeout, although it has sent heartbeats for half a timeout in that time.
 *
 * <p>The second condition protects a leader whose process was paused. It has sent no heartbeats, so it first sends some
 * and reads the answers that have queued up.
 */
@InternalApi
public final class CheckQuorum {
    private final Clock clock;
    private long lastHeartbeat;

    /**
     * For how long the heartbeats have had no answer, in election timeouts. The unit is the timeout of that time,
     * because slow heartbeats have asked too seldom for a timeout that has become shorter since.
     */
    private double askedInVain;

    /** For how long it has sent heartbeats without a pause, in the same unit. */
    private double askedSteadily;

    private long lastQuorumHeard = Long.MIN_VALUE;

    public CheckQuorum(Clock clock) {
        this.clock = clock;
        this.lastHeartbeat = clock.now();
    }

    /**
     * Returns whether the leader has lost its majority. Call it before each heartbeat.
     *
     * @param quorumHeard the latest moment since which the leader has heard from a majority
     */
    public boolean isLost(long quorumHeard) {
        long now = clock.now();
        ElectionTimeout timeout = clock.electionTimeout();
        double unit = (double) timeout.max().toNanos();
        // A longer gap is a pause of this process, and counts only in part.
        double sinceHeartbeat =
                (double) Math.min(now - lastHeartbeat, timeout.min().toNanos() / 3) / unit;
        double silence = ((double) now - (double) quorumHeard) / unit;
        askedSteadily = now - lastHeartbeat > timeout.min().toNanos() / 3 ? 0 : askedSteadily + sinceHeartbeat;
        // The moment goes back when a change of members makes a follower count that has long been asked in vain.
        double asked = Math.max(askedInVain + sinceHeartbeat, quorumHeard < lastQuorumHeard ? askedSteadily : 0);
        askedInVain = quorumHeard >= lastHeartbeat ? 0 : Math.min(asked, silence);
        lastQuorumHeard = quorumHeard;
        lastHeartbeat = now;
        return askedInVain >= 0.5
                && !clock.isWithin(timeout.max().minus(clock.timing().heartbeat()), quorumHeard);
    }
}
