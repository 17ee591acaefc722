package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.SessionLostException;
import io.balsa.client.UnavailableException;
import io.balsa.lock.LockCommand;
import io.balsa.lock.LockFormatException;
import io.balsa.lock.LockQuery;
import io.balsa.lock.LockReply;
import io.balsa.lock.LockState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gets permits of locks, semaphores and elections for the threads of this process. Each acquisition has an owner number
 * of its own, so two threads of one process exclude each other too.
 */
final class PermitClient {
    /** The longest time for which one query waits in the cluster. The thread then sends another one. */
    private static final Duration LONGEST_QUERY = Duration.ofSeconds(30);

    /** The longest time that a waiting thread reserves for the answer to its last query. */
    private static final Duration LONGEST_ANSWER = Duration.ofMillis(500);

    /**
     * The least time between two queries of a thread. Without it, they would follow each other at once when the
     * leader lets no more queries wait, or when there is no leader.
     */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Connection connection;
    private final CurrentSession session;
    private final AtomicLong owners = new AtomicLong();

    /**
     * What a thread asks for.
     *
     * @param example the command, without the owner
     */
    record Wanted(LockCommand.Acquire example) {
        /**
         * @param limit how many permits the name has
         * @param permits how many of them are wanted
         * @param value shown to all clients that ask for the state of the name
         * @throws IllegalArgumentException when one of them is not allowed
         */
        static Wanted of(String name, int limit, int permits, String value) {
            return new Wanted(new LockCommand.Acquire(name, 0, limit, permits, true, value.getBytes(UTF_8)));
        }

        String name() {
            return example.name();
        }

        LockCommand.Acquire by(long owner, boolean waits) {
            return new LockCommand.Acquire(
                    example.name(), owner, example.limit(), example.permits(), waits, example.value());
        }
    }

    /** An acquisition under way. */
    private record Attempt(KeptSession session, Wanted wanted, long owner) {}

    PermitClient(Connection connection, CurrentSession session) {
        this.connection = connection;
        this.session = session;
    }

    /**
     * Waits in the queue until the permits are granted.
     *
     * @throws TakenException when the cluster has confirmed in time that they are not free
     * @throws UnavailableException when it has not: the permits are released if they are granted later
     */
    Held acquire(Wanted wanted, Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        try {
            return acquire(wanted, deadline, true);
        } catch (InterruptedException interrupted) {
            throw Deadline.interrupted(wanted.name());
        }
    }

