package io.balsa.client;

import io.balsa.threads.Log;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a client does about requests and subscriptions that wait for a leader in vain. Watches, readers, candidates and
 * all others that ask again do so through their client, so only this class logs a long outage, and has the client of a
 * shard find out whether its set still exists. Thread-safe.
 */
final class Outages {
    private static final Log LOG = new Log(Connection.class);
    private static final long LONG = Duration.ofSeconds(10).toNanos();
    private static final long BETWEEN_WARNINGS = Duration.ofMinutes(5).toNanos();

    /** An outage is over when nothing has waited for this time. It is longer than the pauses between attempts. */
    private static final long OVER_AFTER = Duration.ofSeconds(4).toNanos();

    private volatile Optional<String> subject = Optional.empty();
    private volatile Runnable removalCheck = () -> {};
    private volatile Optional<String> removal = Optional.empty();
    private boolean hasBegun;
    private long since;
    private long last;
    private long nextWarning;

    /** Turns the warnings on. A client that serves no program has none, because its node reports the outage. */
    void logAs(String name) {
        subject = Optional.of(name);
    }

    /** Sets what runs with each report. It must not block. */
    void checkRemovalWith(Runnable check) {
        removalCheck = check;
    }

    /** Makes the transport refuse all open and later requests. */
    void endWithRemoval(String reason) {
        removal = Optional.of(reason);
    }

    /** Returns why the client will never be served again; empty while its set may exist. */
    Optional<String> removal() {
        return removal;
    }

    /** Notes that something waits for a server or a leader now. The time is that of the client, in nanoseconds. */
    void report(long now, Supplier<String> reason) {
        if (removal.isEmpty()) {
            warnIfDue(now, reason);
            removalCheck.run();
        }
    }

    private synchronized void warnIfDue(long now, Supplier<String> reason) {
        if (!hasBegun || now - last > OVER_AFTER) {
            hasBegun = true;
            since = now;
            nextWarning = now + LONG;
        }
        last = now;
        if (now - nextWarning >= 0) {
            nextWarning = now + BETWEEN_WARNINGS;
            subject.ifPresent(name -> LOG.warn(
                    "{} has not served this client for {} s: {}. Watches, readers, subscribers and candidates"
                            + " wait for it; client.sh diagnose says more",
                    name,
                    Duration.ofNanos(now - since).toSeconds(),
                    reason.get()));
        }
    }
}
