package io.balsa.client;

/** Something that has a connection to a cluster: every {@link BalsaClient}, and the Pekko extension. */
@FunctionalInterface
public interface ConnectionSource {
    /** Returns the connection. Its owner closes it. */
    Connection connection();
}
