package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.ShardOrder;
import io.balsa.protocol.Hello;
import io.balsa.protocol.ShardMap;
import io.balsa.protocol.ShardReport;
import io.balsa.trace.RaftEvent;
import java.util.Map;
import java.util.Optional;

/**
 * What a server and a process with shards tell each other. The roles pass it on to the {@link Replica}. The
 * server calls it on its own thread, so no method may block.
 *
 * @param main present for the server of the main group
 * @param shard present for the server of a shard
 */
@InternalApi
public record HostedShards(Optional<OfMain> main, Optional<OfShard> shard) {
    public static final HostedShards NONE = new HostedShards(Optional.empty(), Optional.empty());

    /** What becomes of a folder that its shard has left. */
    public enum Fate {
        /** The logs have not been compared yet, or they have parted and an operator must choose. */
        STAY,
        /** The shard has committed every entry of the folder. */
        DELETE,
        /**
         * The folder may have entries that the shard lacks, and no server can tell whether they were acknowledged.
         */
        SET_ASIDE
    }

    /** The process, as the main group sees it. */
    public interface OfMain {
        Hello.DeclaredShards declared();

        /** Called before each round of greetings. */
        void show(ShardMap map);
    }

    /** The process, as a shard sees it. */
    public interface OfShard {
        /** The newest order that the folder has saved. No older one will delete the folder. */
        ShardOrder order();

        /** This shard's part of the node's quotas. */
        double share();

        /** The addresses of all nodes, as far as the main group knows them. */
        Map<NodeId, String> addresses();

        /** The leader of the shard, once the shard has left this folder. */
        Optional<NodeId> successor();

        /**
         * Called before each round of greetings.
         *
         * @param fate by what the {@link #successor} has shown of its log
         */
        void report(ShardReport report, Fate fate);

        /** Takes the events, because subscribers of the event stream would take them for those of the main group. */
        void hear(RaftEvent event);
    }
}
