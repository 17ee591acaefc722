package io.balsa.persistence;

import io.balsa.InternalApi;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs code of the application on virtual threads, so that it may wait without delaying other tasks. The threads are
 * reused, because serializers keep costly engines in a {@code ThreadLocal}. A thread ends after an idle minute.
 *
 * <p>Only one thread at a time is on its way to the queue. It calls the next one when it has got a CPU, so a burst of
 * tasks needs about as many threads as there are CPUs and tasks that wait.
 */
@InternalApi
public final class ApplicationThreads implements Executor {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** The tasks that no thread has taken yet. While it is above 0, one thread is on its way. */
    private final AtomicInteger queued = new AtomicInteger();

    private final ClassLoader application;
    private final Executor threads;

    /** @param application the context class loader of each task */
    public ApplicationThreads(String name, ClassLoader application) {
        this.application = application;
        this.threads = Executors.newCachedThreadPool(Thread.ofVirtual()
                .name(name)
                .inheritInheritableThreadLocals(false)
                .factory());
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (queued.getAndIncrement() == 0) {
            threads.execute(this::runNext);
        }
    }

    private void runNext() {
        Runnable task = tasks.remove();
        if (queued.decrementAndGet() > 0) {
            threads.execute(this::runNext);
        }
        Thread.currentThread().setContextClassLoader(application);
        task.run();
    }
}
