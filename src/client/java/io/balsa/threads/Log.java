package io.balsa.threads;

import io.balsa.InternalApi;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A {@link QueuedLogger} for the client, which starts SLF4J only at its first line. That start can take half a second,
 * and most clients log nothing.
 *
 * @param owner gives the logger its name
 */
@InternalApi
public record Log(Class<?> owner) {
    /** Logs a warning. Each <code>{}</code> stands for an argument, and an exception may follow the last one. */
    public void warn(String format, Object... arguments) {
        QueuedLogger.add(LoggerFactory.getLogger(owner), Level.WARN, null, format, arguments, null);
    }

    /** Logs an error, with arguments as for {@link #warn}. */
    public void error(String format, Object... arguments) {
        QueuedLogger.add(LoggerFactory.getLogger(owner), Level.ERROR, null, format, arguments, null);
    }
}
