package io.balsa.persistence;

import static io.balsa.persistence.Stages.join;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.ImportRequests.Copied;
import io.balsa.persistence.machine.ImportRequests.CopyEntries;
import io.balsa.persistence.machine.ImportRequests.EndCopy;
import io.balsa.persistence.machine.ImportRequests.ReadBack;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import io.balsa.persistence.machine.SnapshotRequests.FindSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.Found;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;

/** Writes one entity of another journal, reads it back, and compares. It skips what an earlier attempt has written. */
final class EntityCopy implements OtherJournal.Parts {
    private final JournalClient client;
    private final Snapshots snapshots;
    private final String id;
    private final Copied before;
    private final LongAdder events;
    private final EntityDigest original = new EntityDigest();
    private final List<Stored> unsent = new ArrayList<>();
    private long unsentBytes;

    /** @param events counts the events of the import */
    EntityCopy(JournalClient client, Snapshots snapshots, String id, Copied before, LongAdder events) {
        this.client = client;
        this.snapshots = snapshots;
        this.id = id;
        this.before = before;
        this.events = events;
    }

    void from(OtherJournal other) {
        other.read(id, other.tagging(this));
        sendEvents();
        String digest = original.text();
        EntityDigest copy = new EntityDigest();
        readBack(client, snapshots, id, copy);
        if (!digest.equals(copy.text())) {
            throw new IllegalStateException("the copy differs from the original, so one of them has changed since an"
                    + " earlier attempt: stop all entities, discard the import, and run it again");
        }
        join(client.submit(new EndCopy(id, digest)));
    }

    @Override
    public void event(Stored event) {
        original.event(event);
        event.entry().value().ifPresent(_ -> events.increment());
        if (event.entry().sequenceNr() > before.highest()) {
            if (unsentBytes + event.entry().size() > client.batchBytes()) {
                sendEvents();
            }
            unsent.add(event);
            unsentBytes += event.entry().size();
        }
    }

    private void sendEvents() {
        if (!unsent.isEmpty()) {
            send(Kind.EVENTS, List.copyOf(unsent));
            unsent.clear();
            unsentBytes = 0;
        }
    }

    @Override
    public void snapshot(Header header, byte[] bytes) {
        original.snapshot(header, bytes);
        join(snapshots.upload(header, bytes));
    }

    @Override
    public void state(Stored state) {
        original.state(state);
        if (before.revision() == 0) {
            send(Kind.STATES, List.of(state));
        }
    }

    private void send(Kind kind, List<Stored> entries) {
        if (!join(client.submit(new CopyEntries(kind, entries, UUID.randomUUID().toString())))) {
            throw new IllegalStateException("an actor or a second import has written it meanwhile, or another entity"
                    + " has one of its offsets: remove the cause, and run the import again");
        }
    }

    /** Reads an entity from Balsa, even while the journal is closed. */
    static void readBack(JournalClient client, Snapshots snapshots, String id, OtherJournal.Parts to) {
        Entries page = null;
        for (long after = 0; page == null || after < page.newest(); after = page.reached()) {
            page = entries(client, Kind.EVENTS, id, after);
            page.items().forEach(to::event);
        }
        to.event(new Stored(0, Entry.deletion(id, page.newest(), 0)));
        for (Optional<Found> next = snapshotThrough(client, id, Long.MAX_VALUE); next.isPresent(); ) {
            Header header = next.get().saved().header();
            to.snapshot(header, join(snapshots.download(next.get())));
            next = snapshotThrough(client, id, header.sequenceNr() - 1);
        }
        entries(client, Kind.STATES, id, 0).items().forEach(to::state);
    }

    private static Entries entries(JournalClient client, Kind kind, String id, long after) {
        return join(client.read(new ReadBack(new ReadEntity(kind, id, after, Long.MAX_VALUE))));
    }

    private static Optional<Found> snapshotThrough(JournalClient client, String id, long number) {
        return join(client.read(new FindSnapshot(Criteria.through(id, number))));
    }
}
