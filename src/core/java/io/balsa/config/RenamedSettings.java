package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Settings that were renamed. The old key still works, and the log says once which key replaces it. */
final class RenamedSettings {
    /** All renamed settings: each old key with the new one. */
    static final RenamedSettings KNOWN = new RenamedSettings(
            Map.of(
                    "raft.rehearsal",
                    "raft.warmup",
                    "raft.extension.state-machine",
                    "raft.state-machine",
                    "raft.membership.max-strangers",
                    "raft.membership.max-unknown-nodes"),
            line -> LoggerFactory.getLogger(RenamedSettings.class).info(line));

    private final Map<String, String> successors;
    private final Consumer<String> log;
    private final Set<String> said = ConcurrentHashMap.newKeySet();

    RenamedSettings(Map<String, String> successors, Consumer<String> log) {
        this.successors = Map.copyOf(successors);
        this.log = log;
    }

    Map<String, String> successors() {
        return successors;
    }

    /** Returns these keys and the old ones. */
    Set<String> with(Set<String> keys) {
        Set<String> all = new TreeSet<>(keys);
        all.addAll(successors.keySet());
        return all;
    }

    /**
     * Moves the value of each old key to the new one, unless the new one is set too.
     *
     * @param config a resolved configuration
     */
    Config replace(Config config) {
        Config replaced = config;
        for (Map.Entry<String, String> name : successors.entrySet()) {
            ConfigValue value = ConfigReader.find(config, name.getKey()).orElse(null);
            if (value != null) {
                report(Problem.at(value.origin(), name.getKey() + " still works; its new name is " + name.getValue()));
                boolean free = PekkoSettings.isDefault(config, name.getValue());
                replaced = (free ? replaced.withValue(name.getValue(), value) : replaced).withoutPath(name.getKey());
            }
        }
        return replaced;
    }

    private void report(Problem renamed) {
        String line = renamed.place() + ": " + renamed.text();
        if (said.add(line)) {
            log.accept(line);
        }
    }
}
