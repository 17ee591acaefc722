package io.balsa.startup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.InternalApi;
import io.balsa.config.NodeConfig;
import io.balsa.config.ShardSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives each Raft group of a process a server's three dispatchers, so that a slow sync or state machine delays no other
 * group. Each state machine of a user keeps a thread of its own. The shards share growing pools for their raft actors,
 * their journals and Balsa's key-value store, unless {@link SharedThreads} leaves those dispatchers alone.
 */
@InternalApi
public final class GroupDispatchers {
    /** Stands for a group in {@link #section}. It has the applier thread of all key-value shards on the heap. */
    public static final String KEY_VALUE_SHARDS = "key-value.shards";

    /** Stands for a group in {@link #section} too. Its journal dispatcher is that of the node's redo log. */
    public static final String REDO_LOG = "redo.log";

    private static final String OF_ALL_SHARDS = "balsa-shards.";
    private static final String QUEUE = "pekko.remote.artery.advanced.outbound-message-queue-size";
    private static final int MESSAGES_OF_SHARD = 16;

    private GroupDispatchers() {}

    /** Returns the section of the configuration that has the dispatchers of a group. */
    public static String section(String group) {
        return "balsa-groups." + group.replace('.', '_');
    }

    /** Returns the configuration with a {@link #section} for each group of a node that has shards. */
    public static Config addTo(Config config, NodeConfig node) {
        List<String> groups = ShardSettings.of(node).groups();
        if (groups.isEmpty()) {
            return config;
        }

        Config server = SharedThreads.above(config).withFallback(config).getConfig("raft");
        Config three = server.withOnlyPath("node-dispatcher")
                .withFallback(server.withOnlyPath("journal-dispatcher"))
                .withFallback(server.withOnlyPath("applier-dispatcher"));
        Map<String, Object> added = new HashMap<>(Map.of(section(node.settings().group()), three.root()));
        added.put(section(REDO_LOG), three.root());
        added.put(
                section(KEY_VALUE_SHARDS),
                forAllShards(three, "applier-dispatcher").root());
        Config ofShard = three;
        for (String name : List.of("node-dispatcher", "journal-dispatcher")) {
            if (three.hasPath(name + ".sharing")) {
                added.put(OF_ALL_SHARDS + name, forAllShards(three, name).getObject(name));
                ofShard = ofShard.withValue(name, ConfigValueFactory.fromAnyRef(OF_ALL_SHARDS + name));
            }
        }
        for (String group : groups) {
            added.put(section(group), ofShard.root());
        }
        return withRoomFor(groups.size(), config.withFallback(ConfigFactory.parseMap(added)));
    }

    private static Config forAllShards(Config three, String dispatcher) {
        return three.withValue(dispatcher + ".for-all-shards", ConfigValueFactory.fromAnyRef(true));
    }

    /** All groups share Artery's queue to a peer, which drops pulses and votes too when it is full. */
    private static Config withRoomFor(int shards, Config config) {
        return config.withValue(
                QUEUE, ConfigValueFactory.fromAnyRef(Math.max(config.getInt(QUEUE), MESSAGES_OF_SHARD * shards)));
    }
}
