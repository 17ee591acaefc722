package io.balsa.persistence;

import com.typesafe.config.Config;
import io.balsa.persistence.SnapshotCoverage.Store;
import io.balsa.persistence.machine.ImportRequests.DiscardImport;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Copies another journal into Balsa. No entity of it may run meanwhile. The import logs its progress, and ends by
 * comparing Balsa's copy with what the other plug-in reads. After a failure, call it again: it continues where it has
 * stopped. Until the first import into a journal has succeeded, the journal refuses entities and queries.
 *
 * <p>A later import adds the entities that are new. It fails for an entity that has a history of its own in Balsa, or
 * that has changed in the other journal since it was copied.
 */
public final class JournalImport {
    private JournalImport() {}

    /**
     * Copies the tables of Pekko's JDBC plug-in, as the sections {@code jdbc-journal}, {@code jdbc-snapshot-store} and
     * {@code jdbc-durable-state-store} name them: events with their manifests and tags, the highest sequence numbers,
     * all snapshots, and the durable states. The first import into a journal keeps all offsets, so projections continue
     * with those that they have stored.
     *
     * <p>It fails if the snapshots that replace deleted events seem to be in another store. Then name the store with
     * {@link #run}.
     *
     * @return the offset after which new events follow
     */
    public static CompletionStage<Offset> fromJdbc(ClassicActorSystemProvider system) {
        ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
        Config config = classic.settings().config();
        return start(
                classic,
                () -> new JdbcJournal(
                        classic, section(config, "jdbc-journal"), Optional.of(section(config, "jdbc-snapshot-store"))),
                Store.ASSUMED);
    }

    /**
     * Copies the journal behind a read journal. For the JDBC plug-in, this copies what {@link #fromJdbc} does. Of any
     * other, it copies the events with their manifests and the highest sequence number of each entity that the read
     * journal lists, and its newest snapshot. These events get new offsets, and keep their order only within an entity.
     *
     * @param readJournal the id of the other read journal. Its setting {@code write-plugin} names the journal; without
     *     that, the journal is the section {@code journal} beside it
     * @param snapshotStore the id of the other snapshot store; {@code "pekko.persistence.no-snapshot-store"} for none.
     *     The import fails if events are deleted and any other store has no snapshot at all
     * @param tagger returns tags to add to an event, because Pekko does not tell those of another plug-in
     * @return the offset after which new events follow, from which a projection that had caught up continues
     */
    public static CompletionStage<Offset> run(
            ClassicActorSystemProvider system,
            String readJournal,
            String snapshotStore,
            Function<EventEnvelope, Set<String>> tagger) {
        return run(system, readJournal, snapshotStore, tagger, Source.empty());
    }

    /**
     * Does the same, and also copies entities that the read journal does not list.
     *
     * @param moreIds persistence ids, which may be listed too. The stream runs twice
     */
    public static CompletionStage<Offset> run(
            ClassicActorSystemProvider system,
            String readJournal,
            String snapshotStore,
            Function<EventEnvelope, Set<String>> tagger,
            Source<String, NotUsed> moreIds) {
        ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
        return start(
                classic,
                () -> new QueriedJournal(classic, readJournal, snapshotStore, tagger, moreIds),
                SnapshotCoverage.NO_STORE.equals(snapshotStore) ? Store.NONE : Store.NAMED);
    }

    /**
     * Removes all that an unfinished first import has copied, so that the journal is empty and open again. It does
     * nothing to any other journal.
     */
    public static CompletionStage<Done> discard(ClassicActorSystemProvider system) {
        JournalClient client = JournalClient.of(system);
        return Stages.unwrapped(new Payloads(system.classicSystem()).apart(() -> {
            boolean isEmpty = false;
            while (!isEmpty) {
                isEmpty = Stages.join(client.submit(new DiscardImport()));
            }
            return Done.done();
        }));
    }

    private static CompletionStage<Offset> start(
            ExtendedActorSystem system, Supplier<OtherJournal> journal, Store store) {
        return Stages.unwrapped(new Payloads(system).apart(() -> {
            try (OtherJournal other = journal.get()) {
                return Offset.sequence(new ImportRun(system, other).run(new SnapshotCoverage(store)));
            }
        }));
    }

    static Config section(Config config, String plugin) {
        if (!config.hasPath(plugin + ".class")) {
            throw new IllegalArgumentException("the configuration has no plug-in " + plugin
                    + ": give this program the other plug-in and its settings, as the application has them");
        }
        Config section = config.getConfig(plugin);
        if (section.getString("class").startsWith(JournalImport.class.getPackageName() + ".")
                && section.getString("class").endsWith("Plugin")) {
            throw new IllegalArgumentException(plugin + " is Balsa's own plug-in: name the other one");
        }
        return section;
    }
}
