package io.balsa.persistence;

import io.balsa.persistence.Pages.Mode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.PagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.PersistenceIdsQuery;
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.LoadEventQuery;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The queries of the journal:
 *
 * <pre>{@code
 * PersistenceQuery.get(system).getReadJournalFor(BalsaReadJournal.class, BalsaReadJournal.IDENTIFIER)
 * }</pre>
 *
 * <p>Each query emits every event once, in the order of the commits, and includes all events that were acknowledged
 * before it started. Offsets are of the type {@code Sequence}, and exclusive. An offset of another journal fails the
 * stream with an {@link IllegalArgumentException}. If an event adapter splits an event, all parts but the last have
 * negative offsets, from which a query continues with the next part.
 *
 * <p>A live query is woken by the commit of an event, and outlasts outages. A current query fails after {@code
 * raft.client.timeout} without a leader.
 */
public final class BalsaReadJournal
        implements PersistenceIdsQuery,
                CurrentPersistenceIdsQuery,
                PagedPersistenceIdsQuery,
                EventsByPersistenceIdQuery,
                CurrentEventsByPersistenceIdQuery,
                EventsByTagQuery,
                CurrentEventsByTagQuery,
                EventsBySliceQuery,
                CurrentEventsBySliceQuery,
                EventTimestampQuery,
                LoadEventQuery {
    /** The id of this plug-in, for {@code PersistenceQuery} and for projections. */
    public static final String IDENTIFIER = "pekko.persistence.balsa.query";

    private final EventQueries queries;
    private final Persistence persistence;

    BalsaReadJournal(EventQueries queries, Persistence persistence) {
        this.queries = queries;
        this.persistence = persistence;
    }

    @Override
    public Source<String, NotUsed> persistenceIds() {
        return queries.ids(Mode.LIVE);
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds() {
        return queries.ids(Mode.CURRENT);
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
        return queries.sortedIds(afterId, limit);
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByPersistenceId(String persistenceId, long from, long to) {
        return queries.ofEntity(persistenceId, from, to, Mode.LIVE);
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(String persistenceId, long from, long to) {
        return queries.ofEntity(persistenceId, from, to, Mode.CURRENT);
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
        return queries.withTag(tag, offset, Mode.LIVE);
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
        return queries.withTag(tag, offset, Mode.CURRENT);
    }

    @Override
    public <E> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> eventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<E>inSlices(entityType, minSlice, maxSlice, offset, Mode.LIVE);
    }

    @Override
    public <E> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> currentEventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<E>inSlices(entityType, minSlice, maxSlice, offset, Mode.CURRENT);
    }

    @Override
    public CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
        return Stages.unwrapped(queries.timestampOf(persistenceId, sequenceNr));
    }

    @Override
    public <E> CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> loadEnvelope(
            String persistenceId, long sequenceNr) {
        return Stages.unwrapped(queries.load(persistenceId, sequenceNr));
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
        return persistence.sliceForPersistenceId(persistenceId);
    }

    @Override
    public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
        return persistence.getSliceRanges(numberOfRanges);
    }
}
