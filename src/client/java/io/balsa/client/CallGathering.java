package io.balsa.client;

import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;

/**
 * Holds new calls back while the callbacks of a batch of answers run, because each callback may make the next call.
 * Otherwise the first of those calls would travel alone, and cost every node a message and a sync of its own.
 *
 * <p>Whatever the callbacks do, a gathering ends after {@link #LONGEST}, and no call is held for more than three
 * times that. Thread-safe.
 */
final class CallGathering {
    static final Duration LONGEST = Duration.ofMillis(1);

    private final Duration longest;
    private final Runnable wakeClient;
    private final ClientEnvironment environment;
    private final List<CallGathering> followers = new CopyOnWriteArrayList<>();
    private volatile CallGathering followed = this;
    private volatile boolean underWay;
    private Future<?> limit = CompletableFuture.completedFuture(null);

    /** Since when the client has left the calls in the queue. Only the client uses it. */
    private OptionalLong waitsSince = OptionalLong.empty();

    CallGathering(Duration longest, Runnable wakeClient, ClientEnvironment environment) {
        this.environment = environment;
        this.longest = longest;
        this.wakeClient = wakeClient;
    }

    /**
     * Also holds the calls back during another gathering. The callbacks of a set all run on the main group's thread.
     */
    void follow(CallGathering other) {
        other.followers.add(this);
        followed = other;
    }

    boolean isUnderWay() {
        return underWay || followed.underWay;
    }

    /**
     * Returns whether the client should leave the calls in the queue, until it is woken at the {@link #end}. It stops
     * waiting in time even if one gathering follows another.
     */
    boolean letsClientWait(long now) {
        long since = waitsSince.orElse(now);
        boolean waits = isUnderWay() && now - since < longest.toNanos();
        waitsSince = waits ? OptionalLong.of(since) : OptionalLong.empty();
        return waits;
    }

    synchronized void begin() {
        if (!underWay) {
            limit = environment.after(longest, this::end);
            underWay = true;
        }
    }

    void end() {
        if (stop()) {
            wakeClient.run();
            followers.forEach(follower -> follower.wakeClient.run());
        }
    }

    private synchronized boolean stop() {
        boolean wasUnderWay = underWay;
        underWay = false;
        limit.cancel(false);
        return wasUnderWay;
    }
}
