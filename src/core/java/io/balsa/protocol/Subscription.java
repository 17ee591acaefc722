package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.Entries;
import io.balsa.protocol.reply.ClientReply;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The stream of committed entries to a subscriber: in order, without gaps, and with a limited number of unconfirmed
 * bytes in flight.
 *
 * <p>A subscriber sends {@link ClientRequest.Subscribe} to a server, and confirms each {@link Deliver} with {@link
 * Processed}. The server sends at most {@code raft.subscription.window} bytes ahead. A message may be lost with its
 * connection; the indexes of the next entries then show the gap.
 *
 * <p>Artery sends entries of more than 512 KiB only to the paths in {@code large-message-destinations} of {@code
 * balsa-pekko.conf}. For a subscriber with another path in another process, the server logs an error, and drops the
 * subscriber after the timeout. Add a path on the servers with {@code pekko.remote.artery.large-message-destinations +=
 * "/user/audit"}.
 */
@InternalApi
public final class Subscription {
    private Subscription() {}

    /**
     * Committed entries. The first one follows the last one delivered before.
     *
     * <p>An empty delivery is sent when the subscription begins, and about once a second while there are no new
     * entries. It must be confirmed like any other. A subscriber that receives nothing for the timeout should subscribe
     * again at another server.
     *
     * @param block see {@link #entries()}
     * @param commitIndex the commit index of this server; more entries may be in flight
     * @param feed the actor that expects the confirmation
     * @param generation of the log that this server has applied; missing in messages of older versions, where it is 0
     */
    public record Deliver(byte[] block, long commitIndex, ActorRef<Processed> feed, Optional<Long> generation) {

        public Entries entries() {
            return Entries.decode(block);
        }
    }

    /**
     * The subscriber has processed all entries up to {@code index} (0 for none yet) and can receive more. A subscriber
     * that does not confirm within {@code raft.subscription.timeout} is dropped and is sent
     * {@link ClientReply.Reason#BUSY}. It may subscribe again after the last entry that it has processed.
     */
    public record Processed(long index, ActorRef<Deliver> subscriber) {}
}
