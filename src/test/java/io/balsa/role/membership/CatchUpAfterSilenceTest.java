package io.balsa.role.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.role.membership.CatchUp.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A voter that is far behind would stall the commits that need it. */
final class CatchUpAfterSilenceTest {
    @Test
    void aServerThatWasSilentMustFetchWhatItHasMissed() {
        CatchUp catchUp = new CatchUp(new CatchUp.Limits(3, Duration.ofNanos(10), Duration.ofNanos(1000)), 0, 5);
        assertThat(catchUp.judge(1, 5, 5)).isEqualTo(Verdict.CAUGHT_UP);

        catchUp.noteSilent(20, 50);

        assertThat(catchUp.judge(100, 6, 90)).isEqualTo(Verdict.WAIT);
        assertThat(catchUp.judge(110, 50, 95)).isEqualTo(Verdict.WAIT);
        assertThat(catchUp.judge(115, 95, 96)).isEqualTo(Verdict.CAUGHT_UP);
    }
}
