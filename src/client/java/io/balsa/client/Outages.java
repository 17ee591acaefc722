package io.balsa.client;

import io.balsa.threads.Log;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * What a client does about requests and subscriptions that wait for a leader in vain. Watches, readers, candidates and
 * all others that ask again do so through their client, so only this class logs a long outage, and has the client of a
 * shard find out whether its set still exists. Thread-safe.
 */
final class Outages {
    /** The check of a group that belongs to no set. */
    static final Future<?> NO_CHECK = CompletableFuture.completedFuture(null);

    private static final Log LOG = new Log(Connection.class);
    private static final long LONG = Duration.ofSeconds(10).toNanos();
    private static final long BETWEEN_WARNINGS = Duration.ofMinutes(5).toNanos();

    /** An outage is over when nothing has waited for this time. It is longer than the pauses between attempts. */
    private static final long OVER_AFTER = Duration.ofSeconds(4).toNanos();

    private volatile Optional<String> subject = Optional.empty();
    private volatile RemovalCheck removalCheck = isAwaited -> NO_CHECK;
    private volatile Optional<String> removal = Optional.empty();
    private Optional<Future<?>> checkAfterRefusal = Optional.empty();
    private boolean hasBegun;
    private long since;
    private long last;
    private long nextWarning;

    /** Asks the main group whether the set was removed. It must not block. */
    interface RemovalCheck {
        /**
         * Returns the end of a check that has not begun before this call.
         *
         * @param isAwaited whether requests wait for it, so that it should begin at once
         */
        Future<?> request(boolean isAwaited);
    }

    /** Turns the warnings on. A client that serves no program has none, because its node reports the outage. */
    void logAs(String name) {
        subject = Optional.of(name);
    }

    /** Sets what is requested with each report and refusal. */
    void checkRemovalWith(RemovalCheck check) {
        removalCheck = check;
    }

    /**
     * Returns whether requests must be refused because the nodes belong to another cluster or group. Nodes say the same
     * of a removed shard, so the client of a shard first waits for a check that has begun after their answers. Only the
     * transport calls this, on its own thread.
     *
     * @param isRefused whether all nodes say so at present
     */
    boolean isForeign(boolean isRefused) {
        if (!isRefused || removal.isPresent()) {
            checkAfterRefusal = Optional.empty();
            return false;
        }
        if (checkAfterRefusal.filter(Future::isDone).isEmpty()) {
            Future<?> next = removalCheck.request(true);
            checkAfterRefusal = checkAfterRefusal.or(() -> Optional.of(next));
        }
        return checkAfterRefusal.orElseThrow().isDone() && removal.isEmpty();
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
            Future<?> _ = removalCheck.request(false);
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
