package io.balsa.cli.cluster;

import io.balsa.InternalApi;
import org.slf4j.LoggerFactory;

/** The log of the command line. Starting it takes half a second, and a client on HTTP seldom needs it. */
@InternalApi
public final class ClientLog {
    private ClientLog() {}

    /** Call it before several threads may log: otherwise SLF4J holds lines back, and warns on standard error. */
    public static void start() {
        LoggerFactory.getILoggerFactory();
    }
}
