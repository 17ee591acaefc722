package io.balsa.role;

import io.balsa.InternalApi;
import io.balsa.role.state.HostedShards;

/**
 * How a server shares its process with the servers of other Raft groups.
 *
 * @param dispatchers the section of the configuration that has the dispatchers of this server
 */
@InternalApi
public record Hosting(String dispatchers, HostedShards shards) {
    /** The only server of its process. */
    static final Hosting ALONE = new Hosting("raft", HostedShards.NONE);

    boolean isShard() {
        return shards.shard().isPresent();
    }
}
