package io.balsa.model;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;

/**
 * What the clocks of the voters showed when the leader appended an entry. Dates are in milliseconds since 1970. The
 * two bounds are equal while the leader hears all of an odd number of voters.
 *
 * @param earliest the clocks of a majority had reached this date
 * @param latest the clocks of a majority had not passed this date
 * @param validFor for how many milliseconds of log time the date advances without another stamp
 * @param nonce differs between groups and clusters. The first one names the source of a state machine's events
 */
@InternalApi
public record DateStamp(long earliest, long latest, long validFor, long nonce) {
    /** The end of the year 9999. No sum of two such dates overflows. */
    public static final long LAST_DATE = 253_402_300_799_999L;

    private static final int BYTES = 4 * Long.BYTES;

    /** Replicas decide by it, so it must not change. */
    private static final long AMBIGUOUS = 60_000;

    public static DateStamp read(ByteBuffer in) {
        return new DateStamp(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(earliest)
                .putLong(latest)
                .putLong(validFor)
                .putLong(nonce)
                .array();
    }

    /** Whether one of too few clocks is wrong, and it is unknown which. Such a stamp cannot give the first date. */
    public boolean isAmbiguous() {
        return latest - earliest > AMBIGUOUS;
    }

    /** Returns this stamp with another nonce for each of the group's state machines. */
    public DateStamp forMachine(String name) {
        return new DateStamp(earliest, latest, validFor, nonce + name.hashCode());
    }
}
