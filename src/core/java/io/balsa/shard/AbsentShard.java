package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ShardStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers for a shard that does not run on this node, so that a client finds it from any node. */
record AbsentShard(LocalShards shards, String group) {
    /** Peers and most requests of operators get no answer, as from a node that is down. */
    void answer(RaftMessage message) {
        if (message instanceof ClientRequest request) {
            request.client()
                    .answer(new ClientReply.Rejected(
                            request.request(),
                            ClientReply.Reason.NOT_LEADER,
                            shards.leaderOf(group).map(shards.map().members()::get)));
        } else if (message instanceof AdminRequest.GetStatus request) {
            request.replyTo().tell(status(request.request()));
        }
    }

    /** Its term is 0, so that the status of any replica counts as newer. */
    private AdminReply.Status status(long request) {
        Settings node = shards.settings();
        Optional<String> leader = shards.leaderOf(group)
                .filter(other -> !other.equals(node.nodeId()))
                .map(NodeId::name);
        return new AdminReply.Status(
                request,
                node.clusterId(),
                group,
                node.nodeId().name(),
                ShardStatus.ABSENT,
                0,
                Optional.empty(),
                leader,
                false,
                EntryId.NONE,
                EntryId.NONE,
                0,
                0,
                0,
                0,
                "",
                replicas(),
                Optional.of(new AdminReply.FormatLevels(FormatLevel.FLOOR, FormatLevel.NEWEST, FormatLevel.NEWEST)),
                Optional.empty());
    }

    private List<AdminReply.Peer> replicas() {
        ShardMap map = shards.map();
        Optional<ShardLayout.Shard> shard =
                Optional.ofNullable(map.sharding().shards().get(group));
        Optional<ShardReport> leader = map.leader(group);
        List<AdminReply.Peer> peers = new ArrayList<>();
        map.members().forEach((node, address) -> {
            boolean heard = leader.filter(report ->
                            report.voters().contains(node) && !report.silent().contains(node))
                    .isPresent();
            if (heard || shard.filter(known -> known.isOn(node)).isPresent()) {
                peers.add(new AdminReply.Peer(
                        node.name(), address, true, false, 0, 0, -1, 0, heard ? "connected" : AdminReply.Peer.QUIET));
            }
        });
        return peers;
    }
}
