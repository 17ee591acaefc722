package io.balsa.persistence;

import io.balsa.persistence.machine.HistoryRequests.Ids;
import io.balsa.persistence.machine.HistoryRequests.ReadIds;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.stream.javadsl.Source;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/** Copies another journal into Balsa through Pekko's queries. No entity may run meanwhile, on either journal. */
public final class JournalImport {
    private static final String WRITER = "import";
    private static final int ENTITIES_AT_ONCE = 16;

    private final ActorSystem system;
    private final Events events;
    private final Snapshots snapshots;
    private final Turns turns = new Turns();
    private final EventAdapters adapters;
    private final Function<EventEnvelope, Set<String>> tagger;

    private JournalImport(ActorSystem system, Function<EventEnvelope, Set<String>> tagger) {
        this.system = system;
        this.events = new Events(system);
        this.snapshots = new Snapshots(system);
        this.adapters = Persistence.get(system).adaptersFor(Section.JOURNAL);
        this.tagger = tagger;
    }

    /**
     * Copies the events of each entity with their sequence numbers, timestamps and metadata, and its newest snapshot.
     * The events pass through the event adapters of both journals. The order of each entity's events is kept, but not
     * the order between entities. After a failure, call it again: it continues where it has stopped. It fails for
     * an entity that has already run on Balsa.
     *
     * @param readJournal the id of the other read journal, such as {@code "jdbc-read-journal"}
     * @param snapshotStore the id of the other snapshot store; {@code "pekko.persistence.no-snapshot-store"} for none
     * @param tagger returns the tags of an event, which Pekko's queries do not tell
     * @return the offset of the last copied event, from which a projection that had caught up continues
     * @throws IllegalArgumentException when a plug-in is unknown, or lacks the current queries of ids and by id
     */
    public static CompletionStage<Offset> run(
            ClassicActorSystemProvider system,
            String readJournal,
            String snapshotStore,
            Function<EventEnvelope, Set<String>> tagger) {
        return run(system, readJournal, snapshotStore, tagger, Source.empty());
    }

    /**
     * Does the same, and also copies entities that the other journal does not list. The JDBC plug-in, for example,
     * leaves out those whose events are all deleted, although they may have a snapshot.
     *
     * @param moreIds persistence ids, such as all those in the table of snapshots; they may be listed too
     */
    public static CompletionStage<Offset> run(
            ClassicActorSystemProvider system,
            String readJournal,
            String snapshotStore,
            Function<EventEnvelope, Set<String>> tagger,
            Source<String, NotUsed> moreIds) {
        ReadJournal other = PersistenceQuery.get(system).getReadJournalFor(ReadJournal.class, readJournal);
        if (!(other instanceof CurrentPersistenceIdsQuery ids
                && other instanceof CurrentEventsByPersistenceIdQuery from)) {
            throw new IllegalArgumentException(readJournal + " cannot be imported: name a read journal that has"
                    + " currentPersistenceIds and currentEventsByPersistenceId");
        }
        if (!system.classicSystem().settings().config().hasPath(snapshotStore + ".class")) {
            throw new IllegalArgumentException("the configuration has no snapshot store " + snapshotStore
                    + ": name the other one, or pekko.persistence.no-snapshot-store");
        }
        JournalImport copy = new JournalImport(system.classicSystem(), tagger);
        return ids.currentPersistenceIds()
                .concat(moreIds)
                .mapAsyncUnordered(
                        ENTITIES_AT_ONCE,
                        id -> copy.turns.take(
                                id,
                                () -> copy.copyEvents(from, id)
                                        .thenCompose(done -> copy.copySnapshot(snapshotStore, id))))
                .run(system)
                .thenCompose(done -> JournalClient.of(system).read(new ReadIds(0, 0)))
                .thenApply(Ids::newest)
                .thenApply(Offset::sequence);
    }

    private CompletionStage<Done> copyEvents(CurrentEventsByPersistenceIdQuery from, String persistenceId) {
        long batchBytes = JournalClient.of(system).batchBytes();
        return lastCopied(persistenceId)
                .thenCompose(highest -> unsplit(
                                from.currentEventsByPersistenceId(persistenceId, highest + 1, Long.MAX_VALUE))
                        .map(envelope -> events.entryOf(eventOf(envelope)))
                        .groupedWeightedWithin(batchBytes, entry -> (long) entry.size(), Duration.ofSeconds(1))
                        .mapAsync(1, batch -> events.append(batch).thenApply(stored -> Done.done()))
                        .run(system));
    }

    /** Fails if the entity has events of its own here, because the import would append the rest of another history. */
    private CompletionStage<Long> lastCopied(String persistenceId) {
        Consumer<PersistentRepr> requireCopy = last -> {
            if (!last.writerUuid().equals(WRITER)) {
                throw new IllegalStateException(persistenceId + " has already run on Balsa: import into an empty"
                        + " journal, before the application starts");
            }
        };
        return events.highest(persistenceId)
                .thenCompose(highest -> events.replay(persistenceId, highest, highest, 1, requireCopy)
                        .thenApply(checked -> highest));
    }

    /** Fails before the first of two events with one number, because a second attempt would skip the other. */
    private static Source<EventEnvelope, NotUsed> unsplit(Source<EventEnvelope, NotUsed> events) {
        return events.map(Optional::of)
                .concat(Source.single(Optional.<EventEnvelope>empty()))
                .sliding(2, 1)
                .filter(pair -> pair.size() == 2)
                .map(pair -> {
                    EventEnvelope event = pair.get(0).orElseThrow();
                    if (pair.get(1).map(EventEnvelope::sequenceNr).equals(Optional.of(event.sequenceNr()))) {
                        throw new IllegalStateException("an event adapter splits event " + event.sequenceNr() + " of "
                                + event.persistenceId() + ": remove it from the other journal for the import");
                    }
                    return event;
                });
    }

    private PersistentRepr eventOf(EventEnvelope envelope) {
        EventAdapter adapter = adapters.get(envelope.event().getClass());
        Object adapted = adapter.toJournal(envelope.event());
        Set<String> tags = new HashSet<>(tagger.apply(envelope));
        if (adapted instanceof Tagged tagged) {
            tags.addAll(CollectionConverters.asJava(tagged.tags()));
            adapted = tagged.payload();
        }
        PersistentRepr event = PersistentRepr.apply(
                        new Tagged(adapted, tags),
                        envelope.sequenceNr(),
                        envelope.persistenceId(),
                        adapter.manifest(envelope.event()),
                        false,
                        null,
                        WRITER)
                .withTimestamp(envelope.timestamp());
        return OptionConverters.toJava(envelope.eventMetadata())
                .map(event::withMetadata)
                .orElse(event);
    }

    private CompletionStage<Done> copySnapshot(String snapshotStore, String persistenceId) {
        return NewestSnapshot.load(system, snapshotStore, persistenceId)
                .thenCompose(newest -> newest.map(offer -> snapshots.save(offer.metadata(), offer.snapshot()))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)))
                .thenApply(saved -> Done.done());
    }
}
