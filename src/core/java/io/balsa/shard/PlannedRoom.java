package io.balsa.shard;

import io.balsa.machine.quota.Usage;
import io.balsa.model.Allotment.Resource;
import io.balsa.model.NodeId;
import io.balsa.model.Sharding;
import io.balsa.protocol.ShardReport;
import io.balsa.shard.ShardPlanner.Obstacle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that a plan leaves each group room on its nodes.
 *
 * @param reports for the sizes of the shards, even of those that have no leader at this moment
 * @param ofMain what the state of the main group takes; empty while that is unknown
 */
record PlannedRoom(ShardMap map, Map<String, ShardReport> reports, Optional<Usage> ofMain) {
    void require(Sharding next) throws Obstacle {
        for (NodeId node : map.heard()) {
            require(next, node, Resource.HEAP);
            require(next, node, Resource.DISK);
        }
    }

    private void require(Sharding next, NodeId node, Resource resource) throws Obstacle {
        if (!map.sharding().groupsOn(node).containsAll(next.groupsOn(node))) {
            requireTotal(next, node, resource);
        }
    }

    /** The shards that are to leave count too, because they may leave after others have come. */
    private void requireTotal(Sharding next, NodeId node, Resource resource) throws Obstacle {
        List<Long> sizes = new ArrayList<>(List.of(sizeOfMain(resource)));
        Set<String> existing = map.sharding().shards().keySet();
        for (String group : next.groupsOn(node)) {
            sizes.add(existing.contains(group) ? sizeOf(group, resource) : 0);
        }
        long limit = map.declared().get(node).limit(resource);
        long free = QuotaLedger.free(limit, sizes);
        if (limit > 0 && free <= 0) {
            throw tooLarge(
                    "the groups on " + node + " would need " + (limit - free) + " bytes, and its quota is " + limit,
                    resource);
        }
    }

    private static Obstacle tooLarge(String problem, Resource resource) {
        return new Obstacle(problem + ". Raise " + resource.setting() + " there, or delete data");
    }

    private long sizeOfMain(Resource resource) throws Obstacle {
        return ofMain.orElseThrow(() -> new Obstacle("the leader has not applied its log yet", true))
                .used(resource);
    }

    private long sizeOf(String group, Resource resource) throws Obstacle {
        return Optional.ofNullable(reports.get(group))
                .orElseThrow(() -> new Obstacle(
                        "no leader of " + group + " has reported its size yet. Start its nodes, or recover it", true))
                .used(resource);
    }
}
