package io.balsa.role.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LeaderLeaseTest {
    private static final Duration SPAN = Duration.ofNanos(100);

    private final LeaderLease lease = new LeaderLease();

    @Test
    void asksForPromisesForAMinuteAfterARead() {
        long minute = Duration.ofMinutes(1).toNanos();
        lease.use(0);

        lease.begin(1, minute - 1);
        assertThat(lease.needsPromises()).isTrue();
        lease.begin(2, minute);
        assertThat(lease.needsPromises()).isFalse();
    }

    @Test
    void holdsForItsSpanFromTheBeginningOfTheRoundThatWasAnswered() {
        lease.begin(1, 1000);
        lease.begin(2, 1050);

        assertThat(lease.holds(lease.after(1, SPAN), 1099)).isTrue();
        assertThat(lease.holds(lease.after(1, SPAN), 1100)).isFalse();
    }

    @Test
    void aLateAnswerNeverCountsFromALaterRound() {
        lease.begin(1, 1000);
        lease.begin(2, 1050);
        lease.begin(3, 1090);
        lease.confirm(2);

        assertThat(lease.holds(lease.after(1, SPAN), 1100)).isFalse();
        assertThat(lease.after(2, SPAN)).isEqualTo(1150);
    }

    @Test
    void nothingBringsItBackWhenItHasEnded() {
        lease.end();
        lease.begin(1, 1000);

        assertThat(lease.holds(lease.after(1, SPAN), 1000)).isFalse();
    }

    @Test
    void reportsHowOldTheStateIs() {
        StateAge stateAge = new StateAge();
        lease.prove(stateAge, 5);
        assertThat(stateAge.isWithin(1000, 0)).isFalse();
        assertThat(stateAge.ageMillis(0)).isEqualTo(Long.MAX_VALUE);

        lease.begin(1, 1000);
        lease.confirm(1);
        lease.prove(stateAge, 7);

        assertThat(stateAge.index()).isEqualTo(7);
        assertThat(stateAge.isWithin(50, 1049)).isTrue();
        assertThat(stateAge.isWithin(50, 1050)).isFalse();
        assertThat(stateAge.ageMillis(3_001_000)).isEqualTo(3);
    }

    @Test
    void anOlderProofDoesNotMakeTheStateOlder() {
        StateAge stateAge = new StateAge();
        stateAge.prove(100, 9);
        stateAge.prove(50, 8);

        assertThat(stateAge.index()).isEqualTo(9);
    }
}
