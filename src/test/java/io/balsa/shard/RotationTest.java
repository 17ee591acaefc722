package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RotationTest {
    private final Rotation rotation = new Rotation(2);

    @Test
    void everyElementGetsItsTurn() {
        List<Integer> five = List.of(1, 2, 3, 4, 5);

        assertThat(List.of(rotation.next(five), rotation.next(five), rotation.next(five), rotation.next(five)))
                .containsExactly(List.of(1, 2), List.of(3, 4), List.of(5), List.of(1, 2));
    }

    @Test
    void aCollectionThatHasShrunkIsTakenWholeInEachRound() {
        rotation.next(List.of(1, 2, 3));

        assertThat(rotation.next(List.of(1, 2))).containsExactly(1, 2);
        assertThat(rotation.next(List.of(1, 2))).containsExactly(1, 2);
        assertThat(rotation.next(List.of())).isEmpty();
    }
}
