package io.balsa.persistence;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.journal.EventAdapters;

/**
 * The section of the configuration that a plug-in was created from. With other plug-ins, a section names a database.
 * Here all sections of an actor system have the same data, so a copy for another tenant must not pass unnoticed.
 */
final class Section {
    static final String JOURNAL = "pekko.persistence.balsa.journal";

    private static final String ORIGINALS = "pekko.persistence.balsa.(journal|snapshot|state|query)";
    private static final String BINDINGS = "event-adapter-bindings";
    private static final String SHARES = "shares-data";

    private final String path;
    private final Config settings;
    private boolean isUsable;

    Section(String path, Config settings) {
        this.path = path;
        this.settings = settings;
    }

    /**
     * Returns the event adapters for this section of a read journal: its own, or those of its journal. Pekko's registry
     * would start that journal without the settings that an entity gives it in code.
     *
     * @throws IllegalArgumentException when the journal's section is not in the actor system's configuration
     */
    EventAdapters adapters(ExtendedActorSystem system) {
        if (settings.hasPath(BINDINGS)) {
            return adaptersOf(settings, system);
        }
        String journal = settings.getString("write-plugin");
        if (!system.settings().config().hasPath(journal)) {
            throw new IllegalArgumentException(path + ".write-plugin names " + journal + ", which the actor system's"
                    + " configuration lacks. If that section is given in code, copy its event-adapters and " + BINDINGS
                    + " to " + path + ", even if they are empty");
        }
        return adaptersOf(system.settings().config().getConfig(journal), system);
    }

    static boolean hasAdapters(Config section) {
        return section.hasPath(BINDINGS) && !section.getObject(BINDINGS).isEmpty();
    }

    static EventAdapters adaptersOf(Config section, ExtendedActorSystem system) {
        return EventAdapters.apply(system, section);
    }

    /** @throws IllegalArgumentException when the section seems to ask for data of its own */
    void requireUsable() {
        if (isUsable) {
            return;
        } else if (settings.hasPath("raft")) {
            throw new IllegalArgumentException(path + ".raft has no effect, because all of Balsa's plug-ins in an actor"
                    + " system have the same data: move these settings to raft, at the top of the configuration. For"
                    + " separate data, use another actor system");
        }
        boolean shares = settings.hasPath(SHARES) && settings.getBoolean(SHARES);
        if (!shares && !path.matches(ORIGINALS)) {
            throw new IllegalArgumentException(path + " would have the same data as Balsa's other plug-ins in this"
                    + " actor system, so equal persistence ids would be one entity: set " + path + "." + SHARES
                    + " = on if that is meant. For separate data, use another actor system");
        }
        isUsable = true;
    }
}
