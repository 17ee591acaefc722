package io.balsa.machine.version;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.Interrupts;
import io.balsa.model.Decisions;
import io.balsa.storage.SnapshotPart;
import java.io.IOException;
import java.io.InputStream;
import java.util.IdentityHashMap;
import java.util.Map;
import org.slf4j.Logger;

/** Keeps each {@link Versioned} machine at the version that the applied log has for it. */
@InternalApi
public final class VersionChanges {
    private final HostedMachines all;
    private final Map<String, HostedMachine> machines;
    private final SupportedVersions supported;
    private final Logger log;
    private final IdentityHashMap<HostedMachine, Integer> running = new IdentityHashMap<>();

    public VersionChanges(HostedMachine hosted, Logger log) {
        this.all = hosted.members();
        this.machines = all.versioned();
        this.supported = SupportedVersions.of(hosted.code());
        this.log = log;
        machines.values().forEach(machine -> running.put(machine, machine.oldestVersion()));
    }

    /**
     * Applies the entry of a configuration: upgrades each machine to its version, one step at a time.
     *
     * @return whether any machine was upgraded
     */
    public boolean apply(Decisions decisions, long index) {
        supported.require(decisions);
        boolean upgrades = machines.entrySet().stream()
                .anyMatch(machine -> running.get(machine.getValue()) < decisions.version(machine.getKey()));
        machines.forEach((name, machine) -> {
            for (int next = running.get(machine) + 1; next <= decisions.version(name); next++) {
                upgrade(name, next, index);
                running.put(machine, next);
            }
        });
        return upgrades;
    }

    private void upgrade(String name, int version, long index) {
        try {
            machines.get(name).versioned().orElseThrow().upgrade(version);
        } catch (RuntimeException failure) {
            throw new IllegalStateException(
                    "the state machine " + name + " has failed to upgrade to version " + version + " at index " + index
                            + ": fix its migration, and start the node again; nothing is lost",
                    failure);
        } finally {
            Interrupts.clear();
        }
        log.info("The state machine {} runs version {} from index {} on", name, version, index);
    }

    /** Uses the versions of a snapshot that is restored next. */
    public void expect(Decisions decisions) {
        supported.require(decisions);
        machines.forEach((name, machine) -> running.put(machine, decisions.version(name)));
    }

    /** Restores a state that was written at the present versions. */
    public void restore(InputStream in) throws IOException {
        all.restore(in, this::readerOf);
    }

    private SnapshotPart.Reader readerOf(HostedMachine machine) {
        return in -> {
            try {
                machine.restore(running.getOrDefault(machine, 1), in);
            } finally {
                Interrupts.clear();
            }
        };
    }
}
