package io.balsa.coordination;

import io.balsa.client.Timers;
import io.balsa.threads.Backoff;
import io.balsa.threads.Log;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.Waits;
import io.balsa.typed.Event;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** The thread of an {@link EventReader}: it calls the handler, confirms, and pauses after a failure. */
final class HandlerLoop<E> {
    private static final Log LOG = new Log(EventReader.class);
    private static final Backoff PAUSE = Backoff.ofMillis(100, 30_000);

    private static final Duration CLUSTER_TIMEOUT = Duration.ofSeconds(2);
    private static final int STUCK_AFTER = 3;
    private static final int YIELD_AFTER = 5;

    /** Stands for the shard of a failure that concerns no event. */
    private static final int NO_SHARD = -1;

    private final ReaderInstance<E> instance;
    private final EventReader.Handler<E> handler;
    private final Timers timers;
    private final Thread thread;
    private final CompletableFuture<Void> closing = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private boolean isHandling;
    private boolean wasInterrupted;

    /** The event that the program has not got past, for each shard that has one. */
    private final Map<Integer, Failing> failing = new HashMap<>();

    /** How often the program has failed since it first got the event at this position. */
    private record Failing(long position, int count) {}

    /** The program could not say where it has got to. */
    private static final class UnreadableBookmark extends RuntimeException {
        UnreadableBookmark(Exception cause) {
            super(cause);
        }
    }

    HandlerLoop(
            TypedClient machine,
            String reader,
            Class<E> type,
            Optional<Callable<String>> stored,
            EventReader.Handler<E> handler) {
        this.handler = Objects.requireNonNull(handler, "handler");
        this.timers = machine.connection().runtime().timers();
        this.thread = new Thread(this::run, "reader " + reader);
        this.instance = new ReaderInstance<>(
                machine, reader, type, stored.map(this::startOf).orElse(ReaderInstance.Start.CONFIRMED), LOG);
    }

    private ReaderInstance.Start startOf(Callable<String> stored) {
        Executor blocking = task -> timers.environment()
                .callbacks()
                .execute(() -> OwnThreads.withLoader(thread.getContextClassLoader(), task));
        return new ReaderInstance.Start.Resetting(() -> CompletableFuture.supplyAsync(
                () -> {
                    CompletableFuture<Void> returned = new CompletableFuture<>();
                    reportIfSlow("reading its bookmark", returned);
                    try {
                        return stored.call();
                    } catch (Exception failure) {
                        throw new UnreadableBookmark(failure);
                    } finally {
                        returned.complete(null);
                    }
                },
                blocking));
    }

