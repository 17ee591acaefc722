package io.balsa.persistence;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import java.util.List;
import java.util.Optional;

/** What recoveries and queries get of an entity, with a hash for each subject, so that a difference has a name. */
final class EntityObservation implements OtherJournal.Parts {
    private final boolean withOffsets;
    private final EntityDigest all = new EntityDigest();
    private final EntityDigest events = new EntityDigest();
    private final EntityDigest snapshots = new EntityDigest();
    private final EntityDigest state = new EntityDigest();
    private final EntityDigest tags = new EntityDigest();
    private final EntityDigest offsets = new EntityDigest();
    private long highest;

    EntityObservation(boolean withOffsets) {
        this.withOffsets = withOffsets;
    }

    @Override
    public void event(Stored event) {
        Entry entry = event.entry();
        all.event(event);
        highest = entry.sequenceNr();
        if (entry.value().isPresent()) {
            events.add(Entry.class, entry.with(entry.sequenceNr(), List.of()));
            addForQueries(event);
        }
    }

    @Override
    public void snapshot(Header header, byte[] bytes) {
        all.snapshot(header, bytes);
        snapshots.snapshot(header, bytes);
    }

    /** Leaves out the time, which a recovery does not tell. */
    @Override
    public void state(Stored stored) {
        Entry entry = stored.entry();
        all.state(stored);
        state.add(
                Entry.class,
                new Entry(
                        entry.persistenceId(),
                        entry.sequenceNr(),
                        0,
                        "",
                        "",
                        List.of(),
                        entry.value(),
                        entry.metadata()));
        addForQueries(stored);
    }

    private void addForQueries(Stored stored) {
        tags.add(Integer.class, stored.entry().tags().size());
        stored.entry().tags().forEach(tag -> tags.add(String.class, tag));
        offsets.add(Long.class, withOffsets ? stored.offset() : 0);
    }

    /** Ends the hash that a copy is stored with. */
    String digest() {
        return all.text();
    }

    /** Ends the other hashes of both sides, and names the first subject in which they differ. */
    Optional<String> firstDifference(EntityObservation other) {
        return differing("events", events, other.events)
                .or(() -> Optional.of("sequence numbers").filter(_ -> highest != other.highest))
                .or(() -> differing("snapshots", snapshots, other.snapshots))
                .or(() -> differing("durable states", state, other.state))
                .or(() -> differing("tags", tags, other.tags))
                .or(() -> differing("offsets", offsets, other.offsets));
    }

    private static Optional<String> differing(String subject, EntityDigest one, EntityDigest other) {
        return Optional.of(subject).filter(_ -> !one.text().equals(other.text()));
    }
}
