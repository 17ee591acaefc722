package io.balsa.role.replica;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.protocol.QuotaOffer.Room;
import java.util.Optional;
import java.util.function.LongSupplier;

/** One quota of a node, which all its groups share. Their servers call it on their own threads. */
@InternalApi
public interface QuotaPool {
    /**
     * Returns what this node offers a group. Call it once in each round of greetings.
     *
     * @param inForce the limit in the group's log, which stays reserved whatever the offer is
     */
    Room offer(String group, long used, long demand, long inForce);

    /** Gives the pool a way to read the size of a group between two rounds, on any thread. */
    void watch(String group, LongSupplier used);

    /** Whether a group that rests must renew its offer, because other groups have changed. */
    boolean isOutdated(String group);

    /** Whether the node has free room at this moment. */
    boolean hasRoom();

    /**
     * Returns a cautious offer for any member, from the sizes that the leaders of its groups report; empty if its quota
     * or the layout is unknown.
     */
    Optional<Room> estimate(NodeId member, String group);

    /** Whether this node has had a size of each group of a member since its start. */
    boolean knowsSizesOn(NodeId member);

    /** Returns the bytes that the estimates for a member keep free for groups that may grow unseen. */
    long withheldOn(NodeId member);
}
