package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Target;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What ends with a connection or with a share of it, and what goes on. */
final class EndOfConnectionTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final AtomicLong nanos = new AtomicLong();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final Connection connection = ConnectionRuntime.owning(
            new Silent(), new RequestQueue(new ClientSettings(LONG, 8, 1 << 20, 1 << 20, 100, false), nanos::get));
    private final Timers timers = connection.runtime().timers();
    private int surveys;

    private final class Silent extends UnusedTransport {
        @Override
        public void await(
                byte[] query, Consistency consistency, Duration wait, Consumer<? super Outcome<Applied>> answer) {}

        @Override
        public void subscribe(Subscriber subscriber) {
            subscribers.add(subscriber);
        }

        @Override
        public void listServers(Consumer<? super Outcome<List<String>>> answer) {
            surveys++;
        }

        @Override
        public Transport forShard(Target shard, RequestQueue queue) {
            return new Silent();
        }
    }

    @AfterEach
    void close() {
        connection.close();
    }

    @Test
    void closeWaitsForTheActionOfATimerThatHasBegun() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> examined = new CompletableFuture<>();
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletionStage<Void> stage = connection.callbacks().completing(own);
        Future<?> _ = timers.after(Duration.ZERO, () -> {
            begun.complete(null);
            Waits.uninterruptibly(examined, Duration.ofMillis(300));
            own.complete(null);
        });
        Waiting.join(begun);

        connection.close();

        assertThat(stage).isDone();
        examined.complete(null);
    }

    @Test
    void anActionThatFailsAtTheEndLeavesNoOtherStagePending() {
        timers.resume(LONG, () -> {
            throw new IllegalStateException("the test has broken this action");
        });
        CompletionStage<Applied> later = connection.await(new byte[] {1}, LONG);

        connection.close();

        assertThat(later).isCompletedExceptionally();
    }

    @Test
    void aShareForgetsASubscriptionThatHasEnded() {
        Connection share = connection.share();
        int before = share.timers().running();
        share.subscribe(1).close();
        assertThat(subscribers.get(0).cancelled()).isDone();
        subscribers.get(0).ended().accept(new Outcome.Done<>(null));

        assertThat(share.timers().running()).isEqualTo(before);
    }

    @Test
    void closingAShareCancelsItsSubscription() {
        Connection share = connection.share();
        CompletionStage<?> next = share.subscribe(1).next(Waiting.LIMIT);
        assertThat(subscribers.get(0).cancelled()).isNotDone();

        share.close();

        assertThat(subscribers.get(0).cancelled()).isDone();
        assertThat(next).failsWithin(Waiting.LIMIT).withThrowableThat().withCauseInstanceOf(UnavailableException.class);
    }

    /** All shares of a connection use the clients of shards that the first of them has opened. */
    @Test
    void aShardStillAsksWhetherItsSetExistsWhenTheShareThatOpenedItIsClosed() {
        Connection share = connection.share();
        Connection shard = share.runtime()
                .ofShard(new Target("c", "orders-0"), new ShardSet("orders", 1, 3))
                .direct();
        share.close();
        nanos.addAndGet(LONG.toNanos());

        shard.runtime().reportOutage("no leader");

        assertThat(surveys).isOne();
    }
}
