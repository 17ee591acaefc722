package io.balsa.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.testkit.TestCluster;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Timers fire in a shard that no client and no question wakes. */
final class IdleTimersIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final BlockingQueue<String> rung = new LinkedBlockingQueue<>();

    /** Rings after a delay in which its shard has come to rest, and at a date. */
    public static final class AlarmClock extends TypedMachine<AlarmClock.Nothing> {

        private final transient Consumer<String> bell;

        public record Nothing() {}

        public record Wind(Instant date) implements Command<Boolean> {}

        public record Ring(String why) {}

        AlarmClock(Consumer<String> bell) {
            this.bell = bell;
        }

        @Override
        protected Nothing emptyState() {
            return new Nothing();
        }

        @Override
        protected Handlers<Nothing> handlers() {
            return newHandlers()
                    .onCommand(
                            Wind.class,
                            (state, wind) -> Effect.persist(state)
                                    .thenReply(true)
                                    .thenStartTimer("delay", new Ring("delay"), Duration.ofSeconds(6))
                                    .thenStartTimer("date", new Ring("date"), wind.date()))
                    .onTimer(Ring.class, (state, ring) -> {
                        bell.accept(ring.why());
                        return Effect.persist(state).thenReply(true);
                    });
        }
    }

    @Test
    void aTimerFiresAfterItsDelayAndWhenTheClocksReachItsDate() throws InterruptedException {
        try (TestCluster cluster = TestCluster.of(KeyValueMachine::new)
                .shards("alarms", 1, () -> new AlarmClock(rung::add))
                .start()) {
            Instant tomorrow = cluster.date().plus(Duration.ofDays(1));
            TypedClient shard =
                    TypedClient.of(Waiting.served(() -> cluster.client().shards("alarms"))
                            .all()
                            .get(0));

            Waiting.served(() -> shard.submit(new AlarmClock.Wind(tomorrow)));
            expectOnAllNodes("delay");

            cluster.setDate(tomorrow);
            expectOnAllNodes("date");
        }
    }

    private void expectOnAllNodes(String why) throws InterruptedException {
        for (int node = 0; node < 3; node++) {
            assertThat(rung.poll(LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(why);
        }
    }
}
