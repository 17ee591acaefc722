package io.balsa.example;

import io.balsa.coordination.SharedLock;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.Watch;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.LongConsumer;

/** The recipes of the page for users of Hazelcast, Curator and etcd. */
final class MigrationRecipes {
    private MigrationRecipes() {}

    static void countDown(SharedMap latch, String participant) {
        latch.put(participant, "done");
    }

    static boolean await(SharedMap latch, int count, Duration timeout) throws InterruptedException {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        CountDownLatch missing = new CountDownLatch(count);
        Watch watch = latch.watchAll(change -> {
            if (seen.add(change.key())) {
                missing.countDown();
            }
        });
        try {
            return missing.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            watch.close();
        }
    }

    static void withBothLocks(Lock old, SharedLock balsa, LongConsumer work) {
        old.lock();
        try {
            balsa.asLock().lock();
            try {
                work.accept(balsa.fence());
            } finally {
                balsa.asLock().unlock();
            }
        } finally {
            old.unlock();
        }
    }
}
