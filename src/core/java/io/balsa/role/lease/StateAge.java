package io.balsa.role.lease;

import io.balsa.InternalApi;

/**
 * How old a server's state is. It records one moment and one index: every entry that was committed anywhere at that
 * moment is at or below that index, and is committed on this server. Moments are nanoseconds on the server's own
 * monotonic clock.
 */
@InternalApi
public final class StateAge {
    private boolean known;
    private long since;
    private long index;

    /**
     * Every entry committed at {@code moment} is at or below {@code readIndex}, which is committed here. Keeps the
     * newest such moment.
     */
    public void prove(long moment, long readIndex) {
        if (!known || moment > since) {
            known = true;
            since = moment;
            index = readIndex;
        }
    }

    /** Whether the state at {@link #index} was the newest less than {@code nanos} ago. */
    public boolean isWithin(long nanos, long now) {
        return known && now - since < nanos;
    }

    /** The index that must be applied for the state to be as recent as {@link #isWithin} and {@link #ageMillis} say. */
    public long index() {
        return index;
    }

    /**
     * Milliseconds since the state was certainly the newest; {@link Long#MAX_VALUE} when that is not known for any
     * moment.
     */
    public long ageMillis(long now) {
        return known ? (now - since) / 1_000_000 : Long.MAX_VALUE;
    }
}
