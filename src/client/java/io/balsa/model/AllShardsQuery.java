package io.balsa.model;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.InternalApi;
import java.util.Arrays;

/**
 * Marks a typed query that a client sends to all shards of a set, so that each answers it whatever its routing key is.
 */
@InternalApi
public final class AllShardsQuery {
    private static final byte[] MARK = "balsa.All ".getBytes(US_ASCII);

    private AllShardsQuery() {}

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
}
