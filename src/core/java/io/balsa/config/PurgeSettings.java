package io.balsa.config;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads {@link Settings.Purging}. A purge drops the log that {@code raft.snapshot.retain-*} keeps, so a user who has
 * raised one of those must say which wins.
 */
final class PurgeSettings {
    private static final String WITHIN = "raft.purge-within";
    private static final String SIZE = "raft.snapshot.retain-size";
    private static final String ENTRIES = "raft.snapshot.retain-entries";

    private static final Duration USUAL_LIMIT = Duration.ofHours(24);
    private static final long USUAL_SIZE = 64 << 20;
    private static final long USUAL_ENTRIES = 1;

    private static final ValueType<Duration> LIMIT = new ValueType<>(
            "auto, or " + ValueType.DURATION.what(),
            (config, key) ->
                    isAuto(config, key) ? USUAL_LIMIT : ValueType.DURATION.get().apply(config, key),
            ValueType.DURATION.show());

    private PurgeSettings() {}

    /** Call it after the settings of snapshots have been read. */
    static Settings.Purging read(ConfigReader reader) {
        boolean areWhole = reader.read("raft.snapshot.restores-whole-state", ValueType.SWITCH);
        Duration within = reader.read(WITHIN, LIMIT, Duration.ZERO, Duration.ofDays(365));
        boolean isUndecided = conflict(reader).isPresent();
        return new Settings.Purging(isUndecided ? Duration.ZERO : within, isUndecided, areWhole);
    }

    /** Rejects a raised retention without a deadline. Only a node that has data may start with it. */
    static void requireChoice(ConfigReader reader) {
        conflict(reader)
                .ifPresent(key -> reader.reject(
                        key, "keeps a long log, which the daily purge would drop: " + Settings.Purging.CHOICE));
    }

    private static Optional<String> conflict(ConfigReader reader) {
        return raisedRetention(reader).filter(_ -> isAuto(reader.config(), WITHIN));
    }

    private static boolean isAuto(Config config, String key) {
        return config.hasPath(key) && config.getAnyRef(key).equals("auto");
    }

    private static Optional<String> raisedRetention(ConfigReader reader) {
        if (reader.isInBadSection(SIZE) || !reader.usable(SIZE, ENTRIES)) {
            return Optional.empty();
        } else if (reader.config().getBytes(SIZE) > USUAL_SIZE) {
            return Optional.of(SIZE);
        }
        return Optional.of(ENTRIES).filter(key -> reader.config().getLong(key) > USUAL_ENTRIES);
    }
}
