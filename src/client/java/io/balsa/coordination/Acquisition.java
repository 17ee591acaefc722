package io.balsa.coordination;

import io.balsa.client.KeptSession;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.SessionLostException;
import io.balsa.client.Timers;
import io.balsa.client.UnavailableException;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockReply;
import io.balsa.threads.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Gets permits of a lock, a semaphore or an election, without a thread that waits. It joins the queue, asks the leader
 * to answer when the permits are granted, and begins again with another session if its session is lost.
 *
 * <p>The result is empty when the cluster has confirmed that the permits are taken. After every result but a grant, and
 * after a failure, the claim is released, so a late grant never stays.
 */
final class Acquisition {
    /** A wait that is so long that it never ends. */
    static final Duration FOREVER = Duration.ofDays(25_000);

    /** The cluster has at least this time for its answer, however short the caller's wait is. */
    private static final Duration SHORTEST_LIMIT = Duration.ofSeconds(3);

    /** The longest time for which one query waits in the cluster. */
    private static final Duration LONGEST_QUERY = Duration.ofSeconds(30);

    /** How long before the end of the wait the cluster is asked to confirm that the permits are still taken. */
    private static final Duration LAST_ANSWER = Duration.ofMillis(500);

    /**
     * The least time between two requests. Without it, they would follow each other at once when the leader lets no
     * more queries wait.
     */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The pause after the cluster has not answered, or the session was lost. */
    private static final Backoff AFTER_FAILURE = Backoff.ofMillis(100, 1600);

    private final Context context;
    private final Timers timers;
    private final Wanted wanted;
    private final Patience patience;
    private final long end;
    private final CompletableFuture<Optional<Held>> result = new CompletableFuture<>();

    /** Whether the cluster has said near the end of the wait that the permits are taken. */
    private volatile boolean taken;

    private volatile String problem = "the cluster does not answer";
    private int failures;
    private Optional<Attempt> attempt = Optional.empty();
    private Future<?> pause = CompletableFuture.completedFuture(null);

    /** What an acquisition waits for. */
    enum Patience {
        /** Only for the answer, within {@code raft.client.timeout}. */
        NONE,
        /** For the permits too. It ends when its first session cannot be opened. */
        FOR_PERMITS,
        /** For the permits, and for a cluster that does not answer. */
        FOR_CLUSTER
    }

    private Acquisition(Context context, Wanted wanted, Patience patience, Duration wait) {
        this.context = context;
        this.timers = context.timers();
        this.wanted = wanted;
        this.patience = patience;
        this.end = timers.deadline(wait);
    }

    /** Waits in the queue for a time. A negative time counts as none, and a huge one as {@link #FOREVER}. */
    static Operation<Optional<Held>> within(Duration time, Context context, Wanted wanted, Patience patience) {
        Duration wait = time.isNegative() ? Duration.ZERO : min(time, FOREVER);
        return Operation.revocable(context.ofProgram(), () -> {
            Duration shortest = min(SHORTEST_LIMIT, context.connection().timeout());
            return new Acquisition(context, wanted, patience, wait).begin(wait, max(wait, shortest));
        });
    }

    /** Gets the permits if they are free. */
    static Operation<Optional<Held>> ifFree(Context context, Wanted wanted) {
        Duration limit = min(context.connection().timeout(), FOREVER);
        return Operation.revocable(
                context.ofProgram(), () -> new Acquisition(context, wanted, Patience.NONE, limit).begin(limit, limit));
    }

    private Operation.Begun<Optional<Held>> begin(Duration wait, Duration limit) {
        if (wait.compareTo(limit) < 0) {
            timers.unlessDone(result, wait, this::endIfTaken);
        }
        timers.unlessDone(result, limit, this::giveUp);
        Future<?> _ = result.whenComplete((held, failure) -> cleanUp(failure == null ? held : Optional.empty()));
        openSession();
        timers.atEnd(result, this::fail);
        return new Operation.Begun<>(result, this::revoke);
    }

    private void endIfTaken() {
        if (taken && left().isZero()) {
            result.complete(Optional.empty());
        }
    }

    private void giveUp() {
        if (taken) {
            result.complete(Optional.empty());
        } else {
            fail(problem);
        }
    }

    private void fail(String why) {
        result.completeExceptionally(new UnavailableException(
                wanted.name() + " was not acquired: " + why + ". If the cluster grants it later, it is released"));
    }

    private void revoke() {
        fail("the program no longer waits");
        Future<?> _ = result.thenAccept(held -> held.ifPresent(Held::release));
    }

    private void cleanUp(Optional<Held> granted) {
        Optional<Attempt> last;
        synchronized (this) {
            pause.cancel(false);
            last = attempt;
        }
        // The claim is kept only if it is the granted one. The grant may belong to an earlier attempt, which got it
        // while its session was being lost.
        last.ifPresent(own -> own.end(
                granted.filter(held -> held.session() == own.claim.session()).isPresent()));
    }

    private synchronized void after(Duration time, Runnable action) {
        if (!result.isDone()) {
            pause = timers.after(time, action);
        }
    }

    /**
     * Runs an action after a pause that grows with each failure. The pause takes at most a quarter of the remaining
     * wait, to leave time for further attempts.
     */
    private synchronized void afterFailure(Runnable action) {
        failures = Math.min(failures + 1, Short.MAX_VALUE);
        after(min(AFTER_FAILURE.after(failures, timers.nanos()), max(PAUSE, left().dividedBy(4))), action);
    }

    private synchronized void forgetFailures() {
        failures = 0;
    }

