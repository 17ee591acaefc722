package io.balsa.shard;

import io.balsa.machine.quota.Usage;
import io.balsa.model.Allotment.Resource;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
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
 * @param sharesQuotas whether the groups of a node share its quotas. Below format level 6 each has a fixed part
 */
record PlannedRoom(ShardMap map, Map<String, ShardReport> reports, Optional<Usage> ofMain, boolean sharesQuotas) {
    void require(Sharding next) throws Obstacle {
        for (NodeId node : map.heard()) {
            require(next, node, Resource.HEAP);
            require(next, node, Resource.DISK);
        }
    }

    private void require(Sharding next, NodeId node, Resource resource) throws Obstacle {
        if (!sharesQuotas) {
            requireFixedParts(next, node, resource);
        } else if (!map.sharding().groupsOn(node).containsAll(next.groupsOn(node))) {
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

    /** Checks each group that is new on the node, or whose part shrinks. */
    private void requireFixedParts(Sharding next, NodeId node, Resource resource) throws Obstacle {
        if (map.sharding().layouts().isEmpty()) {
            requirePart("the main group", sizeOfMain(resource), Sharding.SHARE_OF_MAIN, node, resource);
        }
        for (ShardLayout before : map.sharding().layouts()) {
            double share = next.shareOfShard(next.layout(before.set().name()).orElseThrow(), node);
            List<String> groups = new ArrayList<>(before.set().groups());
            groups.retainAll(next.groupsOn(node));
            groups.removeAll(
                    share < map.sharding().shareOfShard(before, node)
                            ? List.of()
                            : map.sharding().groupsOn(node));
            for (String group : groups) {
                requirePart(group, sizeOf(group, resource), share, node, resource);
            }
        }
    }

    private void requirePart(String group, long used, double share, NodeId node, Resource resource) throws Obstacle {
        long quota = Sharding.quota(map.declared().get(node).limit(resource), share);
        if (quota > 0 && used > quota) {
            throw tooLarge(
                    group + " has " + used + " bytes, and its quota on " + node + " would be " + quota, resource);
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
