package io.balsa.persistence;

import io.balsa.persistence.machine.HistoryRequests.Rows;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Pages of events that one step of a recovery has read for the next one. Each serves once. A recovery may end between
 * its steps, so a page expires.
 */
final class EarlyPages {
    /** Pekko runs 50 recoveries at a time by default. Further ones read their pages again. */
    private static final int MOST = 64;

    private static final Duration LIFETIME = Duration.ofSeconds(1);

    private final Map<String, Early> pages = new ConcurrentHashMap<>();

    private record Early(long after, Rows page, long readAt) {
        boolean isOld() {
            return System.nanoTime() - readAt > LIFETIME.toNanos();
        }
    }

    void put(String persistenceId, long after, Rows page) {
        drop(persistenceId);
        if (pages.size() >= MOST) {
            pages.values().removeIf(Early::isOld);
        }
        if (pages.size() < MOST) {
            pages.put(persistenceId, new Early(after, page, System.nanoTime()));
        }
    }

    Optional<Rows> take(String persistenceId, long after) {
        return Optional.ofNullable(pages.remove(persistenceId))
                .filter(early -> early.after() == after && !early.isOld())
                .map(Early::page);
    }

    void drop(String persistenceId) {
        pages.remove(persistenceId);
    }
}
