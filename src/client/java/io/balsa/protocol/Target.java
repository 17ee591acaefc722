package io.balsa.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.model.HistoryTag;
import io.balsa.model.Sender;
import java.util.Optional;

/**
 * The cluster and group that a client wants to reach. A client that does not know them leaves them empty; it can then
 * only ask servers about themselves.
 *
 * @param position only for the client inside a node: the newest entry that its node knows as committed. A server of
 *     another history answers as one of another cluster does. Versions below format level 5 ignore it
 */
public record Target(
        String cluster,
        String group,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<HistoryTag.Claim> position) {
    /**
     * @throws IllegalArgumentException when one of them is longer than {@link Sender#LONGEST_ID} or contains a control
     *     character
     */
    public Target {
        Sender.requireId(cluster);
        Sender.requireId(group);
    }

    /** A target in any history. */
    public Target(String cluster, String group) {
        this(cluster, group, Optional.empty());
    }

    /** Whether both the cluster and the group are given. */
    public boolean known() {
        return !cluster.isEmpty() && !group.isEmpty();
    }

    /** Whether this matches the actual cluster and group. An empty id matches any. */
    public boolean fits(Target actual) {
        return (cluster.isEmpty() || cluster.equals(actual.cluster)) && (group.isEmpty() || group.equals(actual.group));
    }

    /** Leaves out the position. */
    @Override
    public String toString() {
        return "Target[cluster=" + cluster + ", group=" + group + "]";
    }
}
