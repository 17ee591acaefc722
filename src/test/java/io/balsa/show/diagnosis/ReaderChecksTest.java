package io.balsa.show.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.Readers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When {@code diagnose} names a reader of events. */
final class ReaderChecksTest {
    private static final long QUOTA = 1000;
    private static final Readers.Reader BUSY = new Readers.Reader("busy", 8, 2, Duration.ofSeconds(1));
    private static final Readers.Reader SLOW = new Readers.Reader("slow", 1, 9, Duration.ofMinutes(59));

    @Test
    void aFewRecentEventsAreNoFinding() {
        assertThat(check(99, BUSY, SLOW)).isEmpty();
        assertThat(check(99)).isEmpty();
    }

    @Test
    void aReaderThatIsAnHourBehindIsNamedWithTheWayToRemoveIt() {
        assertThat(check(1, BUSY, new Readers.Reader("gone", 1, 9, Duration.ofHours(1))))
                .extracting(Finding::next)
                .containsExactly("start it, or if it has gone for good: client.sh readers remove gone --machine queue");
    }

    @Test
    void atATenthOfTheQuotaTheSlowestIsNamedOrThatThereIsNone() {
        assertThat(check(100, BUSY, SLOW))
                .singleElement()
                .extracting(Finding::what)
                .asString()
                .startsWith("the reader slow is 9 events");
        assertThat(check(100))
                .singleElement()
                .extracting(Finding::what)
                .asString()
                .endsWith("has no reader");
    }

    private static List<Finding> check(long bytes, Readers.Reader... readers) {
        return ReaderChecks.check("main", Optional.of("queue"), new Readers(10, 9, bytes, List.of(readers)), QUOTA);
    }
}
