package io.balsa.coordination;

import io.balsa.InternalApi;
import io.balsa.client.UnavailableException;
import io.balsa.threads.Backoff;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * A program's participation in an {@link Election}, which lasts until it closes this object or its
 * {@link Coordination}. It ends with an error in the log if its set is removed.
 */
public final class Candidacy implements AutoCloseable {
    private static final Log LOG = new Log(Candidacy.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Backoff WHILE_UNAVAILABLE = Backoff.ofMillis(200, 1600);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(5);
    private static final int MOST_DOUBLINGS = 6;
    private static final String LEFT = "this program has left the election";

    private final Context context;
    private final Wanted wanted;
    private final Program program;
    private final Thread thread;
    private final Context.Activity activity = this::leave;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<RuntimeException> failed = new CompletableFuture<>();

    /** The terms in a row whose {@code elected} has failed. */
    private int failures;

    /** How often in a row the cluster was unavailable. */
    private int outages;

    /** Guards the two fields below. The monitor of this object is not used, because the program could hold it. */
    private final Object lock = new Object();

    /** The newest leadership; null while the thread waits for one, or pauses. */
    private Leadership leadership;

    private boolean left;

    /** The callbacks of the program. */
    record Program(Consumer<Election.Term> elected, Consumer<String> lost) {}

    private Candidacy(Context context, Wanted wanted, Program program) {
        this.context = context;
        this.wanted = wanted;
        this.program = program;
        this.thread = new Thread(this::run, "election " + wanted.name());
        thread.setDaemon(true);
    }

    /** Begins to take part. */
    static Candidacy start(Context context, Wanted wanted, Program program) {
        Candidacy candidacy = new Candidacy(context, wanted, program);
        context.add(candidacy.activity);
        candidacy.thread.start();
        return candidacy;
    }

    /**
     * Leaves the election. A leader stops its work first: another candidate is elected once {@code elected} and
     * {@code lost} have returned. Waits up to five seconds for that, even on an interrupted thread.
     */
    @Override
    public void close() {
        Waits.uninterruptibly(leave(), CLOSE_TIMEOUT);
    }

    /** Asynchronous version of {@link #close}. */
    public CompletionStage<Void> closeAsync() {
        CompletionStage<?> _ = leave();
        return context.stageForProgram(context.timers().completeAfter(ended.copy(), null, CLOSE_TIMEOUT));
    }

    /** Completes with the cause if this candidacy ends because its set was removed. Its callbacks must not block. */
    @InternalApi
    public CompletionStage<RuntimeException> whenFailed() {
        return failed.minimalCompletionStage();
    }

    /** Returns whether a term has begun and not ended. It may have ended before {@code lost} is called. */
    @InternalApi
    public boolean isLeading() {
        synchronized (lock) {
            return leadership != null && !leadership.hasEnded();
        }
    }

    /**
     * Leaves the election, and returns a stage that completes when the candidacy has ended. For a callback of this
     * candidacy the stage is complete at once, because the callback cannot wait for its own end.
     */
    private CompletionStage<?> leave() {
        Leadership present;
        synchronized (lock) {
            left = true;
            present = leadership;
            if (present == null) {
                thread.interrupt();
            }
        }
        if (present != null) {
            present.end(LEFT);
        }
        boolean isCallback = Thread.currentThread() == thread || (present != null && present.isTellingOnThisThread());
        return isCallback ? CompletableFuture.completedFuture(null) : ended;
    }

    private void run() {
        try {
            while (isCandidate()) {
                takePart();
            }
        } finally {
            context.remove(activity);
            ended.complete(null);
        }
    }

    private boolean isCandidate() {
        synchronized (lock) {
            Thread.interrupted(); // left by a callback
            leadership = null;
            return !left && !context.session().isClosed();
        }
    }

    private void takePart() {
        try {
            CountDownLatch over = new CountDownLatch(1);
            context.timers().resume(campaign(), over::countDown);
            over.await();
        } catch (InterruptedException interrupted) {
            // The loop ends when this program has left the election.
        }
    }

    /** Waits for the leadership, and leads. Returns the pause before the next attempt. */
    private Duration campaign() throws InterruptedException {
        Duration pause;
        try (Held held = Acquisition.within(Acquisition.FOREVER, context, wanted, Acquisition.Patience.FOR_CLUSTER)
                .awaitInterruptibly()
                .orElseThrow()) {
            outages = 0;
            // If the program has failed to begin its work, it pauses, so that another candidate can take over.
            failures = lead(held) ? 0 : Math.min(failures + 1, MOST_DOUBLINGS);
            pause = failures == 0 ? Duration.ZERO : PAUSE.multipliedBy(1L << (failures - 1));
        } catch (UnavailableException later) {
            outages = Math.min(outages + 1, MOST_DOUBLINGS);
            pause = WHILE_UNAVAILABLE.after(outages, context.timers().nanos());
        } catch (RuntimeException failure) {
            onFailure(failure);
            pause = FAILURE_PAUSE;
        }
        return isCandidate() ? pause : Duration.ZERO;
    }

    private void onFailure(RuntimeException failure) {
        if (Operation.isFinal(failure)) {
            LOG.error("the candidacy in the election {} has ended: {}", wanted.name(), failure.getMessage());
            failed.complete(failure);
            CompletionStage<?> _ = leave();
        } else {
            LOG.error("the election {} has failed, and is tried again", wanted.name(), failure);
        }
    }

    /** Returns false when the program has failed to begin its work. */
    private boolean lead(Held held) {
        Leadership next = new Leadership(context, held, program);
        synchronized (lock) {
            if (left) {
                return true;
            }
            leadership = next;
        }
        return next.lead();
    }
}
