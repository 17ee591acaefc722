package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.model.ShardSummary;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a purge has achieved on each node.
 *
 * @param unreached why some groups were not asked at all; each text begins with the group
 */
@InternalApi
public record PurgeReport(List<Replica> replicas, List<String> unreached) {

    /** @param obstacle why this node's files of the group may still have deleted data */
    public record Replica(String node, String group, Optional<String> obstacle) {}

    PurgeReport and(PurgeReport other) {
        return new PurgeReport(
                Stream.concat(replicas.stream(), other.replicas.stream()).toList(),
                Stream.concat(unreached.stream(), other.unreached.stream()).toList());
    }

    public SortedMap<String, List<Replica>> byNode() {
        return replicas.stream().collect(Collectors.groupingBy(Replica::node, TreeMap::new, Collectors.toList()));
    }

    /** Returns the obstacles among these replicas of one node, with one line for many groups that have the same. */
    public static List<String> obstacles(List<Replica> ofNode) {
        return ShardSummary.of(ofNode.stream()
                .flatMap(replica -> replica.obstacle().stream()
                        .map(reason -> new ShardSummary.Problem(replica.group(), replica.group() + ": " + reason))));
    }

    /** @throws AdminFailure unless every node has purged all its groups */
    public PurgeReport requireComplete() {
        List<String> left = Stream.concat(
                        byNode().entrySet().stream()
                                .flatMap(node -> obstacles(node.getValue()).stream()
                                        .map(reason -> node.getKey() + " (" + reason + ")")),
                        ShardSummary.of(
                                unreached.stream().map(text -> new ShardSummary.Problem(text.split(":", 2)[0], text)))
                                .stream())
                .toList();
        if (!left.isEmpty()) {
            throw new AdminFailure(
                    AdminFailure.Kind.UNKNOWN,
                    "not purged: " + String.join(", ", left),
                    "remove these obstacles and purge again, which is safe");
        }
        return this;
    }
}
