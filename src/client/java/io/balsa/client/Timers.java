package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.threads.Backoff;
import io.balsa.threads.ClientEnvironment;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The clock, the timers and the retries of a connection, or of a part of it such as a session. No timer outlives its
 * owner: each method says what the end does to it.
 *
 * <p>Actions run where the stages of the connection complete. For a program's connection that is its thread for
 * callbacks. For any other it is the timer's thread, which must neither block nor run code of the program. Thread-safe.
 */
@InternalApi
public final class Timers {
    /** For code that has no connection, such as the command line. They never end. */
    public static final Timers OF_PROCESS = new Timers(ClientEnvironment.REAL);

    private static final Log LOG = new Log(Connection.class);

    private final ClientEnvironment environment;
    private final PendingFutures lifetime;
    private final Executor executor;

    /**
     * The outcome of one attempt of {@link #repeat}.
     *
     * @param failure without its wrapper; null if there is a value
     */
    public record Attempt<T>(T value, Throwable failure, long askedAt) {}

    /** Creates timers that end at {@link #close}. */
    public Timers(ClientEnvironment environment) {
        this(environment, new PendingFutures(), Runnable::run);
    }

    Timers(ClientEnvironment environment, PendingFutures lifetime, Executor executor) {
        this.environment = environment;
        this.lifetime = lifetime;
        this.executor = action -> executor.execute(() -> runLogged(action));
    }

    public ClientEnvironment environment() {
        return environment;
    }

    public long nanos() {
        return environment.nanos();
    }

    /** Returns the end of a wait that begins now. A longer one is as good as endless, and would overflow. */
    public long deadline(Duration wait) {
        return nanos() + Math.max(0, Math.min(TimeUnit.NANOSECONDS.convert(wait), Long.MAX_VALUE / 2));
    }

    /** Returns the time until a deadline; zero if it has passed. */
    public Duration left(long deadline) {
        return Duration.ofNanos(Math.max(0, deadline - nanos()));
    }

    public boolean hasPassed(long deadline) {
        return nanos() - deadline >= 0;
    }

    /** Runs an action after a time, unless the returned future is cancelled or these timers end before. */
    public CompletableFuture<?> after(Duration time, Runnable action) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        schedule(due, time, once(due, action), reason -> due.complete(null));
        return due;
    }

    /** Runs an action after a time, unless a future completes or these timers end before. */
    public void unlessDone(CompletableFuture<?> future, Duration time, Runnable action) {
        CompletableFuture<?> timer = after(time, action);
        Future<?> _ = future.whenComplete((value, failure) -> timer.complete(null));
    }

    /** Runs an action after a time, or at the end if that is earlier. */
    public void resume(Duration time, Runnable action) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        Runnable once = once(due, action);
        schedule(due, time, once, reason -> once.run());
    }

    /** Completes a future with a value after a time or at the end, unless it completes before. Returns that future. */
    public <T> CompletableFuture<T> completeAfter(CompletableFuture<T> future, T value, Duration time) {
        schedule(future, time, () -> future.complete(value), reason -> future.complete(value));
        return future;
    }

    /** Returns a future that completes after a time. At the end it fails with an {@link UnavailableException}. */
    public CompletableFuture<Void> pause(Duration time) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        schedule(
                over,
                time,
                () -> over.complete(null),
                why -> over.completeExceptionally(new UnavailableException(why)));
        return over;
    }

    /**
     * Repeats a request while its outcome asks for it, and returns the last outcome. Completing the result stops it.
     * The end cuts a pause short, and the attempt after that is the last: the closed connection fails it as usual.
     *
     * @param pause the least time from the beginning of one attempt to that of the next
     * @param again also decides about a deadline, if there is one
     */
    public <T> CompletableFuture<T> repeat(
            Duration pause, Supplier<CompletionStage<T>> request, Predicate<Attempt<T>> again) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(1, number -> pause, request, again, result);
        return result;
    }

    /** Does the same with a pause that grows. */
    public <T> CompletableFuture<T> repeat(
            Backoff pause, Supplier<CompletionStage<T>> request, Predicate<Attempt<T>> again) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(1, number -> pause.after(number, nanos()), request, again, result);
        return result;
    }

    private <T> void attempt(
            int number,
            IntFunction<Duration> pause,
            Supplier<CompletionStage<T>> request,
            Predicate<Attempt<T>> again,
            CompletableFuture<T> result) {
        if (result.isDone()) {
            return;
        }
        boolean isLast = lifetime.isClosed();
        long askedAt = nanos();
        Future<?> _ = CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .handle((value, failure) -> {
                    if (!isLast && again.test(new Attempt<>(value, Waits.causeOf(failure), askedAt))) {
                        Duration rest = left(askedAt + pause.apply(number).toNanos());
                        resume(rest, () -> attempt(number + 1, pause, request, again, result));
                        return false;
                    }
                    return failure == null ? result.complete(value) : result.completeExceptionally(failure);
                })
                .exceptionally(result::completeExceptionally);
    }

    /** Calls an action with the reason when these timers end, unless a future completes before. */
    public void atEnd(CompletableFuture<?> future, Consumer<String> action) {
        // After the end, an action that is queued could run when close has returned.
        Executor thread = lifetime.isClosed() ? Runnable::run : executor;
        Consumer<String> listener = reason -> {
            if (!future.isDone()) {
                thread.execute(() -> action.accept(reason));
            }
        };
        lifetime.addListener(listener);
        Future<?> _ = future.whenComplete((value, failure) -> lifetime.removeListener(listener));
    }

    /** Fails a future with an {@link UnavailableException} at the end, unless it completes before. Returns it. */
    public <T> CompletableFuture<T> failAtEnd(CompletableFuture<T> future) {
        atEnd(future, reason -> future.completeExceptionally(new UnavailableException(reason)));
        return future;
    }

    /** Ends timers that do not belong to a connection. */
    public void close(String reason) {
        lifetime.close(reason);
    }

    /** Returns how many actions wait for their time or for the end. */
    public int running() {
        return lifetime.size();
    }

    private void schedule(CompletableFuture<?> future, Duration time, Runnable action, Consumer<String> onEnd) {
        atEnd(future, onEnd);
        if (!future.isDone()) {
            Future<?> timer = environment.after(time, () -> executor.execute(action));
            Future<?> _ = future.whenComplete((value, failure) -> timer.cancel(false));
        }
    }

    /** An action that fails at the end must not keep the other ones from running. */
    private static void runLogged(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error failure) {
            LOG.error("the action of a timer has failed", failure);
        }
    }

    private static Runnable once(CompletableFuture<Void> due, Runnable action) {
        return () -> {
            if (due.complete(null)) {
                action.run();
            }
        };
    }
}
