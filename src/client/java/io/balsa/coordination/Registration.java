package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.client.KeptSession;
import io.balsa.client.RefusedException;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.threads.Backoff;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A value that is stored as long as this program is running and can reach the cluster. It is stored again when an
 * outage or a pause has ended the session, and when anything else has removed it, until the program closes this object
 * or its {@link Coordination}, or its set is removed. If another program overwrites it, the new value stays until the
 * session is next lost, so give each process its own key. {@link #update} changes the value.
 */
public final class Registration implements AutoCloseable {
    private static final Log LOG = new Log(Registration.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Backoff AFTER_FAILURE = Backoff.ofMillis(200, 1600);
    private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(5);
    private static final int MOST_CHANGES = 1000;
    private static final int MAX_WAITING_UPDATES = 100;

    private final KeyClient keys;
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicInteger waitingUpdates = new AtomicInteger();
    private final byte[] key;
    private final Context.Activity activity = this::stop;
    private final CompletableFuture<Round> lastRound = new CompletableFuture<>();
    private final CompletionStage<?> removed = lastRound.thenCompose(Round::end).thenCompose(this::removeIn);

    /** Guards the fields below. The monitor of this object is not used, because the program could hold it. */
    private final Object lock = new Object();

    /** The value that the cluster has confirmed last; before that, the first value. */
    private KvCommand.PutExpiring registered;

    /** The session in which the cluster has confirmed it. */
    private Optional<KeptSession> holder = Optional.empty();

    private Round round = new Round(Optional.empty());
    private Future<?> timer = CompletableFuture.completedFuture(null);
    private boolean closed;

    /** Stores the value once, and watches it until it is gone. Does nothing more when another round has begun. */
    private final class Round {
        private final CompletableFuture<KeptSession> session = new CompletableFuture<>();
        private final CompletableFuture<Void> stored = session.thenCompose(this::store);
        private final Consumer<String> onLoss = this::onLost;
        private final Optional<KvCommand.PutExpiring> update;
        private volatile boolean lost;

        /** @param update empty to store the registered value */
        Round(Optional<KvCommand.PutExpiring> update) {
            this.update = update;
        }

        void begin() {
            if (update.isPresent() && isClosed()) {
                session.completeExceptionally(new IllegalStateException("the registration is closed"));
                return;
            }
            Future<?> _ = keys.context().sessionFor(key).whenComplete((opened, failure) -> {
                if (failure == null) {
                    session.complete(opened);
                } else {
                    session.completeExceptionally(failure);
                }
            });
        }

        private CompletionStage<Void> store(KeptSession own) {
            KvCommand.PutExpiring put = update.orElseGet(Registration.this::registered);
            return KeyClient.submit(own, put).thenAccept(applied -> {
                KeyClient.checked(applied);
                synchronized (lock) {
                    registered = put;
                    holder = Optional.of(own);
                }
                failures.set(0);
                own.addListener(onLoss);
                watch(applied.index());
            });
        }

        private void onLost(String reason) {
            lost = true;
            after(Duration.ZERO, this, Registration.this::storeAgain);
        }

        private void watch(long index) {
            keys.context()
                    .inGroupOf(
                            key,
                            group -> KeyClient.await(group, new KvQuery.Changes(key, false, index, MOST_CHANGES), WAIT))
                    .thenAccept(this::onChanges)
                    .exceptionally(failure -> {
                        after(pauseAfterFailure(), this, () -> watch(index));
                        return null;
                    });
        }

        private void onChanges(Applied answer) {
            failures.set(0);
            KvReply.Changes page = Watch.changes(KeyClient.checked(answer));
            List<KvReply.Change> changes = page.changes();
            boolean gone = changes.isEmpty()
                    ? page.gap()
                    : changes.get(changes.size() - 1).value().isEmpty();
            after(PAUSE, this, gone ? Registration.this::storeAgain : () -> watch(page.next()));
        }

        /** Completes when no command of this round is under way, with its session if it may have stored the value. */
        CompletionStage<Optional<KeptSession>> end() {
            return stored.handle((done, failure) -> {
                Optional<KeptSession> own = session.isCompletedExceptionally() || Operation.isClientRefused(failure)
                        ? Optional.empty()
                        : Optional.of(session.join());
                own.ifPresent(used -> used.removeListener(onLoss));
                return own;
            });
        }

        boolean isStored() {
            return stored.isDone()
                    ? !stored.isCompletedExceptionally() && session.join().isAlive()
                    : update.isPresent() && livingHolder().isPresent();
        }
    }

    private Registration(KeyClient keys, KvCommand.PutExpiring put) {
        this.keys = keys;
        this.key = put.key();
        this.registered = put;
    }

    /** Stores the value for the first time. If that fails, or the program stops waiting, the value is removed. */
    static Operation<Registration> of(KeyClient keys, KvCommand.PutExpiring put) {
        return Operation.revocableWrite(keys.context().ofProgram(), () -> {
            Registration registration = new Registration(keys, put);
            Round first = registration.round;
            keys.context().add(registration.activity);
            first.begin();
            CompletionStage<Registration> stored = first.stored.thenApply(done -> registration);
            stored.exceptionally(failure -> {
                registration.remove();
                return null;
            });
            return new Operation.Begun<>(stored, registration::remove);
        });
    }

    /** Returns whether the value was stored in a session that is still alive. */
    public boolean isRegistered() {
        synchronized (lock) {
            return !closed && round.isStored();
        }
    }

    /**
     * Stores another value. From now on, this is the value that is restored after a session loss, and that
     * {@link #close} removes. Updates are stored in the order of their calls. If one fails, the previous value is
     * stored again.
     *
     * @throws IllegalStateException when this object or its {@link Coordination} is closed, or 100 updates are
     *     waiting
     */
    public void update(String value) {
        updating(value).await();
    }

    /** Asynchronous version of {@link #update}. */
    public CompletionStage<Void> updateAsync(String value) {
        return updating(value).start();
    }

    /**
     * Removes the value, unless something other than {@link #update} has replaced it with a different one. Waits for up
     * to two seconds for the confirmation, even on an interrupted thread. Without one, the session keeps retrying in
     * the background.
     */
    @Override
    public void close() {
        Waits.uninterruptibly(remove(), CLOSE_TIMEOUT);
    }

    /** Asynchronous version of {@link #close}. The stage never fails. */
    public CompletionStage<Void> closeAsync() {
        return keys.context().stageForProgram(remove().handle((done, lostMeanwhile) -> null));
    }

    /**
     * Takes the next step of a round after a time. If the round has lost its session, the next step is always a new
     * round.
     */
    private void after(Duration time, Round asking, Runnable step) {
        synchronized (lock) {
            if (!closed && asking == round && !keys.context().session().isClosed()) {
                timer.cancel(false);
                timer = keys.context().timers().after(time, asking.lost ? this::storeAgain : step);
            }
        }
    }

    private Duration pauseAfterFailure() {
        return AFTER_FAILURE.after(
                failures.incrementAndGet(), keys.context().timers().nanos());
    }

    private KvCommand.PutExpiring registered() {
        synchronized (lock) {
            return registered;
        }
    }

    private boolean isClosed() {
        synchronized (lock) {
            return closed;
        }
    }

    private Optional<KeptSession> livingHolder() {
        synchronized (lock) {
            return holder.filter(KeptSession::isAlive);
        }
    }

    private Operation<Void> updating(String value) {
        KvCommand.PutExpiring put = new KvCommand.PutExpiring(key, 0, KeyClient.bytes(value));
        return Operation.write(keys.context().ofProgram(), () -> {
            Round next = new Round(Optional.of(put));
            boolean hasRoom = waitingUpdates.incrementAndGet() <= MAX_WAITING_UPDATES;
            if (!hasRoom || !enter(next)) {
                waitingUpdates.decrementAndGet();
                return CompletableFuture.failedFuture(new IllegalStateException(
                        hasRoom ? "the registration is closed" : MAX_WAITING_UPDATES + " updates are waiting already"));
            }
            return next.stored.whenComplete((done, failure) -> {
                waitingUpdates.decrementAndGet();
                if (failure != null) {
                    after(Duration.ZERO, next, this::storeAgain);
                }
            });
        });
    }

    private void storeAgain() {
        Round next = new Round(Optional.empty());
        if (enter(next)) {
            Future<?> _ = next.stored.exceptionally(failure -> {
                retry(next, Operation.unchecked(failure));
                return null;
            });
        }
    }

    /** Lets a round begin when the one before it has no command under way. Returns false if this object is closed. */
    private boolean enter(Round next) {
        Round last;
        synchronized (lock) {
            if (closed) {
                return false;
            }
            last = round;
            round = next;
        }
        last.end().thenRun(next::begin);
        return true;
    }

    private void retry(Round failed, RuntimeException failure) {
        boolean refused = failure instanceof RefusedException;
        if (Operation.isFinal(failure)) {
            LOG.error("the registration of {} has ended", KeyClient.text(key), failure);
            CompletionStage<?> _ = stop();
        } else if (refused) {
            LOG.warn("{} cannot be registered again: {}", KeyClient.text(key), failure.getMessage());
        }
        after(refused ? REFUSAL_PAUSE : pauseAfterFailure(), failed, this::storeAgain);
    }

    /** Stops storing the value again. The stored value stays until its session ends. */
    private CompletionStage<?> stop() {
        keys.context().remove(activity);
        synchronized (lock) {
            closed = true;
            timer.cancel(false);
        }
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Removes the value, once. The removal waits for the last attempt to store the value, which could otherwise
     * overtake it.
     */
    private CompletionStage<?> remove() {
        CompletionStage<?> _ = stop();
        Round last;
        synchronized (lock) {
            last = round;
        }
        lastRound.complete(last);
        return removed;
    }

    /** If the last round was an update that got no session, the value before it is still stored. */
    private CompletionStage<?> removeIn(Optional<KeptSession> ofLastRound) {
        Optional<KeptSession> session = ofLastRound.or(this::livingHolder);
        KvCommand delete = new KvCommand.Transaction(
                List.of(new KvCommand.Condition(key, Optional.of(registered().value()))),
                List.of(new KvCommand.Delete(key)));
        return session.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : session.get().giveBack(Context.KEYS, delete.encode());
    }
}
