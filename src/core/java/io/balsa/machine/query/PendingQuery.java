package io.balsa.machine.query;

import io.balsa.InternalApi;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.protocol.ClientRequest;

/**
 * Queries the state machine once everything up to {@code readIndex} is applied; 0 means at once. The sender must have
 * added the query to {@code UnansweredQueries}.
 *
 * @param arrivedAt when the server has received it, by the clock in {@code ApplierParts}
 */
@InternalApi
public record PendingQuery(long readIndex, ClientRequest.Query query, long arrivedAt) implements ApplierMessage {
    /** Returns whether the client no longer waits for the answer. */
    boolean isAbandoned(long now) {
        return (now - arrivedAt) / 1_000_000 >= query.timeoutMillis().orElse(Long.MAX_VALUE);
    }
}
