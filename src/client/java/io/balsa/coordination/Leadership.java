package io.balsa.coordination;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.SessionLostException;
import io.balsa.client.UnavailableException;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * One term of a {@link Candidacy}: its thread calls {@code elected}, waits for the end of the term, and calls
 * {@code lost}.
 *
 * <p>A program may do the leader's work inside {@code elected}, and may ignore the interrupt that the end of the term
 * sends. In that case another thread calls {@code lost} while {@code elected} still runs. A second call of {@code lost}
 * follows when {@code elected} has returned, because {@code elected} may have started more work in between. The term
 * ends a moment before the session would be lost, so that the time which {@code elected} has to return never makes
 * {@code lost} late.
 */
final class Leadership {
    private static final Duration LONGEST_RETURN = Duration.ofMillis(500);

    private final Context context;
    private final Held held;
    private final Candidacy.Program program;
    private final Thread thread = Thread.currentThread();

    /** Completes with the reason. */
    private final CompletableFuture<String> end = new CompletableFuture<>();

    private final CompletableFuture<Void> electedReturned = new CompletableFuture<>();

    /** The call that interrupts {@code elected}; null unless the term has ended during it. */
    private Listeners.Call telling;

    private boolean inElected;
    private Future<?> timer = CompletableFuture.completedFuture(null);

    Leadership(Context context, Held held, Candidacy.Program program) {
        this.context = context;
        this.held = held;
        this.program = program;
    }

    /**
     * Leads for one term, and returns when the program has ended its work. Returns false if {@code elected} has thrown
     * an exception.
     */
    boolean lead() {
        held.onLost(this::end);
        endBeforeSession();
        synchronized (this) {
            if (end.isDone() || !held.isHeld()) {
                end("it has not begun");
                return true;
            }
            inElected = true;
        }
        boolean begun = Listeners.run("elected of " + held, this::callElected);
        Listeners.Call other = afterElected();
        if (!begun) {
            end("the program has failed to begin its work");
        }
        if (other != null) {
            other.returned().join();
        }
        String reason = end.join();
        Thread.interrupted();
        callLost(reason);
        return begun;
    }

    /**
     * Calls {@code elected}. If the end of the term makes one of its requests fail, that does not count as a failure of
     * the program.
     */
    private void callElected() {
        try {
            program.elected().accept(new Election.Term(held.fence()));
        } catch (UnavailableException | OutcomeUnknownException | SessionLostException cutOff) {
            if (!end.isDone()) {
                throw cutOff;
            }
        }
    }

    private synchronized Listeners.Call afterElected() {
        inElected = false;
        electedReturned.complete(null);
        return telling;
    }

    /** Ends the term without waiting. Does nothing when it is over. */
    synchronized void end(String reason) {
        timer.cancel(false);
        if (end.complete(reason) && inElected) {
            telling = context.listeners().start("the end of " + held, () -> tell(reason));
        }
    }

    private synchronized void endBeforeSession() {
        Duration left = held.session().timeLeft().minus(timeToReturn());
        if (left.isNegative()) {
            end("it could not be renewed in time");
        } else if (!end.isDone()) {
            timer = context.timers().after(left, this::endBeforeSession);
        }
    }

    boolean hasEnded() {
        return end.isDone();
    }

    synchronized boolean isTellingOnThisThread() {
        return telling != null && telling.isOnThisThread();
    }

    private void tell(String reason) {
        synchronized (this) {
            if (inElected) {
                thread.interrupt();
            }
        }
        if (!Waits.uninterruptibly(electedReturned, timeToReturn())) {
            callLost(reason);
        }
    }

    private Duration timeToReturn() {
        Duration share = held.session().lifetime().dividedBy(20);
        return share.compareTo(LONGEST_RETURN) < 0 ? share : LONGEST_RETURN;
    }

    private void callLost(String reason) {
        context.listeners()
                .prepare()
                .run("lost of " + held, () -> program.lost().accept(reason));
    }
}
