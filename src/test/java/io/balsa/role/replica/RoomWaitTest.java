package io.balsa.role.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands have waited for two seconds of term 1, with a state of 600 bytes and a limit of 1000. */
final class RoomWaitTest {
    private final RoomWait wait = new RoomWait();

    @BeforeEach
    void begin() {
        assertThat(wait.goesOn(true, 1000, 600, 1, at(0))).isTrue();
        assertThat(wait.goesOn(true, 1000, 600, 1, at(1))).isTrue();
        assertThat(wait.hasStalled(at(1))).isFalse();
        assertThat(wait.goesOn(true, 1000, 600, 1, at(2))).isTrue();
    }

    @Test
    void itEndsAfterThreeSecondsAlthoughTheStateGrowsALittle() {
        assertThat(wait.goesOn(true, 1000, 700, 1, at(3))).isFalse();
    }

    @Test
    void aStallIsForgottenAfterThreeSeconds() {
        assertThat(wait.hasStalled(at(4))).isTrue();
        assertThat(wait.hasStalled(at(5))).isFalse();
    }

    @Test
    void itBeginsAnewWithAHigherLimit() {
        assertThat(wait.goesOn(true, 1001, 600, 1, at(3))).isTrue();
    }

    @Test
    void itBeginsAnewInAnotherTerm() {
        assertThat(wait.goesOn(true, 1000, 600, 2, at(3))).isTrue();
    }

    @Test
    void itBeginsAnewWhenMostOfTheRoomIsTaken() {
        assertThat(wait.goesOn(true, 1000, 900, 1, at(3))).isTrue();
    }

    @Test
    void itBeginsAnewWhenAFullNodeGetsRoom() {
        assertThat(wait.goesOn(false, 1000, 600, 1, at(2))).isFalse();
        assertThat(wait.goesOn(true, 1000, 600, 1, at(3))).isTrue();
    }

    private static long at(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
