package io.balsa.persistence;

import static io.balsa.persistence.Applications.all;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.ReadEventAdapter;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/** The queries of events, for which Pekko has no TCK. */
@Tag("long")
final class QueryPluginTest {
    private static final String ADAPTERS = """
            pekko.persistence.balsa.journal {
              event-adapters.twice = "io.balsa.persistence.QueryPluginTest$Twice"
              event-adapter-bindings."java.lang.Long" = twice
            }""";

    private static ActorSystem<Void> system;
    private static BalsaReadJournal queries;

    /** Makes two events of one. */
    public static final class Twice implements ReadEventAdapter {
        @Override
        public EventSeq fromJournal(Object event, String manifest) {
            return EventSeq.create(event + "a", event + "b");
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        system = Applications.start(folder, ADAPTERS);
        queries = Applications.queries(system);
    }

    @AfterAll
    static void stop() {
        PekkoApplications.stop(system);
    }

    private static ClassicEntity entity(String id) {
        return ClassicEntity.recover(system, id);
    }

    private static Tagged tagged(Object event, String... tags) {
        return new Tagged(event, Set.of(tags));
    }

    private static List<Object> eventsOf(Source<EventEnvelope, ?> source) {
        return all(source.map(EventEnvelope::event), system);
    }

    private static <T> T next(SinkQueueWithCancel<T> stream) {
        return Waiting.join(stream.pull()).orElseThrow();
    }

    @Test
    void eventsByTagAreInTheOrderOfTheirCommitsAndOffsetsAreExclusive() {
        ClassicEntity ann = entity("ann").persist(tagged("a1", "red", "blue"), "plain");
        entity("bob").persist(tagged("b1", "red"));
        ann.persist(tagged("a3", "red"), tagged("a4", "redder"));

        List<EventEnvelope> red = all(queries.currentEventsByTag("red", Offset.noOffset()), system);

        assertThat(red).extracting(EventEnvelope::event).containsExactly("a1", "b1", "a3");
        assertThat(red).extracting(EventEnvelope::sequenceNr).containsExactly(1L, 1L, 3L);
        assertThat(eventsOf(queries.currentEventsByTag("red", red.get(0).offset())))
                .containsExactly("b1", "a3");
        assertThat(eventsOf(queries.currentEventsByTag("blue", Offset.noOffset())))
                .containsExactly("a1");
    }

    @Test
    void aCurrentQueryEndsWhereTheJournalEndedAtItsStart() {
        Object[] events =
                IntStream.range(0, 5000).mapToObj(n -> tagged(n, "long")).toArray();
        ClassicEntity writer = entity("long").persist(events);
        SinkQueueWithCancel<EventEnvelope> stream =
                queries.currentEventsByTag("long", Offset.noOffset()).runWith(Sink.queue(), system);
        assertThat(next(stream).event()).isEqualTo(0);

        writer.persist(tagged("later", "long"));

        IntStream.range(1, 5000).forEach(n -> assertThat(next(stream).event()).isEqualTo(n));
        assertThat(Waiting.join(stream.pull())).isEmpty();
    }

    @Test
    void liveQueriesContinueWithEachCommit() {
        ClassicEntity writer = entity("Live|1").persist(tagged("old", "live"));
        List<SinkQueueWithCancel<Object>> streams = List.<Source<Object, ?>>of(
                        queries.eventsByTag("live", Offset.noOffset()).map(EventEnvelope::event),
                        queries.eventsByPersistenceId("Live|1", 0, Long.MAX_VALUE)
                                .map(EventEnvelope::event),
                        queries.eventsBySlices("Live", 0, 1023, Offset.noOffset())
                                .map(envelope -> envelope.event()))
                .stream()
                .map(source -> source.runWith(Sink.queue(), system))
                .toList();
        streams.forEach(stream -> assertThat(next(stream)).isEqualTo("old"));

        for (int number = 0; number < 50; number++) { // were each to wait for its time limit, the test would time out
            writer.persist(tagged(number, "live"));
            assertThat(streams.stream().map(QueryPluginTest::next)).containsOnly(number);
        }
        streams.forEach(SinkQueueWithCancel::cancel);
    }

    @Test
    void aLiveQueryOfAnEntityEndsAtItsLastNumber() {
        ClassicEntity writer = entity("ending").persist("one");
        var events = queries.eventsByPersistenceId("ending", 2, 3).runWith(Sink.seq(), system);

        writer.persist("two").persist("three", "four");

        assertThat(Waiting.join(events)).extracting(EventEnvelope::event).containsExactly("two", "three");
    }

    @Test
    void eachIdIsListedOnce() {
        entity("id-1").persist("one").persist("two");
        var ids = queries.persistenceIds().filter(id -> id.startsWith("id-")).runWith(Sink.queue(), system);
        assertThat(next(ids)).isEqualTo("id-1");

        entity("id-1").persist("three");
        entity("id-2").persist("one");

        assertThat(next(ids)).isEqualTo("id-2");
        assertThat(all(queries.currentPersistenceIds(), system)).containsOnlyOnce("id-1", "id-2");
        ids.cancel();
    }

