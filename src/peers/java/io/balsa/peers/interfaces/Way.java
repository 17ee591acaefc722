package io.balsa.peers.interfaces;

import java.util.Locale;

/** An interface of Balsa, and so a column of the table. */
public enum Way {
    /** The actors and the lease of {@code balsa-pekko}. */
    ACTORS,
    JAVA_ARTERY,
    JAVA_HTTP,
    /** The REST API, through the HTTP client of the JDK. */
    PLAIN_HTTP,
    /** The beans of the starter, as a client over HTTP. */
    SPRING,
    /** Verbs on the standard input of one running {@code bin/client.sh}. */
    CLI;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
