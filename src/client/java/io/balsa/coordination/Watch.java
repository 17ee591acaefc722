package io.balsa.coordination;

import io.balsa.client.ConnectionRuntime;
import io.balsa.client.PerShard;
import io.balsa.client.Timers;
import io.balsa.client.UnavailableException;
import io.balsa.kv.KvReply;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A subscription to changes, which lasts until the program closes this object or its {@link Coordination}. It resumes
 * after an outage or a refusal, however long that lasts. {@link #whenStopped} tells when it has ended for good.
 */
public final class Watch implements AutoCloseable {
    private static final Log LOG = new Log(Watch.class);
    private static final Duration BETWEEN_SEARCHES = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final KeyClient keys;
    private final Timers timers;
    private final Range range;
    private final Consumer<SharedMap.Change> listener;

    private final Context.Activity activity = this::end;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private final AtomicBoolean beganInOutage = new AtomicBoolean();

    /** Completes when the listener has got the current values of all groups, and fails if the watch ends before. */
    private final CompletableFuture<Watch> current = new CompletableFuture<>();

    private final AtomicInteger groupsWithoutValues = new AtomicInteger();

    /** Guards the fields below. The monitor of this object is not used, because the program could hold it. */
    private final Object lock = new Object();

    /** The call of the listener that runs, or has run last; null before the first. */
    private Listeners.Call call;

    /**
     * The last task that handles an answer. They run in turn, so that the listener is called by one thread at a time.
     */
    private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);

    private volatile boolean closed;

    /** The first answer of a group; empty if the group is down. */
    private record Present(GroupWatch group, Optional<KvReply.Changes> answer) {}

    /**
     * The watched keys.
     *
     * @param key a key, or the beginning of keys
     * @param hidden how many letters at the beginning of each key the listener doesn't see
     */
    record Range(String key, boolean prefix, int hidden) {}

    private Watch(KeyClient keys, Range range, Consumer<SharedMap.Change> listener) {
        this.keys = keys;
        this.timers = keys.context().timers();
        this.range = range;
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    /** Delivers the present state before it returns, except that of groups that are down. */
    static Watch start(KeyClient keys, Range range, Consumer<SharedMap.Change> listener) {
        Watch watch = new Watch(keys, range, listener);
        return watch.begin(keys.context().reading(watch::readPresent).await());
    }

    static CompletionStage<Watch> startAsync(KeyClient keys, Range range, Consumer<SharedMap.Change> listener) {
        Watch watch = new Watch(keys, range, listener);
        return Operation.revocable(
                        keys.context().ofProgram(), () -> new Operation.Begun<>(watch.beginAsync(), watch::end))
                .start();
    }

    private CompletionStage<Watch> beginAsync() {
        CompletableFuture<Watch> result = readPresent()
                .thenApplyAsync(this::begin, timers.environment().watches())
                .thenCompose(begun -> current)
                .toCompletableFuture();
        return timers.failAtEnd(result);
    }

    /**
     * Completes when this watch, its {@link Coordination} or its connection was closed. Its callbacks run on a
     * dedicated thread, and may block.
     *
     * @return fails with a {@link io.balsa.client.RefusedException} when its set was removed, which is also logged, and
     *     with an {@link UnavailableException} when its client has failed
     */
    public CompletionStage<Void> whenStopped() {
        return stopped.whenCompleteAsync(
                        (done, failure) -> {}, keys.context().ofProgram().callbacks()::executeAlone)
                .minimalCompletionStage();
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
        return keys.context().stageForProgram(timers.completeAfter(returned, null, CLOSE_TIMEOUT));
    }

    /**
     * Ends the watch, and returns a stage that completes when the listener has returned. For the listener itself the
     * stage is complete at once.
     */
    private CompletionStage<?> end() {
        keys.context().remove(activity);
        current.completeExceptionally(new UnavailableException("the watch has ended before it had the current values"));
        synchronized (lock) {
            closed = true;
            stopped.complete(null);
            return call == null || call.isOnThisThread() ? CompletableFuture.completedFuture(null) : call.returned();
        }
    }

    /** Ends the watch because it can never get changes again. */
    void fail(RuntimeException cause) {
        current.completeExceptionally(cause);
        if (stopped.completeExceptionally(cause)) {
            LOG.error("the watch of {} has ended", range.key(), cause);
        }
        CompletionStage<?> _ = end();
    }

    /** Returns no group if the shards cannot be found yet. */
    private CompletionStage<List<Present>> readPresent() {
        if (keys.context().session().isClosed()) {
            return CompletableFuture.failedFuture(new UnavailableException("the coordination client is closed"));
        }
        return groups().thenCompose(all -> all.askAll(group -> group.readPresent()
                        .thenApply(Optional::of)
                        .exceptionally(failure -> ifOutage(failure, Optional.empty()))
                        .thenApply(answer -> new Present(group, answer))))
                .exceptionally(failure -> ifOutage(failure, List.of()));
    }

    private CompletionStage<PerShard<GroupWatch>> groups() {
        byte[] key = KeyClient.bytes(range.key());
        return keys.context()
                .groups()
                .send(all -> CompletableFuture.completedFuture(
                        (range.prefix() ? all.ofPrefix(key) : PerShard.single(all.ofName(key)))
                                .map(group -> new GroupWatch(this, keys, group, range))))
                .thenApply(all -> {
                    groupsWithoutValues.set(all.count());
                    Future<?> _ =
                            stopped.whenComplete((done, failure) -> all.all().forEach(GroupWatch::stopWaiting));
                    return all;
                });
    }

    /** Notes that the listener has got the current values of one more group. */
    void onCurrentValues() {
        if (groupsWithoutValues.decrementAndGet() == 0) {
            current.complete(this);
        }
    }

    /** Returns the value if the start has failed for an outage, and throws any other failure. */
    private <T> T ifOutage(Throwable failure, T value) {
        if (!Operation.isOutage(failure)
                || lacksSet(failure)
                || keys.context().session().isClosed()) {
            throw Operation.unchecked(failure);
        } else if (!beganInOutage.getAndSet(true)) {
            LOG.warn(
                    "the watch of {} lacks current values until the cluster answers: {}",
                    range.key(),
                    Operation.unchecked(failure).getMessage());
        }
        return value;
    }

    private Watch begin(List<Present> present) {
        keys.context().add(activity);
        timers.atEnd(stopped, reason -> hasEnded());
        try {
            present.forEach(first -> first.answer().ifPresent(first.group()::deliver));
        } catch (RuntimeException failure) {
            CompletionStage<?> _ = end();
            throw failure;
        }
        present.forEach(first -> first.group().next());
        if (present.isEmpty()) {
            searchGroups();
        }
        return this;
    }

    /** Asks for the shards until the cluster names them. */
    private void searchGroups() {
        if (hasEnded()) {
            return;
        }
        groups().whenComplete((all, failure) -> {
            if (failure == null) {
                all.all().forEach(GroupWatch::next);
            } else if (Operation.isFinal(failure)) {
                fail(Operation.unchecked(failure));
            } else {
                timers.resume(BETWEEN_SEARCHES, this::searchGroups);
            }
        });
    }

    private static boolean lacksSet(Throwable failure) {
        return Waits.causeOf(failure) instanceof UnavailableException unavailable && unavailable.lacksSet();
    }

    /** Whether it is closed, or its client is. */
    boolean hasEnded() {
        if (!closed && keys.context().connection().isClosed()) {
            ConnectionRuntime client = keys.context().connection().runtime();
            if (!client.isClosedInOrder()) {
                stopped.completeExceptionally(new UnavailableException(client.closedReason()));
            }
            CompletionStage<?> _ = end();
        }
        return closed;
    }

    void inTurn(Runnable task) {
        synchronized (lock) {
            lastTask = lastTask.whenCompleteAsync(
                    (done, failure) -> task.run(), timers.environment().watches());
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
