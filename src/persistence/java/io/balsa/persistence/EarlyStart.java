package io.balsa.persistence;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;

/**
 * Starts Balsa with the actor system if it is the default journal, or if other nodes need this one's vote. Otherwise,
 * as in a test with Pekko's journal in memory, Balsa starts only when one of its plug-ins is used.
 */
@InternalApi
public final class EarlyStart extends AbstractExtensionId<EarlyStart> implements Extension, ExtensionIdProvider {
    @Override
    public EarlyStart lookup() {
        return this;
    }

    @Override
    public EarlyStart createExtension(ExtendedActorSystem system) {
        Config config = system.settings().config();
        String journal = config.getString("pekko.persistence.journal.plugin");
        if (journal.equals(Section.JOURNAL) || JournalClient.mayBeMember(config)) {
            JournalClient.of(system);
        }
        return this;
    }
}
