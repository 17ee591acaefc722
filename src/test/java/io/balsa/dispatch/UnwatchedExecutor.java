package io.balsa.dispatch;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;

/** A {@link SharingExecutor} of one thread that never gives a task back, so that a test sees each loan. */
public final class UnwatchedExecutor extends ExecutorServiceConfigurator {
    private static final long NEVER = Duration.ofHours(1).toNanos();

    private final Sharing sharing;

    public UnwatchedExecutor(Config dispatcher, DispatcherPrerequisites prerequisites) {
        super(dispatcher, prerequisites);
        this.sharing = dispatcher.getEnum(Sharing.class, "sharing");
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
        ThreadFactory named = ((MonitorableThreadFactory) factory).withName(id);
        return () -> new SharingPool(1, sharing, named, new Borrower.Limits(NEVER, NEVER));
    }
}
