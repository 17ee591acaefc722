package io.balsa.cli.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.pod.StopRule.When;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PatienceTest {
    private final Patience patience = new Patience(0);

    @Test
    void aReasonMustLastWithoutABreak() {
        assertThat(isOverAt(24, When.SOON, 0)).isFalse();
        assertThat(isOverAt(30, When.NOT_YET, 0)).isFalse();
        assertThat(isOverAt(54, When.SOON, 0)).isFalse();
        assertThat(isOverAt(55, When.SOON, 0)).isTrue();
    }

    @Test
    void aMemberThatIsNotNeededDoesNotWait() {
        assertThat(isOverAt(0, When.NOW, 0)).isTrue();
    }

    @Test
    void theElectionAfterTheFirstTurnDoesNotCancelTheSecond() {
        assertThat(isOverAt(1, When.SOON, 1)).isFalse();
        assertThat(isOverAt(26, When.SOON, 0)).isFalse();
        assertThat(isOverAt(40, When.SOON, 0)).isTrue();
    }

    private boolean isOverAt(int second, When when, int turn) {
        return patience.isOver(
                new StopRule.Verdict(when, "", turn), Duration.ofSeconds(second).toNanos());
    }
}
