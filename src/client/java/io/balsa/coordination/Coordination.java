package io.balsa.coordination;

import io.balsa.InternalApi;
import io.balsa.client.Connection;
import io.balsa.client.ConnectionSource;
import io.balsa.client.KeptSession;
import io.balsa.client.Timers;
import io.balsa.model.ShardSet;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Locks, elections, counters and maps that programs share through a cluster.
 *
 * <pre>{@code
 * Coordination shared = Coordination.of(raft);
 * try (Held lock = shared.lock("invoice-42").acquire(Duration.ofSeconds(5))) {
 *     invoices.update(42, lock.fence()); // the storage refuses a fence below the highest that it has seen
 * }
 * }</pre>
 *
 * <p>Each instance has one session, which it opens when it first needs one and keeps alive in the background. Create
 * one for each process. When the session cannot be renewed, everything that it holds is lost, and the program is
 * notified before any other can acquire it. The next request opens a new session.
 *
 * <p>All methods may be called from any thread, including in a shutdown hook. They fail as the requests of a
 * {@link Connection} do: with {@link io.balsa.client.UnavailableException} when nothing was done and nothing will be,
 * with {@link io.balsa.client.OutcomeUnknownException} when it may have been done, and with
 * {@link io.balsa.client.RefusedException} when retrying will not help until the cause is removed. An interrupt ends a
 * wait with the first of these, or with the second if a write has been sent; the thread keeps its interrupt status.
 *
 * <p>Each blocking method has a counterpart whose name ends in {@code Async} and that returns a stage. Use it in
 * actors, and in callbacks of the stages of the same client. There a blocking method fails with an
 * {@link IllegalStateException}, except {@code close}. Listeners run on dedicated threads, and may call all methods.
 */
public final class Coordination implements AutoCloseable {
    /** The default time to live of the session. */
    public static final Duration TIME_TO_LIVE = Duration.ofSeconds(10);

