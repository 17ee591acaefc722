package io.balsa.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.balsa.threads.LogQueue;
import io.balsa.threads.QueuedLogger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Sends the lines of Pekko and of all other libraries in a node's process through the {@link LogQueue} too. It is not
 * part of {@code conf/logback.xml}, so it also holds with an operator's own file, and after Logback has read that
 * again.
 */
final class QueueAllLines extends TurboFilter implements LoggerContextListener {
    static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
            install(logback);
        }
    }

    static void install(LoggerContext logback) {
        QueueAllLines filter = new QueueAllLines();
        logback.addListener(filter);
        filter.onReset(logback);
    }

    /** Logback also calls this without a line, to learn whether a level is on. */
    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable cause) {
        if ((format == null && cause == null)
                || !level.isGreaterOrEqual(logger.getEffectiveLevel())
                || LogQueue.shared().isWriter()) {
            return FilterReply.NEUTRAL;
        }
        QueuedLogger.add(logger, org.slf4j.event.Level.valueOf(level.toString()), marker, format, arguments, cause);
        return FilterReply.DENY;
    }

    /** This filter comes first, so that those of the operator see each line once. */
    @Override
    public void onReset(LoggerContext logback) {
        start();
        logback.getTurboFilterList().add(0, this);
    }

    @Override
    public boolean isResetResistant() {
        return true;
    }

    @Override
    public void onStart(LoggerContext logback) {}

    @Override
    public void onStop(LoggerContext logback) {}

    @Override
    public void onLevelChange(Logger logger, Level level) {}
}
