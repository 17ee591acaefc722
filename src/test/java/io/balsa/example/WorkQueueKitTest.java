package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.WorkQueue.Add;
import io.balsa.example.WorkQueue.Backlog;
import io.balsa.example.WorkQueue.Claim;
import io.balsa.example.WorkQueue.Dead;
import io.balsa.example.WorkQueue.Job;
import io.balsa.testkit.MachineTestKit;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The tests of the work queue's handlers that the manual shows. */
final class WorkQueueKitTest {
    // begin unit
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private final MachineTestKit<WorkQueue> kit = MachineTestKit.of(WorkQueue::new);

    @Test
    void aJobIsDeadAfterThreeTimeouts() {
        long id = kit.runCommand(new Add("mail", MINUTE));
        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(kit.runCommand(new Claim(MINUTE))).map(Job::attempt).contains(attempt);
            kit.restart(); // through a snapshot
            kit.timePasses(MINUTE);
        }
        assertThat(kit.events()).containsExactly(new Dead(id, "mail"));
        assertThat(kit.runQuery(new Backlog())).isZero();
    }

    @Test
    void theJobOfADeadWorkerGoesToOneThatWaits() {
        long worker = kit.openSession();
        long id = kit.runCommand(new Add("mail", MINUTE));
        kit.runCommand(worker, new Claim(MINUTE));
        CompletableFuture<Optional<Job>> waiting = kit.submit(new Claim(MINUTE));
        assertThat(waiting).isNotDone();

        kit.endSession(worker);
        kit.timePasses(Duration.ofMillis(1));
        assertThat(waiting).isCompletedWithValue(Optional.of(new Job(id, "mail", MINUTE, 2)));
    }
    // end unit
}
