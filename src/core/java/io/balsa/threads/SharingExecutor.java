package io.balsa.threads;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import org.apache.pekko.dispatch.ThreadPoolExecutorConfigurator;

/** Gives a dispatcher a {@link SharingPool}. Pekko creates this class by its name. */
public final class SharingExecutor extends ExecutorServiceConfigurator {
    private final int threads;
    private final boolean lends;

    /**
     * @param dispatcher has the size of the pool in {@code thread-pool-executor}, and the switch {@code lends}
     */
    public SharingExecutor(Config dispatcher, DispatcherPrerequisites prerequisites) {
        super(dispatcher, prerequisites);
        this.threads = new ThreadPoolExecutorConfigurator(dispatcher.getConfig("thread-pool-executor"), prerequisites)
                .threadPoolConfig()
                .corePoolSize();
        this.lends = dispatcher.getBoolean("lends");
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
        ThreadFactory named =
                factory instanceof MonitorableThreadFactory pekko ? pekko.withName(pekko.name() + "-" + id) : factory;
        return () -> new SharingPool(threads, lends, named, Borrower.Limits.USUAL);
    }
}
