package io.balsa.persistence.machine;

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
        return snapshots.addedTo(histories.addedTo(newHandlers()));
    }
}
