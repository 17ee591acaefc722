package io.balsa.threads;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Stands between Balsa's threads and the logging backend, whose appenders may block for ever (decision 31). One thread
 * writes the lines in the order in which they were logged. Any thread may use it.
 *
 * <p>Memory is bounded by {@link WaitingLines}. Of ordinary lines the oldest are dropped, so that the last ones before
 * an exit stay. Audit lines have their own room, and none displaces another. A line says how many were dropped.
 */
@InternalApi
public class LogQueue {
    private static final String THREAD = "balsa-log";

    /** The log counts as hanging when one line has taken so long. */
    private static final Duration HANGING = Duration.ofSeconds(2);

    private static final Duration LONGEST_FLUSH = Duration.ofSeconds(5);
    private static final Executor WRITER = OwnThreads.limited(THREAD, 1);
    private static volatile LogQueue shared = new LogQueue(WRITER);

    private final Executor executor;
    private final WaitingLines ordinary = new WaitingLines();
    private final WaitingLines audit = new WaitingLines();

    /** It is registered only while lines wait, because a hook keeps the classes of a closed application in memory. */
    private Thread exitHook;

    private long added;
    private boolean busy;
    private long progressAt;
    private Optional<LogLine> current = Optional.empty();
    private volatile Thread writer;

    /** @param executor runs one task at a time, which writes lines until none waits */
    public LogQueue(Executor executor) {
        this.executor = executor;
    }

    /** Returns the queue of this process. */
    public static LogQueue shared() {
        return shared;
    }

    /** Replaces the queue of this process, for tests. Returns the old one. */
    public static LogQueue share(LogQueue queue) {
        LogQueue before = shared;
        shared = queue;
        return before;
    }

    /** Takes a line without waiting. */
    public void add(LogLine line) {
        if (enqueue(line) && !succeeds(() -> executor.execute(this::writeAll))) {
            noteNoWriter();
        }
    }

    /** The process can start no thread now. The line waits, and the next one tries again. */
    private synchronized void noteNoWriter() {
        busy = false;
        unlessExiting(Runtime.getRuntime()::removeShutdownHook);
    }

    /** Returns whether the writer must be started. */
    private synchronized boolean enqueue(LogLine line) {
        if (line.audit()) {
            audit.addOrDrop(added++, line);
        } else {
            ordinary.addDroppingOldest(added++, line);
        }
        if (busy) {
            return false;
        }
        busy = true;
        progressAt = System.nanoTime();
        if (exitHook == null) {
            exitHook = OwnThreads.named(THREAD + "-flush").newThread(this::flush);
        }
        unlessExiting(Runtime.getRuntime()::addShutdownHook);
        return true;
    }

    private void unlessExiting(Consumer<Thread> change) {
        try {
            change.accept(exitHook);
        } catch (IllegalStateException | SecurityException exiting) {
            // The hook that stops a node or a client flushes by itself.
        }
    }

    private void writeAll() {
        Thread thread = Thread.currentThread();
        String name = thread.getName();
        writer = thread;
        try {
            reportDropped();
            for (Optional<LogLine> line = next(); line.isPresent(); line = next()) {
                thread.setName(THREAD + ":" + line.get().thread());
                write(line.get());
                thread.setName(name);
                reportDropped();
            }
        } finally {
            thread.setName(name);
        }
    }

    private void write(LogLine line) {
        boolean written = succeeds(line::write);
        synchronized (this) {
            current = Optional.empty();
            if (!written) {
                (line.audit() ? audit : ordinary).countDropped();
            }
        }
    }

    private static boolean succeeds(Runnable writing) {
        try {
            writing.run();
            return true;
        } catch (RuntimeException | Error broken) {
            return false;
        }
    }

    private synchronized Optional<LogLine> next() {
        progressAt = System.nanoTime();
        WaitingLines oldest = audit.firstNumber() < ordinary.firstNumber() ? audit : ordinary;
        current = oldest.size() == 0 ? Optional.empty() : Optional.of(oldest.removeFirst());
        if (current.isEmpty()) {
            busy = false;
            writer = null;
            unlessExiting(Runtime.getRuntime()::removeShutdownHook);
            notifyAll();
        }
        return current;
    }

    private void reportDropped() {
        report(ordinary, text -> LoggerFactory.getLogger(LogQueue.class).warn(text));
        report(audit, text -> LoggerFactory.getLogger(LogLine.AUDIT).error(text));
    }

    private void report(WaitingLines lines, Consumer<String> backend) {
        long count = unreported(lines);
        if (count > 0 && succeeds(() -> backend.accept(loss(count, lines == audit)))) {
            synchronized (this) {
                lines.countReported(count);
            }
        }
    }

    private synchronized long unreported(WaitingLines lines) {
        return lines.unreported();
    }

    private static String loss(long count, boolean audit) {
        return count + (audit ? " lines of the audit log" : " lines of the log")
                + " were dropped, because the log did not take them in time; check what reads or stores the log";
    }

    /** Returns whether this thread is passing a line to the backend. */
    public boolean isWriter() {
        return Thread.currentThread().equals(writer);
    }

    /**
     * Waits until no line waits, but for at most five seconds, and not for a log that hangs. An interrupt does not end
     * the wait, and the thread keeps it.
     */
    public synchronized void flush() {
        long end = System.nanoTime() + LONGEST_FLUSH.toNanos();
        boolean interrupted = false;
        while (busy && !isWriter() && patience(end) > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, patience(end));
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private long patience(long end) {
        long now = System.nanoTime();
        return Math.min(end - now, progressAt + HANGING.toNanos() - now);
    }

    /** Returns false when so many audit lines wait that requests which can be refused should be. */
    public synchronized boolean hasRoomForAudit() {
        return !audit.isHalfFull();
    }

    /** Returns the audit lines that are not known to be written, with their times, and the loss of any others. */
    public synchronized List<String> unwrittenAudit() {
        Stream<LogLine> lines = Stream.concat(current.filter(LogLine::audit).stream(), audit.all().stream());
        Stream<String> lost = audit.unreported() > 0 ? Stream.of(loss(audit.unreported(), true)) : Stream.empty();
        return Stream.concat(lines.map(LogLine::dated), lost).toList();
    }

    /** Returns how many lines of the audit log, or of the rest, were dropped. */
    public synchronized long dropped(boolean ofAudit) {
        return (ofAudit ? audit : ordinary).dropped();
    }

    /** Returns how long the backend has been busy with one line; zero when it has none. */
    public synchronized Duration blockedFor() {
        return busy ? Duration.ofNanos(System.nanoTime() - progressAt) : Duration.ZERO;
    }
}
