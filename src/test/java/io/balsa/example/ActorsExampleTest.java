package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.WorkQueue.Add;
import io.balsa.example.WorkQueue.Claim;
import io.balsa.example.WorkQueue.Job;
import io.balsa.pekko.MachineActor;
import io.balsa.pekko.MachineActor.Execute;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The code of the page on actors. */
final class ActorsExampleTest {
    // begin worker
    static Behavior<StatusReply<Optional<Job>>> worker(ActorRef<MachineActor.Request> queue, ActorRef<Job> printer) {
        return Behaviors.setup(context -> {
            var claim = new Execute<>(new Claim(Duration.ofMinutes(1)), context.getSelf());
            queue.tell(claim);
            return Behaviors.receiveMessage(reply -> {
                reply.getValue().ifPresent(printer::tell); // the printer sends Finish
                queue.tell(claim);
                return Behaviors.same();
            });
        });
    }
    // end worker

    private static final Duration LIMIT = Duration.ofMinutes(1);

    @RegisterExtension
    final TestClusterExtension nodes = TestClusterExtension.of(WorkQueue::new);

    final ActorTestKit kit = ActorTestKit.create();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aJobThatIsNeverFinishedIsReportedAlthoughTheLeaderCrashes(TestCluster cluster) {
        ActorRef<MachineActor.Request> queue = kit.spawn(MachineActor.create(TypedClient.of(cluster.client())));
        TestProbe<StatusReply<Long>> added = kit.createTestProbe();
        TestProbe<Job> printer = kit.createTestProbe();
        TestProbe<String> pager = kit.createTestProbe();
        kit.spawn(worker(queue, printer.getRef()));
        kit.spawn(DeadJobReporter.create(queue, pager.getRef()));

        queue.tell(new Execute<>(new Add("invoice", Duration.ofMillis(500)), added.getRef()));
        long id = added.receiveMessage(LIMIT).getValue();
        cluster.leader().crash();

        assertThat(printer.receiveSeveralMessages(3, LIMIT)).allMatch(job -> job.id() == id);
        pager.expectMessage(LIMIT, "the job invoice is dead");
    }
}
