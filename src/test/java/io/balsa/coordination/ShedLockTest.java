package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.coordination.shedlock.BalsaLockProvider;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Test;

/** What the provider for ShedLock leaves behind when it does not learn whether it has got a lock. */
final class ShedLockTest extends TwoPrograms {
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

    private void lockWithoutAnAnswer(Coordination program) throws InterruptedException {
        cluster.forgetApplied();
        cluster.loseNextAnswer();
        assertThatThrownBy(() -> lock(program))
                .isInstanceOf(LockException.class)
                .hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(cluster.hasApplied(2)).as("the request and the clean-up").isTrue();
    }

    private static Optional<SimpleLock> lock(Coordination program) {
        return new BalsaLockProvider(program)
                .lock(new LockConfiguration(ClockProvider.now(), "report", Duration.ofHours(1), Duration.ZERO));
    }
}
