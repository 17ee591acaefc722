package io.balsa.trace;

import io.balsa.InternalApi;
import io.balsa.threads.QueuedLogger;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Writes the trace of a live server to a file. Events go into a bounded queue, and a thread writes them, so that the
 * server never waits for the disk. When the queue is full, events are dropped and counted.
 *
 * <p>When the file cannot be written, only the recording ends. The server keeps running.
 */
@InternalApi
public final class TraceFile implements Trace {
    /** How long a server waits at its end until the last events are written. */
    private static final Duration LAST_WRITE_TIMEOUT = Duration.ofSeconds(1);

    private static final Logger LOG = QueuedLogger.of(TraceFile.class);

    private final Path path;
    private final Fields origin;
    private final Bounds bounds;
    private final long began = System.nanoTime();
    private final Queue<Stamped> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong waiting = new AtomicLong();
    private final Thread writer = new Thread(this::write, "raft-trace");
    private volatile boolean over;
    private boolean begun;
    private long dropped;

    /**
     * @param fileBytes largest size of the file
     * @param queueBytes largest size of the events that wait to be written
     */
    public record Bounds(long fileBytes, long queueBytes) {}

    private record Stamped(long nanos, TraceEvent event) {}

    /**
     * Creates a trace. The file is opened at the first event.
     *
     * @param origin fields of the header, which name the server
     */
    public TraceFile(Path path, Fields origin, Bounds bounds) {
        this.path = path;
        this.origin = origin.with(
                "began", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString());
        this.bounds = bounds;
        writer.setDaemon(true);
        JsonLines.preload();
    }

    /** Adds an event. Only the server's actor may call it. */
    @Override
    public void record(TraceEvent event) {
        if (!over) {
            offer(event);
        }
        if (event.details().isLast()) {
            awaitWriter(); // also when the recording is over, because the writer may not have closed the file yet
        }
    }

    private void offer(TraceEvent event) {
        if (waiting.get() + event.bytes() > bounds.queueBytes()
                && !event.details().isLast()) {
            dropped++;
            return;
        }
        if (dropped > 0) {
            put(TraceEvent.of(event.node(), new EventDetails.Dropped(dropped)));
            dropped = 0;
        }
        put(event);
        if (!begun) {
            begun = true;
            writer.start();
        }
        LockSupport.unpark(writer);
    }

    private void put(TraceEvent event) {
        waiting.addAndGet(event.bytes());
        queue.add(new Stamped(System.nanoTime() - began, event));
    }

    private void awaitWriter() {
        try {
            writer.join(LAST_WRITE_TIMEOUT.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void write() {
        try (JsonLines lines = JsonLines.open(path, bounds.fileBytes(), origin)) {
            LOG.info("recording to {}", path);
            while (!over) {
                next(lines);
            }
        } catch (IOException | RuntimeException failed) {
            LOG.error("raft.trace.file {}: {}; nothing more is recorded", path, failed.toString());
        }
        over = true;
        queue.clear();
    }

    private void next(JsonLines lines) throws IOException {
        Stamped next = queue.poll();
        if (next == null) {
            lines.flush();
            LockSupport.park(this);
            return;
        }
        waiting.addAndGet(-next.event().bytes());
        boolean written = lines.write(next.nanos(), next.event());
        if (!written) {
            lines.writeFull(next.nanos());
            LOG.warn("{} has reached raft.trace.max-size; nothing more is recorded", path);
        }
        over = !written || next.event().details().isLast();
    }
}
