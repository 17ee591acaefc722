package io.balsa.threads;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** A real {@link LogQueue}, and an appender for all lines from INFO on that blocks until {@link #resume}. */
public final class HangingLog extends UnsynchronizedAppenderBase<ILoggingEvent> implements AutoCloseable {
    private static final Duration LONGEST = Duration.ofMinutes(5);

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Level level = root.getLevel();
    private final LogQueue queue =
            new LogQueue(task -> OwnThreads.named("balsa-log").newThread(task).start());
    private final LogQueue before = LogQueue.share(queue);
    private final CompletableFuture<Void> blocked = new CompletableFuture<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();

    /** Returns when the appender is busy with a first line. */
    public HangingLog() {
        start();
        root.setLevel(Level.INFO);
        root.addAppender(this);
        queue.add(LogLine.of("test", "first", false, root::info));
        Waits.uninterruptibly(blocked, LONGEST);
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        blocked.complete(null);
        Waits.uninterruptibly(resumed, LONGEST);
        events.add(event);
    }

    /** Lets the appender work, and returns all lines when none waits. */
    public List<ILoggingEvent> resume() {
        resumed.complete(null);
        CompletableFuture<Void> written = new CompletableFuture<>();
        queue.add(LogLine.of("test", "", false, text -> written.complete(null)));
        Waits.uninterruptibly(written, LONGEST);
        queue.flush();
        return List.copyOf(events);
    }

    @Override
    public void close() {
        resume();
        root.detachAppender(this);
        root.setLevel(level);
        LogQueue.share(before);
    }
}
