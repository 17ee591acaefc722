package io.balsa.coordination;

import io.balsa.client.KeptSession;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.annotation.InternalApi;

/**
 * A lock, or permits of a semaphore, that this program holds until it closes this object or loses its session.
 *
 * <p>A program that is paused for longer than the time to live believes for a moment that it still holds the lock,
 * while another one has it already. No lock service can prevent that, but a storage can: send {@link #fence} with each
 * write, and let the storage refuse a fence below the highest that it has seen.
 */
public final class Held implements AutoCloseable {
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    private final KeptSession session;
    private final String name;
    private final long owner;
    private final long fence;
    private final AtomicBoolean released = new AtomicBoolean();

    /** Completes with the reason when the session ends, if a listener waits for that. */
    private final CompletionStage<String> ended;

    /** Completes {@link #ended}. */
    private final Consumer<String> lost;

    Held(KeptSession session, String name, long owner, long fence) {
        this.session = session;
        this.name = name;
        this.owner = owner;
        this.fence = fence;
        CompletableFuture<String> end = new CompletableFuture<>();
        this.ended = end;
        this.lost = end::complete;
    }

    /** Returns a number that is larger than those of all earlier holders of this name. */
    public long fence() {
        return fence;
    }

    /** Returns whether no other program can have got it yet. */
    public boolean isHeld() {
        return !released.get() && session.isAlive();
    }

    /**
     * Calls a listener when the session is lost, before another program can get what was held. Does not call it after
     * {@link #close}. When this program closes its {@link Coordination}, the listener is called too, but others can get
     * what was held at the same time.
     *
     * @param listener gets the reason, on another thread, and may block
     * @return this object
     */
    public Held onLost(Consumer<String> listener) {
        ended.thenAcceptAsync(
                reason -> {
                    if (!released.get()) {
                        listener.accept(reason);
                    }
                },
                ListenerThreads.UNLIMITED);
        session.addListener(lost);
        if (released.get()) {
            session.removeListener(lost);
        }
        return this;
    }

    /**
     * Releases it, and waits for up to two seconds for the confirmation. Without one, the session goes on trying in the
     * background. Does nothing when it was released or lost before.
     */
    @Override
    public void close() {
        try {
            Deadline.after(RELEASE_TIMEOUT).await(release());
        } catch (TimeoutException unconfirmed) {
            // The session repeats the command.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException ended) {
            // With the session, everything that it held has ended.
        }
    }

    /** Releases it without waiting. Completes with false when it was released or lost before. */
    @InternalApi
    public CompletionStage<Boolean> release() {
        session.removeListener(lost);
        if (released.getAndSet(true) || !session.isAlive()) {
            return CompletableFuture.completedFuture(false);
        }
        return PermitClient.release(session, name, owner).thenApply(confirmed -> true);
    }

    @Override
    public String toString() {
        return name + " with fence " + fence;
    }
}
