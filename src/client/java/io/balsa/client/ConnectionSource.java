package io.balsa.client;

import io.balsa.LowLevel;

/** Something that has a connection to a cluster: every {@link BalsaClient}, and the Pekko extension. */
@FunctionalInterface
@LowLevel
public interface ConnectionSource {
    /** Returns the connection. Its owner closes it. */
    Connection connection();
}
