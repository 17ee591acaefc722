package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.client.PerShard;
import io.balsa.client.UnavailableException;
import io.balsa.kv.KvReply;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * A subscription to changes, which lasts until the program closes this object or its {@link Coordination}. It resumes
 * after an outage or a refusal, however long that lasts.
 */
public final class Watch implements AutoCloseable {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /** The threads that call listeners. Their number is limited, because one change can wake thousands of watches. */
    private static final Executor THREADS = OwnThreads.limited("balsa-watch", 32);

    private final KeyClient keys;
    private final Range range;
    private final Consumer<SharedMap.Change> listener;

    private final Context.Activity activity = this::end;

    /** Guards the fields below. The monitor of this object is not used, because the program could hold it. */
    private final Object lock = new Object();

    /** The call of the listener that runs, or has run last; null before the first. */
    private Listeners.Call call;

    private final Map<GroupWatch, Future<?>> pauses = new HashMap<>();

    /**
     * The last task that handles an answer. They run in turn, so that the listener is called by one thread at a time.
     */
    private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);

    private volatile boolean closed;

    /** The first answer of a group. */
    private record Present(GroupWatch group, Applied answer) {}

    /**
     * The watched keys.
     *
     * @param key a key, or the beginning of keys
     * @param hidden how many letters at the beginning of each key the listener doesn't see
     */
    record Range(String key, boolean prefix, int hidden) {}

    private Watch(KeyClient keys, Range range, Consumer<SharedMap.Change> listener) {
        this.keys = keys;
        this.range = range;
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    /** Reads the present state before it returns, so that it fails when the cluster does not answer. */
    static Watch start(KeyClient keys, Range range, Consumer<SharedMap.Change> listener) {
        Watch watch = new Watch(keys, range, listener);
        return watch.begin(keys.context().reading(watch::readPresent).await());
    }

    static CompletionStage<Watch> startAsync(KeyClient keys, Range range, Consumer<SharedMap.Change> listener) {
        Watch watch = new Watch(keys, range, listener);
        return Operation.revocable(
                        keys.context().ofProgram(),
                        () -> new Operation.Begun<>(
                                watch.readPresent().thenApplyAsync(watch::begin, THREADS), watch::end))
                .start();
    }

    /**
     * Closes the watch. Waits up to two seconds for a running call of the listener, unless the listener itself calls
     * this.
     */
    @Override
    public void close() {
        Waits.uninterruptibly(end(), CLOSE_TIMEOUT);
    }

    /** Asynchronous version of {@link #close}. */
    public CompletionStage<Void> closeAsync() {
        CompletableFuture<Void> returned = end().toCompletableFuture().thenRun(() -> {});
        return keys.context().stageForProgram(TimerThread.completeAfter(returned, null, CLOSE_TIMEOUT));
    }

    /**
     * Ends the watch, and returns a stage that completes when the listener has returned. For the listener itself the
     * stage is complete at once.
     */
    private CompletionStage<?> end() {
        keys.context().remove(activity);
        synchronized (lock) {
            closed = true;
            pauses.values().forEach(pause -> pause.cancel(false));
            return call == null || call.isOnThisThread() ? CompletableFuture.completedFuture(null) : call.returned();
        }
    }

    private CompletionStage<List<Present>> readPresent() {
        if (keys.context().session().isClosed()) {
            return CompletableFuture.failedFuture(new UnavailableException("the coordination client is closed"));
        }
        byte[] key = KeyClient.bytes(range.key());
        return keys.context()
                .groups()
                .send(all -> (range.prefix() ? all.ofPrefix(key) : PerShard.single(all.ofName(key)))
                        .map(group -> new GroupWatch(this, keys, group, range))
                        .askAll(group -> group.readPresent().thenApply(answer -> new Present(group, answer))));
    }

    private Watch begin(List<Present> present) {
        keys.context().add(activity);
        try {
            present.forEach(first -> first.group().deliver(first.answer()));
        } catch (RuntimeException failure) {
            CompletionStage<?> unused = end();
            throw failure;
        }
        present.forEach(first -> first.group().next());
        return this;
    }

    /** Whether it is closed, or its client is. */
    boolean hasEnded() {
        boolean hasEnded = closed || keys.context().connection().isClosed();
        if (hasEnded) {
            keys.context().remove(activity);
        }
        return hasEnded;
    }

    void inTurn(Runnable task) {
        synchronized (lock) {
            lastTask = lastTask.whenCompleteAsync((done, failure) -> task.run(), THREADS);
        }
    }

    /** Lets a group ask again after a time. */
    void pause(GroupWatch group, Duration time) {
        synchronized (lock) {
            if (!hasEnded()) {
                pauses.put(group, TimerThread.after(time, group::next));
            }
        }
    }

    void report(String key, Optional<String> value, long index) {
        Listeners.Call next;
        synchronized (lock) {
            if (closed) {
                return;
            }
            next = keys.context().listeners().prepare();
            call = next;
        }
        SharedMap.Change change = new SharedMap.Change(key.substring(range.hidden()), value, index);
        next.run("the listener to " + range.key(), () -> listener.accept(change));
    }

    static KvReply.Changes changes(KvReply reply) {
        return Decoding.trusted(reply::changes);
    }
}
