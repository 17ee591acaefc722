package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Subscription.Deliver;
import io.balsa.protocol.Subscription.Processed;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.Link;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.role.IdleDrivenTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A server that was removed or is cut off sends the same empty deliveries as one of an idle cluster. */
final class IdleSubscriptionTest {
    private static final ActorTestKit KIT = ActorTestKit.create(IdleDrivenTime.config());
    private static final String S1 = "pekko://raft@s1:1/user/raft";
    private static final String S2 = "pekko://raft@s2:1/user/raft";
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 8, 1 << 20, 1 << 20, 100, false);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger questions = new AtomicInteger();
    private final Map<String, Long> applied = new ConcurrentHashMap<>(Map.of(S1, 9L, S2, 9L));
    private final Map<String, String> roles = new ConcurrentHashMap<>(Map.of(S1, "Follower", S2, "Follower"));
    private final TestProbe<Sent> requests = KIT.createTestProbe();
    private final TestProbe<Processed> feed = KIT.createTestProbe();
    private final RequestQueue queue = new RequestQueue(SETTINGS, nanos::get);
    private final ActorRef<RaftClient.Command> client = KIT.spawn(RaftClient.create(
            new RaftClient.Setup(
                    new Target("test", "main"), List.of(S1, S2), SETTINGS, nanos::get, (to, any) -> link(to), 0),
            queue));
    private final Connection connection = ActorTransport.connection(client, queue);

    private record Sent(String server, ClientRequest.Subscribe request) {}

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @AfterEach
    void stopClient() {
        KIT.stop(client);
    }

    @Test
    void itMovesToAServerThatHadTheNextEntryASecondAgo() {
        Sent first = subscribe();
        applied.put(S2, 10L);

        idleForASecond(first);
        requests.expectNoMessage(Duration.ZERO);
        idleForASecond(first);

        assertThat(requests.receiveSeveralMessages(2))
                .map(sent -> Map.entry(sent.server(), sent.request().from()))
                .containsExactly(Map.entry(S1, 0L), Map.entry(S2, 10L));
    }

    @Test
    void inAnIdleClusterSubscriptionsStayAndShareTheirQuestions() {
        Sent[] all = {subscribe(), subscribe(), subscribe()};
        questions.set(0);

        for (int i = 0; i < 5; i++) {
            idleForASecond(all);
        }

        requests.expectNoMessage(Duration.ZERO);
        assertThat(questions).hasValue(5 * 2);
    }

    /** A server confirms a subscription with an empty delivery, before it has read the first entries. */
    @Test
    void itStaysAtAServerThatHasTheEntriesAndIsStillReadingThem() {
        idleForASecond(subscribe());
        var _ = connection.subscribe(1).next(Duration.ofMinutes(1));
        Sent behind = requests.receiveMessage();

        idleForASecond(behind);

        requests.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aNewOneBeginsAtTheLeader() {
        roles.put(S2, "Leader");
        idleForASecond(subscribe());

        assertThat(List.of(subscribe(), subscribe())).map(Sent::server).containsExactly(S2, S2);
    }

    @Test
    void aFullServerIsLeftAtOnceAndAFullClusterIsAskedOnlyOnce() {
        refuseAsFull(subscribe());
        assertThat(requests.receiveMessage().request().from())
                .as("the end at the first")
                .isZero();
        Sent second = requests.receiveMessage();
        refuseAsFull(second);

        assertThat(second.server()).isEqualTo(S2);
        requests.expectNoMessage(Duration.ZERO);
    }

    private void refuseAsFull(Sent sent) {
        ClientRequest.Subscribe request = sent.request();
        request.client().answer(new ClientReply.Rejected(request.request(), ClientReply.Reason.BUSY, Optional.empty()));
        ManualTime.get(KIT.system()).timePasses(Duration.ofMillis(1)); // returns when all actors are idle
    }

    private Sent subscribe() {
        var _ = connection.subscribe(10).next(Duration.ofMinutes(1));
        Sent sent = requests.receiveMessage();
        settle();
        return sent;
    }

    private void idleForASecond(Sent... subscriptions) {
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        for (Sent one : subscriptions) {
            one.request().subscriber().tell(new Deliver(new byte[0], 9, feed.getRef(), Optional.empty()));
            feed.receiveMessage();
        }
        settle();
    }

    /** Waits until the client has handled its present message, and then the answers to what it has sent. */
    private void settle() {
        TestProbe<Outcome<?>> answers = KIT.createTestProbe();
        for (int i = 0; i < 2; i++) {
            client.tell(new RaftClient.ListServers(answers.getRef()::tell));
            answers.receiveMessage();
        }
    }

    private Link link(String server) {
        return message -> {
            if (message instanceof AdminRequest.GetStatus question) {
                questions.incrementAndGet();
                question.replyTo()
                        .tell(RaftClientTest.status(question, "test", roles.get(server), applied.get(server)));
            } else {
                requests.getRef().tell(new Sent(server, (ClientRequest.Subscribe) message));
            }
        };
    }
}
