package io.balsa.startup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.PekkoSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Lets the dispatchers of an actor system that only Balsa uses share their threads; see {@code io.balsa.threads}. A
 * dispatcher whose type or executor the user has changed stays as it is.
 */
final class SharedThreads {
    private static final String PINNED = "PinnedDispatcher";
    private static final String POOLED = "Dispatcher";
    private static final String LENDS = "LENDS";
    private static final String KEEPS_TASKS = "KEEPS_TASKS";
    private static final String RUNS_USER_CODE = "RUNS_USER_CODE";

    /** Messages of the raft actor or the client in one task. What it sends may wait for the end of the task. */
    private static final int LENT_THROUGHPUT = 20;

    private SharedThreads() {}

    private record Pool(String path, String usualType, String sharing) {
        boolean isUsual(Config config) {
            String pool = path + ".thread-pool-executor";
            Set<String> keys = config.hasPath(pool) ? config.getObject(pool).keySet() : Set.of();
            return keys.stream().allMatch(key -> key.startsWith("core-pool-size"))
                    && config.getString(path + ".type").equals(usualType)
                    && config.getString(path + ".executor").equals("thread-pool-executor");
        }

        /** A task that may block handles one message, so that what it has borrowed never waits for the next one. */
        Config shared() {
            Map<String, Object> settings = new HashMap<>(
                    Map.of("type", POOLED, "executor", "io.balsa.dispatch.SharingExecutor", "sharing", sharing));
            if (usualType.equals(PINNED)) {
                settings.put("thread-pool-executor.fixed-pool-size", 1);
                settings.put("throughput", sharing.equals(LENDS) ? LENT_THROUGHPUT : 1);
            }
            return ConfigFactory.parseMap(settings).atPath(path);
        }
    }

    /** A TLS handshake takes long, so a pool that does them lends nothing. */
    private static List<Pool> pools(Config config) {
        return List.of(
                new Pool("raft.node-dispatcher", PINNED, LENDS),
                new Pool(
                        "raft.transport-dispatcher",
                        POOLED,
                        config.getString("pekko.remote.artery.transport").equals("tcp") ? LENDS : KEEPS_TASKS),
                new Pool(
                        "raft.http-dispatcher",
                        POOLED,
                        PekkoSettings.isSwitchedOn(config, "raft.http.tls") ? KEEPS_TASKS : LENDS),
                new Pool("raft.journal-dispatcher", PINNED, KEEPS_TASKS),
                new Pool("raft.applier-dispatcher", PINNED, RUNS_USER_CODE),
                new Pool("raft.client-dispatcher", PINNED, LENDS),
                new Pool("raft.selector-dispatcher", PINNED, KEEPS_TASKS));
    }

    /** Returns the settings that go above this configuration. */
    static Config above(Config config) {
        // Each selector needs a thread of its own.
        boolean shares = config.getBoolean("raft.share-threads") && config.getInt("pekko.io.tcp.nr-of-selectors") == 1;
        return pools(config).stream()
                .filter(pool -> shares && pool.isUsual(config))
                .map(Pool::shared)
                .reduce(ConfigFactory.empty(), Config::withFallback);
    }
}
