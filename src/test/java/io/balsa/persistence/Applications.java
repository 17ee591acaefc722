package io.balsa.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.ProviderSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Starts applications that have selected the plug-ins. */
public final class Applications {
    private static final String INCLUDE = "include \"balsa-persistence\"\n";

    private Applications() {}

    /** Unless the settings name a cluster, the journal is on a single node in the folder. */
    public static ActorSystem<Void> start(Path folder, Config settings) {
        return ActorSystem.create(Behaviors.empty(), "shop", loaded(folder, settings));
    }

    /** Selects Pekko Cluster in code, so that the configuration does not show it. */
    static ActorSystem<Void> startAsMember(Path folder) {
        BootstrapSetup setup = BootstrapSetup.create(loaded(folder, ConfigFactory.parseString(INCLUDE)));
        return ActorSystem.create(Behaviors.empty(), "shop", setup.withActorRefProvider(ProviderSelection.cluster()));
    }

    private static Config loaded(Path folder, Config settings) {
        Config ofTests = ConfigFactory.parseMap(Map.of(
                "raft.data-dir", folder.toString(), "raft.development", "on", "raft.storage.segment-size", "1 MiB"));
        return ConfigFactory.load(Timeouts.with(settings)
                .withFallback(ofTests)
                .withFallback(ConfigFactory.parseResources("pekko-application.conf")));
    }

    static ActorSystem<Void> start(Path folder, String settings) {
        return start(folder, ConfigFactory.parseString(INCLUDE + settings));
    }

    static BalsaReadJournal queries(ActorSystem<?> system) {
        return PersistenceQuery.get(system).getReadJournalFor(BalsaReadJournal.class, BalsaReadJournal.IDENTIFIER);
    }

    static <T> List<T> all(Source<T, ?> source, ActorSystem<?> system) {
        return Waiting.join(source.runWith(Sink.seq(), system));
    }
}
