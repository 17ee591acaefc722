package io.balsa.shard;

import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardOrder;
import io.balsa.model.Sharding;
import io.balsa.protocol.ShardReport;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Advances the moves in the layouts, by what the leaders of the shards report. */
final class ShardMoves {
    /**
     * After so many rounds of greetings, a target that is up but that the shard does not hear or refuses may
     * receive other shards.
     */
    static final int PATIENCE = 30;

    private final Map<String, Integer> roundsStuck = new HashMap<>();

    /**
     * Returns the layouts after the next steps. A node receives one shard at a time. A shard without a leader sends
     * nothing, so it holds up no other. Call it once in each round of greetings.
     */
    Sharding advanced(ShardMap map) {
        Map<String, ShardLayout.Shard> shards = map.sharding().shards();
        shards.replaceAll((group, shard) ->
                map.leader(group).map(report -> following(shard, report)).orElse(shard));
        Set<NodeId> receiving = new HashSet<>();
        shards.forEach((group, shard) ->
                map.leader(group).ifPresent(report -> receiving.addAll(awaited(shard, report, map.heard()))));
        shards.replaceAll((group, shard) -> map.leader(group).isPresent() ? begunIfFree(shard, receiving) : shard);
        List<NodeId> drained = map.sharding().drained().stream()
                .filter(map.members()::containsKey)
                .toList();
        return map.sharding().with(map.sharding().with(shards).layouts(), drained);
    }

    /**
     * A shard has an order that the layout lacks if the main group was recovered from an older log. The shard wins.
     */
    private static ShardLayout.Shard following(ShardLayout.Shard shard, ShardReport report) {
        ShardOrder reported = report.order();
        if (reported.equals(shard.order())) {
            return shard.moving() && report.carriedOut() ? ShardLayout.Shard.settledAt(reported) : shard;
        }
        return reported.revision() >= shard.order().revision() ? shard.movingTo(reported) : shard;
    }

    private List<NodeId> awaited(ShardLayout.Shard shard, ShardReport report, Set<NodeId> up) {
        List<NodeId> learners = shard.targets().stream()
                .filter(target -> shard.moving() && !report.voters().contains(target))
                .toList();
        List<NodeId> stuck = learners.stream()
                .filter(target -> up.contains(target)
                        && (report.silent().contains(target)
                                || report.obstacle().isPresent()))
                .toList();
        int rounds = stuck.isEmpty() ? 0 : roundsStuck.getOrDefault(report.group(), 0) + 1;
        roundsStuck.put(report.group(), rounds);
        return learners.stream()
                .filter(target -> rounds <= PATIENCE || !stuck.contains(target))
                .toList();
    }

    private static ShardLayout.Shard begunIfFree(ShardLayout.Shard shard, Set<NodeId> receiving) {
        if (shard.moving() || shard.isSettled() || !Collections.disjoint(receiving, shard.targets())) {
            return shard;
        }
        receiving.addAll(shard.targets());
        return shard.movingTo(shard.wanted());
    }
}
