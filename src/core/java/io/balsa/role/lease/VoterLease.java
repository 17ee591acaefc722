package io.balsa.role.lease;

import io.balsa.InternalApi;
import java.time.Duration;

/**
 * The promise of a voter to a leader that asks for it: to vote for no other server for {@code election-timeout.min}.
 * Leader leases depend on it (thesis §6.4.1). It does not end when the role changes or a newer term begins.
 *
 * <p>A server that has just started may have made such a promise before, under a longer timeout. So a server saves the
 * length that it states to leaders. After a start it keeps the longer of the two promises, counted from when its former
 * process can no longer have sent anything. Moments are nanoseconds on the server's own monotonic clock.
 */
@InternalApi
public final class VoterLease {
    /** A server states no longer promise, so that a mistaken timeout does not block elections after it is corrected. */
    private static final Duration LONGEST_STATED = Duration.ofSeconds(10);

    private final long span;
    private final long startedAt;
    private final long spanAtStart;
    private long heardAt;

    /**
     * @param saved the length of the promises that a former process may have stated
     * @param silence the time before now in which no former process of this server can have made a promise
     * @param now the clock, which must be read after {@code silence} was measured, because this process may have been
     *     paused between the two
     */
    public VoterLease(Duration span, Duration saved, Duration silence, long now) {
        this.span = span.toNanos();
        this.spanAtStart = Math.max(this.span, saved.toNanos());
        this.startedAt = now - silence.toNanos();
        this.heardAt = startedAt;
    }

    /** The leader has asked for the promise. */
    public void renew(long now) {
        heardAt = now;
    }

    /** Returns the length of the promise that this server states to leaders. It must be saved first. */
    public Duration stated() {
        return Duration.ofNanos(Math.min(span, LONGEST_STATED.toNanos()));
    }

    /** Returns the length to save in place of {@code saved}: a shorter one once the former promises have ended. */
    public Duration shortened(Duration saved, long now) {
        return binds(now, true) || saved.compareTo(stated()) < 0 ? saved : stated();
    }

    /**
     * Whether the server must not vote now.
     *
     * @param transfer whether the leader itself asked for the election, which releases the voter from its promise to
     *     that leader
     */
    public boolean binds(long now, boolean transfer) {
        return now - startedAt < spanAtStart || (!transfer && now - heardAt < span);
    }

    /** Returns for how long the server must still vote for no server, not even for itself. */
    public Duration remaining(long now) {
        return Duration.ofNanos(Math.max(0, Math.max(spanAtStart - (now - startedAt), span - (now - heardAt))));
    }
}
