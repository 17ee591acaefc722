package io.balsa.pekko;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.LogGapException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The sources read ahead of their consumers. */
final class ReadAheadTest {
    private static final int BEFORE_THE_GAP = 5;

    private final ActorTestKit kit = ActorTestKit.create();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aGapComesAfterAllThatWasReadBeforeIt() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        SinkQueueWithCancel<StatusReply<Integer>> slow = BalsaStreams.resource(
                        AtomicInteger::new, ReadAheadTest::read, reads -> closed.complete(null))
                .map(element -> element) // the first stage after the source has the buffer
                .runWith(Sink.<StatusReply<Integer>>queue().addAttributes(Attributes.inputBuffer(1, 1)), kit.system());
        join(closed);

        for (int number = 1; number <= BEFORE_THE_GAP; number++) {
            assertThat(join(slow.pull())).contains(StatusReply.success(number));
        }

        assertThat(join(slow.pull()).orElseThrow().getError()).isInstanceOf(LogGapException.class);
        assertThat(join(slow.pull())).isEmpty();
    }

    private static CompletionStage<Optional<Integer>> read(AtomicInteger reads) {
        return reads.incrementAndGet() <= BEFORE_THE_GAP
                ? CompletableFuture.completedFuture(Optional.of(reads.get()))
                : CompletableFuture.failedFuture(new LogGapException(6, 9, "a gap"));
    }
}
