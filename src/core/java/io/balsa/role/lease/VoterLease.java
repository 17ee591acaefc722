package io.balsa.role.lease;

import io.balsa.InternalApi;
import java.time.Duration;

/**
 * The promise of a voter to a leader that asks for it: to vote for no other server for {@code election-timeout.min}.
 * Leader leases depend on it (thesis §6.4.1). It does not end when the role changes or a newer term begins.
 *
 * <p>A server that has just started may have made such a promise before. It keeps it for the same time, counted from
 * when its former process can no longer have sent anything. Moments are nanoseconds on the server's own monotonic
 * clock.
 */
@InternalApi
public final class VoterLease {
    private final long span;
    private final long startedAt;
    private long heardAt;

    /**
     * @param silence the time before now in which no former process of this server can have made a promise
     * @param now the clock, which must be read after {@code silence} was measured, because this process may have been
     *     paused between the two
     */
    public VoterLease(Duration span, Duration silence, long now) {
        this.span = span.toNanos();
        this.startedAt = now - silence.toNanos();
        this.heardAt = startedAt;
    }

    /** The leader has asked for the promise. */
    public void renew(long now) {
        heardAt = now;
    }

    /**
     * Whether the server must not vote now.
     *
     * @param transfer whether the leader itself asked for the election, which releases the voter from its promise to
     *     that leader
     */
    public boolean binds(long now, boolean transfer) {
        return now - (transfer ? startedAt : heardAt) < span;
    }

    /** Returns for how long the server must still vote for no server, not even for itself. */
    public Duration remaining(long now) {
        return Duration.ofNanos(Math.max(0, span - (now - heardAt)));
    }
}
