package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.protocol.Hello;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * What a server of the main group and the shards in its process tell each other. The roles pass it on to the {@link
 * Replica} without reading it.
 *
 * @param declared empty in a node without shards, and in the server of a shard
 */
@InternalApi
public record HostedShards(Optional<Hello.DeclaredShards> declared, Consumer<Committed> listener) {
    public static final HostedShards NONE = new HostedShards(Optional.empty(), committed -> {});

    /**
     * A layout is committed. A server reports each layout once after each of its starts.
     *
     * @param members the addresses of the main group's members
     * @param storageId of this server's folder
     */
    public record Committed(ShardLayout layout, SortedMap<NodeId, String> members, long storageId) {}
}
