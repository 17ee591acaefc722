package io.balsa.persistence.machine;

import io.balsa.InternalApi;
import io.balsa.client.ConnectionSource;
import io.balsa.machine.KnowsDeletions;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.VersionedByLevel;
import io.balsa.persistence.machine.HistoryRequests.AppendAll;
import io.balsa.persistence.machine.HistoryRequests.Page;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.Rows;
import io.balsa.persistence.machine.HistoryRequests.Written;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.Inspection.Erased;
import io.balsa.persistence.machine.Inspection.Result;
import io.balsa.persistence.machine.Inspection.ShowSnapshots;
import io.balsa.persistence.machine.SnapshotRequests.AddPart;
import io.balsa.persistence.machine.SnapshotRequests.FindSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.Found;
import io.balsa.persistence.machine.SnapshotRequests.Recover;
import io.balsa.persistence.machine.SnapshotRequests.SaveSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.SnapshotAndEvents;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Codecs;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Effect;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedDiskMachine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * The state machine that stores the events, snapshots and durable states of Pekko Persistence. Every node must run it
 * under the name {@value #NAME}, usually through {@code raft.machines.journal}.
 */
public final class JournalMachine extends TypedDiskMachine implements VersionedByLevel, KnowsDeletions {
    /** The name under which the plug-ins address this state machine. */
    public static final String NAME = "journal";

    /** The codecs that a client of this state machine needs. */
    @InternalApi
    public static final Codecs CODECS = new BinaryCodecs();

    private final Offsets offsets = new Offsets(Histories.EVENTS, this::table);
    private final EntityLog events = new EntityLog(
            Histories.EVENTS,
            this::table,
            offsets,
            new BothLayouts(
                    new ByOffset(Histories.EVENTS, this::table),
                    new ByEntity(Histories.EVENTS, this::table),
                    offsets::lastOfVersion1));
    private final EntityLog states = Histories.statesIn(this::table);
    private final SnapshotTables snapshots = new SnapshotTables(this::table);
    private final Imports imports = new Imports(this::table, events, states, snapshots);
    private final Erasures erasures = new Erasures(this::table, events, states, snapshots);
    private final Histories histories = new Histories(events, states, imports::isOpen);

    /** Version 3 has the handlers and tables of version 2. Only its {@link Erasures} differ. */
    private final UnaryOperator<DiskHandlers> version;

    /** The index of the last command that has only added events or a snapshot, in either version. It is not state. */
    private final AtomicLong lastAddition;

    /** Creates the state machine with nothing applied to it. */
    public JournalMachine() {
        AtomicLong shared = new AtomicLong();
        this.lastAddition = shared;
        this.version = third -> third.after(new JournalMachine(new FirstJournal(), shared), (_, _) -> {});
    }

    private JournalMachine(FirstJournal first, AtomicLong lastAddition) {
        this.lastAddition = lastAddition;
        this.version = second -> second.after(first, (_, store) -> offsets.endVersion1(store));
    }

    /** Returns a client for the requests of {@link Inspection}. */
    public static TypedClient client(ConnectionSource cluster) {
        return TypedClient.of(cluster.connection().machine(NAME), CODECS);
    }

    @Override
    protected Codecs codecs() {
        return CODECS;
    }

    @Override
    protected DiskHandlers handlers() {
        return version.apply(imports.addedTo(snapshots.addedTo(histories.addedTo(newHandlers()))))
                .onCommand(AppendAll.class, this::append)
                .onQuery(
                        ReadEvents.class,
                        (view, read) -> events.read(histories.open(view), read, erasures.covers(view, read)))
                .readyWhen(ReadEvents.class, (view, read) -> events.hasNews(view, read.persistenceId(), read.after()))
                .onQuery(Recover.class, this::recover)
                .onCommandWithEffect(Erase.class, this::erase)
                .onTimer(Erasures.Remains.class, erasures::onTimer)
                .onCommandWithEffect(AddPart.class, this::add)
                .onCommandWithEffect(SaveSnapshot.class, this::save)
                .onQuery(FindSnapshot.class, (view, find) -> erasures.find(view, find.criteria()))
                .onQuery(ShowSnapshots.class, (view, show) -> Inspection.show(erasures, snapshots, view, show));
    }

    @InternalApi
    @Override
    public boolean hasDeletedAt(long index) {
        return index != lastAddition.get();
    }

    /** This replaces only counters and rows of indexes, which have nothing that the new ones lack. */
    private List<Written> append(Store store, AppendAll all, Origin origin) {
        lastAddition.set(origin.index());
        return histories.append(store, all.generation(), all.writes());
    }

    private Effect<Object, Optional<Long>> add(Store store, AddPart part, Origin origin) {
        lastAddition.set(origin.index());
        return snapshots.add(store, part, origin);
    }

    private Effect<Object, Optional<Long>> save(Store store, SaveSnapshot save, Origin origin) {
        if (!snapshots.has(store, save.header()) && !erasures.hasErased(store, save.header())) {
            lastAddition.set(origin.index());
        }
        return erasures.saveUnlessErased(store, save, origin);
    }

    private Effect<Object, Erased> erase(Store store, Erase erase, Origin origin) {
        return imports.isOpen(store)
                ? Effect.reply(new Erased(Result.IMPORT_IS_UNFINISHED))
                : erasures.erase(store, erase, origin);
    }

    private SnapshotAndEvents recover(StoreView view, Recover recover) {
        Optional<Found> snapshot = erasures.find(histories.open(view), recover.criteria());
        long after = snapshot.map(found -> found.saved().header().sequenceNr()).orElse(0L);
        ReadEvents rest = new ReadEvents(recover.criteria().persistenceId(), after, Long.MAX_VALUE);
        Rows page = events.read(view, rest, false);
        // An event that fills an answer by itself does not fit beside a snapshot.
        boolean fits = page.items().stream().allMatch(row -> row.length <= Page.MOST_BYTES);
        return new SnapshotAndEvents(snapshot, after, Optional.of(page).filter(_ -> fits));
    }
}
