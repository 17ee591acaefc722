package io.balsa.persistence;

import static io.balsa.persistence.JdbcEvents.OFFSET_OF_TAG;
import static io.balsa.persistence.JdbcTables.ID;
import static io.balsa.persistence.JdbcTables.NUMBER;

import io.balsa.persistence.OtherJournal.Parts;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.scaladsl.GetObjectResult;
import scala.Option;
import scala.Some;
import scala.Tuple2;
import scala.Tuple3;
import scala.jdk.javaapi.OptionConverters;

/**
 * Reads entities with the JDBC plug-in's own statements, so that a mistake in the SQL of the copy does not repeat
 * itself in the comparison. The plug-in tells a tag only to a query for it, so the constructor runs one for each tag.
 *
 * <p>Plain SQL does only what the plug-in cannot: it lists the tags, and reads those that the plug-in 2.0 has stored
 * without an offset, which a query of 1.1 does not find. That statement has no join, unlike the copy's. The plug-in's
 * replay decides whether such a row has an event.
 */
final class JdbcWitness implements OtherJournal.Witness {
    /** The rows of one statement. Several entities are read at once, but only one query. */
    private static final long REPLAY_PAGE = 200;

    private static final long QUERY_PAGE = 1000;

    private final JdbcPlugin plugin;
    private final Set<String> withEvents;
    private final Set<String> withState;
    private final Optional<Object> journal;
    private final Optional<Object> snapshots;
    private final Optional<Object> states;
    private final Optional<QueriedTags> tagsOfEvents;
    private final Optional<QueriedTags> tagsOfStates;
    private final Map<String, Long> offsetsOfStates = new HashMap<>();

    /**
     * @param withEvents the entities whose events and snapshots were copied. The plug-in lists only those with events
     * @param withState the entities whose durable states were copied
     */
    JdbcWitness(JdbcPlugin plugin, JdbcTables tables, Set<String> withEvents, Set<String> withState) {
        this.plugin = plugin;
        this.withEvents = withEvents;
        this.withState = withState;
        this.journal = tables.events().map(plugin::journalDao);
        this.snapshots = tables.snapshots().map(plugin::snapshotDao);
        this.states = tables.states().map(plugin::stateStore);
        this.tagsOfEvents = tables.events().map(this::queryEvents);
        this.tagsOfStates = tables.states().map(this::queryStates);
    }

    private QueriedTags queryEvents(JdbcTable events) {
        Object queries = plugin.readJournalDao(events);
        for (Object id : plugin.items(queries, "allPersistenceIdsSource", Long.MAX_VALUE)) {
            requireCopied(withEvents, id);
        }
        JdbcTable table = JdbcEvents.tagsOf(events);
        TagSpellings spellings = new TagSpellings(table);
        QueriedTags found = new QueriedTags(spellings.all());
        for (String tag : spellings.all()) {
            eachItem(
                    after -> plugin.items(queries, "eventsByTag", tag, after, Long.MAX_VALUE, QUERY_PAGE),
                    item -> (Long) ((Tuple3<?, ?, ?>) item)._3(),
                    item -> add(found, (PersistentRepr) ((Tuple3<?, ?, ?>) item)._1(), tag));
        }
        if (table.hasReadable(ID, NUMBER)) {
            String sql = "select " + table.columns(ID, NUMBER, "tag") + " from " + table.name() + " where "
                    + table.columns(OFFSET_OF_TAG) + " is null";
            table.query(sql, List.of(), row -> {
                for (String tag : spellings.of(row.getString(3))) {
                    found.add(row.getString(1), row.getLong(2), tag);
                }
            });
        }
        return found;
    }

    private static void add(QueriedTags found, PersistentRepr event, String tag) {
        found.add(event.persistenceId(), event.sequenceNr(), tag);
    }

    private static void requireCopied(Set<String> copied, Object id) {
        if (!copied.contains((String) id)) {
            throw new IllegalStateException("the JDBC plug-in has '" + id + "', which was not copied: stop the"
                    + " application that writes there, and run the import again");
        }
    }

