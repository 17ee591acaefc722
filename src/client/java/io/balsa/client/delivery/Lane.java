package io.balsa.client.delivery;

import io.balsa.protocol.Request;

/**
 * A kind of request. A busy server refuses the kinds for different reasons, so after a refusal each kind pauses by
 * itself.
 */
enum Lane {
    /** Renewals, releases, and the end of a session. */
    URGENT,
    OPEN_SESSION,
    COMMAND,
    /** Queries for the leader. */
    QUERY,
    /** Queries for any server. */
    SHARED_QUERY,
    /** Queries that wait for a change. */
    WAITING_QUERY;

    /** Returns the lane of a request that is no query. */
    static Lane of(Request request) {
        if (UrgentRequests.isUrgent(request)) {
            return URGENT;
        }
        return request instanceof Request.OpenSession ? OPEN_SESSION : COMMAND;
    }

    static Lane ofQuery(boolean forAnyServer) {
        return forAnyServer ? SHARED_QUERY : QUERY;
    }
}
