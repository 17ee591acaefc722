package io.balsa.persistence;

import com.typesafe.config.Config;

/**
 * The section of the configuration that a plug-in was created from. With other plug-ins, a section names a database.
 * Here all sections of an actor system have the same data, so a copy for another tenant must not pass unnoticed.
 */
record Section(String path, Config settings) {
    static final String JOURNAL = "pekko.persistence.balsa.journal";

    private static final String ORIGINALS = "pekko.persistence.balsa.(journal|snapshot|state|query)";
    private static final String SHARES = "shares-data";

    /** @throws IllegalArgumentException when the section seems to ask for data of its own */
    void requireUsable() {
        if (settings.hasPath("raft")) {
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
    }
}
