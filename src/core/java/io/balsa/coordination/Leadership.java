package io.balsa.coordination;

import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * One term of a {@link Candidacy}: its thread calls {@code elected}, waits for the end of the term, and calls {@code
 * lost}.
 *
 * <p>Programs do the leader's work in {@code elected}, and it may ignore the interrupt that the end sends. Then another
 * thread calls {@code lost} at once. The call after {@code elected} follows all the same, because {@code elected} may
 * have started more work in between.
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

    Leadership(Context context, Held held, Candidacy.Program program) {
        this.context = context;
        this.held = held;
        this.program = program;
    }

    /** Returns when the program has ended its work; false when {@code elected} has thrown an exception. */
    boolean lead() {
        held.onLost(this::end);
        synchronized (this) {
            if (end.isDone() || !held.isHeld()) {
                return true;
            }
            inElected = true;
        }
        boolean begun =
                Listeners.run("elected of " + held, () -> program.elected().accept(new Election.Term(held.fence())));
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

    private synchronized Listeners.Call afterElected() {
        inElected = false;
        electedReturned.complete(null);
        return telling;
    }

    /** Ends the term without waiting. Does nothing when it is over. */
    synchronized void end(String reason) {
        if (end.complete(reason) && inElected) {
            telling = context.listeners().start("the end of " + held, () -> tell(reason));
        }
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

    /** A quarter of the time from the loss of a session in this process to its earliest end in the cluster. */
    private Duration timeToReturn() {
        Duration timeToLive = context.session().timeToLive();
        Duration quarter =
                timeToLive.minus(context.connection().certain(timeToLive)).dividedBy(4);
        return quarter.compareTo(LONGEST_RETURN) < 0 ? quarter : LONGEST_RETURN;
    }

    private void callLost(String reason) {
        Listeners.run("lost of " + held, () -> program.lost().accept(reason));
    }
}
