package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminQuestion.Plain;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Members;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.role.IdleDrivenTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A request that changes something is sent once. So the server's refusal is true however late it arrives. */
final class AdminChangesTest {
    private static final ActorTestKit KIT = ActorTestKit.create(IdleDrivenTime.config());
    private static final ManualTime TIME = ManualTime.get(KIT.system());
    private static final String SERVER = "pekko://raft@s1:1/user/raft";
    private static final AdminQuestion REMOVAL = new AdminQuestion.ChangeMembers(Members.removing("n3"));
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 8, 1 << 20, 1 << 20, 100, false);

    private final AtomicLong nanos = new AtomicLong();
    private final List<AdminRequest> changes = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Outcome<AdminReply>> outcome = new CompletableFuture<>();
    private final TestProbe<Outcome<?>> settled = KIT.createTestProbe();
    private final ActorRef<RaftClient.Command> client = KIT.spawn(RaftClient.create(new RaftClient.Setup(
            new Target("test", "main"), List.of(SERVER), SETTINGS, nanos::get, (to, any) -> this::receive, 0)));
    private volatile Optional<String> role = Optional.of("Leader");
    private volatile String cluster = "test";

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @AfterEach
    void stopClient() {
        KIT.stop(client);
    }

    static Stream<AdminQuestion> questions() {
        return Stream.of(
                REMOVAL,
                new AdminQuestion.Transfer(Optional.empty()),
                new AdminQuestion.Skip(8),
                Plain.TAKE_SNAPSHOT,
                Plain.VERIFY,
                Plain.REFILL);
    }

    @ParameterizedTest
    @MethodSource("questions")
    void withoutAnAnswerItGetsNoCopyAndItsOutcomeIsUnknown(AdminQuestion question) {
        ask(question);
        passSeconds(6);

        assertThat(changes).hasSize(1);
        assertThat(outcome.getNow(null)).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aSlowRefusalIsOfTheOnlyRequestThatWasSent() {
        ask(REMOVAL);
        role = Optional.empty();
        passSeconds(4);

        AdminReply refusal =
                new MembersChanged(changes.get(0).request(), 7, Optional.of(MembersChanged.Refusal.UNDER_WAY));
        changes.get(0).replyTo().tell(refusal);
        passSeconds(2);

        assertThat(outcome).isCompletedWithValue(new Outcome.Done<>(refusal));
        assertThat(changes).hasSize(1);
    }

    @Test
    void aSilentServerIsNotSentItEvenWhenItAnswersLater() {
        role = Optional.empty();
        ask(REMOVAL);
        passSeconds(6);
        role = Optional.of("Leader");
        passSeconds(2);

        assertThat(outcome.getNow(null)).isInstanceOf(Outcome.Unavailable.class);
        assertThat(changes).isEmpty();
    }

    @Test
    void aServerThatStartsInTimeGetsIt() {
        role = Optional.empty();
        ask(REMOVAL);
        passSeconds(2);
        role = Optional.of("Leader");
        passSeconds(2);

        assertThat(changes).hasSize(1);
    }

    @Test
    void anotherClusterIsNotSentIt() {
        cluster = "other";
        ask(REMOVAL);

        assertThat(outcome.getNow(null)).isInstanceOf(Outcome.Refused.class);
        assertThat(changes).isEmpty();
    }

    @Test
    void theCallerDoesNotWaitForALeaderThatWasRestarted() {
        ask(REMOVAL);
        passSeconds(2);
        assertThat(outcome).isNotDone();

        role = Optional.of("Follower");
        passSeconds(2);

        assertThat(outcome.getNow(null)).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aFollowerMayTakeLongForASnapshot() {
        role = Optional.of("Follower");
        ask(Plain.TAKE_SNAPSHOT);
        passSeconds(4);

        assertThat(outcome).isNotDone();
    }

    @Test
    void theEndOfTheClientLeavesTheOutcomeUnknown() {
        ask(REMOVAL);

        KIT.stop(client);

        assertThat(outcome.getNow(null)).isInstanceOf(Outcome.Unknown.class);
    }

    private void ask(AdminQuestion question) {
        client.tell(new RaftClient.Ask(SERVER, question, Optional.empty(), outcome::complete));
        settle();
    }

    private void passSeconds(int seconds) {
        Duration step = Duration.ofMillis(250);
        settle();
        for (int i = 0; i < 4 * seconds; i++) {
            nanos.addAndGet(step.toNanos());
            TIME.timePasses(step);
            settle();
        }
    }

    /** Waits until the client has handled its messages, and then the answers to what it has sent. */
    private void settle() {
        for (int i = 0; i < 2; i++) {
            client.tell(new RaftClient.ListServers(settled.getRef()::tell));
            settled.receiveMessage();
        }
    }

    /** The server tells its status while it has a role, and leaves other answers to the test. */
    private void receive(RaftMessage message) {
        if (message instanceof AdminRequest.GetStatus question) {
            role.ifPresent(its -> question.replyTo().tell(RaftClientTest.status(question, cluster, its, 0)));
        } else {
            changes.add((AdminRequest) message);
        }
    }
}
