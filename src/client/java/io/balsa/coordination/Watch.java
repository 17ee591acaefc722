package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.threads.Backoff;
import io.balsa.threads.Log;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * A listener to changes, until the program closes this object or its {@link Coordination}. It goes on after an outage
 * or a refusal, however long that lasts.
 */
public final class Watch implements AutoCloseable {
    private static final Log LOG = new Log(Watch.class);
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Backoff PAUSE = Backoff.ofMillis(200, 1600);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /** The threads that call listeners. Their number is limited, because one change can wake thousands of watches. */
    private static final Executor THREADS = OwnThreads.limited("balsa-watch", 32);

    private static final int MOST = 1000;

    /** The index that asks for the present pairs instead of the changes after an index. */
    private static final long PRESENT = -1;

    private final KeyClient keys;
    private final Range range;
    private final Consumer<SharedMap.Change> listener;

    /** The pairs that the listener knows. After a gap, they show which keys were removed in the meantime. */
    private final Map<String, String> known = new HashMap<>();

    /**
     * The parts of a state that did not fit into one answer: the key before the first one of each part, and the index
     * at which it was read. The part has all changes of its keys up to that index.
     */
    private NavigableMap<byte[], Long> parts = noParts();

    private long after = PRESENT;
    private long generation = KvQuery.ChangesInGeneration.ANY;

    private final Context.Activity activity = this::end;

    /** Guards the fields below. The monitor of this object is not used, because the program could hold it. */
    private final Object lock = new Object();

    /** The call of the listener that runs, or has run last; null before the first. */
    private Listeners.Call call;

    private Future<?> pause = CompletableFuture.completedFuture(null);
    private volatile boolean closed;

    /** The queries that have failed in a row. Only one is open at a time. */
    private int failures;

    /** Whether the log has a line about one of those failures. */
    private boolean logged;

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
     * Ends the watch. Waits up to two seconds for a call of the listener that has begun, unless the listener calls
     * this.
     */
    @Override
    public void close() {
        Waits.uninterruptibly(end(), CLOSE_TIMEOUT);
    }

    /** Does {@link #close} without blocking. */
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
            pause.cancel(false);
            return call == null || call.isOnThisThread() ? CompletableFuture.completedFuture(null) : call.returned();
        }
    }

    private CompletionStage<Applied> readPresent() {
        return keys.context().session().isClosed()
                ? CompletableFuture.failedFuture(new UnavailableException("the coordination client is closed"))
                : keys.await(query(), Duration.ZERO);
    }

    private Watch begin(Applied present) {
        keys.context().add(activity);
        try {
            deliver(present);
        } catch (RuntimeException failure) {
            CompletionStage<?> unused = end();
            throw failure;
        }
        next();
        return this;
    }

    private KvQuery.ChangesInGeneration query() {
        return new KvQuery.ChangesInGeneration(
                new KvQuery.Changes(KeyClient.bytes(range.key()), range.prefix(), after, MOST), generation);
    }

    private void next() {
        if (closed || keys.context().connection().isClosed()) {
            keys.context().remove(activity);
            return;
        }
        // The present state is never taken from a shared query, whose answer could be older than what the listener
        // already knows.
        CompletionStage<Applied> asked =
                after == PRESENT ? keys.await(query(), Duration.ZERO) : keys.awaitTogether(query(), WAIT);
        asked.whenComplete((answer, failure) -> {
            if (!closed) {
                THREADS.execute(() -> onAnswer(answer, failure));
            }
        });
    }

    private void onAnswer(Applied answer, Throwable failure) {
        try {
            if (failure != null) {
                throw Operation.unchecked(failure);
            }
            boolean changed = deliver(answer);
            failures = 0;
            logged = false;
            if (changed) {
                next();
            } else {
                nextAfterPause(); // A leader with too many waiting queries answers at once.
            }
        } catch (RuntimeException problem) {
            onFailure(problem);
        }
    }

    private void onFailure(RuntimeException problem) {
        boolean isOutage = problem instanceof UnavailableException || problem instanceof OutcomeUnknownException;
        if (!isOutage && !logged) {
            logged = true;
            LOG.error("the watch of {} gets no changes, and keeps asking", range.key(), problem);
        }
        failures = Math.min(failures + 1, Short.MAX_VALUE);
        nextAfterPause();
    }

    private void nextAfterPause() {
        synchronized (lock) {
            if (!closed && !keys.context().connection().isClosed()) {
                pause = TimerThread.after(PAUSE.after(failures), this::next);
            }
        }
    }

    /** Passes on the changes. Returns false when there are none. */
    private boolean deliver(Applied answer) {
        KvReply.Changes page = changes(KeyClient.checked(answer));
        if (page.gap()) {
            after = PRESENT; // If only a part can be read, older changes from another leader must not follow it.
            deliverState(page);
        } else {
            page.changes().stream()
                    .filter(this::isNew)
                    .forEach(change ->
                            report(KeyClient.text(change.key()), change.value().map(KeyClient::text), change.index()));
        }
        after = page.next();
        generation = page.generation();
        return page.gap() || !page.changes().isEmpty();
    }

    /**
     * Returns whether a change is new to the listener. It is not if the listener got the key from a part of the state
     * that was read after the change.
     */
    private boolean isNew(KvReply.Change change) {
        Map.Entry<byte[], Long> part = parts.lowerEntry(change.key());
        return part == null || change.index() > part.getValue();
    }

    /** Passes on what the listener does not know of the state after a gap: new values, and keys without a value. */
    private void deliverState(KvReply.Changes page) {
        Set<String> gone = new HashSet<>(known.keySet());
        for (KvReply.Change change : page.changes()) {
            String key = KeyClient.text(change.key());
            gone.remove(key);
            reportIfNew(key, change.value().map(KeyClient::text), page.next());
        }
        NavigableMap<byte[], Long> others = page.more() ? readRest(page, gone) : noParts();
        gone.forEach(key -> report(key, Optional.empty(), page.next()));
        parts = others;
    }

    /** Reads the pairs that did not fit into the answer after a gap. Returns the parts in which it has read them. */
    private NavigableMap<byte[], Long> readRest(KvReply.Changes page, Set<String> gone) {
        NavigableMap<byte[], Long> read = noParts();
        KvQuery.Scan scan = KvQuery.Scan.of(KeyClient.bytes(range.key()));
        Optional<byte[]> last =
                Optional.of(page.changes().get(page.changes().size() - 1).key());
        while (last.isPresent()) {
            KvQuery part = scan.after(last.get());
            Applied answer = keys.context()
                    .reading(() -> keys.await(part, Duration.ZERO))
                    .awaitUninterruptibly();
            read.put(last.get(), answer.index());
            KvReply.Page rest = SharedMap.page(KeyClient.checked(answer));
            for (KvReply.Pair pair : rest.pairs()) {
                String key = KeyClient.text(pair.key());
                gone.remove(key);
                reportIfNew(key, Optional.of(KeyClient.text(pair.value())), page.next());
            }
            last = rest.next();
        }
        return read;
    }

    private static NavigableMap<byte[], Long> noParts() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    /** Reports a value that was read after a gap, unless the listener knows it. */
    private void reportIfNew(String key, Optional<String> value, long index) {
        if (!value.equals(Optional.ofNullable(known.get(key)))) {
            report(key, value, index);
        }
    }

    private void report(String key, Optional<String> value, long index) {
        value.ifPresentOrElse(text -> known.put(key, text), () -> known.remove(key));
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
