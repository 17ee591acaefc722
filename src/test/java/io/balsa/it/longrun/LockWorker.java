package io.balsa.it.longrun;

import io.balsa.coordination.Held;
import io.balsa.history.HistoryLine;
import io.balsa.history.HistoryLine.Kind;
import io.balsa.history.HistoryLine.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Waits for the one lock, and holds it for a moment. Now and then it holds it for longer than a time to live, which
 * only renewals can bridge.
 */
final class LockWorker extends Worker {
    private static final String LOCK = "lock";
    private static final Duration WAIT = Duration.ofSeconds(15);
    private static final long LOOK_MILLIS = 20;

    LockWorker(Setting setting) {
        super(setting, 200);
    }

    @Override
    void step() throws InterruptedException {
        AtomicReference<Held> granted = new AtomicReference<>();
        call(Kind.ACQUIRE, LOCK, () -> {
            granted.set(shared.lock(LOCK).acquire(WAIT));
            return granted.get().fence();
        });
        try (Held held = granted.get()) {
            if (held != null) {
                hold(held, random.nextInt(40) == 0 ? Clients.TIME_TO_LIVE.plusSeconds(2) : Duration.ofMillis(200));
            }
        }
    }

    /** The time is taken before each look, so the lock was certainly held at that time. */
    private void hold(Held held, Duration length) throws InterruptedException {
        long from = history.now();
        long until = -1;
        for (long time = from; time - from < length.toNanos() && held.isHeld(); time = history.now()) {
            until = time;
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
        if (until >= 0) {
            String fence = Long.toString(held.fence());
            history.add(new HistoryLine(name, Kind.HOLD, LOCK, List.of(), Result.DONE, fence, from, until));
        }
    }
}
