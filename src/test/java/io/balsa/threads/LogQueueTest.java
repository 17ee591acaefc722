package io.balsa.threads;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.balsa.it.fixture.LogLines;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

/** No caller waits for the backend, memory is bounded, and the log is told what it has missed. */
final class LogQueueTest {
    private final List<Runnable> writers = new ArrayList<>();
    private final LogQueue queue = new LogQueue(writers::add);
    private final List<String> written = new ArrayList<>();

    private void add(String logger, String text) {
        queue.add(LogLine.of(logger, text, false, line -> written.add(text)));
    }

    private List<String> writeAll() {
        try (LogLines log = new LogLines(Level.WARN)) {
            writers.forEach(Runnable::run);
            return log.all();
        }
    }

    @Test
    void linesOfBothKindsKeepTheirOrder() {
        add("any", "1");
        add(LogLine.AUDIT, "2");
        add("any", "3");

        assertThat(writeAll()).isEmpty();
        assertThat(written).containsExactly("1", "2", "3");
    }

    @Test
    void theThreadThatLogsALineDoesNotWriteIt() {
        add("any", "1");
        assertThat(written).isEmpty();

        writeAll();
        assertThat(written).containsExactly("1");
    }

    @Test
    void aWriterThatCouldNotBeStartedIsStartedWithTheNextLine() {
        Iterator<Executor> attempts = List.<Executor>of(
                        task -> {
                            throw new OutOfMemoryError("unable to create native thread");
                        },
                        Runnable::run)
                .iterator();
        LogQueue shortOfThreads = new LogQueue(task -> attempts.next().execute(task));

        Stream.of("1", "2")
                .forEach(text -> shortOfThreads.add(LogLine.of("any", text, false, line -> written.add(text))));

        assertThat(written).containsExactly("1", "2");
    }

    @Test
    void aFloodDropsTheOldestLinesButNoAuditLineAndIsReportedOnce() {
        add(LogLine.AUDIT, "audited");
        IntStream.range(0, WaitingLines.MOST_LINES + 7).forEach(i -> add("any", "line " + i));

        assertThat(writeAll()).singleElement().asString().startsWith("7 lines of the log were dropped");
        assertThat(written).startsWith("audited", "line 7").endsWith("line " + (WaitingLines.MOST_LINES + 6));
        assertThat(List.of(queue.dropped(false), queue.dropped(true))).containsExactly(7L, 0L);
    }

    @Test
    void longLinesAreLimitedByTheirSize() {
        String half = "x".repeat(WaitingLines.MOST_CHARACTERS / 2);
        IntStream.range(0, 5).forEach(i -> add("any", half));
        add("any", half.repeat(3));

        assertThat(writeAll()).singleElement().asString().startsWith("4 lines");
        assertThat(written.size()).isEqualTo(2);
    }

    @Test
    void auditLinesBeyondTheirRoomAreCountedAndDisplaceNone() {
        assertThat(queue.hasRoomForAudit()).isTrue();
        IntStream.range(0, WaitingLines.MOST_LINES + 2).forEach(i -> add(LogLine.AUDIT, "request " + i));

        assertThat(queue.hasRoomForAudit()).isFalse();
        assertThat(queue.unwrittenAudit()).last().asString().startsWith("2 lines of the audit log were dropped");
        assertThat(writeAll()).singleElement().asString().startsWith("2 lines of the audit log were dropped");
        assertThat(written).startsWith("request 0").hasSize(WaitingLines.MOST_LINES);
        assertThat(queue.hasRoomForAudit()).isTrue();
        assertThat(queue.unwrittenAudit()).isEmpty();
    }

    @Test
    void aBackendThatThrowsLosesOnlyThatLine() {
        queue.add(LogLine.of("any", "1", false, line -> {
            throw new IllegalStateException("broken");
        }));
        add("any", "2");

        assertThat(writeAll()).singleElement().asString().startsWith("1 lines of the log were dropped");
        assertThat(written).containsExactly("2");
    }

    @Test
    void aLateLineSaysWhenItWasLogged() {
        queue.add(new LogLine(false, "late", false, Instant.parse("2020-01-02T03:04:05.678Z"), "any", written::add));
        writeAll();

        assertThat(written).containsExactly("late (logged at 2020-01-02T03:04:05.678Z)");
    }

    @Test
    void aLineKeepsItsArgumentsCauseThreadAndContextWhileTheLogHangs() {
        try (HangingLog log = new HangingLog()) {
            List<String> changing = new ArrayList<>(List.of("then"));
            MDC.put("request", "7");
            QueuedLogger.of("queued").warn("it was {}", changing, new IllegalStateException("why"));
            new Log(LogQueueTest.class).warn("of the client");
            MDC.remove("request");
            changing.clear();
            LogQueue.shared().flush();

            assertThat(LogQueue.shared().blockedFor()).isPositive();
            List<ILoggingEvent> lines = log.resume().stream()
                    .filter(line -> line.getMDCPropertyMap().containsKey("request"))
                    .toList();
            assertThat(lines)
                    .extracting(ILoggingEvent::getLoggerName)
                    .containsExactly("queued", getClass().getName());
            assertThat(lines.get(0).getFormattedMessage()).startsWith("it was [then] (logged at ");
            assertThat(lines.get(0).getThrowableProxy().getMessage()).isEqualTo("why");
            assertThat(lines.get(0).getThreadName())
                    .isEqualTo("balsa-log:" + Thread.currentThread().getName());
        }
    }

    @Test
    void aFlushWaitsForALogThatWorks() {
        LogQueue real = new LogQueue(OwnThreads.CALLBACKS);
        IntStream.range(0, 1000).forEach(i -> real.add(LogLine.of("any", "line", false, written::add)));

        real.flush();

        assertThat(written).hasSize(1000);
    }
}
