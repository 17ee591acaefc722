package io.balsa.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplayPagesTest {
    @Test
    void oneLargeEventDoesNotShrinkThePagesAfterIt() {
        assertThat(ReplayPages.fittingCount(List.of(new byte[300_000]))).isOne();
        assertThat(ReplayPages.fittingCount(List.of(new byte[512]))).isEqualTo(512);
        assertThat(ReplayPages.fittingCount(List.of(new byte[100]))).isEqualTo(1000);
    }
}
