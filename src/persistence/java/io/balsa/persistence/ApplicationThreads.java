package io.balsa.persistence;

import io.balsa.InternalApi;
import java.util.concurrent.Executor;

/** Runs each task on a new virtual thread, so that code of the application may wait without delaying other tasks. */
@InternalApi
public record ApplicationThreads(String name, ClassLoader application) implements Executor {
    @Override
    public void execute(Runnable task) {
        Thread thread = Thread.ofVirtual().name(name).unstarted(task);
        thread.setContextClassLoader(application);
        thread.start();
    }
}