    private static final Duration LISTENERS_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The listeners of lock holders get at least this time, even if ending the elections has used up
     * {@link #LISTENERS_TIMEOUT}.
     */
    private static final Duration SHORTEST_WAIT = Duration.ofMillis(200);

    private static final Duration CLUSTER_TIMEOUT = Duration.ofSeconds(2);

    private final Context context;
    private final KeyClient keys;
    private final LockAdapter.Holds holds = new LockAdapter.Holds();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private Coordination(Connection connection, Optional<String> set, Duration timeToLive) {
        if (timeToLive.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException(
                    "a time to live of " + timeToLive + " is too short for a session: use at least one second");
        }
        this.context = new Context(connection, set, timeToLive, timeToLive);
        this.keys = new KeyClient(context);
    }

    /** Creates an instance whose session has a time to live of {@link #TIME_TO_LIVE}. */
    public static Coordination of(ConnectionSource cluster) {
        return of(cluster, TIME_TO_LIVE);
    }

    /**
     * Creates an instance whose session has the given time to live.
     *
     * @param timeToLive how long other processes wait for the locks of one that has died. A process that is paused or
     *     disconnected for nearly this long loses everything that it holds. At least one second
     * @throws IllegalArgumentException when it is shorter
     */
    public static Coordination of(ConnectionSource cluster, Duration timeToLive) {

        return new Coordination(cluster.connection(), Optional.empty(), timeToLive);
    }

    /**
     * Creates an instance for a set of {@code raft.shards}; does not block. Each key and each lock is routed to a shard
     * by its whole name. If the name has a tag in braces, as <code>orders/{acme}/7</code> has, only the tag counts.
     *
     * <ul>
     *   <li>All keys of a {@link Transaction} must have the same tag.
     *   <li>{@link SharedMap#entries} fails while one of its shards is down.
     *   <li>A watch keeps the order of the changes within each shard, and each shard has its own indexes.
     *   <li>There is a session in each shard that is used. Its loss releases only what that session held.
     * </ul>
     *
     * @throws IllegalArgumentException when no set can have this name
     */
    public static Coordination ofSet(ConnectionSource cluster, String set) {
        return ofSet(cluster, set, TIME_TO_LIVE);
    }

    /**
     * Like {@link #ofSet(ConnectionSource, String)}, but with a time to live as in
     * {@link #of(ConnectionSource, Duration)}.
     */
    public static Coordination ofSet(ConnectionSource cluster, String set, Duration timeToLive) {
        return new Coordination(cluster.connection(), Optional.of(set), timeToLive);
    }

    /** Returns the tag that puts other keys into the shard of this one; an empty text for a single group. */
    @InternalApi
    public String tagOf(String key) {
        return context.isOfSet() ? "{" + KeyClient.text(ShardSet.routingKeyOf(KeyClient.bytes(key))) + "}" : "";
    }

    /** Returns the lock with this name, which has at most one holder at a time. */
    public SharedLock lock(String name) {
        return new SharedLock(context, name, holds);
    }

    /**
     * Returns the semaphore with this name.
     *
     * @param permits how many permits it has. All programs must give the same number
     */
    public SharedSemaphore semaphore(String name, int permits) {
        return new SharedSemaphore(context, name, permits);
    }

    /** Returns the election with this name. */
    public Election election(String name) {
        return new Election(context, name);
    }

    /** Returns the counter with this name, which starts at 0. It is stored under that key in the key-value store. */
    public SharedCounter counter(String name) {
        return new SharedCounter(keys, name);
    }

    /** Returns the map with this name. Its keys are those of the key-value store that begin with the name and "/". */
    public SharedMap map(String name) {
        return new SharedMap(keys, Objects.requireNonNull(name, "name") + "/");
    }

    /** Begins a transaction over the keys of all maps. */
    public Transaction transaction() {
        return new Transaction(keys);
    }

    /**
     * Calls a listener each time the session is lost, and with it all locks, permits, leaderships and values of
     * {@link SharedMap#putWhileAlive}. The call begins before another program can acquire any of them. {@link #close}
     * does not count as a loss.
     *
     * @param listener gets the reason, on a dedicated thread, and may block. Exceptions that it throws are logged
     * @return this object
     */
    public Coordination onLost(Consumer<String> listener) {
        context.session().onLost(Objects.requireNonNull(listener, "listener"));
        return this;
    }

    /**
     * Leaves all elections, closes all watches and registrations, and notifies all holders. Then closes the session, so
     * that others can acquire what it held. Waits up to five seconds for the listeners and interrupts those that still
     * run, and waits up to two seconds for the cluster, even on an interrupted thread. The cluster's client stays open.
     */
    @Override
    public void close() {
        if (closing.compareAndSet(false, true)) {
            end((stage, limit) -> CompletableFuture.completedFuture(Waits.uninterruptibly(stage, limit)))
                    .join();
            if (context.connection().isClosed()) {
                OwnThreads.endIdle(); // otherwise the client does it when it is closed
            }
        } else if (!Listeners.isInListener()) { // the first call may be waiting for that listener
            Waits.uninterruptibly(closed, LISTENERS_TIMEOUT.plus(SHORTEST_WAIT).plus(CLUSTER_TIMEOUT));
        }
    }

    /** @param wait waits for a stage within a limit, and tells whether it has completed */
    private CompletableFuture<?> end(BiFunction<CompletableFuture<?>, Duration, CompletableFuture<Boolean>> wait) {
        long deadline = context.timers().deadline(LISTENERS_TIMEOUT);
        return wait.apply(context.endActivities(), LISTENERS_TIMEOUT)
                .thenCompose(ended -> {
                    List<KeptSession> last = context.session().abandon(KeptSession.CLOSED);
                    Duration left = Collections.max(List.of(context.timers().left(deadline), SHORTEST_WAIT));
                    return wait.apply(context.listeners().returned(), left).thenCompose(haveReturned -> {
                        if (!haveReturned) {
                            context.listeners().interruptAll();
                        }
                        return wait.apply(KeptSession.closeInCluster(last), CLUSTER_TIMEOUT);
                    });
                })
                .whenComplete((confirmed, failure) -> closed.complete(null));
    }

    /** Asynchronous version of {@link #close}. */
    public CompletionStage<Void> closeAsync() {
        if (closing.compareAndSet(false, true)) {
            Timers own = new Timers(context.environment()); // listeners have their time even if the client is closed
            context.environment().callbacks().execute(() -> {
                Future<?> _ =
                        end((stage, limit) -> own.completeAfter(stage.handle((done, failure) -> true), false, limit));
            });
        }
        CompletableFuture<Void> result = closed.copy();
        context.timers().atEnd(result, reason -> result.complete(null));
        return context.stageForProgram(result);
    }
}
