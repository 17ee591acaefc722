package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Optional;

/**
 * The sender and the receiver of a message between servers. A server refuses messages that are not meant for it.
 *
 * @param cluster the cluster's id, from configuration
 * @param group the Raft group within the cluster
 * @param from the sending server
 * @param to the receiving server
 * @param storage the id that the sender's data folder got when it was created; another id under the same node id means
 *     that the server has lost its votes and acknowledgements
 * @param pass a random token that the receiver gave to the sender alone, over a link on which it had seen the sender's
 *     certificate; 0 for none
 * @param history of the sender's log; missing only from a release that is refused
 */
@InternalApi
public record Sender(
        String cluster, String group, NodeId from, NodeId to, long storage, long pass, Optional<HistoryTag> history) {
    /** The longest id of a cluster or a group, in characters. */
    public static final int LONGEST_ID = 256;

    /**
     * @throws IllegalArgumentException when the cluster or the group is no valid id; ids appear in logs and are stored
     */
    public Sender {
        requireId(cluster);
        requireId(group);
    }

    /** A sender that says nothing of its history. */
    public Sender(String cluster, String group, NodeId from, NodeId to, long storage, long pass) {
        this(cluster, group, from, to, storage, pass, Optional.empty());
    }

    /**
     * @throws IllegalArgumentException when the id is longer than {@link #LONGEST_ID} or contains a control character
     */
    public static void requireId(String id) {
        boolean valid = id.length() <= LONGEST_ID;
        for (int i = 0; valid && i < id.length(); i++) {
            valid = !Character.isISOControl(id.charAt(i));
        }
        if (!valid) {
            throw new IllegalArgumentException("not a valid id of a cluster or a group");
        }
    }

    /** The same with another pass. */
    public Sender withPass(long newPass) {
        return new Sender(cluster, group, from, to, storage, newPass, history);
    }

    /** The same with a tag. */
    public Sender with(HistoryTag tag) {
        return new Sender(cluster, group, from, to, storage, pass, Optional.of(tag));
    }

    /** Leaves out the pass, which must stay secret. */
    @Override
    public String toString() {
        return from + " to " + to + " in " + cluster + "/" + group + " with storage " + storage;
    }
}
