package io.balsa.pekko;

import io.balsa.coordination.Held;
import io.balsa.threads.QueuedLogger;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.pekko.coordination.lease.LeaseException;
import org.slf4j.Logger;

/**
 * One grant of a lease: its lock, and the callback for its loss.
 *
 * <p>An actor gets the answer of {@code acquire} through a dispatcher and the loss directly, so the loss can overtake
 * the answer. Pekko's singleton then ignores it and starts without its lease. That is why a loss is repeated: for a
 * singleton until it releases the lease, and for other callers ten times if the grant has not lasted for a second.
 */
final class LeaseGrant {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration ANSWER_PAUSE = Duration.ofMillis(5);
    private static final int REPETITIONS = 10;
    private static final Logger LOG = QueuedLogger.of(BalsaLease.class);

    private final LeaseCaller caller;
    private final Held held;
    private final Leases leases;
    private volatile Optional<Listener> listener = Optional.empty();
    private volatile Future<?> timer = CompletableFuture.completedFuture(null);
    private volatile boolean hasLasted;
    private volatile boolean ended;

    /** A callback, and the answer to the call that has brought it. */
    private record Listener(Consumer<Optional<Throwable>> callback, LeaseOperations.Answer answer) {}

    LeaseGrant(LeaseCaller caller, Held held, Leases leases) {
        this.caller = caller;
        this.held = held;
        this.leases = leases;
    }

    Held held() {
        return held;
    }

    /** Replaces the callback. */
    void listen(Consumer<Optional<Throwable>> callback, LeaseOperations.Answer answer) {
        listener = Optional.of(new Listener(callback, answer));
    }

    /** Publishes the fence, and waits for the loss. */
    void begin() {
        leases.granted(caller.leaseName(), held);
        pause(INTERVAL).thenRun(() -> hasLasted = held.isHeld());
        held.onLost(this::onLost);
    }

    /** Withdraws the fence, and stops repeating a loss. */
    void end() {
        ended = true;
        timer.cancel(false);
        leases.ended(caller.leaseName(), held);
    }

    /** Pekko's contract asks that the caller's stage completes first. Its dependents may block, so this polls. */
    private void onLost(String reason) {
        leases.ended(caller.leaseName(), held);
        if (listener.filter(last -> last.answer().isOnItsWay()).isPresent()) {
            CompletionStage<Void> pause = leases.timers().pause(ANSWER_PAUSE);
            pause.whenCompleteAsync(
                    (over, closed) -> onLost(reason),
                    leases.timers().environment().callbacks());
        } else if (caller.isSingleton()) {
            tell(reason, Integer.MAX_VALUE);
        } else {
            tell(reason, hasLasted ? 0 : REPETITIONS);
        }
    }

    private void tell(String reason, int repetitions) {
        Throwable cause =
                new LeaseException("the lease " + caller.leaseName() + " is lost with its session: " + reason);
        try {
            listener.ifPresent(last -> last.callback().accept(Optional.of(cause)));
        } catch (RuntimeException | Error failure) {
            LOG.error("the callback for the loss of the lease {} has failed", caller.leaseName(), failure);
        }
        if (repetitions > 0 && listener.isPresent()) {
            pause(INTERVAL)
                    .thenRunAsync(
                            () -> repeat(reason, repetitions - 1),
                            leases.timers().environment().callbacks());
        }
    }

    private void repeat(String reason, int repetitions) {
        if (!ended) {
            tell(reason, repetitions);
        }
    }

    /** Returns a pause that {@link #end} cancels. */
    private CompletionStage<Void> pause(Duration time) {
        CompletableFuture<Void> pause = leases.timers().pause(time);
        timer = pause;
        if (ended) {
            pause.cancel(false);
        }
        return pause;
    }
}
