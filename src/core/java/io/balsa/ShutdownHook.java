package io.balsa;

import io.balsa.client.Connection;
import io.balsa.startup.ActorSystemStarter;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * What an embedded server does when its process begins to end: it hands leadership over, and goes on.
 *
 * <p>The JVM runs all shutdown hooks at the same time, and none can learn when the others have ended. Those of the
 * program may still finish a job and release its lock. So the server works until the program closes it or the JVM
 * halts, which loses nothing, because all that it has acknowledged is synced.
 */
final class ShutdownHook {
    /** A hook of the program may wait for {@link Raft#whenStopped}. The process would then never end. */
    private static final Duration LONGEST_WAIT_FOR_STOP = Duration.ofSeconds(30);

    private final EmbeddedNode node;
    private final CompletableFuture<Connection> connection;
    private final Thread thread = OwnThreads.named("raft-shutdown").newThread(this::handOver);
    private final CompletableFuture<Runnable> closeWhenAwaited = new CompletableFuture<>();

    ShutdownHook(EmbeddedNode node, CompletableFuture<Connection> connection) {
        this.node = node;
        this.connection = connection;
    }

    /** Registers the hook until the server has stopped. Stops the server if the process is ending already. */
    void register() {
        try {
            Runtime.getRuntime().addShutdownHook(thread);
        } catch (IllegalStateException alreadyEnding) {
            node.system().terminate();
            throw alreadyEnding;
        }
        ActorSystemStarter.whenEnded(node.system()).thenRun(this::remove);
    }

    /** Notes that the program may wait for the end of the server, and how to close it then. */
    void stopIsAwaited(Runnable close) {
        closeWhenAwaited.complete(close);
    }

    private void handOver() {
        Future<?> _ = TimerThread.pause(LONGEST_WAIT_FOR_STOP)
                .thenCompose(over -> closeWhenAwaited)
                .thenAcceptAsync(Runnable::run, OwnThreads.CALLBACKS);
        Waits.uninterruptibly(
                connection.thenCompose(open -> open.runtime().releaseSessions()), EmbeddedNode.CLIENT_CLOSE_TIMEOUT);
        node.resign();
        node.flushLog();
    }

    private void remove() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException alreadyEnding) {
            // The process is ending, so the hook is running or has run.
        }
    }
}
