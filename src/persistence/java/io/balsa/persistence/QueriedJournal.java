package io.balsa.persistence;

import static io.balsa.persistence.Stages.join;

import com.typesafe.config.Config;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** The journal behind a read journal, with a snapshot store, and with the tags that the application computes. */
final class QueriedJournal implements OtherJournal {
    private final ExtendedActorSystem system;
    private final String journal;
    private final Optional<String> otherSnapshotStore;
    private final Function<EventEnvelope, Set<String>> tagger;
    private final Source<String, NotUsed> listed;
    private final OtherPlugins plugins;
    private final EventQueries queries;
    private final Optional<JdbcJournal> tables;

    QueriedJournal(
            ExtendedActorSystem system,
            String readJournal,
            String snapshotStore,
            Function<EventEnvelope, Set<String>> tagger,
            Source<String, NotUsed> moreIds) {
        Config config = system.settings().config();
        Config reading = JournalImport.section(config, readJournal);
        Config snapshots = JournalImport.section(config, snapshotStore);
        this.system = system;
        this.tagger = tagger;
        this.journal = reading.hasPath("write-plugin") ? reading.getString("write-plugin") : sibling(readJournal);
        Config writing = JournalImport.section(config, journal);
        boolean isJdbc = JdbcJournal.isSection(writing);
        Optional<Config> inTables = Optional.of(snapshots).filter(store -> isJdbc && JdbcJournal.isSection(store));
        this.otherSnapshotStore = Optional.of(snapshotStore).filter(_ -> inTables.isEmpty());
        this.listed = isJdbc ? moreIds : idsOf(readJournal, writing).concat(moreIds);
        this.plugins = new OtherPlugins(system);
        this.queries = new EventQueries(system, Section.adaptersOf(config.getConfig(Section.JOURNAL), system));
        this.tables = isJdbc ? Optional.of(new JdbcJournal(system, writing, inTables)) : Optional.empty();
    }

    /** The plug-ins for R2DBC and Cassandra have their sections side by side. */
    private static String sibling(String readJournal) {
        return readJournal.substring(0, readJournal.lastIndexOf('.') + 1) + "journal";
    }

    private Source<String, NotUsed> idsOf(String readJournal, Config writing) {
        if (Section.hasAdapters(writing)) {
            throw new IllegalArgumentException("the events would pass their adapters twice: move event-adapters and"
                    + " event-adapter-bindings from " + journal + " to " + Section.JOURNAL);
        }
        if (PersistenceQuery.get(system).getReadJournalFor(ReadJournal.class, readJournal)
                instanceof CurrentPersistenceIdsQuery ids) {
            return ids.currentPersistenceIds();
        }
        throw new IllegalArgumentException(
                readJournal + " cannot be imported: name a read journal that has currentPersistenceIds");
    }

    @Override
    public String toString() {
        return tables.map(JdbcJournal::toString).orElse(journal);
    }

    @Override
    public Set<String> ids() {
        Set<String> ids = new HashSet<>(join(listed.runWith(Sink.seq(), system)));
        tables.ifPresent(jdbc -> ids.addAll(jdbc.ids()));
        return ids;
    }

    @Override
    public void read(String persistenceId, Parts to) {
        tables.ifPresentOrElse(
                jdbc -> jdbc.read(persistenceId, to), () -> plugins.readEvents(journal, persistenceId, to::event));
        readOtherSnapshot(persistenceId, to);
    }

    private void readOtherSnapshot(String persistenceId, Parts to) {
        otherSnapshotStore.ifPresent(store -> plugins.readNewestSnapshot(store, persistenceId, to));
    }

    /** Any journal but JDBC's is copied through its plug-in too. */
    @Override
    public Witness witness() {
        if (tables.isEmpty()) {
            return this::read;
        }
        Witness ofTables = tables.get().witness();
        return (persistenceId, to) -> {
            ofTables.read(persistenceId, to);
            readOtherSnapshot(persistenceId, to);
        };
    }

    @Override
    public boolean hasOffsets() {
        return tables.isPresent();
    }

    @Override
    public Parts tagging(Parts to) {
        return new Parts() {
            @Override
            public void event(Stored event) {
                to.event(event.entry().value().isPresent() ? tagged(event) : event);
            }

            @Override
            public void snapshot(Header header, byte[] bytes) {
                to.snapshot(header, bytes);
            }

            @Override
            public void state(Stored state) {
                to.state(state);
            }
        };
    }

    private Stored tagged(Stored event) {
        Entry entry = event.entry();
        Set<String> tags = new TreeSet<>(entry.tags());
        queries.envelopes(event, Cursor.START).forEach(envelope -> tags.addAll(tagger.apply(envelope)));
        return new Stored(
                event.offset(),
                entry.with(entry.sequenceNr(), List.copyOf(tags)).withFittingTexts());
    }

    @Override
    public void close() {
        tables.ifPresent(JdbcJournal::close);
    }
}
