package io.balsa.machine.apply;

import static io.balsa.machine.apply.ApplierHarness.commands;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.EntryId;
import io.balsa.protocol.Client;
import io.balsa.protocol.reply.ClientReply;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The applier's thread runs the client that it answers, but not when it will call the state machine first (decision
 * 31).
 */
final class ApplierThreadTest {
    private static final String DISPATCHERS = """
            lender {
              type = Dispatcher
              executor = io.balsa.dispatch.UnwatchedExecutor
              sharing = LENDS
              throughput = 1
            }
            pekko.actor.default-dispatcher = ${lender} { sharing = RUNS_USER_CODE }
            """;

    @AutoClose("shutdownTestKit")
    private final ActorTestKit kit = ActorTestKit.create(
            ConfigFactory.load(ConfigFactory.parseString(DISPATCHERS).withFallback(ManualTime.config())));

    private final ApplierHarness harness = ApplierHarness.of(kit);
    private final TestProbe<String> answeredOn = kit.createTestProbe();
    private final TestProbe<Thread> startedOn = kit.createTestProbe();
    private final ActorRef<ClientReply> client =
            kit.spawn(Behaviors.setup(context -> start()), DispatcherSelector.fromConfig("lender"));

    private long next;

    private Behavior<ClientReply> start() {
        startedOn.getRef().tell(Thread.currentThread());
        return Behaviors.receiveMessage(reply -> {
            answeredOn.getRef().tell(Thread.currentThread().getName());
            return Behaviors.same();
        });
    }

    /** A pool lends only while it is idle. Its thread is still at work for a moment after the client has spoken. */
    @BeforeEach
    void theAnswerToALoneCommandWakesNoThread() throws Exception {
        Thread lender = startedOn.receiveMessage();
        String answered = "lender";
        for (next = 1; next <= 100 && answered.contains("lender"); next++) {
            Waiting.await("the pool is idle", () -> lender.getState() == Thread.State.WAITING);
            harness.commitFor(next, commands(next, next), waiting(next));
            answered = answeredOn.receiveMessage();
        }
        assertThat(answered).doesNotContain("lender");
    }

    @Test
    void anAnswerDoesNotWaitForAQuery() {
        harness.ask(next, 1, "q");
        harness.commitFor(next, commands(next, next), waiting(next));

        assertThat(answeredOn.receiveMessage()).contains("lender");
    }

    @Test
    void anAnswerDoesNotWaitForASnapshot() {
        harness.commitFor(next + 1000, commands(next, next + 1000), waiting(next));

        assertThat(answeredOn.receiveMessage()).contains("lender");
    }

    @Test
    void anAnswerDoesNotWaitForLaterCommands() {
        harness.commitFor(next + 1, commands(next + 1, next + 1), waiting(next));
        harness.commit(next + 2, commands(next + 2, next + 2));
        harness.reads(commands(next, next));

        assertThat(answeredOn.receiveMessage()).contains("lender");
    }

    private Applier.Waiting waiting(long index) {
        return new Applier.Waiting(new EntryId(index, 1), new EntryId(index, 1), new Client(client, client), index, 0);
    }
}
