package io.balsa.role;

import io.balsa.InternalApi;
import io.balsa.role.state.HostedShards;

/**
 * How a server shares its process with the servers of other Raft groups.
 *
 * @param dispatchers the section of the configuration that has the dispatchers of this server
 * @param isShard the first election of a shard needs all its founders. A shard publishes no events, because subscribers
 *     take each for one of the main group
 */
@InternalApi
public record Hosting(String dispatchers, boolean isShard, HostedShards shards) {
    /** The only server of its process. */
    static final Hosting ALONE = new Hosting("raft", false, HostedShards.NONE);
}
