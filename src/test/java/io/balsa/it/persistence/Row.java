package io.balsa.it.persistence;

import io.balsa.it.fixture.Waiting;
import io.balsa.it.persistence.Account.Event;
import io.balsa.persistence.BalsaReadJournal;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** An event of an {@link Account} as a query has given it. */
record Row(long offset, String persistenceId, long sequenceNr, Event event) {
    static final int SLICES = 1024;

    static Row of(EventEnvelope<Event> envelope) {
        long offset = ((Sequence) envelope.offset()).value();
        return new Row(offset, envelope.persistenceId(), envelope.sequenceNr(), envelope.getEvent());
    }

    /** Queries by tag have Pekko's untyped envelope. */
    static Row ofUntyped(org.apache.pekko.persistence.query.EventEnvelope envelope) {
        long offset = ((Sequence) envelope.offset()).value();
        return new Row(offset, envelope.persistenceId(), envelope.sequenceNr(), (Event) envelope.event());
    }

    /** Returns the events of all accounts that the journal has now. */
    static List<Row> after(long offset, ActorSystem<?> system) {
        return Waiting.join(journal(system)
                .<Event>currentEventsBySlices(Account.TYPE, 0, SLICES - 1, Offset.sequence(offset))
                .map(Row::of)
                .runWith(Sink.seq(), system));
    }

    static Source<Row, NotUsed> liveAfter(long offset, ActorSystem<?> system) {
        return journal(system)
                .<Event>eventsBySlices(Account.TYPE, 0, SLICES - 1, Offset.sequence(offset))
                .map(Row::of);
    }

    static BalsaReadJournal journal(ActorSystem<?> system) {
        return PersistenceQuery.get(system).getReadJournalFor(BalsaReadJournal.class, BalsaReadJournal.IDENTIFIER);
    }

    static long lastOffset(List<Row> rows) {
        return rows.isEmpty() ? 0 : rows.get(rows.size() - 1).offset();
    }
}
