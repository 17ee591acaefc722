package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.coordination.shedlock.BalsaLockProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the provider for ShedLock does with a late request, and when it does not learn whether it has got a lock. */
final class ShedLockTest extends TwoPrograms {
    private static final Instant TICK = Instant.parse("2025-01-01T00:00:00Z");
    private static final Duration LEAST = Duration.ofSeconds(30);
    private static final Duration MOST = Duration.ofHours(1);

    @Test
    void aLockThatWasGrantedIsRemoved() throws InterruptedException {
        lockWithoutAnAnswer(one);

        assertThat(lock(other)).isPresent();
    }

    @Test
    void theLockOfAnotherTaskStays() throws InterruptedException {
        assertThat(lock(other)).isPresent();

        lockWithoutAnAnswer(one);

        assertThat(lock(one)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"-30000, true", "-14999, false", "-1, false", "0, false", "14999, false", "30000, true"})
    void aLateRequestOfTheSameTickIsRefusedAfterTheLockHasEnded(long millisAfterTick, boolean granted) {
        assertThat(lock(one, TICK)).isPresent();
        assertThat(one.map("shedlock").remove("report")).isTrue();

        assertThat(lock(other, TICK.plusMillis(millisAfterTick)).isPresent()).isEqualTo(granted);
    }

    @Test
    void aLockThatItsTaskHasShortenedIsFreeAtOnce() {
        Instant now = Instant.now();
        SimpleLock longer = lock(one, now).orElseThrow().extend(MOST, LEAST).orElseThrow();

        longer.extend(MOST, Duration.ZERO).orElseThrow().unlock();

        assertThat(lock(other, now)).isPresent();
    }

    /** ShedLock's KeepAliveLockProvider extends a lock by what is left of the shortest time, or by none. */
    @Test
    void anExtensionAfterTheShortestTimeStillRefusesALateRequest() {
        lock(one, TICK).orElseThrow().extend(MOST, Duration.ZERO).orElseThrow().unlock();

        assertThat(one.map("shedlock").get("report")).isEmpty();
        assertThat(lock(other, TICK)).isEmpty();
    }

    private void lockWithoutAnAnswer(Coordination program) throws InterruptedException {
        cluster.forgetApplied();
        cluster.loseNextAnswer();
        assertThatThrownBy(() -> lock(program))
                .isInstanceOf(LockException.class)
                .hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(cluster.hasApplied(2)).as("the request and the clean-up").isTrue();
    }

    private static Optional<SimpleLock> lock(Coordination program) {
        return lock(program, TICK);
    }

    private static Optional<SimpleLock> lock(Coordination program, Instant askedAt) {
        return new BalsaLockProvider(program).lock(new LockConfiguration(askedAt, "report", MOST, LEAST));
    }
}
