package io.balsa.coordination;

import io.balsa.InternalApi;
import io.balsa.client.KeptSession;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A lock, or permits of a semaphore, that this program holds until it closes this object or loses its session.
 *
 * <p>A program that is paused for longer than the time to live believes for a moment that it still holds the lock,
 * while another program has already acquired it. No lock service can prevent that, but the storage that it writes to
 * can: send {@link #fence} with each write, and have the storage reject a fence below the highest that it has seen.
 */
public final class Held implements AutoCloseable {
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    private final Context context;
    private final OwnClaim claim;
    private final long fence;
    private final AtomicBoolean released = new AtomicBoolean();

    /** Completes with the reason when the session ends, if a listener waits for that. */
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    private final Consumer<String> lost = ended::complete;

    Held(Context context, OwnClaim claim, long fence) {
        this.context = context;
        this.claim = claim;
        this.fence = fence;
    }

    /** Returns the fencing token: a number that is larger than those of all earlier holders of this name. */
    public long fence() {
        return fence;
    }

    /** Returns whether this program is still certain to be the holder. */
    public boolean isHeld() {
        return !released.get() && claim.session().isAlive();
    }

    /**
     * Calls a listener when the session is lost, before another program can acquire the lock or permits, or immediately
     * if it is already lost. Does not call it after {@link #close}. When this program closes its {@link Coordination},
     * the listener is called too, and has up to five seconds before others can acquire them.
     *
     * @param listener gets the reason, on a dedicated thread, and may block. Exceptions that it throws are logged
     * @return this object
     */
    public Held onLost(Consumer<String> listener) {
        Objects.requireNonNull(listener, "listener");
        Future<?> _ = ended.thenAccept(reason -> context.listeners().start("onLost of " + this, () -> {
            if (!released.get()) {
                listener.accept(reason);
            }
        }));
        claim.session().addListener(lost);
        if (released.get()) {
            claim.session().removeListener(lost);
        }
        return this;
    }

    /**
     * Releases the lock or permits, and waits up to two seconds for the confirmation, even on an interrupted thread.
     * Without one, the session keeps retrying in the background. Does nothing if they were already released or lost.
     */
    @Override
    public void close() {
        Waits.uninterruptibly(release(), RELEASE_TIMEOUT);
    }

    /**
     * Releases the lock or permits. The stage completes when the cluster has confirmed that or the session is lost, and
     * never fails.
     */
    public CompletionStage<Void> closeAsync() {
        return context.stageForProgram(release().handle((confirmed, lostMeanwhile) -> null));
    }

    /**
     * Releases it without waiting. Completes with false when it was released or lost before, on one of Balsa's own
     * threads.
     */
    @InternalApi
    public CompletionStage<Boolean> release() {
        claim.session().removeListener(lost);
        if (released.getAndSet(true) || !claim.session().isAlive()) {
            return CompletableFuture.completedFuture(false);
        }
        return claim.release().thenApply(confirmed -> true);
    }

    KeptSession session() {
        return claim.session();
    }

    @Override
    public String toString() {
        return claim.wanted().name() + " with fence " + fence;
    }
}
