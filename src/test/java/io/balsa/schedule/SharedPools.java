package io.balsa.schedule;

import io.balsa.threads.OwnThreads;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * The pools that all of Balsa shares in a JVM. Their threads end with each run, but their queues would outlive it, and
 * Fray hangs on a {@code Condition} that it has not seen being created.
 */
public final class SharedPools {
    private static final List<String> OWNERS = List.of("io.balsa.threads.TimerThread", "io.balsa.dispatch.Borrower");

    private SharedPools() {}

    /** Creates all pools, so that a run does not depend on which ones the runs before it have used. */
    public static void load() throws ClassNotFoundException {
        for (String owner : OWNERS) {
            Class.forName(owner);
        }
    }

    /** Empties the JDK's table of all pools, whose size would change the steps of the next run. */
    public static void forgetOthers() throws ReflectiveOperationException {
        Field table = Class.forName("jdk.internal.vm.ThreadContainers").getDeclaredField("CONTAINER_REGISTRY");
        ((Set<?>) opened(table).get(null)).clear();
    }

    /** Gives each pool a new queue. */
    public static void renew() throws ReflectiveOperationException {
        Field queue = opened(ThreadPoolExecutor.class.getDeclaredField("workQueue"));
        for (Object pool :
                (List<?>) opened(OwnThreads.class.getDeclaredField("POOLS")).get(null)) {
            queue.set(
                    pool,
                    opened(queue.get(pool).getClass().getDeclaredConstructor()).newInstance());
        }
    }

    private static <T extends AccessibleObject> T opened(T member) {
        member.setAccessible(true);
        return member;
    }
}
