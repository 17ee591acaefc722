package io.balsa.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.ShardSettings;
import io.balsa.model.ShardSet;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The configuration of a test cluster: what the cluster needs, then the settings of the test, then defaults. */
final class ClusterSettings {
    private static final List<String> CHOSEN_BY_THE_CLUSTER =
            List.of("raft.node-id", "raft.peers", "raft.data-dir", MessageFilter.SETTING);

    /** Several nodes keep the timing of production: shorter timeouts would cause elections on a busy machine. */
    private static final Config DEFAULTS = ConfigFactory.parseString("""
            raft.cluster-id = test
            raft.warmup = off
            raft.development = on
            raft.membership.listen-before-founding = off
            raft.client.timeout = 30 s
            raft.storage.segment-size = 1 MiB
            pekko.loglevel = OFF
            pekko.daemonic = on
            pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off
            # An actor system that ends waits this long for each peer that is down or cut off.
            pekko.remote.artery.advanced.shutdown-flush-timeout = 50 ms
            """);

    /** A single node cannot lose an election, so it need not wait long for its first one. */
    private static final Config SINGLE_NODE_TIMING = ConfigFactory.parseString(
            "raft { heartbeat-interval = 50 ms, election-timeout { min = 150 ms, max = 200 ms } }");

    private static final List<String> TIMING = List.of("raft.heartbeat-interval", "raft.election-timeout");

    private ClusterSettings() {}

    /** Refuses the settings that a test cannot choose. */
    static Config checked(Config settings) {
        for (String key : CHOSEN_BY_THE_CLUSTER) {
            if (has(settings, key)) {
                throw new IllegalArgumentException("a TestCluster chooses " + key + " itself: leave this setting out");
            }
        }
        return settings;
    }

    /** @throws IllegalArgumentException when the name or the count is not valid */
    static Config ofSet(String set, int count) {
        return ConfigFactory.parseMap(Map.of(keyOf(set) + ".count", new ShardSet(set, count, 3).count()));
    }

    static String keyOf(String set) {
        return ShardSettings.SECTION + "." + ShardSet.checkName(set);
    }

    static Config of(Config settings, Path folder, List<TestNode> nodes) {
        Map<String, Object> chosen = new HashMap<>();
        chosen.put("raft.data-dir", folder.toString());
        chosen.put(MessageFilter.SETTING, true);
        nodes.forEach(node -> chosen.put("raft.peers." + node.id(), node.address()));
        Config config = ConfigFactory.parseMap(chosen)
                .withFallback(settings)
                .withFallback(ofThisJvm())
                .withFallback(DEFAULTS);
        boolean quick = nodes.size() == 1 && TIMING.stream().noneMatch(key -> has(settings, key));
        return quick ? config.withFallback(SINGLE_NODE_TIMING) : config;
    }

    /** The nodes share the class path of the test, so they tolerate a mix of Pekko's versions if the test does. */
    private static Config ofThisJvm() {
        return ConfigFactory.systemProperties().withOnlyPath("pekko.fail-mixed-versions");
    }

    /** Also works for settings with substitutions that are not resolved yet. */
    private static boolean has(Config settings, String key) {
        return !settings.withOnlyPath(key).isEmpty();
    }
}
