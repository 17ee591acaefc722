package io.balsa.dispatch;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;

/** Gives a dispatcher a {@link SharingPool}. Pekko creates this class by its name. */
@InternalApi
public final class SharingExecutor extends ExecutorServiceConfigurator {
    private final int threads;
    private final boolean isOfShards;
    private final Sharing sharing;

    /**
     * @param dispatcher has the size of the pool in {@code thread-pool-executor} unless it is {@code for-all-shards},
     *     and its kind in {@code sharing}
     */
    public SharingExecutor(Config dispatcher, DispatcherPrerequisites prerequisites) {
        super(dispatcher, prerequisites);
        this.threads = size(dispatcher.getConfig("thread-pool-executor"));
        this.isOfShards = dispatcher.hasPath("for-all-shards");
        this.sharing = dispatcher.getEnum(Sharing.class, "sharing");
    }

    /** Returns the number of threads that Pekko's own pool keeps with these settings. */
    private static int size(Config pool) {
        if (!pool.getString("fixed-pool-size").equals("off")) {
            return pool.getInt("fixed-pool-size");
        }
        int scaled =
                (int) Math.ceil(Runtime.getRuntime().availableProcessors() * pool.getDouble("core-pool-size-factor"));
        return Math.min(Math.max(scaled, pool.getInt("core-pool-size-min")), pool.getInt("core-pool-size-max"));
    }

    /**
     * Declares that the current task will call no more code of the user. Only from here on may the applier's thread
     * borrow the actors that it wakes, because none of them can end up waiting for that code. Does nothing on other
     * threads.
     */
    public static void userCodeHasEnded() {
        SharingPool.allowBorrowing();
    }

    /**
     * Sends a message to an applier, and declares that handling it neither runs code of the user nor waits for a disk.
     * If the applier is idle, the current thread then runs it after its own task.
     */
    public static void sendBriefWork(Runnable send) {
        SharingPool.sendBriefWork(send);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
        ThreadFactory named =
                factory instanceof MonitorableThreadFactory pekko ? pekko.withName(pekko.name() + "-" + id) : factory;
        if (!isOfShards) {
            return () -> new SharingPool(threads, sharing, named, Borrower.Limits.USUAL);
        }
        int few = Math.max(2, Runtime.getRuntime().availableProcessors());
        // Few threads serve many shards without being woken for each.
        int usual = sharing == Sharing.LENDS ? few : few / 2;
        return () -> new GrowingPool(usual, sharing, named, Borrower.Limits.USUAL);
    }
}
