package io.balsa.config;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The settings of a client.
 *
 * @param timeout {@code raft.client.timeout}: how long a request is repeated before it fails
 * @param maxInFlight {@code raft.client.max-in-flight}: limit for messages with commands in flight, and for each kind
 *     of query
 * @param maxPendingBytes {@code raft.client.max-pending}: limit for the bytes of commands and queries that are not
 *     answered yet
 * @param maxCommandBytes {@code raft.max-command-size}: larger commands are refused without being sent
 * @param window {@code raft.session.window}: limit for commands that are sent and not yet answered; the cluster may
 *     have a lower one
 * @param readsFromAny {@code raft.client.read-from}: whether linearizable queries go to any server, or only to the
 *     leader
 * @param clockDriftPercent {@code raft.read.clock-drift-percent}: how much a clock may gain or lose
 */
public record ClientSettings(
        Duration timeout,
        int maxInFlight,
        long maxPendingBytes,
        int maxCommandBytes,
        int window,
        boolean readsFromAny,
        int clockDriftPercent) {

    /** Settings with the default {@code raft.read.clock-drift-percent}. */
    public ClientSettings(
            Duration timeout,
            int maxInFlight,
            long maxPendingBytes,
            int maxCommandBytes,
            int window,
            boolean readsFromAny) {
        this(timeout, maxInFlight, maxPendingBytes, maxCommandBytes, window, readsFromAny, 10);
    }

    /**
     * Returns how long this machine can wait by its own clock before {@code time} can have passed on the leader's
     * clock.
     */
    public Duration certain(Duration time) {
        return time.multipliedBy(100L - clockDriftPercent).dividedBy(100L + clockDriftPercent);
    }

    /**
     * Reads {@code raft.client} and the settings that clients share with servers.
     *
     * @param config defaults are added
     * @throws BadConfigException naming every problem at once
     */
    public static ClientSettings of(Config config) {
        ConfigReader configReader = HttpClientSettings.reader(config);
        ClientSettings settings = new ClientSettingsReader(configReader).read();
        configReader.throwIfInvalid();
        return settings;
    }
}
