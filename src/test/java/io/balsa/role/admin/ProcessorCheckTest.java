package io.balsa.role.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.measure.Measures;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;

/** The timer of the check is due after 100 to 300 ms, so a step of 100 ms is never late and one of 400 ms always. */
final class ProcessorCheckTest {
    private static final Duration IN_TIME = Duration.ofMillis(100);
    private static final Duration LATE = Duration.ofMillis(400);

    private final AtomicLong clock = new AtomicLong();
    private final Measures measures = new Measures();
    private final BehaviorTestKit<ProcessorCheck.Tick> check = BehaviorTestKit.create(
            ProcessorCheck.create(NodeId.of("n1"), measures, clock::get, new SplittableRandom(1)));

    @Test
    void aSinglePauseIsNoShortage() {
        fire(50, IN_TIME);
        fire(1, Duration.ofSeconds(10));

        assertThat(shortage()).isEmpty();
        assertThat(measures.timers().lateCount()).isOne();
        assertThat(check.getAllLogEntries()).isEmpty();
    }

    @Test
    void aFifthOfLateTimersIsAShortageThatEndsWithItsCause() {
        fire(40, IN_TIME);
        fire(9, LATE);
        assertThat(shortage()).isEmpty();

        fire(1, LATE);
        assertThat(shortage().orElseThrow().problem()).contains("20 % of its recent timers");

        fire(300, IN_TIME);
        assertThat(shortage()).isEmpty();
    }

    @Test
    void aLastingShortageIsLoggedEveryFiveMinutes() {
        fire(1000, LATE);

        assertThat(check.getAllLogEntries())
                .hasSize(2)
                .allSatisfy(
                        entry -> assertThat(entry.message()).contains("n1: it is short of CPU", "raise its CPU limit"));
    }

    private void fire(int count, Duration after) {
        for (int i = 0; i < count; i++) {
            clock.addAndGet(after.toNanos());
            check.run(ProcessorCheck.Tick.DUE);
        }
    }

    private Optional<Alarm> shortage() {
        return ProcessorCheck.shortage(measures, clock.get());
    }
}
