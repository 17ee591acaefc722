package io.balsa.role.replica;

import io.balsa.machine.apply.Applier;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import java.util.Optional;

/** The problems with the files of this server's state and snapshots that still leave the state usable. */
final class StoreHealth {
    private final Node node;
    private boolean full;
    private int damages;
    private long damagedSnapshot = -1;

    /**
     * The machine whose state could not be read back, so that no snapshot was taken, and the index of the newest
     * snapshot at that time.
     */
    private String unreadableMachine = "";

    private long unreadableAfter = -1;

    StoreHealth(Node node) {
        this.node = node;
    }

    /** Whether the disk has too little room for the state on disk. */
    boolean isFull() {
        return full;
    }

    /** How many damaged files were found since the start. */
    int damages() {
        return damages;
    }

    void countDamage() {
        damages++;
    }

    /** The index after which a snapshot must replace a damaged file of the newest one or of the log; otherwise -1. */
    long damagedSnapshot() {
        long ofSnapshot = damagedSnapshot == node.logCompaction().last().index() ? damagedSnapshot : -1;
        return Math.max(ofSnapshot, node.logCompaction().damagedLogEnd());
    }

    /** Returns the entry that the leader should append, because the next snapshot needs one even in an idle group. */
    Optional<Long> wantedEntry() {
        long last = node.log().last().index();
        return damagedSnapshot() >= last ? Optional.of(last + 1) : Optional.empty();
    }

    /**
     * Notes whether the disk has too little room for the state. If so, takes a snapshot, because that frees the log and
     * the files that only the previous snapshot still needs.
     *
     * @param isChecked whether a snapshot may replace the log unasked
     */
    void onRoom(Local.StoreFull room, boolean isChecked) {
        full = room.full();
        node.setStateFull(full);
        if (full) {
            node.logCompaction().compact();
        }
        if (full && isChecked) {
            node.workers().applier().tell(new Applier.TakeSnapshot());
        }
    }

    void onUnreadable(Local.StateUnreadable found) {
        unreadableMachine = found.machine();
        unreadableAfter = node.logCompaction().last().index();
    }

    /** @param isChecked whether a snapshot may replace the log unasked. If not, the damaged log is the safer copy */
    void onSnapshotDamaged(Local.SnapshotDamaged found, boolean isChecked) {
        if (found.isOfLog() && !isChecked) {
            countDamage();
            node.logger().error("{} has a damaged log; replace its data folder: {}", node.id(), found.problem());
            return;
        }
        if (damagedSnapshot() < 0) {
            countDamage();
            damagedSnapshot = node.logCompaction().last().index();
            node.logger()
                    .warn(
                            "{} replaces a damaged file by a new snapshot; check its disk: {}",
                            node.id(),
                            found.problem());
        }
        if (found.isOfLog()) {
            node.logCompaction().replaceDamagedLog();
        }
    }

    /** Returns the alarm for a lost data folder. It lasts until the process ends. */
    Optional<Alarm> folderAlarm() {
        return node.workers()
                .storage()
                .loss()
                .map(loss -> new Alarm(
                        Alarm.FOLDER_LOST,
                        true,
                        node.id() + " takes no entries and does not vote, because its data folder "
                                + node.settings().dataDir() + " is lost: " + loss,
                        "run client.sh backup save FILE --with-deleted-data before you stop any node, then see"
                                + " monitoring.md#a-lost-data-folder"));
    }

    Optional<Alarm> roomAlarm() {
        if (!full) {
            return Optional.empty();
        }
        return Optional.of(new Alarm(
                Alarm.STORE_FULL,
                true,
                node.id() + " takes no entries, because its disk has too little room for the state on disk",
                "free space in " + node.settings().dataDir() + ", or make the disk larger"));
    }

    /**
     * Returns the alarm for a state that would not come back from a snapshot. It ends with the next snapshot. The alarm
     * does not name the cause, which may quote a value of the state, because every client may read alarms. The node's
     * log has the cause.
     */
    Optional<Alarm> snapshotAlarm() {
        if (unreadableAfter != node.logCompaction().last().index()) {
            return Optional.empty();
        }
        return Optional.of(new Alarm(
                Alarm.SNAPSHOT_REFUSED,
                false,
                node.id() + " keeps its whole log, because the state machine " + unreadableMachine
                        + " would not come back from a snapshot",
                "the log of the node names the field: replace its value, or mark it as transient if it is a cache"));
    }
}
