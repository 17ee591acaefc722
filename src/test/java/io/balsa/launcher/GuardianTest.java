package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.machine.replica.PoisonCommandExamples;
import io.balsa.node.Guardian;
import io.balsa.node.HttpProvider;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.NodeView;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LogCapturingExtension;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** When the raft actor ends, the guardian ends too, with a reason for the exit code. */
@ExtendWith(LogCapturingExtension.class)
final class GuardianTest {
    /** With timeouts longer than any pause of a busy machine; a test that passes does not use them up. */
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load());

    private static final NodeConfig CONFIG = NodeConfig.of(ConfigFactory.parseString("raft.warmup = off")
            .withFallback(ConfigFactory.parseFile(Path.of("conf/node-1.conf").toFile())));

    private final ExitReason exitReason = new ExitReason();
    private final TestProbe<Object> outside = KIT.createTestProbe();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void aFailureEndsTheGuardianAndIsReportedOnce() {
        LoggingTestKit.error("node-1 has failed").withOccurrences(1).expect(KIT.system(), () -> {
            outside.expectTerminated(guard(failing(new IllegalStateException("two leaders in term 7"))));
            return null;
        });
        assertThat(exitReason.await()).isEqualTo(NodeExitCode.INTERNAL);
    }

    @Test
    void aPoisonCommandIsReportedWithItsNextStepWhateverTheMachineHasThrown() {
        RuntimeException poison = PoisonCommandExamples.at(7, new ConfigException.Missing("of.the.machine"));

        LoggingTestKit.error("node-1 has stopped: the state machine orders has failed at index 7")
                .withMessageRegex("client.sh log skip 7")
                .expect(KIT.system(), () -> {
                    outside.expectTerminated(guard(failing(poison)));
                    return null;
                });
        assertThat(exitReason.await()).isEqualTo(NodeExitCode.INTERNAL);
    }

    @Test
    void theGuardianReportsItsOwnFailureWithTheCauseThatPekkoHasWrapped() {
        HttpProvider.Prepared http = new HttpProvider.Prepared(
                context -> {
                    throw new ConfigurationException("no dispatcher", new ClassNotFoundException("no.Such"));
                },
                server -> Behaviors.empty());
        Guardian.Setup setup = new Guardian.Setup(CONFIG, serving(), new NodeView(), Optional.of(http));

        LoggingTestKit.error("has stopped: no dispatcher: java.lang.ClassNotFoundException: no.Such")
                .expect(KIT.system(), () -> {
                    outside.expectTerminated(guard(setup));
                    return null;
                });

        assertThat(exitReason.await()).isEqualTo(NodeExitCode.BAD_CONFIG);
    }

    @Test
    void aNodeThatStopsUnaskedIsAFailure() {
        ActorRef<Guardian.Command> guardian = guard(Behaviors.stopped());

        outside.expectTerminated(guardian);
        assertThat(exitReason.because(NodeExitCode.OK)).as("the first reason").isFalse();
        assertThat(exitReason.await()).isEqualTo(NodeExitCode.INTERNAL);
    }

    @Test
    void aLeaderIsAskedToResignAndThenStopped() {
        ActorRef<Guardian.Command> guardian = guard(serving());
        TestProbe<Local.Resigned> resigned = KIT.createTestProbe();
        TestProbe<Done> stopped = KIT.createTestProbe();

        guardian.tell(new Guardian.Resign(resigned.getRef()));
        resigned.expectMessageClass(Local.Resigned.class);
        guardian.tell(new Guardian.Stop(stopped.getRef()));
        outside.expectMessage("flushed");
        stopped.expectMessage(Done.getInstance());

        assertThat(exitReason.because(NodeExitCode.OK)).as("the first reason").isTrue();
    }

    private ActorRef<Guardian.Command> guard(Behavior<RaftMessage> node) {
        return guard(new Guardian.Setup(CONFIG, node, new NodeView(), Optional.empty()));
    }

    private ActorRef<Guardian.Command> guard(Guardian.Setup setup) {
        return KIT.spawn(Guardian.create(setup, new StandaloneNode(CONFIG.settings(), exitReason)));
    }

    private static Behavior<RaftMessage> failing(RuntimeException failure) {
        return Behaviors.setup(context -> {
            throw failure;
        });
    }

    private Behavior<RaftMessage> serving() {
        return Behaviors.receive(RaftMessage.class)
                .onMessage(AdminRequest.GetStatus.class, status -> Behaviors.same())
                .onMessage(Local.Resign.class, resign -> {
                    resign.replyTo().tell(new Local.Resigned());
                    return Behaviors.same();
                })
                .onSignal(PostStop.class, stopped -> {
                    outside.getRef().tell("flushed");
                    return Behaviors.same();
                })
                .build();
    }
}
