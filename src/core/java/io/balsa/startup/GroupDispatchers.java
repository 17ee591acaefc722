package io.balsa.startup;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.config.NodeConfig;
import io.balsa.config.ShardSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives each Raft group of a process its own copy of a server's three dispatchers, so that a slow sync or state machine
 * delays no other group. Pekko starts the threads of a dispatcher only when an actor uses it.
 */
@InternalApi
public final class GroupDispatchers {
    private GroupDispatchers() {}

    /** Returns the section of the configuration that has the dispatchers of a group. */
    public static String section(String group) {
        return "balsa-groups." + group.replace('.', '_');
    }

    /** Returns the configuration with a {@link #section} for each group of a node that has shards. */
    public static Config addTo(Config config, NodeConfig node) {
        List<String> groups = new ArrayList<>(ShardSettings.of(node).groups());
        if (groups.isEmpty()) {
            return config;
        }
        groups.add(node.settings().group());
        Config server = SharedThreads.above(config).withFallback(config).getConfig("raft");
        Config three = server.withOnlyPath("node-dispatcher")
                .withFallback(server.withOnlyPath("journal-dispatcher"))
                .withFallback(server.withOnlyPath("applier-dispatcher"));
        return groups.stream().map(group -> three.atPath(section(group))).reduce(config, Config::withFallback);
    }
}
