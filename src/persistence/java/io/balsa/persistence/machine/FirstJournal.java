package io.balsa.persistence.machine;

import io.balsa.persistence.machine.SnapshotRequests.AbortUpload;
import io.balsa.persistence.machine.SnapshotRequests.AddPart;
import io.balsa.persistence.machine.SnapshotRequests.DeleteSnapshots;
import io.balsa.persistence.machine.SnapshotRequests.FindSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.ReadPart;
import io.balsa.persistence.machine.SnapshotRequests.SaveSnapshot;
import io.balsa.typed.Codecs;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.TypedDiskMachine;

/** Version 1 of the {@link JournalMachine}, which Balsa 1.3.0 runs. Its commands must keep their effects. */
final class FirstJournal extends TypedDiskMachine {
    private final EntityLog events = new EntityLog(
            Histories.EVENTS,
            this::table,
            new Offsets(Histories.EVENTS, this::table),
            new ByOffset(Histories.EVENTS, this::table));
    private final Histories histories = new Histories(events, Histories.statesIn(this::table), _ -> false);
    private final SnapshotTables snapshots = new SnapshotTables(this::table);

    @Override
    protected Codecs codecs() {
        return JournalMachine.CODECS;
    }

    @Override
    protected DiskHandlers handlers() {
        return histories
                .addedTo(newHandlers())
                .onCommandWithEffect(AddPart.class, snapshots::add)
                .onCommandWithEffect(SaveSnapshot.class, snapshots::save)
                .onCommandWithEffect(AbortUpload.class, snapshots::abort)
                .onCommandWithEffect(DeleteSnapshots.class, snapshots::delete)
                .onTimer(SnapshotTables.Discard.class, snapshots::onTimer)
                .onQuery(FindSnapshot.class, snapshots::find)
                .onQuery(ReadPart.class, snapshots::read);
    }
}
