package io.balsa.coordination;

import io.balsa.threads.Log;
import io.balsa.threads.OwnThreads;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs the listeners of a program, which may block, throw, and call {@link Coordination} again. */
final class Listeners {
    private static final Log LOG = new Log(Coordination.class);
    private static final ThreadLocal<Boolean> IN_LISTENER = new ThreadLocal<>();

    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final Set<Call> running = Collections.synchronizedSet(new LinkedHashSet<>());
    private final Executor threads;

    Listeners(Executor threads) {
        this.threads = threads;
    }

    /** One call of a listener. */
    final class Call {
        private final CompletableFuture<Void> returned = new CompletableFuture<>();
        private Thread thread;

        /** Completes when the listener has returned or thrown. */
        CompletableFuture<Void> returned() {
            return returned;
        }

        synchronized boolean isOnThisThread() {
            return thread == Thread.currentThread();
        }

        private synchronized void setThread(Thread runner) {
            thread = runner;
        }

        private synchronized void interrupt() {
            if (thread != null && !isOnThisThread()) {
                thread.interrupt();
            }
        }

        /** Calls the listener on this thread. */
        void run(String what, Runnable listener) {
            setThread(Thread.currentThread());
            try {
                OwnThreads.withLoader(loader, () -> Listeners.run(what, listener));
            } finally {
                setThread(null);
                running.remove(this);
                returned.complete(null);
            }
        }
    }

    /**
     * Calls a listener on a thread of its own, so that no other one delays it.
     *
     * @param what names the listener in the log
     */
    Call start(String what, Runnable listener) {
        Call call = prepare();
        threads.execute(() -> call.run(what, listener));
        return call;
    }

    /** Returns a call that the caller must run. */
    Call prepare() {
        Call call = new Call();
        running.add(call);
        return call;
    }

    /** Calls a listener on this thread, and logs what it throws. Returns whether it has returned normally. */
    static boolean run(String what, Runnable listener) {
        boolean nested = isInListener();
        IN_LISTENER.set(true);
        try {
            listener.run();
            return true;
        } catch (Throwable mistake) { // also checked exceptions, which Kotlin and Scala throw freely
            LOG.error("{} has thrown an exception", what, mistake);
            return false;
        } finally {
            if (!nested) {
                IN_LISTENER.remove();
            }
        }
    }

    /** Returns whether a listener runs on the calling thread. */
    static boolean isInListener() {
        return IN_LISTENER.get() != null;
    }

    /** Completes when the calls that have been started have returned, except the one that asks. */
    CompletableFuture<Void> returned() {
        return CompletableFuture.allOf(List.copyOf(running).stream()
                .filter(call -> !call.isOnThisThread())
                .map(Call::returned)
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Interrupts the calls that still run, except the one that asks. */
    void interruptAll() {
        List.copyOf(running).forEach(Call::interrupt);
    }
}
