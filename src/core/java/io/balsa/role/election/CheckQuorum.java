package io.balsa.role.election;

import io.balsa.InternalApi;
import io.balsa.role.time.Clock;
import io.balsa.role.time.HeartbeatPace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;

/**
 * Decides whether a leader has lost its majority (thesis §6.2). That is so when it has heard no majority for nearly an
 * election timeout, although it has sent heartbeats for half a timeout in that time.
 *
 * <p>The second condition protects a leader whose process was paused. It has sent no heartbeats, so it first sends some
 * and reads the answers that have queued up. Timer ticks that have queued up during the pause count as one heartbeat.
 */
@InternalApi
public final class CheckQuorum {
    private final Clock clock;
    private final HeartbeatPace pace;

    /** When the newest heartbeats were sent, oldest first. At a slower pace, each counts several times. */
    private final Deque<Long> heartbeats = new ArrayDeque<>();

    private int lastFactor = 1;

    public CheckQuorum(Clock clock, HeartbeatPace pace) {
        this.clock = clock;
        this.pace = pace;
    }

    /**
     * Returns whether the leader has lost its majority. Call it before each heartbeat.
     *
     * @param quorumHeard the latest moment since which the leader has heard from a majority
     */
    public boolean isLost(long quorumHeard) {
        if (!heartbeats.isEmpty() && clock.isWithin(clock.timing().heartbeat().dividedBy(2), heartbeats.getLast())) {
            return false;
        }
        Duration timeout = clock.electionTimeout().max().minus(clock.timing().heartbeat());
        if (pace.factor() * 2 < lastFactor) {
            heartbeats.clear(); // they were sent too seldom for the shorter timeout
        }
        lastFactor = pace.factor();
        long needed = needed();
        while (heartbeats.size() > needed) {
            heartbeats.removeFirst();
        }
        boolean asked = heartbeats.size() == needed && heartbeats.getFirst() > quorumHeard;
        heartbeats.addAll(Collections.nCopies(weight(), clock.now()));
        return asked && !clock.isWithin(timeout, quorumHeard);
    }

    /**
     * Returns for how many intervals this heartbeat counts. At a slower pace, these are all since the one before, which
     * may be many if ticks are late. A pause counts for a third of the shortest timeout at most.
     */
    private int weight() {
        if (pace.factor() == 1 || heartbeats.isEmpty()) {
            return pace.factor();
        }
        long counted = Math.min(
                clock.now() - heartbeats.getLast(),
                clock.electionTimeout().min().toNanos() / 3);
        return (int)
                Math.max(pace.factor(), counted / clock.timing().heartbeat().toNanos());
    }

    /** Returns the intervals in half a timeout. At a slower pace answers are late, so the stretched one counts. */
    private long needed() {
        Duration timeout = pace.factor() > 1
                ? clock.electionTimeout().max()
                : clock.timing().electionMax();
        return Math.max(1, timeout.dividedBy(clock.timing().heartbeat()) / 2);
    }
}
