package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.WorkQueue.Add;
import io.balsa.example.WorkQueue.Claim;
import io.balsa.example.WorkQueue.Finish;
import io.balsa.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The simulation of the work queue that the manual shows. In CI, {@code WorkQueueTest} runs the same machine, and
 * {@code EffectSimulationTest} simulates timers, waiters, events and {@code onReply}.
 */
@Tag("soak")
final class WorkQueueSimulationTest {
    @Test
    void jobsAreFinishedTimeOutAndDie() {
        // begin simulation
        Simulation.Report report = Simulation.of(WorkQueue::new)
                .commands(random -> new Add("mail", Duration.ofMinutes(5)))
                .commands(random -> new Claim(Duration.ofMinutes(1)))
                .commands(random -> new Claim(Duration.ofHours(1)))
                .onReply(
                        Claim.class,
                        (claim, job, random) -> job.filter(any -> random.nextBoolean())
                                .map(claimed -> new Finish(claimed.id(), claimed.attempt())))
                .run();
        assertThat(List.of(report.timers(), report.waiters(), report.events())).allMatch(count -> count > 0);
        // end simulation
    }
}
