package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.ManualTimers;
import io.balsa.client.Timers;
import io.balsa.typed.protocol.Bookmarks;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** When a reader fetches its stored bookmark, and how much that bookmark lets it confirm. */
final class BookmarkChecksTest {
    private static final long INTERVAL = 20_000;
    private static final long DAY = Duration.ofDays(1).toMillis();

    private final ManualTimers time = new ManualTimers();
    private final AtomicInteger due = new AtomicInteger();
    private final BookmarkChecks checks =
            new BookmarkChecks(new Timers(time), Duration.ofMillis(INTERVAL), due::incrementAndGet);

    @Test
    void oneCheckIsDueAnIntervalAfterTheFirstNewEvent() {
        checks.onResumed(at("0"));
        assertThat(isDueWithin(DAY)).isFalse();

        checks.onHandled(at("1"));
        assertThat(isDueWithin(INTERVAL - 1)).isFalse();
        checks.onHandled(at("2"));

        assertThat(isDueWithin(1)).isTrue();
        assertThat(checks.onChecked(at("2"))).isTrue();
        checks.repeatIfBehind();
        assertThat(isDueWithin(DAY)).isFalse();
    }

    @Test
    void manyBytesMakeItDueAtOnce() {
        checks.onHandled(at("1"));
        assertThat(isDueWithin(0)).isFalse();

        checks.onRead(BookmarkChecks.BYTES);

        assertThat(isDueWithin(0)).isTrue();
        assertThat(isDueWithin(DAY)).isFalse();
    }

    @Test
    void eventsThatComeAgainCauseNoFurtherCheck() {
        checks.onResumed(at("0"));
        checks.onHandled(at("2"));
        assertThat(checks.onChecked(at("0"))).isFalse();

        checks.onHandled(at("1"));
        checks.onHandled(at("2"));

        assertThat(isDueWithin(DAY)).isFalse();
    }

    @Test
    void unlessTheyAreSoManyThatTheyMayBlockTheWriters() {
        checks.onResumed(at("0"));
        checks.onHandled(at("2"));
        checks.onChecked(at("0"));

        checks.onRead(BookmarkChecks.BYTES);

        assertThat(isDueWithin(2 * INTERVAL)).isTrue();
    }

    @Test
    void aCheckWithoutProgressDoublesBothLimits() {
        checks.onResumed(at("0"));
        checks.onHandled(at("1"));
        checks.onChecked(at("0"));

        checks.repeatIfBehind();
        checks.onRead(BookmarkChecks.BYTES);

        assertThat(isDueWithin(2 * INTERVAL - 1)).isFalse();
        assertThat(isDueWithin(1)).isTrue();
    }

    @Test
    void aStoredBookmarkCoversOnlyHandledEventsOfItsOwnSource() {
        Bookmarks handled = at("5@242674583658282,5@142674583658282");

        assertThat(at("3@242674583658282,9").within(handled)).isEqualTo(at("3@242674583658282,5@142674583658282"));
        assertThat(at("3@242674583658282,3@242674583658282").within(handled)).isEqualTo(Bookmarks.CONFIRMED);
        assertThat(at("3").within(handled)).isEqualTo(Bookmarks.CONFIRMED);
    }

    private boolean isDueWithin(long millis) {
        time.passMillis(millis);
        return due.getAndSet(0) > 0;
    }

    private static Bookmarks at(String text) {
        return Bookmarks.parse(text);
    }
}
