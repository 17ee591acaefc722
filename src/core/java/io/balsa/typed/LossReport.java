package io.balsa.typed;

import io.balsa.threads.QueuedLogger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Logs the replies or rows of one kind that do not come back from their bytes. The command goes on: refusing it would
 * differ from what older nodes do with it, and from what this node has done with it before a restart.
 */
final class LossReport {
    private static final Logger LOG = QueuedLogger.of(LossReport.class);

    private final String subject;
    private final AtomicLong count = new AtomicLong();

    LossReport(String subject) {
        this.subject = subject;
    }

    /** Returns the bytes of a reply, after a {@link #check}. */
    <R> byte[] encodeReply(RequestFormat<?, R> format, R reply) {
        byte[] bytes = format.encodeReply(reply);
        if (format.replies().isPresent()) {
            check(format.replies().get(), reply, bytes, 1);
        }
        return bytes;
    }

    /** Returns the bytes of a timer or an event, after a {@link #check}. */
    byte[] encode(RequestFormat<Object, Void> format, Object value) {
        byte[] bytes = format.encodeUnchecked(value);
        check(format.requests(), value, bytes, RequestFormat.recordIn(bytes));
        return bytes;
    }

    /** Logs the first loss, the second, the fourth and so on. */
    <T> void check(Codec<T> codec, T value, byte[] bytes, int from) {
        CodecTrials.lossIfDoubtful(codec, value, bytes, from).ifPresent(loss -> {
            long number = count.incrementAndGet();
            if (Long.bitCount(number) == 1) {
                LOG.error(
                        "{} is not kept as it is ({} so far): {}. Use plain records in a new version of the machine",
                        subject,
                        number,
                        loss);
            }
        });
    }
}
