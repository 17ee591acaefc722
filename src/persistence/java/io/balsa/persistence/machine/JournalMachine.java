package io.balsa.persistence.machine;

import io.balsa.InternalApi;
import io.balsa.persistence.machine.HistoryRequests.Append;
import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Highest;
import io.balsa.persistence.machine.HistoryRequests.Kind;
import io.balsa.persistence.machine.HistoryRequests.PutState;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadHighest;
import io.balsa.persistence.machine.HistoryRequests.ReadIds;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.Inspection.ListIds;
import io.balsa.persistence.machine.Inspection.ShowEvents;
import io.balsa.persistence.machine.SnapshotRequests.AbortUpload;
import io.balsa.persistence.machine.SnapshotRequests.AddPart;
import io.balsa.persistence.machine.SnapshotRequests.DeleteSnapshots;
import io.balsa.persistence.machine.SnapshotRequests.FindSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.ReadPart;
import io.balsa.persistence.machine.SnapshotRequests.SaveSnapshot;
import io.balsa.store.StoreView;
import io.balsa.typed.Codecs;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.TypedDiskMachine;
import java.util.Optional;

/**
 * The state machine that stores the events, snapshots and durable states of Pekko Persistence. Every node must run it
 * under the name {@value #NAME}, usually through {@code raft.machines.journal}.
 */
public final class JournalMachine extends TypedDiskMachine {
    /** The name under which the plug-ins address this state machine. */
    public static final String NAME = "journal";

    /** The codecs that a client of this state machine needs. */
    @InternalApi
    public static final Codecs CODECS = new BinaryCodecs();

    private final EntityLog events = new EntityLog("events", this::table);
    private final EntityLog states = new EntityLog("states", this::table);
    private final SnapshotTables snapshots = new SnapshotTables(this::table);

    /** Creates the state machine with nothing applied to it. */
    public JournalMachine() {}

    @Override
    protected Codecs codecs() {
        return CODECS;
    }

    @Override
    protected DiskHandlers handlers() {
        return newHandlers()
                .onCommand(Append.class, events::append)
                .onCommand(DeleteEvents.class, events::delete)
                .onCommand(PutState.class, (store, put) -> states.replace(store, put.state()))
                .onQuery(ReadHighest.class, this::highest)
                .onQuery(ReadEntity.class, (view, read) -> of(read.kind()).read(view, read))
                .readyWhen(ReadEntity.class, (view, read) -> of(read.kind()).hasNews(view, read))
                .onQuery(ReadIndex.class, (view, read) -> of(read.kind()).read(view, read))
                .readyWhen(ReadIndex.class, (view, read) -> of(read.kind()).hasNews(view, read))
                .onQuery(ReadIds.class, events::read)
                .readyWhen(ReadIds.class, events::hasNews)
                .onCommandWithEffect(AddPart.class, snapshots::add)
                .onCommandWithEffect(SaveSnapshot.class, snapshots::save)
                .onCommandWithEffect(AbortUpload.class, snapshots::abort)
                .onCommandWithEffect(DeleteSnapshots.class, snapshots::delete)
                .onTimer(SnapshotTables.Discard.class, snapshots::onTimer)
                .onQuery(FindSnapshot.class, snapshots::find)
                .onQuery(ReadPart.class, snapshots::read)
                .onQuery(ListIds.class, (view, list) -> Inspection.list(of(list.of()), view, list))
                .onQuery(ShowEvents.class, (view, show) -> Inspection.show(of(show.of()), view, show));
    }

    private Highest highest(StoreView view, ReadHighest read) {
        return new Highest(events.head(view, read.persistenceId()).highest(), view.generation());
    }

    private EntityLog of(Kind kind) {
        return kind == Kind.EVENTS ? events : states;
    }

    private EntityLog of(Optional<Kind> kind) {
        return of(kind.orElse(Kind.EVENTS));
    }
}
