package io.balsa.protocol.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.InternalApi;
import java.util.List;
import java.util.Optional;

/** One shard, as a node of the main group knows it.
 * @param nodes those that have it, or had it before its move; the first is preferred as its leader
 * @param wanted the same after its move
 * @param state {@link #SETTLED}, {@link #PLANNED} or {@link #MOVING}
 * @param leader empty if the node hears none; the following values are that leader's
 * @param missing the nodes that should vote, but are silent, have lost their folder, or still catch up. Without a
 *     leader, those that the answering node does not hear
 * @param usedBytes the size of the state, on the heap and on disk together
 * @param alarms the names of the leader's critical alarms
 * @param voters the nodes whose votes count; empty if no leader names them
 * @param obstacle why the move cannot go on without an operator, with the next step
 */
@InternalApi
public record ShardStatus(
        String group,
        List<String> nodes,
        List<String> wanted,
        String state,
        @JsonProperty(required = true) Optional<String> leader,
        List<String> missing,
        long usedBytes,
        List<String> alarms,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> voters,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> obstacle) {
    public static final String SETTLED = "settled";
    public static final String PLANNED = "planned";
    public static final String MOVING = "moving";

    /**
     * The role in the status that a node gives for a shard that does not run there. Its peers are the replicas.
     */
    public static final String ABSENT = "Absent";

    /** Whether the node has the shard, or is to get it. */
    public boolean concerns(String node) {
        return nodes.contains(node) || wanted.contains(node);
    }

    /** Returns the number of its voters. If no leader names them, it is the number of its nodes. */
    public int replicas() {
        return voters.orElse(nodes).size();
    }
}
