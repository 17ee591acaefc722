package io.balsa.typed.protocol;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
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
        return Bytes.join(MARK, query);
    }

    /** Marks a query that gets {@link #notReady} unless its condition holds. */
    public static byte[] onlyIfReady(byte[] query) {
        return Bytes.join(ONLY_IF_READY, query);
    }

    public static boolean isIn(byte[] query) {
        return Bytes.startsWith(query, MARK) || isOnlyIfReady(query);
    }

    public static boolean isOnlyIfReady(byte[] query) {
        return Bytes.startsWith(query, ONLY_IF_READY);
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
