package io.balsa.role.replica;

import io.balsa.config.Settings;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.snapshot.UncheckedSnapshots;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import java.util.Optional;

/** Says why deleted data stays in this server's files for longer than it should, and what the operator can do. */
final class PurgeAlarm {
    private final Node node;
    private final HostedMachines machines;
    private final Settings.Purging settings;

    PurgeAlarm(Node node, HostedMachines machines) {
        this.node = node;
        this.machines = machines;
        this.settings = node.settings().replica().purging();
    }

    /** Returns the state machine whose snapshots no deadline may trust, if there is one. */
    Optional<String> uncheckedMachine() {
        return settings.snapshotsAreWhole() ? Optional.empty() : UncheckedSnapshots.firstIn(machines);
    }

    /** @param failure why the purge keeps failing, if it does */
    Optional<Alarm> of(PurgeSchedule schedule, Optional<String> failure) {
        if (settings.isUndecided()) {
            return alarm(
                    "raft.snapshot retains more of the log than by default, and raft.purge-within is not set",
                    Settings.Purging.CHOICE);
        } else if (failure.isPresent()) {
            return alarm("its purge fails: " + failure.get(), "remove the cause; the node tries again by itself");
        } else if (schedule.isOverdue()) {
            return alarm(
                    "its purge has not ended within raft.purge-within",
                    "run client.sh purge, which names the obstacle; a large state needs a longer raft.purge-within");
        }
        return settings.within().isZero() || !schedule.hasDeletedData()
                ? Optional.empty()
                : uncheckedMachine()
                        .flatMap(why -> alarm(why, UncheckedSnapshots.WAY_OUT + "; or set raft.purge-within = 0"));
    }

    private Optional<Alarm> alarm(String cause, String nextStep) {
        return Optional.of(new Alarm(
                Alarm.PURGE_OVERDUE,
                false,
                node.id() + " keeps deleted data in its files, because " + cause,
                nextStep));
    }
}
