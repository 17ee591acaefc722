package io.balsa.protocol;

import io.balsa.LowLevel;
import io.balsa.model.Sender;

/**
 * The cluster and group that a client wants to reach. A client that does not know them leaves them empty; it can then
 * only ask servers about themselves.
 */
@LowLevel
public record Target(String cluster, String group) {
    /**
     * @throws IllegalArgumentException when one of them is longer than {@link Sender#LONGEST_ID} or contains a control
     *     character
     */
    public Target {
        Sender.requireId(cluster);
        Sender.requireId(group);
    }

    /** Whether both the cluster and the group are given. */
    public boolean known() {
        return !cluster.isEmpty() && !group.isEmpty();
    }

    /** Whether this matches the actual cluster and group. An empty id matches any. */
    public boolean fits(Target actual) {
        return (cluster.isEmpty() || cluster.equals(actual.cluster)) && (group.isEmpty() || group.equals(actual.group));
    }
}
