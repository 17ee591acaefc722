package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.Sharding;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ShardStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What a server of the main group knows about all shards at one moment.
 * @param sharding the newest in its log
 * @param committed whether it knows that to be committed
 * @param members the addresses of the main group's members
 * @param storageId of its own folder
 * @param leaders by the name of each shard whose leader it hears */
@InternalApi
public record ShardMap(
        Sharding sharding,
        boolean committed,
        Map<NodeId, String> members,
        long storageId,
        Map<String, ShardReport> leaders) {
    public static final ShardMap EMPTY = new ShardMap(Sharding.NONE, false, Map.of(), 0, Map.of());

    public Optional<ShardReport> leader(String group) {
        return Optional.ofNullable(leaders.get(group));
    }

    /** Returns the answer for an operator, with a plan that may differ from {@link #sharding}. */
    public AdminReply.ShardList list(long request, Sharding plan) {
        List<ShardStatus> shards = new ArrayList<>();
        plan.shards().forEach((group, shard) -> shards.add(status(group, shard)));
        return new AdminReply.ShardList(request, shards, names(plan.drained()), !plan.equals(sharding));
    }

    private ShardStatus status(String group, ShardLayout.Shard shard) {
        Optional<ShardReport> report = leader(group);
        Stream<NodeId> others =
                Stream.concat(shard.former().stream(), report.stream().flatMap(leader -> leader.voters().stream()));
        String state =
                shard.isSettled() ? ShardStatus.SETTLED : shard.moving() ? ShardStatus.MOVING : ShardStatus.PLANNED;
        return new ShardStatus(
                group,
                names(Stream.concat(
                                shard.settled().nodes().stream(),
                                others.filter(node -> !shard.wanted().nodes().contains(node)))
                        .distinct()
                        .toList()),
                names(shard.wanted().nodes()),
                state,
                report.map(leader -> leader.node().name()),
                names(report.map(ShardReport::missing).orElse(List.of())),
                report.map(leader -> leader.usedBytes() + leader.diskBytes()).orElse(0L),
                report.map(ShardReport::alarms).orElse(List.of()));
    }

    private static List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).toList();
    }
}
