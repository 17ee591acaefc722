package io.balsa.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.model.EntryId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class CaughtUpProbeTest {
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final long COMMITTED = 1_000_000;

    private static final Optional<String> LEADER = Optional.of("node-2");

    /** What a server answers to a question. Without an applied index it is too busy to answer. */
    private record State(OptionalLong applied, long term, Optional<String> leader) {}

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config().withFallback(ConfigFactory.load()));

    @AfterEach
    void close() {
        kit.shutdownTestKit();
    }

    @Test
    void aServerRehearsesWhenItHasNearlyCaughtUp() {
        assertThat(questionsUntil(Duration.ZERO, applied(0), applied(COMMITTED / 2), busy(), applied(COMMITTED - 10)))
                .isGreaterThanOrEqualTo(4);
    }

    @Test
    void theSteadyTimeBeginsAgainWithoutALeaderInANewTermAndAfterSilence() {
        State steady = applied(COMMITTED);
        State leaderless = new State(steady.applied(), 1, Optional.empty());
        State newTerm = new State(steady.applied(), 2, LEADER);
        Duration time = PAUSE.multipliedBy(2);

        assertThat(questionsUntil(time, steady, steady, leaderless, steady)).isGreaterThanOrEqualTo(6);
        assertThat(questionsUntil(time, steady, steady, busy(), steady)).isGreaterThanOrEqualTo(6);
        assertThat(questionsUntil(time, steady, steady, newTerm)).isGreaterThanOrEqualTo(5);
    }

    private static State applied(long index) {
        return new State(OptionalLong.of(index), 1, LEADER);
    }

    private static State busy() {
        return new State(OptionalLong.empty(), 1, LEADER);
    }

    /** Returns the number of questions before the wait has ended. The server stays in the last state. */
    private int questionsUntil(Duration steady, State... states) {
        AtomicInteger questions = new AtomicInteger();
        ActorRef<RaftMessage> server = kit.spawn(Behaviors.receive(RaftMessage.class)
                .onMessage(
                        AdminRequest.GetStatus.class,
                        question -> answer(question, states[Math.min(questions.getAndIncrement(), states.length - 1)]))
                .build());
        CompletableFuture<Integer> begun = new CompletableFuture<>();
        new CaughtUpProbe(kit.system(), new Target("test", "main"), server)
                .await(steady, _ -> begun.complete(questions.get()));

        for (int passed = 0; passed < 1000 && !begun.isDone(); passed++) {
            ManualTime.get(kit.system()).timePasses(PAUSE.dividedBy(4));
        }
        return begun.getNow(0);
    }

    private static Behavior<RaftMessage> answer(AdminRequest.GetStatus question, State state) {
        state.applied().ifPresent(applied -> question.replyTo().tell(status(question.request(), applied, state)));
        return Behaviors.same();
    }

    private static AdminReply.Status status(long request, long applied, State state) {
        EntryId last = new EntryId(COMMITTED, 1);
        return new AdminReply.Status(
                request,
                "test",
                "main",
                "node-1",
                "Follower",
                state.term(),
                Optional.empty(),
                state.leader(),
                true,
                last,
                last,
                COMMITTED,
                applied,
                1,
                0,
                "",
                List.of(),
                Optional.empty(),
                Optional.empty());
    }
}
