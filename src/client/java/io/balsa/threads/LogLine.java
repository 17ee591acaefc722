package io.balsa.threads;

import io.balsa.InternalApi;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;

/**
 * A line that waits in a {@link LogQueue}.
 *
 * @param audit whether it belongs to the audit log
 * @param text is complete, because the arguments of a line may change while it waits, and is {@link LogText escaped}
 * @param hasCause whether it keeps an exception in memory
 * @param time when it was logged
 * @param thread the name of the thread that has logged it
 * @param backend passes a text to the logging backend, and may block
 */
@InternalApi
public record LogLine(
        boolean audit, String text, boolean hasCause, Instant time, String thread, Consumer<String> backend) {
    /** The logger of the audit log. */
    public static final String AUDIT = "io.balsa.audit";

    private static final int CHARACTERS_OF_A_CAUSE = 2_000;
    private static final Duration LATE = Duration.ofSeconds(1);

    public LogLine {
        text = LogText.escaped(text);
    }

    /** Returns a line that this thread logs now. */
    public static LogLine of(String logger, String text, boolean hasCause, Consumer<String> backend) {
        String thread = Thread.currentThread().getName();
        return new LogLine(AUDIT.equals(logger), String.valueOf(text), hasCause, Instant.now(), thread, backend);
    }

    /** Returns the text with the time at which it was logged. */
    public String dated() {
        return text + " (logged at " + time.truncatedTo(ChronoUnit.MILLIS) + ")";
    }

    long characters() {
        return (long) text.length() + (hasCause ? CHARACTERS_OF_A_CAUSE : 0);
    }

    /** SLF4J cannot pass a time to its backend, so a line that is late has it in its text. */
    void write() {
        backend.accept(time.plus(LATE).isBefore(Instant.now()) ? dated() : text);
    }
}
