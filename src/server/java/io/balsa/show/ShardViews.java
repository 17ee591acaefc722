package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.client.NodeAdmin;
import io.balsa.client.ReplicaAdmin;
import io.balsa.client.Survey;
import io.balsa.client.UnavailableException;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ShardStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Looks at the shards of a cluster, through a client of its main group. A cluster without shards is asked
 * nothing.
 */
@InternalApi
public record ShardViews(NodeAdmin nodes, ClusterView main) {
    /** A verb may look at a hundred shards in turn, so it hardly waits for a node that no other hears. */
    private static final Survey.Timeouts TIMEOUTS = new Survey.Timeouts(Duration.ofMillis(100), Duration.ofSeconds(4));

    /** Asks the leader of the main group, or else the member with the newest log. */
    public CompletionStage<AdminReply.ShardList> list() {
        return main.logSource()
                .filter(any -> main.hasShards())
                .map(node -> nodes.ask(node.address(), AdminQuestion.Plain.SHARDS, AdminReply.ShardList.class)
                        .thenApply(this::requireAll))
                .orElseGet(() ->
                        CompletableFuture.completedFuture(new AdminReply.ShardList(0, List.of(), List.of(), false)));
    }

    /** A part of the list must not pass for the whole, as when a recovered main group has forgotten a set. */
    private AdminReply.ShardList requireAll(AdminReply.ShardList list) {
        if (list.shards().size() < main.shardGroups().size()) {
            throw new UnavailableException(
                    "the main group does not know where all shards are; its leader's log says why");
        }
        return list;
    }

    /**
     * Returns the addresses of a shard's nodes and of its leader, by their ids. Their answers name any others.
     */
    public SortedMap<String, String> addresses(ShardStatus shard) {
        SortedMap<String, String> addresses = new TreeMap<>();
        Stream.concat(shard.nodes().stream(), shard.leader().stream())
                .filter(main.nodes()::containsKey)
                .forEach(id -> addresses.put(id, main.nodes().get(id).address()));
        return addresses;
    }

    /** Returns the requests that verify and repair the replicas of a shard. */
    public ReplicaAdmin replicas(ShardStatus shard, Duration timeout) {
        return new ReplicaAdmin(
                new ReplicaAdmin.Members() {
                    @Override
                    public CompletionStage<Collection<AdminReply.Status>> survey() {
                        return view(shard).thenApply(seen -> seen.orElseThrow(
                                        () -> new UnavailableException("none of its nodes answers"))
                                .statuses());
                    }

                    @Override
                    public CompletionStage<AdminReply.Begun> ask(String address, AdminQuestion request) {
                        return nodes.ofShard(shard.group()).ask(address, request, AdminReply.Begun.class);
                    }
                },
                timeout);
    }

    /** Returns the view of a shard; empty if none of its nodes answers. */
    public CompletionStage<Optional<ClusterView>> view(ShardStatus shard) {
        SortedMap<String, String> asked = addresses(shard);
        return asked.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : Survey.take(nodes.ofShard(shard.group())::status, asked.values(), TIMEOUTS)
                        .handle((answers, silent) ->
                                Optional.ofNullable(answers).map(any -> ClusterView.of(asked, answers)));
    }
}