    private QueriedTags queryStates(JdbcTable table) {
        Object store = states.orElseThrow();
        eachItem(
                after -> plugin.items(store, "stateStoreStateInfo", after, QUERY_PAGE),
                item -> (Long) ((Tuple3<?, ?, ?>) item)._2(),
                item -> addState((Tuple3<?, ?, ?>) item));
        List<String> tags = new TagSpellings(table).all();
        QueriedTags found = new QueriedTags(tags);
        for (String tag : tags) {
            eachItem(
                    after -> plugin.items(store, "changesByTagFromDb", tag, after, Long.MAX_VALUE, QUERY_PAGE),
                    item -> ((Sequence) ((UpdatedDurableState<?>) item).offset()).value(),
                    item -> found.add(((UpdatedDurableState<?>) item).persistenceId(), 0, tag));
        }
        return found;
    }

    private void addState(Tuple3<?, ?, ?> idOffsetAndRevision) {
        requireCopied(withState, idOffsetAndRevision._1());
        offsetsOfStates.put((String) idOffsetAndRevision._1(), (Long) idOffsetAndRevision._2());
    }

    /** Reads pages, each after the position of the last item, until one is empty. */
    private static void eachItem(
            LongFunction<List<Object>> after, ToLongFunction<Object> position, Consumer<Object> to) {
        List<Object> page = after.apply(0);
        while (!page.isEmpty()) {
            page.forEach(to);
            page = after.apply(position.applyAsLong(page.getLast()));
        }
    }

    @Override
    public void read(String persistenceId, Parts to) {
        if (withEvents.contains(persistenceId)) {
            journal.ifPresent(dao -> replay(dao, persistenceId, to));
            snapshots.ifPresent(dao -> loadSnapshots(dao, persistenceId, to));
        }
        if (withState.contains(persistenceId)) {
            loadState(persistenceId, to);
        }
    }

    private void replay(Object dao, String id, Parts to) {
        LongFunction<List<String>> tags = tagsOfEvents.orElseThrow().of(id);
        eachItem(
                after -> plugin.items(dao, "messages", id, after + 1, Long.MAX_VALUE, REPLAY_PAGE),
                item -> ((PersistentRepr) ((Tuple2<?, ?>) item)._1()).sequenceNr(),
                item -> to.event(eventOf((Tuple2<?, ?>) item, tags)));
        long highest = (Long) plugin.value(dao, "highestSequenceNr", id, 0L);
        to.event(new Stored(0, Entry.deletion(id, highest, 0)));
    }

    private static Stored eventOf(Tuple2<?, ?> eventAndOffset, LongFunction<List<String>> tags) {
        PersistentRepr event = (PersistentRepr) eventAndOffset._1();
        return new Stored(
                (Long) eventAndOffset._2(),
                new Entry(
                        event.persistenceId(),
                        event.sequenceNr(),
                        event.timestamp(),
                        event.writerUuid(),
                        event.manifest(),
                        tags.apply(event.sequenceNr()),
                        Optional.of((Payload) event.payload()),
                        payloadIn(event.metadata())));
    }

    private void loadSnapshots(Object dao, String id, Parts to) {
        Object next = plugin.value(dao, "latestSnapshot", id);
        while (next instanceof Some<?> some && some.get() instanceof Tuple2<?, ?> snapshot) {
            SnapshotMetadata about = (SnapshotMetadata) snapshot._1();
            Payload value = (Payload) snapshot._2();
            to.snapshot(
                    new Header(
                            about.persistenceId(),
                            about.sequenceNr(),
                            about.timestamp(),
                            value.serializer(),
                            value.manifest(),
                            payloadIn(about.metadata())),
                    value.bytes());
            next = plugin.value(dao, "snapshotForMaxSequenceNr", id, about.sequenceNr() - 1);
        }
    }

    /** A recovery does not tell the time of a state. */
    private void loadState(String id, Parts to) {
        GetObjectResult<?> state = (GetObjectResult<?>) plugin.value(states.orElseThrow(), "getObject", id);
        List<String> tags = tagsOfStates.orElseThrow().of(id).apply(0);
        Entry entry = new Entry(id, state.revision(), 0, "", "", tags, payloadIn(state.value()), Optional.empty());
        to.state(new Stored(offsetsOfStates.getOrDefault(id, 0L), entry));
    }

    private static Optional<Payload> payloadIn(Option<?> value) {
        return OptionConverters.toJava(value).map(Payload.class::cast);
    }
}