    /**
     * Gets the permits if they are free, and asks as long as the client does for a command.
     *
     * @return empty when they are certainly taken
     */
    Optional<Held> tryAcquire(Wanted wanted) {
        try {
            return Optional.of(acquire(wanted, Deadline.after(timeout()), false));
        } catch (TakenException taken) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            throw Deadline.interrupted(wanted.name());
        }
    }

    /**
     * Gets the permits, and opens another session if the present one is lost.
     *
     * @param waits whether to wait in the queue until the deadline when the permits are taken
     * @throws TakenException when the cluster has confirmed that they are taken
     */
    Held acquire(Wanted wanted, Deadline deadline, boolean waits) throws InterruptedException {
        Optional<Held> held = Optional.empty();
        while (held.isEmpty()) {
            held = acquire(begin(wanted, deadline), deadline, waits);
        }
        return held.get();
    }

    /** Returns nothing when the session was lost and there is time to try it with another one. */
    private Optional<Held> acquire(Attempt attempt, Deadline deadline, boolean waits) throws InterruptedException {
        try {
            LockReply reply = ask(attempt, deadline, waits);
            if (reply.status() == LockReply.Status.GRANTED) {
                return Optional.of(
                        new Held(attempt.session(), attempt.wanted().name(), attempt.owner(), reply.fence()));
            }
            throw refusal(attempt.wanted(), reply);
        } catch (SessionLostException lost) {
            if (deadline.isOver()) {
                throw new UnavailableException(unconfirmed(attempt.wanted()) + ": " + lost.getMessage());
            }
            return Optional.empty();
        }
    }

    private Attempt begin(Wanted wanted, Deadline deadline) throws InterruptedException {
        try {
            return new Attempt(deadline.await(session.get()), wanted, owners.incrementAndGet());
        } catch (TimeoutException | OutcomeUnknownException late) {
            String reason = late.getMessage() == null ? "" : ": " + late.getMessage();
            throw new UnavailableException(
                    "the cluster does not answer, so " + wanted.name() + " was not acquired" + reason);
        }
    }

    /** Returns the grant, or a refusal that is certain. */
    private LockReply ask(Attempt attempt, Deadline deadline, boolean waits) throws InterruptedException {
        Wanted wanted = attempt.wanted();
        byte[] acquire = wanted.by(attempt.owner(), waits).encode();
        boolean isShort = deadline.left().compareTo(LONGEST_ANSWER) <= 0;
        CompletionStage<Applied> asked = attempt.session().submit(CoordinationMachines.LOCKS, acquire);
        boolean decided = false;
        try {
            LockReply reply = decode(deadline.await(asked));
            reply = reply.status() == LockReply.Status.WAITING ? awaitGrant(attempt, deadline, reply, isShort) : reply;
            if (!attempt.session().isAlive()) {
                throw new SessionLostException("the session has ended before the answer came");
            }
            decided = reply.status() != LockReply.Status.WAITING;
            return reply;
        } catch (TimeoutException | OutcomeUnknownException late) {
            throw new UnavailableException(unconfirmed(wanted));
        } finally {
            if (!decided) {
                // Only after the command has ended, because it could be applied after its release otherwise.
                asked.whenComplete((applied, failure) -> release(attempt.session(), wanted.name(), attempt.owner()));
            }
        }
    }

    /**
     * Waits in the queue for the grant. Returns {@code WAITING} when the time is over before, and the cluster has said
     * so at its end. A short wait leaves too little time for that answer, but then the first one is just as recent.
     */
    private LockReply awaitGrant(Attempt attempt, Deadline deadline, LockReply first, boolean isShort)
            throws TimeoutException, InterruptedException {
        try {
            return askUntilGranted(attempt, deadline);
        } catch (TimeoutException late) {
            if (isShort) {
                return first;
            }
            throw late;
        }
    }

    private LockReply askUntilGranted(Attempt attempt, Deadline deadline)
            throws TimeoutException, InterruptedException {
        Duration answer = min(deadline.left().dividedBy(5), LONGEST_ANSWER);
        while (true) {
            Deadline nextQuery = Deadline.after(PAUSE);
            Optional<LockReply> reply =
                    askForGrant(attempt, deadline, deadline.left().minus(answer));
            // The leader may answer a little earlier than it was asked to.
            boolean isLast = deadline.left().minus(answer).compareTo(PAUSE) < 0;
            if (reply.isPresent() && (isLast || reply.get().status() != LockReply.Status.WAITING)) {
                return reply.get();
            }
            deadline.sleep(nextQuery.left());
        }
    }

    /** Asks the leader to answer when the permits are granted. Returns nothing when there is no leader. */
    private Optional<LockReply> askForGrant(Attempt attempt, Deadline deadline, Duration wait)
            throws TimeoutException, InterruptedException {
        LockQuery query =
                new LockQuery.Await(attempt.wanted().name(), attempt.session().id(), attempt.owner());
        try {
            LockReply reply = decode(deadline.await(
                    connection.machine(CoordinationMachines.LOCKS).await(query.encode(), min(wait, longestQuery()))));
            if (reply.status() == LockReply.Status.NOT_HELD) {
                throw new SessionLostException("the session has ended while it waited");
            }
            return Optional.of(reply);
        } catch (UnavailableException again) {
            if (isClosed()) {
                throw again;
            }
            if (deadline.isOver()) {
                throw new TimeoutException();
            }
            return Optional.empty();
        }
    }

    /** When the answer with a grant is lost, the permits stay unused until the query is over. */
    private Duration longestQuery() {
        return min(session.timeToLive().dividedBy(3), LONGEST_QUERY);
    }

    /**
     * Gives back an acquisition or a place in the queue. The session repeats this until it is confirmed. When the
     * cluster no longer knows whether it has applied the command, another one follows. If it has, that changes nothing,
     * because each acquisition has an owner of its own.
     */
    static CompletionStage<Applied> release(KeptSession session, String name, long owner) {
        return session.submit(CoordinationMachines.LOCKS, new LockCommand.Release(name, owner).encode())
                .exceptionallyCompose(failure -> failure.getCause() instanceof OutcomeUnknownException
                        ? release(session, name, owner)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns whether the client will never answer again. */
    boolean isClosed() {
        return session.isClosed();
    }

    /** Returns how long the client asks for a command. */
    Duration timeout() {
        return connection.timeout();
    }

    /** Returns who holds and waits, as the newest committed state says. */
    LockState state(String name) {
        byte[] answer = Deadline.join(connection
                .machine(CoordinationMachines.LOCKS)
                .query(new LockQuery.Get(name, 0).encode(), Consistency.LINEARIZABLE));
        try {
            return LockState.decode(answer);
        } catch (LockFormatException e) {
            throw new IllegalStateException(e);
        }
    }

    static RuntimeException refusal(Wanted wanted, LockReply reply) {
        return switch (reply.status()) {
            case WAITING, TAKEN -> new TakenException(wanted.name() + " is held by another owner");
            case OTHER_LIMIT ->
                new IllegalArgumentException(wanted.name() + " is in use with another number of permits than "
                        + wanted.example().limit() + ": use the same number in all programs");
            default -> new IllegalStateException("the cluster has answered " + reply + " for " + wanted.name());
        };
    }

    private static String unconfirmed(Wanted wanted) {
        return "it is unknown whether " + wanted.name()
                + " was granted: the cluster did not answer in time. If it was, it is released";
    }

    static LockReply decode(Applied applied) {
        try {
            return LockReply.decode(applied.reply());
        } catch (LockFormatException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
