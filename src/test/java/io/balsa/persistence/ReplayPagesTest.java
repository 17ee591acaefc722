package io.balsa.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.persistence.machine.HistoryRequests.Rows;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class ReplayPagesTest {
    private static CompletionStage<Rows> pageOfOne(long number, long generation) {
        return CompletableFuture.completedFuture(new Rows(List.of(new byte[300_000]), number, 3, generation, false));
    }

    @Test
    void aReplayFailsAtThePageOfAnotherGeneration() {
        ReplayPages pages = new ReplayPages(
                "ann", 3, pageOfOne(1, 7), read -> pageOfOne(read.through(), read.through() == 3 ? 8 : 7));

        assertThat(pages.next()).hasSize(1);
        assertThat(pages.next()).hasSize(1);
        assertThatIllegalStateException().isThrownBy(pages::next).withMessageContaining("recover it again");
    }

    @Test
    void oneLargeEventDoesNotShrinkThePagesAfterIt() {
        assertThat(ReplayPages.fittingCount(List.of(new byte[300_000]))).isOne();
        assertThat(ReplayPages.fittingCount(List.of(new byte[512]))).isEqualTo(512);
        assertThat(ReplayPages.fittingCount(List.of(new byte[100]))).isEqualTo(1000);
    }
}
