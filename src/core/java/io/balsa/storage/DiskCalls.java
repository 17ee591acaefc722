package io.balsa.storage;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The calls that a disk has not answered yet. A disk that hangs shows only here, because none of its calls ends. */
final class DiskCalls {
    /** When each thread has begun its call, ns. */
    private final Map<Thread, Long> begun = new ConcurrentHashMap<>();

    interface Call {
        void run() throws IOException;
    }

    void run(Call call) throws IOException {
        boolean isOutermost = begun.putIfAbsent(Thread.currentThread(), System.nanoTime()) == null;
        try {
            call.run();
        } finally {
            if (isOutermost) {
                begun.remove(Thread.currentThread());
            }
        }
    }

    /** Returns the age of the oldest call; zero when there is none. */
    Duration longestWait() {
        long now = System.nanoTime();
        return Duration.ofNanos(
                begun.values().stream().mapToLong(since -> now - since).reduce(0, Math::max));
    }
}
