package io.balsa.cli.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RejoinPauseTest {
    private final RejoinPause rejoinPause = new RejoinPause();

    @Test
    void thePauseGrowsWhileTheProgramEndsSoon() {
        assertThat(rejoinPause.after(Duration.ZERO)).isEqualTo(Duration.ofSeconds(1));
        assertThat(rejoinPause.after(Duration.ZERO)).isEqualTo(Duration.ofSeconds(2));
        for (int i = 0; i < 10; i++) {
            rejoinPause.after(Duration.ofSeconds(59));
        }
        assertThat(rejoinPause.after(Duration.ZERO)).isEqualTo(RejoinPause.LONGEST);
    }

    @Test
    void thePauseIsShortAfterAProgramThatHasRunForLong() {
        rejoinPause.after(Duration.ZERO);
        rejoinPause.after(Duration.ZERO);

        assertThat(rejoinPause.after(Duration.ofMinutes(5))).isEqualTo(RejoinPause.SHORTEST);
        assertThat(rejoinPause.after(Duration.ZERO)).isEqualTo(Duration.ofSeconds(2));
    }
}