    void start() {
        instance.whenLost(() -> {
            if (!instance.isActive()) {
                interruptHandler();
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    boolean isActive() {
        return instance.isActive();
    }

    CompletableFuture<Void> stopped() {
        return stopped;
    }

    private void run() {
        Optional<Throwable> end = Optional.empty();
        try {
            while (!closing.isDone()) {
                takeNext();
            }
        } catch (RuntimeException | Error failure) {
            end = Optional.of(Waits.causeOf(failure));
            LOG.error("{} has stopped", instance, end.get());
        }
        Waits.uninterruptibly(instance.close(), CLUSTER_TIMEOUT);
        end.ifPresentOrElse(stopped::completeExceptionally, () -> stopped.complete(null));
    }

    private void takeNext() {
        try {
            instance.next().toCompletableFuture().join().ifPresentOrElse(this::handle, () -> closing.complete(null));
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof UnreadableBookmark unreadable) {
                reportIfRepeated(NO_SHARD, 0, "reading its bookmark", unreadable.getCause());
                pauseAfter(NO_SHARD, "to read its bookmark", unreadable.getCause());
            } else if (Operation.isClientRefused(failure)) {
                count(NO_SHARD, 0);
                pauseAfter(NO_SHARD, "to get access", failure.getCause());
            } else {
                throw failure;
            }
        }
    }

    private void handle(Event<E> event) {
        if (!enterHandler()) {
            instance.rewind(false);
            return;
        }
        Optional<Throwable> failure = leaveHandler(event, call(event));
        failing.remove(NO_SHARD);
        if (failure.isPresent() && !closing.isDone()) {
            reportIfRepeated(event.shard(), event.position(), "its handler", failure.get());
            pauseAfter(event.shard(), "on the event at " + instance.placeOf(event), failure.get());
        }
    }

    private Optional<Throwable> call(Event<E> event) {
        CompletableFuture<Void> returned = new CompletableFuture<>();
        reportIfSlow("its handler", returned);
        try {
            handler.handle(event);
            return Optional.empty();
        } catch (Throwable failure) {
            return Optional.of(failure);
        } finally {
            returned.complete(null);
        }
    }

    /** Reports a call at intervals until it has returned. */
    private void reportIfSlow(String what, CompletableFuture<Void> returned) {
        timers.unlessDone(returned, ReaderInstance.SLOW, () -> {
            instance.reportHanging(what + " has not returned");
            reportIfSlow(what, returned);
        });
    }

    private void reportIfRepeated(int shard, long position, String what, Throwable failure) {
        if (count(shard, position) >= STUCK_AFTER) {
            instance.reportStuck(position, what + " throws " + failure);
        }
    }

    /** Counts a failure, and returns how many there have been at this position. Other events may come in between. */
    private int count(int shard, long position) {
        Failing last = failing.get(shard);
        int count = last == null || last.position() != position ? 1 : Math.min(last.count() + 1, Short.MAX_VALUE);
        failing.put(shard, new Failing(position, count));
        return count;
    }

    private synchronized boolean enterHandler() {
        isHandling = !closing.isDone() && instance.isActive();
        wasInterrupted = false;
        return isHandling;
    }

    /** Confirms the event, or returns why not. A handler that was interrupted may have returned before it was done. */
    private synchronized Optional<Throwable> leaveHandler(Event<E> event, Optional<Throwable> failure) {
        isHandling = false;
        Thread.interrupted();
        if (failure.isEmpty() && wasInterrupted) {
            return Optional.of(new InterruptedException("this instance is no longer the active one"));
        } else if (failure.isEmpty()) {
            instance.confirm(event);
        }
        return failure;
    }

    private synchronized void interruptHandler() {
        if (isHandling) {
            wasInterrupted = true;
            thread.interrupt();
        }
    }

    /** The other shards of a set get only the shortest pause, which limits the attempts when all of them fail. */
    private void pauseAfter(int shard, String what, Throwable failure) {
        int failures = failing.get(shard).count();
        Duration pause = PAUSE.after(failures, timers.nanos());
        LOG.warn("{} has failed {}, and tries again in {} ms", instance, what, pause.toMillis(), failure);
        boolean isOfShard = shard != NO_SHARD && instance.pauseShard(shard, pause);
        Waits.uninterruptibly(instance.rewind(failures >= YIELD_AFTER), CLUSTER_TIMEOUT);
        CompletableFuture<Void> over = timers.completeAfter(
                new CompletableFuture<>(), null, isOfShard ? PAUSE.after(1, timers.nanos()) : pause);
        CompletableFuture.anyOf(closing, over).join();
        over.cancel(false);
    }

    /** While the handler runs, only its own thread leaves the election, so that no successor runs beside it. */
    void close(Duration beforeInterrupt) {
        boolean isIdle;
        synchronized (this) {
            closing.complete(null);
            isIdle = !isHandling;
        }
        if (isIdle) {
            instance.close();
        }
        if (Thread.currentThread() != thread && !Waits.uninterruptibly(stopped, beforeInterrupt)) {
            interruptHandler();
            if (!isIdle && !Waits.uninterruptibly(stopped, ReaderInstance.SLOW)) {
                LOG.warn(
                        "{} is closed, but its handler has not returned. No other instance takes over until it does,"
                                + " or the connection is closed",
                        instance);
            }
        }
    }
}
