package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Optional;

/**
 * What every message between servers says about its sender's log.
 *
 * @param fingerprint of the sender's {@link History} and of the last leader that it has followed. Two servers with the
 *     same one have nothing to compare
 * @param claim all that the receiver needs to compare the logs. It is left out when the receiver has lately shown the
 *     same fingerprint
 */
@InternalApi
public record HistoryTag(long fingerprint, Optional<Claim> claim) {

    /**
     * @param lineage of the sender's log
     * @param committed the highest index of that log which the sender knows as committed
     */
    public record Claim(History history, Lineage lineage, long committed) {
        public boolean hasLog() {
            return !lineage.terms().isEmpty();
        }

        /** Whether the log has committed entries. One that an older version has written is taken to have some. */
        public boolean hasCommitted() {
            return hasLog() && (history.settled() || committed > 0 || lineage.lastNonce() == Lineage.NO_NONCE);
        }

        /** See {@link History#accepts}. A founding without an id may fail too, and be replaced by one with an id. */
        public boolean accepts(History other) {
            boolean mayHaveFailed = hasLog()
                    && !hasCommitted()
                    && history.origin() == History.Origin.UNNAMED
                    && lineage.terms().get(0).nonce() != Lineage.NO_NONCE;
            return history.accepts(other) || (mayHaveFailed && other.origin() == History.Origin.FOUNDED);
        }
    }
}
