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

    /** As long as {@link #MARK}. */
    private static final byte[] ONLY_IF_READY = "balsa.Until ".getBytes(US_ASCII);

    private static final byte[] NOT_READY = "!the condition does not hold".getBytes(US_ASCII);

    private WaitingQuery() {}

    public static byte[] of(byte[] query) {
        return marked(MARK, query);
    }

    /** Marks a query that gets {@link #notReady} unless its condition holds. */
    public static byte[] onlyIfReady(byte[] query) {
        return marked(ONLY_IF_READY, query);
    }

    private static byte[] marked(byte[] mark, byte[] query) {
        byte[] marked = Arrays.copyOf(mark, mark.length + query.length);
        System.arraycopy(query, 0, marked, mark.length, query.length);
        return marked;
    }

    public static boolean isIn(byte[] query) {
        return has(MARK, query) || isOnlyIfReady(query);
    }

    public static boolean isOnlyIfReady(byte[] query) {
        return has(ONLY_IF_READY, query);
    }

    private static boolean has(byte[] mark, byte[] query) {
        return query.length >= mark.length && Arrays.equals(query, 0, mark.length, mark, 0, mark.length);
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

    public static byte[] notReady() {
        return NOT_READY.clone();
    }

    public static boolean isNotReady(byte[] reply) {
        return Arrays.equals(reply, NOT_READY);
    }
}