    @Test
    void theRangesOfSlicesDivideAnEntityTypeAsPekkoDoes() {
        List<String> ids = IntStream.range(0, 20)
                .mapToObj(n -> "Sliced|" + UUID.nameUUIDFromBytes(new byte[] {(byte) n}))
                .toList();
        ids.forEach(id -> entity(id).persist("event"));
        entity("SlicedToo|1").persist("event");

        var envelopes = queries.sliceRanges(4).stream()
                .flatMap(range -> all(
                                queries.currentEventsBySlices(
                                        "Sliced", range.first(), range.second(), Offset.noOffset()),
                                system)
                        .stream()
                        .peek(one -> assertThat(one.slice()).isBetween(range.first(), range.second())))
                .toList();

        assertThat(envelopes).extracting(one -> one.persistenceId()).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(envelopes)
                .allMatch(one -> one.slice() == queries.sliceForPersistenceId(one.persistenceId())
                        && one.entityType().equals("Sliced"));
    }

    @Test
    void oneEventIsLoadedWithItsTime() {
        Instant before = Instant.ofEpochMilli(System.currentTimeMillis());
        entity("Loaded|1").persist("one", "two");

        assertThat(Waiting.join(queries.loadEnvelope("Loaded|1", 2)).event()).isEqualTo("two");
        assertThat(Waiting.join(queries.timestampOf("Loaded|1", 2)).orElseThrow())
                .isBetween(before, Instant.now());
        assertThat(Waiting.join(queries.timestampOf("Loaded|1", 3))).isEmpty();
        assertThatThrownBy(() -> Waiting.join(queries.loadEnvelope("Loaded|1", 3)))
                .hasRootCauseInstanceOf(NoSuchElementException.class);
    }

    @Test
    void theQueriesForScalaApplyTheEventAdaptersOfTheJournal() {
        entity("adapted").persist(7L);
        BalsaScalaReadJournal scala = PersistenceQuery.get(system).readJournalFor(BalsaReadJournal.IDENTIFIER);

        assertThat(eventsOf(scala.currentEventsByPersistenceId("adapted", 0, 9).asJava()))
                .containsExactly("7a", "7b");
    }

    @Test
    void aQueryContinuesAfterEachPartOfASplitEvent() {
        entity("Split|1").persist(tagged(1L, "split"), tagged(2L, "split"), tagged("whole", "split"));
        List<EventEnvelope> parts = all(queries.currentEventsByTag("split", Offset.noOffset()), system);
        List<Object> events = List.of("1a", "1b", "2a", "2b", "whole");
        assertThat(parts).extracting(EventEnvelope::event).isEqualTo(events);

        for (int part = 0; part < parts.size(); part++) {
            Offset offset = parts.get(part).offset();
            assertThat(eventsOf(queries.currentEventsByTag("split", offset)))
                    .isEqualTo(events.subList(part + 1, events.size()))
                    .isEqualTo(all(
                            queries.currentEventsBySlices("Split", 0, 1023, offset)
                                    .map(one -> one.event()),
                            system));
        }
    }

    @Test
    void aSectionThatIsGivenInCodeCounts() {
        entity("in-code").persist(7L);
        Config section = ConfigFactory.parseString("""
                own { class = io.balsa.persistence.QueryPlugin, shares-data = on, write-plugin = in-code }
                plain = ${own} { event-adapter-bindings {} }
                """).resolve();
        PersistenceQuery all = PersistenceQuery.get(system);

        BalsaReadJournal plain = all.getReadJournalFor(BalsaReadJournal.class, "plain", section);

        assertThat(eventsOf(plain.currentEventsByPersistenceId("in-code", 0, 9)))
                .containsExactly(7L);
        assertThatThrownBy(() -> all.getReadJournalFor(BalsaReadJournal.class, "own", section))
                .hasStackTraceContaining("copy its event-adapters");
    }

    @Test
    void idsArePagedInTheirOrder() {
        List<String> ids =
                IntStream.range(100, 170).mapToObj(n -> "~paged-" + n).toList();
        ids.reversed().forEach(id -> entity(id).persist("event"));

        assertThat(all(queries.currentPersistenceIds(Optional.of(ids.get(4)), 60), system))
                .isEqualTo(ids.subList(5, 65));
        BalsaScalaReadJournal scala = PersistenceQuery.get(system).readJournalFor(BalsaReadJournal.IDENTIFIER);
        assertThat(all(
                        scala.currentPersistenceIds(Option.empty(), Long.MAX_VALUE)
                                .asJava(),
                        system))
                .isSorted()
                .containsSequence(ids);
    }

    @Test
    void anOffsetOfAnotherJournalIsRefused() {
        entity("first").persist("event");
        for (Offset foreign : List.of(
                Offset.sequence(1),
                Offset.sequence(1L << 52),
                Offset.sequence(Long.MAX_VALUE),
                Offset.timestamp(Instant.EPOCH))) {
            assertThatThrownBy(() -> eventsOf(queries.eventsByTag("red", foreign)))
                    .rootCause()
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("from another journal");
        }
    }
}
