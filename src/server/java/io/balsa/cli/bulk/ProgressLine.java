package io.balsa.cli.bulk;

import io.balsa.show.Answer;
import io.balsa.show.Json;
import io.balsa.show.Output;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Says on standard error how far a step has come, once a second. A step that is quicker says nothing. */
final class ProgressLine {
    private static final long INTERVAL = Duration.ofSeconds(1).toNanos();

    private final Output output;
    private final LongSupplier nanos;
    private final String verb;
    private final String ofTotal;
    private long shownAt;
    private long done;

    /** @param total the number of keys of the step; 0 when it is not known */
    ProgressLine(Output output, LongSupplier nanos, String verb, long total) {
        this.output = output;
        this.nanos = nanos;
        this.verb = verb;
        this.ofTotal = total == 0 ? "" : " of " + total;
    }

    /** @param verb what the step does, as in "writing" */
    static ProgressLine of(Output output, String verb, long total) {
        return new ProgressLine(output, System::nanoTime, verb, total);
    }

    void add(long keys) {
        done += keys;
        long now = nanos.getAsLong();
        if (done == keys) { // the time before the first keys is mostly that of connecting
            shownAt = now;
        } else if (now - shownAt >= INTERVAL) {
            shownAt = now;
            output.remark(verb + ": " + done + ofTotal + " keys");
        }
    }

    long done() {
        return done;
    }

    static String keys(long count) {
        return count == 1 ? "1 key" : count + " keys";
    }

    /** Returns a key for a message: between quotation marks, and with its control characters escaped. */
    static String quoted(byte[] key) {
        String text = new String(Json.encode(Answer.readable(key)), StandardCharsets.UTF_8);
        return Answer.isBinary(key) ? text + " (base64)" : text;
    }
}
