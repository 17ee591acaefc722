package io.balsa.role.replica;

import io.balsa.InternalApi;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import io.balsa.storage.FolderRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The placement of a server that a program has spawned as a bare actor. It neither runs nor moves shards. */
@InternalApi
public record BarePlacement(Node node) implements Placement {
    private Sharding sharding() {
        return node.configuration().decisions().sharding();
    }

    @Override
    public double share() {
        return sharding().shareOfMain();
    }

    /** In a cluster with shards it leaves the leadership to a server that can move them. */
    @Override
    public int priority() {
        return sharding().layouts().isEmpty() ? node.settings().membership().priority() : 0;
    }

    @Override
    public Optional<List<ShardSet>> sets() {
        return sharding().layouts().isEmpty()
                ? Optional.empty()
                : Optional.of(sharding().sets());
    }

    @Override
    public void tick(List<Alarm> alarms) {
        if (sharding().hasShardsOn(node.id()) && node.log().configurationIndex() <= node.commitIndex()) {
            throw new FolderRefusedException("the cluster has shards on " + node.id()
                    + ". Start it with Raft.start and the cluster's raft.shards; nothing is lost");
        }
    }

    @Override
    public Optional<String> objectionTo(Members change) {
        return sets().filter(any -> !change.remove().isEmpty()).map(any -> noShards());
    }

    @Override
    public AdminReply list(AdminRequest request) {
        return Answers.refused(request, noShards());
    }

    @Override
    public AdminReply move(AdminRequest.MoveShards request, Predicate<Sharding> append) {
        return list(request);
    }

    private String noShards() {
        return node.id() + " keeps no shards; let a node with raft.shards lead";
    }
}
