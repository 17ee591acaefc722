package io.balsa.transport;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.LoggingFilter;
import org.apache.pekko.event.slf4j.Slf4jLoggingFilter;

/**
 * Removes Artery's messages about every closed connection and every attempt to reach a peer that is down. A node itself
 * reports once that a peer is silent, and once that it is back. Errors stay in the log, and so does everything from a
 * logger at level DEBUG. Warnings of the application's own streams are removed too, because they cannot be told from
 * Artery's. Actor systems that Balsa starts have no such streams.
 */
public final class LinkLogFilter implements LoggingFilter {
    private static final String ASSOCIATION = "org.apache.pekko.remote.artery.Association";
    private static final String STREAMS = "org.apache.pekko.stream.Materializer";

    private final LoggingFilter levels;
    private final boolean cluster;

    /** Called by Pekko. */
    public LinkLogFilter(ActorSystem.Settings settings, EventStream events) {
        this.levels = new Slf4jLoggingFilter(settings, events);
        this.cluster = settings.config().getString("pekko.actor.provider").contains("luster");
    }

    @Override
    public boolean isErrorEnabled(Class<?> speaker, String source) {
        return levels.isErrorEnabled(speaker, source);
    }

    @Override
    public boolean isWarningEnabled(Class<?> speaker, String source) {
        return levels.isWarningEnabled(speaker, source) && !isAboutLink(speaker, source);
    }

    @Override
    public boolean isInfoEnabled(Class<?> speaker, String source) {
        return levels.isInfoEnabled(speaker, source) && !isAboutLink(speaker, source);
    }

    @Override
    public boolean isDebugEnabled(Class<?> speaker, String source) {
        return levels.isDebugEnabled(speaker, source);
    }

    /**
     * Returns whether a message is about a connection or an attempt to connect. In a Pekko Cluster, messages about
     * associations are kept.
     */
    private boolean isAboutLink(Class<?> speaker, String source) {
        boolean isOfLink = switch (speaker.getName()) {
            case ASSOCIATION -> !cluster;
            case STREAMS -> true;
            default -> false;
        };
        return isOfLink && !levels.isDebugEnabled(speaker, source);
    }
}
