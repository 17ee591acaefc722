package io.balsa.config;

import java.time.Duration;

/** Reads {@link ClientSettings}, and so the limits that clients share with servers. */
final class ClientSettingsReader {
    private static final long KIB = 1024;
    private static final long MIB = KIB * KIB;

    private final ConfigReader configReader;

    ClientSettingsReader(ConfigReader configReader) {
        this.configReader = configReader;
    }

    /** Returns the settings; valid only if the reader has no problems. */
    ClientSettings read() {
        return new ClientSettings(
                configReader.read("raft.client.timeout", ValueType.DURATION, Duration.ofMillis(1), Duration.ofDays(1)),
                configReader.count("raft.client.max-in-flight", 1000),
                buffer("raft.client.max-pending", 64 * KIB),
                maxCommandBytes(),
                window(),
                configReader.oneOf("raft.client.read-from", "leader", "any").equals("any"),
                configReader.count("raft.read.clock-drift-percent", 99));
    }

    int maxCommandBytes() {
        return (int) configReader.size("raft.max-command-size", KIB, 1024 * MIB);
    }

    int window() {
        return configReader.count("raft.session.window", 1_000_000);
    }

    /** Reads the size of a buffer. Its default shrinks with a small heap, but has room for the largest command. */
    long buffer(String key, long least) {
        long bytes = configReader.size(key, least, MIB * MIB);
        long fitting = Math.max(HeapDefaults.ofThisProcess().buffer(bytes), Math.max(least, maxCommandBytes()));
        return configReader.origin(key).isPresent() ? bytes : Math.min(bytes, fitting);
    }
}