    private void openSession() {
        Future<?> _ = context.sessionFor(KeyClient.bytes(wanted.name())).whenComplete((session, failure) -> {
            if (failure == null) {
                join(session);
            } else {
                onNoSession(Operation.unchecked(failure));
            }
        });
    }

    private void onNoSession(RuntimeException failure) {
        if (!(failure instanceof UnavailableException)) {
            result.completeExceptionally(failure);
        } else if (waitsForCluster() && !context.session().isClosed()) {
            problem = failure.getMessage();
            afterFailure(this::openSession);
        } else {
            fail(failure.getMessage());
        }
    }

    /** An outage ends the session of a waiter, and must not end its wait too. */
    private synchronized boolean waitsForCluster() {
        return patience == Patience.FOR_CLUSTER || (patience == Patience.FOR_PERMITS && attempt.isPresent());
    }

    private void join(KeptSession session) {
        Attempt next = new Attempt(new OwnClaim(session, wanted, context.nextOwner()));
        synchronized (this) {
            if (result.isDone()) {
                return;
            }
            attempt = Optional.of(next);
        }
        next.begin();
    }

    private Duration left() {
        return timers.left(end);
    }

    /** The part of the acquisition that uses one session. */
    private final class Attempt {
        private final OwnClaim claim;
        private final Consumer<String> onLoss = this::onLost;
        private final AtomicBoolean over = new AtomicBoolean();

        /** Completes when the command has ended, with whether it may have left a claim in the cluster. */
        private final CompletableFuture<Boolean> claimed = new CompletableFuture<>();

        private volatile boolean queued;

        Attempt(OwnClaim claim) {
            this.claim = claim;
        }

        void begin() {
            claim.session().addListener(onLoss);
            claim.acquire(patience != Patience.NONE).whenComplete((reply, failure) -> {
                claimed.complete(
                        failure == null
                                ? reply.status() != LockReply.Status.TAKEN
                                : !Operation.isClientRefused(failure));
                onAnswer(reply, failure, timers.nanos());
            });
        }

        /**
         * Ends the attempt, and releases its claim unless it was granted. The release waits until the command to
         * acquire has ended, because that command could otherwise be applied after its release.
         */
        void end(boolean granted) {
            if (over.compareAndSet(false, true)) {
                Future<?> _ = claimed.thenAccept(exists -> {
                    claim.session().removeListener(onLoss);
                    if (exists && !granted) {
                        claim.release();
                    }
                });
            }
        }

        private void onLost(String reason) {
            if (over.compareAndSet(false, true)) {
                claim.session().removeListener(onLoss);
                taken = false;
                problem = reason;
                afterFailure(Acquisition.this::openSession);
            }
        }

        private void onAnswer(LockReply reply, Throwable failure, long askedAt) {
            if (over.get()) {
                return;
            }
            if (failure != null) {
                onFailure(Operation.unchecked(failure));
                return;
            }
            forgetFailures();
            switch (reply.status()) {
                case GRANTED -> onGrant(reply.fence());
                case TAKEN -> result.complete(Optional.empty());
                case WAITING -> onWaiting(askedAt);
                case NOT_HELD -> claim.session().abandon("the cluster has ended it");
                default -> result.completeExceptionally(wanted.refusal(reply));
            }
        }

        private void onGrant(long fence) {
            if (claim.session().isAlive()) {
                result.complete(Optional.of(new Held(context, claim, fence)));
            } else {
                onLost("the session has ended before the answer came");
            }
        }

        /**
         * Handles the answer that the claim is still queued. An answer near the end of the wait confirms that the
         * permits are taken. The margin allows for a leader that answers a little earlier than it was asked to.
         */
        private void onWaiting(long askedAt) {
            taken = left().compareTo(LAST_ANSWER.plus(PAUSE)) <= 0;
            endIfTaken();
            if (queued) {
                after(timers.left(askedAt + PAUSE.toNanos()), this::askForGrant);
            } else {
                queued = true;
                askForGrant();
            }
        }

        private void onFailure(RuntimeException failure) {
            if (failure instanceof SessionLostException) {
                onLost(failure.getMessage());
            } else if (mayPass(failure) && !context.session().isClosed()) {
                problem = failure.getMessage();
                afterFailure(this::askForGrant);
            } else if (failure instanceof UnavailableException || failure instanceof OutcomeUnknownException) {
                fail(failure.getMessage());
            } else {
                result.completeExceptionally(failure);
            }
        }

        /**
         * Whether a failure is temporary, so that the attempt goes on. A queued claim also keeps its place while the
         * nodes refuse this client. If that refusal lasts, the session is lost, and the program learns of it that way.
         */
        private boolean mayPass(RuntimeException failure) {
            return failure instanceof UnavailableException || (queued && Operation.isClientRefused(failure));
        }

        /**
         * Sends a query that waits for the grant. It waits at most a third of the time to live, because the permits
         * stay unused until the query ends if the answer with the grant is lost.
         */
        private void askForGrant() {
            if (over.get()) {
                return;
            }
            Duration wait = taken ? left() : max(left().minus(LAST_ANSWER), Duration.ZERO);
            Duration longest = min(context.session().timeToLive().dividedBy(3), LONGEST_QUERY);
            LockQuery query = new LockQuery.Await(wanted.name(), claim.session().id(), claim.owner());
            long askedAt = timers.nanos();
            CompletionStage<LockReply> answer = claim.session()
                    .machine(Context.LOCKS)
                    .await(query.encode(), min(wait, longest))
                    .thenApply(OwnClaim::decode);
            answer.whenComplete((reply, failure) -> onAnswer(reply, failure, askedAt));
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
