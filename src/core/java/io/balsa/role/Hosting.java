package io.balsa.role;

import io.balsa.InternalApi;
import io.balsa.journal.SharedSync;
import io.balsa.role.peer.Presence;
import io.balsa.role.replica.BarePlacement;
import io.balsa.role.replica.Placement;
import io.balsa.trace.RaftEvent;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * How a server shares its process with the servers of other Raft groups.
 *
 * @param dispatchers the section of the configuration that has the dispatchers of this server
 * @param shard empty for the main group
 */
@InternalApi
public record Hosting(String dispatchers, Placement.Factory placement, Optional<Shard> shard) {
    /** The only server of its process. */
    static final Hosting ALONE =
            new Hosting("raft", (node, others, applied) -> new BarePlacement(node), Optional.empty());

    /**
     * @param events takes the shard's events, which subscribers of the event stream would take for those of the main
     *     group
     * @param count of all shards that the node declares
     * @param applier the section that has the dispatcher of its applier
     * @param redo syncs the entries of all these shards together
     */
    public record Shard(Consumer<RaftEvent> events, Presence presence, int count, SharedSync redo, String applier) {}

    String applierDispatcher() {
        return shard.map(Shard::applier).orElse(dispatchers) + ".applier-dispatcher";
    }

    boolean isShard() {
        return shard.isPresent();
    }
}
