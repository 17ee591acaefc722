package io.balsa.typed.protocol;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.InternalApi;
import java.util.Arrays;

/**
 * Marks a query whose client wants to wait. A machine that has no condition for it refuses it. An answer at once would
 * make a client's loop spin.
 */
@InternalApi
public final class WaitingQuery {
    private static final byte[] MARK = "balsa.Await ".getBytes(US_ASCII);
    private static final byte[] NO_CONDITION = "!this query has no condition to wait for".getBytes(US_ASCII);

    private WaitingQuery() {}

    public static byte[] of(byte[] query) {
        byte[] marked = Arrays.copyOf(MARK, MARK.length + query.length);
        System.arraycopy(query, 0, marked, MARK.length, query.length);
        return marked;
    }

    public static boolean isIn(byte[] query) {
        return query.length >= MARK.length && Arrays.equals(query, 0, MARK.length, MARK, 0, MARK.length);
    }

    /** Returns a query without its mark, if it has one. */
    public static byte[] content(byte[] query) {
        return isIn(query) ? Arrays.copyOfRange(query, MARK.length, query.length) : query;
    }

    /** Returns the refusal of a query without a condition. */
    public static byte[] noCondition() {
        return NO_CONDITION.clone();
    }

    public static boolean isNoCondition(byte[] reply) {
        return Arrays.equals(reply, NO_CONDITION);
    }
}
