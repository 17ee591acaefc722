package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.threads.QueuedLogger;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Logs events that anyone can cause at any rate. It writes one line of each kind per minute, with the number of
 * lines that were left out.
 */
@InternalApi
public final class RateLimitedLogger {
    private final Logger log;
    private final LogRateLimit limit = new LogRateLimit();

    /**
     * @param name the name of the logger
     */
    public RateLimitedLogger(String name) {
        this.log = QueuedLogger.of(name);
    }

    /**
     * Logs a warning, or only counts it.
     *
     * @param what the text, which begins with the words that identify its kind: see {@link LogRateLimit}
     */
    public void warn(String what) {
        OptionalLong leftOut = limit.pass("", what, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        if (leftOut.isPresent()) {
            String before = leftOut.getAsLong() == 0 ? "" : " (and " + leftOut.getAsLong() + " more like it before)";
            log.warn("{}{}", what.replaceAll("[\\r\\n]+", " "), before);
        }
    }
}
