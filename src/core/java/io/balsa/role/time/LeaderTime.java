package io.balsa.role.time;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine;
import java.util.concurrent.TimeUnit;

/**
 * The log time of a leader: the time of the last entry before its election, plus the time since then. All values are in
 * milliseconds.
 *
 * <p>The next leader continues from the time of the last entry. So the time since that entry is lost with the leader,
 * and everything expires that much later. While something will expire, the leader limits this loss with empty entries.
 */
@InternalApi
public final class LeaderTime {
    private static final long SHORTEST_SILENCE = 250;
    private static final long LONGEST_SILENCE = 60_000;

    /**
     * When a leader fails, the log time that is lost is at most the time for which it has led, divided by this number.
     */
    private static final int PARTS_OF_LEADERSHIP = 8;

    private final Clock clock;
    private final long electedAt;
    private final long atElection;
    private long atLastRequest;

    /**
     * @param electedAt the moment of the election by {@link Clock#now}
     * @param atElection the log time of the last entry at that moment
     */
    public LeaderTime(Clock clock, long electedAt, long atElection) {
        this.clock = clock;
        this.electedAt = electedAt;
        this.atElection = atElection;
        this.atLastRequest = atElection;
    }

    public long now() {
        return atElection + clock.millisSince(electedAt);
    }

    /** Records the log time of a client's entry, which may begin a time to live. */
    public void requestedAt(long logTime) {
        atLastRequest = logTime;
    }

    /**
     * Returns the nanoseconds until the log may need an entry, because something expires or too much time could be
     * lost. A leader that has led for long writes seldom, and still loses at most half of any time to live.
     *
     * @param expiry the log time of the next expiry
     * @param lastEntry the log time of the last entry
     */
    public long untilEntry(long expiry, long lastEntry) {
        if (expiry == SessionMachine.NEVER || expiry <= lastEntry) {
            return Pace.NEVER;
        }
        long now = now();
        long silence = Math.min((now - atElection) / PARTS_OF_LEADERSHIP, (expiry - atLastRequest) / 2);
        long due = Math.min(expiry, lastEntry + Math.max(SHORTEST_SILENCE, Math.min(silence, LONGEST_SILENCE)));
        return TimeUnit.MILLISECONDS.toNanos(Math.max(0, due - now));
    }
}
