package io.balsa.example;

import io.balsa.example.WorkQueue.Dead;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.function.Consumer;

final class DeadJobPager {
    private DeadJobPager() {}

    /** Waits up to a minute for dead jobs, and reports them. A real program calls next in a loop. */
    static void report(TypedClient queue, Consumer<Dead> pager) {
        Duration wait = Duration.ofMinutes(1);
        try (EventSubscription<Dead> events = queue.events("pager", Dead.class)) {
            for (Event<Dead> event : events.next(wait).toCompletableFuture().join()) {
                pager.accept(event.value());
                events.confirm(event.position());
            }
        }
    }
}
