package io.balsa.client.delivery;

import io.balsa.Consistency;
import io.balsa.protocol.Request;
import java.time.Duration;

/**
 * How up to date the answer to a query must be, and which servers may answer.
 *
 * @param maxAgeMillis maximum age of a stale answer: the answer includes everything that was committed this many
 *     milliseconds before the server received the query; {@link Long#MAX_VALUE} for no limit
 * @param anywhere whether any server may give a linearizable answer, after asking the leader up to which index it must
 *     have applied; if false, only the leader answers
 */
public record Freshness(Consistency consistency, long maxAgeMillis, boolean anywhere) {

    /**
     * Returns the usual options for a consistency: the leader answers, except stale queries, whose answers may have any
     * age.
     */
    public static Freshness of(Consistency consistency) {
        return new Freshness(consistency, Request.Query.ANY_AGE, false);
    }

    /** Returns the options for a stale answer with a maximum age. */
    public static Freshness within(Duration maxAge) {
        return new Freshness(Consistency.STALE, maxAge.toMillis(), false);
    }

    /** Returns the options for a linearizable answer from any server. */
    public static Freshness linearizableAnywhere() {
        return new Freshness(Consistency.LINEARIZABLE, Request.Query.ANY_AGE, true);
    }

    Call.Kind kind() {
        return switch (consistency) {
            case LINEARIZABLE -> anywhere ? Call.Kind.SHARED_QUERY : Call.Kind.LINEARIZABLE_QUERY;
            case LEASE -> Call.Kind.LEASE_QUERY;
            case STALE -> maxAgeMillis == Request.Query.ANY_AGE ? Call.Kind.STALE_QUERY : Call.Kind.RECENT_QUERY;
        };
    }
}
