package io.balsa.machine;

import io.balsa.model.Decisions;
import io.balsa.storage.SnapshotPart;
import java.io.IOException;
import java.io.InputStream;
import java.util.IdentityHashMap;
import java.util.Map;
import org.slf4j.Logger;

/** Keeps each {@link Versioned} machine at the version that the applied log has for it. */
final class VersionChanges {
    private final StateMachine all;
    private final Map<String, Versioned> machines;
    private final PlayableVersions playable;
    private final Logger log;
    private final IdentityHashMap<StateMachine, Integer> played = new IdentityHashMap<>();

    VersionChanges(StateMachine all, Logger log) {
        this.all = all;
        this.machines = NamedMachines.of(all).versioned();
        this.playable = PlayableVersions.of(all);
        this.log = log;
        machines.values().forEach(machine -> played.put(machine, machine.oldestVersion()));
    }

    /** Applies the entry of a configuration: upgrades each machine to its version, one step at a time. */
    void apply(Decisions decisions, long index) {
        playable.require(decisions);
        machines.forEach((name, machine) -> {
            for (int next = played.get(machine) + 1; next <= decisions.version(name); next++) {
                upgrade(name, next, index);
                played.put(machine, next);
            }
        });
    }

    private void upgrade(String name, int version, long index) {
        try {
            machines.get(name).upgrade(version);
        } catch (RuntimeException failure) {
            throw new IllegalStateException(
                    "the state machine " + name + " has failed to upgrade to version " + version + " at index " + index
                            + ": mend its migration, and start the node again; nothing is lost",
                    failure);
        } finally {
            Interrupts.clear();
        }
        log.info("The state machine {} plays version {} from index {} on", name, version, index);
    }

    /** Uses the versions of a snapshot that is restored next. */
    void expect(Decisions decisions) {
        playable.require(decisions);
        machines.forEach((name, machine) -> played.put(machine, decisions.version(name)));
    }

    /** Restores a state that was written at the present versions. */
    void restore(InputStream in) throws IOException {
        if (all instanceof NamedMachines group) {
            group.restore(in, this::readerOf);
        } else {
            readerOf(all).read(in);
        }
    }

    private SnapshotPart.Reader readerOf(StateMachine machine) {
        SnapshotPart.Reader reader = machine instanceof Versioned versioned
                ? in -> versioned.restore(played.get(machine), in)
                : machine::restore;
        return in -> {
            try {
                reader.read(in);
            } finally {
                Interrupts.clear();
            }
        };
    }
}
