package io.balsa.client.tunnel;

import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.util.Optional;

/** A message in a tunnel. The node answers each {@link Relay} and {@link Ask} exactly once, unless the tunnel ends. */
@InternalApi
public sealed interface Frame {
    /** Returns the number that the client has given to the request or subscription; 0 for other frames. */
    long id();

    /**
     * A request for the cluster; answered by {@link Replied}, {@link Continued} or {@link Failed}.
     *
     * @param timeoutMillis how long the client waits. A node that cannot pass the request on gives up after its own
     *     {@code raft.client.timeout}
     */
    record Relay(long id, long timeoutMillis, Request request) implements Frame {}

    /** A question for the member at a full address; answered by {@link Answered} or {@link Failed}. */
    record Ask(long id, long timeoutMillis, String address, AdminQuestion question) implements Frame {}

    /** Asks for the committed entries from an index on; answered by {@link Deliver}s, and ended by {@link Failed}. */
    record Subscribe(long id, long from) implements Frame {}

    /** Confirms the entries up to an index, so that the node sends more. */
    record Processed(long id, long index) implements Frame {}

    /** Ends a subscription. */
    record Unsubscribe(long id) implements Frame {}

    /** Asks for the {@link State}. */
    record Ping(long id) implements Frame {}

    /**
     * The first frame of a node, and its answer to a {@link Ping}. A node that has said that it knows no leader sends
     * another one as soon as it does.
     *
     * @param address the node's own full address
     * @param hasChannels whether the node knows {@link OpenChannel}
     */
    record State(long id, Target target, String address, boolean hasLeader, boolean hasChannels) implements Frame {}

    /**
     * Opens a channel, which is like another tunnel within this one, and replaces any channel to the same group. The
     * node greets on it. Channel 0 leads to the group of the handshake.
     *
     * @param shard empty for the main group
     */
    record OpenChannel(long id, String shard) implements Frame {}

    record CloseChannel(long id) implements Frame {}

    /** Says that the next frame belongs to this channel, and not to channel 0. */
    record OnChannel(long id) implements Frame {}

    /**
     * The leader's reply.
     *
     * @param doubt whether the node has sent the request more than once, and another attempt may have been applied
     */
    record Replied(long id, boolean doubt, ClientReply reply) implements Frame {}

    /**
     * The reply to the query of a watch, after which the node has sent the watch's next query by itself. That query is
     * open under the same id, as if the client had sent it.
     *
     * <p>A client allows this by giving a waiting query the consistency {@code STALE}. Older nodes ignore that.
     *
     * @param index the last index that was applied to the queried state
     * @param waitMillis how long the next query waits at most
     */
    record Continued(long id, long index, byte[] answer, byte[] next, long waitMillis) implements Frame {}

    /** A server is at work on a relayed query, so the node is not stuck. The answer is yet to come. */
    record AtWork(long id) implements Frame {}

    /** The answer of a member. */
    record Answered(long id, AdminReply reply) implements Frame {}

    /**
     * The node has no answer.
     *
     * @param doubt whether the request may have been applied
     * @param refusal empty if sending it again may help
     */
    record Failed(long id, boolean doubt, Optional<Refusal> refusal, String reason) implements Frame {
        /** Returns the frame for any outcome but success. An unknown one is an unavailable one with doubt. */
        public static Failed of(long id, boolean doubt, Outcome<?> outcome) {
            if (outcome instanceof Outcome.Unknown<?> unknown) {
                return new Failed(id, true, Optional.empty(), unknown.reason());
            }
            return outcome instanceof Outcome.Refused<?> refused
                    ? new Failed(id, doubt, Optional.of(refused.refusal()), refused.reason())
                    : new Failed(id, doubt, Optional.empty(), ((Outcome.Unavailable<?>) outcome).reason());
        }

        /** Returns the outcome without the doubt. */
        public <T> Outcome<T> outcome() {
            return refusal.isPresent()
                    ? new Outcome.Refused<>(refusal.get(), reason)
                    : new Outcome.Unavailable<>(reason);
        }
    }

    /** Committed entries, encoded as in the log. The block is empty when the node only announces the generation. */
    record Deliver(long id, long commitIndex, long generation, byte[] block) implements Frame {}

    /** A frame of a later version. A node refuses it, and a client ignores it. */
    record Unknown(long id) implements Frame {}
}
