package io.balsa.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Starts applications that have selected the plug-ins. */
public final class Applications {
    private Applications() {}

    /** Unless the settings name a cluster, the journal is on a single node in the folder. */
    public static ActorSystem<Void> start(Path folder, Config settings) {
        Config ofTests = ConfigFactory.parseMap(Map.of(
                "raft.data-dir", folder.toString(), "raft.development", "on", "raft.storage.segment-size", "1 MiB"));
        return ActorSystem.create(
                Behaviors.empty(),
                "shop",
                ConfigFactory.load(Timeouts.with(settings)
                        .withFallback(ofTests)
                        .withFallback(ConfigFactory.parseResources("pekko-application.conf"))));
    }

    static ActorSystem<Void> start(Path folder, String settings) {
        return start(folder, ConfigFactory.parseString("include \"balsa-persistence\"\n" + settings));
    }

    static BalsaReadJournal queries(ActorSystem<?> system) {
        return PersistenceQuery.get(system).getReadJournalFor(BalsaReadJournal.class, BalsaReadJournal.IDENTIFIER);
    }

    static <T> List<T> all(Source<T, ?> source, ActorSystem<?> system) {
        return Waiting.join(source.runWith(Sink.seq(), system));
    }
}
