package io.balsa.http.api;

import io.balsa.model.Allotment.Resource;
import io.balsa.model.NodeId;
import io.balsa.protocol.ShardReport;
import io.balsa.shard.ShardMap;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The nodes that have used the largest part of their quotas, which all groups on a node share.
 *
 * @param heap empty without shards
 * @param disk empty if no state is on disk
 */
record FullestNodes(Optional<Use> heap, Optional<Use> disk) {
    /**
     * @param quotaBytes 0 for no quota
     * @param partial whether a shard is not counted, because no leader reports its size
     */
    record Use(String node, long usedBytes, long quotaBytes, boolean partial) {
        private double part() {
            return quotaBytes == 0 ? 0 : (double) usedBytes / quotaBytes;
        }
    }

    /** @param ofMain the size of the main group, which every node has */
    static FullestNodes of(ShardMap map, ToLongFunction<Resource> ofMain) {
        return new FullestNodes(
                fullest(map, Resource.HEAP, ofMain.applyAsLong(Resource.HEAP)),
                fullest(map, Resource.DISK, ofMain.applyAsLong(Resource.DISK)).filter(use -> use.usedBytes() > 0));
    }

    private static Optional<Use> fullest(ShardMap map, Resource resource, long ofMain) {
        return map.declared().keySet().stream()
                .filter(node -> !map.declared().get(node).sets().isEmpty())
                .map(node -> use(map, node, resource, ofMain))
                .max(Comparator.comparingDouble(Use::part).thenComparingLong(Use::usedBytes));
    }

    private static Use use(ShardMap map, NodeId node, Resource resource, long ofMain) {
        List<String> groups = map.sharding().groupsOn(node);
        List<ShardReport> reports =
                groups.stream().flatMap(group -> map.leader(group).stream()).toList();
        return new Use(
                node.name(),
                ofMain
                        + reports.stream()
                                .mapToLong(report -> report.used(resource))
                                .sum(),
                map.declared().get(node).limit(resource),
                reports.size() < groups.size());
    }
}
