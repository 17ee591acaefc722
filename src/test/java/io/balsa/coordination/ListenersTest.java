package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.UnavailableException;
import io.balsa.it.fixture.LogLines;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listeners that block, throw and call back in, and what is left of them after {@code close}. */
final class ListenersTest extends TwoPrograms {
    @Test
    void aListenerThatBlocksOrThrowsDelaysNoOther() {
        CompletableFuture<String> told = new CompletableFuture<>();
        for (int i = 0; i < 40; i++) {
            one.lock("blocks " + i).acquire(LONG).onLost(reason -> told.join());
        }
        one.lock("last").acquire(LONG).onLost(told::complete).onLost(reason -> {
            throw new AssertionError("a mistake of the program");
        });

        SessionLoss.cause(cluster, one);

        assertThat(told).succeedsWithin(LONG);
    }

    @Test
    void aWatchGoesOnAfterAnyMistakeOfItsListener() throws InterruptedException {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        CompletionStage<Watch> watch = one.map("m").watchAllAsync(change -> {
            seen.add(change.key());
            Thread.currentThread().interrupt();
            throw new NoClassDefFoundError("a mistake of the program");
        });
        assertThat(watch).succeedsWithin(LONG);

        for (String key : List.of("a", "b", "c")) {
            other.map("m").put(key, "v");
            assertThat(seen.poll(30, TimeUnit.SECONDS)).isEqualTo(key);
        }
        assertThat(watch.thenCompose(Watch::closeAsync)).succeedsWithin(LONG);
    }

    @Test
    void watchesOfOneKeyShareAQueryAndEachGetsEveryChange() throws InterruptedException {
        BlockingQueue<String> first = new LinkedBlockingQueue<>();
        BlockingQueue<String> second = new LinkedBlockingQueue<>();
        Watch closed = one.map("m").watch("a", change -> first.add("closed"));
        one.map("m").watch("a", change -> first.add(change.value().orElseThrow()));
        one.map("m").watch("a", change -> second.add(change.value().orElseThrow()));
        one.map("m").watch("b", change -> first.add("another key"));
        closed.close();
        assertThat(other.lock("behind the queries").tryAcquire()).isPresent();
        assertThat(cluster.waitingQueries()).isEqualTo(2);

        List.of("1", "2", "3").forEach(value -> other.map("m").put("a", value));

        for (String value : List.of("1", "2", "3")) {
            assertThat(first.poll(30, TimeUnit.SECONDS)).isEqualTo(value);
            assertThat(second.poll(30, TimeUnit.SECONDS)).isEqualTo(value);
        }
    }

    @Test
    void closeTellsAHolderBeforeOthersGetItsLock() {
        CompletableFuture<Optional<Held>> duringListener = new CompletableFuture<>();
        one.lock("a")
                .acquire(LONG)
                .onLost(reason -> duringListener.complete(other.lock("a").tryAcquire()));

        one.close();

        assertThat(duringListener).isCompletedWithValue(Optional.empty());
        assertThat(other.lock("a").acquire(LONG).isHeld()).isTrue();
    }

    @Test
    void closeReleasesOnAnInterruptedThread() {
        one.lock("a").acquire(LONG);
        Thread.currentThread().interrupt();

        one.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(other.lock("a").tryAcquire()).isPresent();
    }

    @Test
    void aListenerMayCloseItsCoordination() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        one.lock("a").acquire(LONG);
        one.map("m").watch("k", change -> {
            one.close();
            closed.complete(null);
        });

        other.map("m").put("k", "v");

        assertThat(closed).succeedsWithin(LONG);
        assertThat(other.lock("a").tryAcquire()).isPresent();
    }

    @Test
    @Tag("long")
    void closeInterruptsAListenerThatDoesNotReturn() {
        CompletableFuture<Void> elected = new CompletableFuture<>();
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        one.election("e").join("one", term -> elected.complete(null), reason -> {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException expected) {
                interrupted.complete(null);
            }
        });
        assertThat(elected).succeedsWithin(LONG);

        one.close();

        assertThat(interrupted).succeedsWithin(LONG);
    }

    @Test
    void closeEndsTheWatches() throws InterruptedException {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        one.map("m").watchAll(change -> seen.add("closed " + change.key()));
        other.map("m").watchAll(change -> seen.add(change.key()));

        one.close();

        for (String key : List.of("a", "b")) {
            other.map("m").put(key, "v");
            assertThat(seen.poll(30, TimeUnit.SECONDS)).isEqualTo(key);
        }
        assertThat(seen).isEmpty();
        assertThatThrownBy(() -> one.map("m").watchAll(change -> {})).isInstanceOf(UnavailableException.class);
    }

    @Test
    void closingTheClientTellsTheHoldersAtOnce() {
        CompletableFuture<String> told = new CompletableFuture<>();
        Held held = one.lock("a").acquire(LONG).onLost(told::complete);

        client.close();

        assertThat(held.isHeld()).isFalse();
        assertThat(told).succeedsWithin(LONG).isEqualTo("the client is closed");
    }

    @Test
    void theLogPromisesNoOtherSessionWhenTheClientIsClosed() throws Exception {
        one.lock("a").acquire(LONG);
        try (LogLines log = new LogLines(Coordination.class)) {
            client.close();

            log.await("Others get them when its time to live is over");
        }
    }
}
