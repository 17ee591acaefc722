package io.balsa.persistence;

import io.balsa.persistence.Pages.Mode;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.Inspection.Kind;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.reflect.ClassTag;

/** Puts stored events into Pekko's envelopes. An event adapter may make several of one; see {@link Cursor}. */
final class EventQueries {
    private final ActorSystem system;
    private final Pages pages;
    private final Payloads payloads;
    private final EventAdapters adapters;

    EventQueries(ActorSystem system, EventAdapters adapters) {
        this.system = system;
        this.pages = new Pages(system, Kind.EVENTS);
        this.payloads = new Payloads(system);
        this.adapters = adapters;
    }

    Source<String, NotUsed> ids(Mode mode) {
        return pages.ids(mode);
    }

    Source<String, NotUsed> sortedIds(Optional<String> after, long limit) {
        return pages.sortedIds(after, limit);
    }

    Source<EventEnvelope, NotUsed> ofEntity(String persistenceId, long from, long to, Mode mode) {
        return opened(pages.ofEntity(persistenceId, from, to, mode), stored -> envelopes(stored, Cursor.START));
    }

    Source<EventEnvelope, NotUsed> withTag(String tag, Offset offset, Mode mode) {
        return Pages.from(offset, start -> opened(pages.withTag(tag, start, mode), stored -> envelopes(stored, start)));
    }

    <E> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> inSlices(
            String entityType, int minSlice, int maxSlice, Offset offset, Mode mode) {
        return Pages.from(
                offset,
                start -> opened(
                        pages.inSlices(entityType, minSlice, maxSlice, start, mode),
                        stored -> this.<E>typedEnvelopes(stored, start)));
    }

    CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
        return pages.ofEntity(persistenceId, sequenceNr, sequenceNr, Mode.CURRENT)
                .mapConcat(page -> page)
                .map(stored -> Instant.ofEpochMilli(stored.entry().timestamp()))
                .runWith(Sink.headOption(), system);
    }

    <E> CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> load(
            String persistenceId, long sequenceNr) {
        return opened(
                        pages.ofEntity(persistenceId, sequenceNr, sequenceNr, Mode.CURRENT),
                        stored -> this.<E>typedEnvelopes(stored, Cursor.START))
                .runWith(Sink.headOption(), system)
                .thenApply(found -> found.orElseThrow(() ->
                        new NoSuchElementException("the journal has no event " + sequenceNr + " of " + persistenceId)));
    }

    private <T> Source<T, NotUsed> opened(Source<List<Stored>, NotUsed> events, Function<Stored, List<T>> open) {
        return payloads.eachApart(events, open).mapConcat(parts -> parts);
    }

    List<EventEnvelope> envelopes(Stored stored, Cursor start) {
        Entry entry = stored.entry();
        Object value = payloads.readForQuery(stored);
        Option<Object> metadata = payloads.readMetadata(entry.metadata());
        List<Object> events = CollectionConverters.asJava(adapters.get(value.getClass())
                .fromJournal(value, entry.manifest())
                .events());
        return IntStream.range(start.deliveredOf(stored.offset()), events.size())
                .mapToObj(part -> new EventEnvelope(
                        Cursor.ofPart(stored.offset(), part, events.size()),
                        entry.persistenceId(),
                        entry.sequenceNr(),
                        events.get(part),
                        entry.timestamp(),
                        metadata))
                .toList();
    }

    /** In Pekko's interface, the caller chooses the type of the events, and nothing checks it. */
    private <E> List<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> typedEnvelopes(
            Stored stored, Cursor start) {
        return envelopes(stored, start).stream()
                .map(plain -> new org.apache.pekko.persistence.query.typed.EventEnvelope<E>(
                        plain.offset(),
                        plain.persistenceId(),
                        plain.sequenceNr(),
                        ClassTag.<E>apply(Object.class).unapply(plain.event()),
                        plain.timestamp(),
                        plain.eventMetadata(),
                        stored.entry().entityType(),
                        stored.entry().slice()))
                .toList();
    }
}
