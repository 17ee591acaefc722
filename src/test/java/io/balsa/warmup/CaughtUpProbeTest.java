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
import org.junit.jupiter.api.Test;

final class CaughtUpProbeTest {
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final long COMMITTED = 1_000_000;

    /** The applied index in each answer of the server. An empty one means that the server is too busy to answer. */
    private static final List<OptionalLong> APPLIED = List.of(
            OptionalLong.of(0),
            OptionalLong.of(COMMITTED / 2),
            OptionalLong.empty(),
            OptionalLong.of(COMMITTED - 10),
            OptionalLong.of(COMMITTED));

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config().withFallback(ConfigFactory.load()));
    private final AtomicInteger questions = new AtomicInteger();

    @AfterEach
    void close() {
        kit.shutdownTestKit();
    }

    @Test
    void aServerRehearsesWhenItHasNearlyCaughtUp() {
        ActorRef<RaftMessage> server = kit.spawn(Behaviors.receive(RaftMessage.class)
                .onMessage(AdminRequest.GetStatus.class, this::onQuestion)
                .build());
        CompletableFuture<Integer> begun = new CompletableFuture<>();
        new CaughtUpProbe(kit.system(), new Target("test", "main"), server)
                .await(() -> begun.complete(questions.get()));

        for (int passed = 0; passed < 100 && !begun.isDone(); passed++) {
            ManualTime.get(kit.system()).timePasses(PAUSE);
        }
        assertThat(begun.getNow(0)).as("questions before it began").isGreaterThanOrEqualTo(4);
    }

    private Behavior<RaftMessage> onQuestion(AdminRequest.GetStatus question) {
        APPLIED.get(Math.min(questions.getAndIncrement(), APPLIED.size() - 1))
                .ifPresent(applied -> question.replyTo().tell(status(question.request(), applied)));
        return Behaviors.same();
    }

    private static AdminReply.Status status(long request, long applied) {
        EntryId last = new EntryId(COMMITTED, 1);
        return new AdminReply.Status(
                request,
                "test",
                "main",
                "node-1",
                "Follower",
                1,
                Optional.empty(),
                Optional.empty(),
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
