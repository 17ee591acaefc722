package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.UnavailableException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The exception of a blocking method shows who has called it. Without frames, {@code java Hello.java} would crash. */
final class StackTraceTest extends TwoPrograms {
    @Test
    void aTakenLockShowsTheCaller() {
        other.lock("a").acquire(LONG);

        assertShowsThisClass(
                catchThrowableOfType(TakenException.class, () -> one.lock("a").acquire(Duration.ofMillis(200))));
    }

    @Test
    void aClosedClientShowsTheCaller() {
        client.close();

        assertShowsThisClass(catchThrowableOfType(
                UnavailableException.class, () -> one.counter("a").get()));
    }

    private static void assertShowsThisClass(Throwable thrown) {
        assertThat(thrown.getStackTrace())
                .extracting(StackTraceElement::getClassName)
                .contains(StackTraceTest.class.getName());
    }
}
