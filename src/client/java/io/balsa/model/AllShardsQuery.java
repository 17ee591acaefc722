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
        return Bytes.join(MARK, query);
    }

    public static boolean isIn(byte[] query) {
        return Bytes.startsWith(query, MARK);
    }

    /** Returns a query without its mark, if it has one. */
    public static byte[] content(byte[] query) {
        return isIn(query) ? Arrays.copyOfRange(query, MARK.length, query.length) : query;
    }
}
