package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.coordination.EventReader;
import io.balsa.it.fixture.Waiting;
import io.balsa.testkit.TestCluster;
import io.balsa.threads.Waits;
import io.balsa.typed.TypedClient;
import io.balsa.typed.effect.Scripted;
import io.balsa.typed.effect.Scripted.Do;
import io.balsa.typed.effect.Scripted.Note;
import io.balsa.typed.effect.Scripted.Tokens;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readers and waiting queries on a node that has reached a limit. */
@Tag("light")
final class EffectLimitsIT {
    @Test
    void aReaderFreesTheQuotaThatItsEventsHaveFilled() throws Exception {
        try (TestCluster cluster = TestCluster.of(Scripted.HEAP::create)
                .nodes(1)
                .setting("raft.quota", "2 MiB")
                .start()) {
            TypedClient notes = TypedClient.of(cluster.client());
            join(notes.submit(new Do("large 2500000")));
            assertThatThrownBy(() -> join(notes.submit(new Do("emit a")))).hasMessageContaining("quota");

            EventReader reader = EventReader.start(notes, "mail", Note.class, event -> {});
            Waiting.await("the confirmation", () -> join(notes.readers()).kept() == 0);
            reader.close();
        }
    }

    @Test
    void aReaderThatIsRemovedWhileItsHandlerFailsDoesNotComeBack() {
        try (TestCluster cluster =
                TestCluster.of(Scripted.HEAP::create).nodes(1).start()) {
            TypedClient notes = TypedClient.of(cluster.client());
            join(notes.submit(new Do("emit a; emit b")));
            EventReader reader = EventReader.start(notes, "mail", Note.class, event -> {
                join(notes.removeReader("mail"));
                throw new IOException("no mail server");
            });

            assertThatThrownBy(() -> join(reader.whenStopped())).hasMessageContaining("it was removed");
        }
    }

    @Test
    void queriesWaitAlthoughTheLeaderHasNoRoomForThem() {
        try (TestCluster cluster = TestCluster.of(Scripted.HEAP::create)
                .nodes(1)
                .setting("raft.max-pending-reads", 4)
                .start()) {
            TypedClient tokens = TypedClient.of(cluster.client());
            List<CompletionStage<Long>> waiting = IntStream.range(0, 10)
                    .mapToObj(each -> tokens.await(new Tokens(1), Duration.ofDays(7)))
                    .toList();

            assertThat(join(tokens.await(new Tokens(1), Duration.ofMillis(500))))
                    .isZero();
            join(tokens.submit(new Do("add 1")));
            assertThat(waiting).extracting(Waiting::join).containsOnly(1L);
        }
    }

    @Test
    void anEventIsNotConfirmedIfItsHandlerReturnsOnlyBecauseItIsInterrupted() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(Scripted.HEAP::create).nodes(1).start()) {
            TypedClient notes = TypedClient.of(cluster.client());
            CompletableFuture<Void> begun = new CompletableFuture<>();
            CompletableFuture<Void> repeated = new CompletableFuture<>();
            AtomicBoolean wasAlone = new AtomicBoolean();
            join(notes.submit(new Do("emit a")));
            EventReader reader = EventReader.start(notes, "mail", Note.class, event -> {
                begun.complete(null);
                while (!Thread.interrupted()) {
                    LockSupport.park();
                }
                wasAlone.set(!Waits.uninterruptibly(repeated, Duration.ofSeconds(1)));
            });
            join(begun);
            try (EventReader next = EventReader.start(notes, "mail", Note.class, event -> repeated.complete(null))) {
                reader.close();

                assertThat(wasAlone)
                        .as("it has returned, and no successor ran beside it")
                        .isTrue();
                join(repeated);
                assertThat(next.isActive()).isTrue();
            }
        }
    }
}
