package io.balsa.role.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.RaftMessage;
import io.balsa.sim.fixture.ShippedTimings;
import java.time.Duration;
import java.util.SplittableRandom;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

final class ClockTest {
    private long now;
    private Clock clock;
    private final BehaviorTestKit<RaftMessage> server = BehaviorTestKit.create(Behaviors.withTimers(timers -> {
        clock = new Clock(timers, ShippedTimings.TIMING, () -> now, () -> 0, new SplittableRandom(1));
        return Behaviors.ignore();
    }));

    /** A new timer would discard the tick, and every hello in a long mailbox changes the delay a little. */
    @Test
    void anElectionTickThatWaitsInTheMailboxIsReplacedOnlyIfItIsNoLongerDue() {
        clock.armElection();
        server.getAllEffects();
        now = Duration.ofSeconds(3).toNanos();

        clock.setDelay(Duration.ofMillis(200).toNanos());
        assertThat(server.getAllEffects()).isEmpty();

        clock.setDelay(Duration.ofSeconds(2).toNanos());
        assertThat(server.getAllEffects()).singleElement().isInstanceOf(Effect.TimerScheduled.class);
    }
}
