package io.balsa.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One run of a scenario: its choices, threads and checks. Fray runs one thread at a time, so it needs no lock. */
public final class Run {
    /** Less than any time limit of a {@code close}, so that a wait that ends only by its limit is found. */
    private static final Duration PROMPT = Duration.ofMillis(450);

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

    private final SplittableRandom random;
    private final Consumer<String> onEvent;
    private final Consumer<Throwable> onFailure;
    private final List<Thread> threads = new ArrayList<>();

    /** Code of a scenario. */
    public interface Action {
        void run() throws Exception;
    }

    /** @param onFailure gets a broken check at once, because Balsa catches what a listener throws */
    public Run(long seed, Consumer<String> onEvent, Consumer<Throwable> onFailure) {
        this.random = new SplittableRandom(seed);
        this.onEvent = onEvent;
        this.onFailure = onFailure;
    }

    /** Returns a number from 0 to below the bound. */
    public int choose(int bound) {
        return random.nextInt(bound);
    }

    public boolean oneIn(int runs) {
        return choose(runs) == 0;
    }

    /** Notes that something has happened. The counts show what the seeds have reached. */
    public void saw(String event) {
        onEvent.accept(event);
    }

    public void check(boolean holds, String promise) {
        if (!holds) {
            onFailure.accept(new AssertionError("broken: " + promise));
        }
    }

    public Thread start(String name, Action action) {
        Thread thread = new Thread(() -> attempt(action), name);
        threads.add(thread);
        thread.start();
        return thread;
    }

    /** Waits for the threads that {@link #start} has started. */
    public void joinAll() throws InterruptedException {
        while (!threads.isEmpty()) {
            threads.remove(0).join();
        }
    }

    /** Sleeps for fewer milliseconds than the bound, perhaps for none. */
    public void pause(int bound) {
        sleep(Duration.ofMillis(choose(bound)));
    }

    /** An interrupt ends the sleep, and the thread keeps it. */
    public void sleep(Duration time) {
        try {
            Thread.sleep(Math.max(0, time.toMillis()));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs an action that has nothing to wait for but other threads. */
    public void promptly(String what, Action action) {
        long begin = System.nanoTime();
        attempt(action);
        check(System.nanoTime() - begin < PROMPT.toNanos(), what + " returns without using up a time limit");
    }

    public void eventually(BooleanSupplier holds, String promise) {
        for (long millis = 1; millis < LONGEST_WAIT.toMillis() && !holds.getAsBoolean(); millis *= 2) {
            sleep(Duration.ofMillis(millis));
        }
        check(holds.getAsBoolean(), promise);
    }

    /** Waits for a stage, and returns its value or its failure. */
    public Object outcomeOf(CompletionStage<?> stage) throws InterruptedException, TimeoutException {
        CompletableFuture<?> future = stage.toCompletableFuture();
        try {
            return future.get(LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            return failed.getCause();
        }
    }

    private void attempt(Action action) {
        try {
            action.run();
        } catch (Exception failure) {
            onFailure.accept(failure);
        }
    }
}
