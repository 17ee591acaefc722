package io.balsa.client.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.link.Endpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/** Which requests share a message, and that each client gets its own answer. */
final class BundlerTest {
    private static final Target TARGET = new Target("test", "main");

    private final BehaviorTestKit<Object> bundler = BehaviorTestKit.create(Bundler.create());
    private final List<RaftMessage> sent = new ArrayList<>();
    private final BundlingLink link = new BundlingLink(sent::add, bundler.getRef());
    private final TestInbox<ClientReply> one = TestInbox.create();
    private final TestInbox<ClientReply> other = TestInbox.create();

    @Test
    void eachClientGetsTheResultsOfItsCommands() {
        ClientRequest.Bundle bundle = bundleOfBoth();
        assertThat(bundle.sessions()).containsExactly(1, 1, 2);
        assertThat(bundle.sequences()).containsExactly(10, 11, 20);
        assertThat(bundle.firstUnacknowledged()).containsExactly(5, 5, 10);

        ClientReply.Status done = ClientReply.Status.DONE;
        ClientReply.Status expired = ClientReply.Status.SESSION_EXPIRED;
        bundler.run(submitted(bundle.request(), 7, done, done, expired));

        assertThat(one.receiveMessage()).usingRecursiveComparison().isEqualTo(submitted(100, 7, done, done));
        assertThat(other.receiveMessage()).usingRecursiveComparison().isEqualTo(submitted(200, 9, expired));
    }

    @Test
    void aRejectionIsForAll() {
        bundler.run(rejected(bundleOfBoth().request()));

        one.expectMessage(rejected(100));
        other.expectMessage(rejected(200));
    }

    @Test
    void anAnswerThatDoesNotFitReachesNoClient() {
        bundler.run(submitted(bundleOfBoth().request(), 7, ClientReply.Status.DONE));

        assertThat(one.hasMessages()).isFalse();
    }

    @Test
    void theOldestOfTooManyBundlesIsForgotten() {
        long oldest = bundleOfBoth().request();
        IntStream.range(0, Bundler.MOST_UNANSWERED).forEach(more -> {
            submitForBoth();
            link.tell(new ClientRequest.CloseSession(TARGET, 1, new Client(one.getRef(), one.getRef()), 1));
        });
        send();

        bundler.run(rejected(oldest));
        bundler.run(rejected(oldest + 1));

        assertThat(one.getAllReceived()).hasSize(1);
    }

    @Test
    void commandsGatherUntilABusyServerAnswers() {
        List<ClientRequest.Bundle> underWay = fillWindow();
        submitForBoth();
        assertThat(send()).isEmpty();
        submitForBoth();
        assertThat(send()).isEmpty();

        bundler.run(rejected(underWay.get(0).request()));

        assertThat(send()).map(BundlerTest::commands).containsExactly(6);
        assertThat(bundler.getAllEffects()).last().isInstanceOf(Effect.TimerCancelled.class);
        submitForBoth();
        assertThat(send()).as("the window is full again").isEmpty();
    }

    @Test
    void anAnswerMakesRoomForTheLostBundlesBeforeIt() {
        bundler.run(rejected(fillWindow().get(BundleWindow.SIZE - 1).request()));

        assertThat(fillWindow()).hasSize(BundleWindow.SIZE);
    }

    @Test
    void commandsDoNotWaitForEverWhenAllAnswersAreLost() {
        fillWindow();
        bundler.getAllEffects();
        submitForBoth();
        assertThat(send()).isEmpty();
        Effect.TimerScheduled<?> timer = bundler.expectEffectClass(Effect.TimerScheduled.class);
        assertThat(timer.duration()).isEqualTo(Duration.ofMillis(50));
        submitForBoth();
        assertThat(send()).isEmpty();
        assertThat(bundler.getAllEffects())
                .as("more commands do not prolong the wait")
                .isEmpty();

        timer.send().apply();

        assertThat(send()).map(BundlerTest::commands).containsExactly(6);
        assertThat(commands(bundleOfBoth())).as("the next ones do not wait").isEqualTo(3);
    }

    @Test
    void aBusyServerDelaysNeitherFullBundlesNorOtherServers() {
        fillWindow();
        for (int session = 1; session <= 10; session++) {
            link.bundle(submit(TARGET, one, session, new byte[1][BundlingLink.LARGEST_PART]));
        }
        assertThat(send()).map(BundlerTest::commands).containsExactly(7);

        ClientRequest.Submit elsewhere = submit(TARGET, other, 2, new byte[1][1]);
        new BundlingLink(sent::add, bundler.getRef()).bundle(elsewhere);
        assertThat(send()).containsExactly(elsewhere);
    }

    @Test
    void singleRequestsPassUnchangedAndInOrder() {
        ClientRequest.Submit submit = submit(TARGET, one, 1, new byte[1][1]);
        ClientRequest close = new ClientRequest.CloseSession(TARGET, 2, submit.client(), 1);
        link.bundle(submit);
        link.tell(close);
        link.bundle(submit);
        link.bulk(close);

        assertThat(send()).containsExactly(submit, close, submit, close);
    }

    @Test
    void otherGroupsAndServersGetMessagesOfTheirOwn() {
        link.bundle(submit(TARGET, one, 1, new byte[1][1]));
        new BundlingLink(sent::add, bundler.getRef()).bundle(submit(TARGET, other, 2, new byte[1][1]));
        link.bundle(submit(new Target("test", "second"), other, 3, new byte[1][1]));

        assertThat(send()).hasSize(3).hasOnlyElementsOfType(ClientRequest.Submit.class);
    }

    @Test
    void aBundleStaysASmallMessage() {
        for (int session = 1; session <= 10; session++) {
            link.bundle(submit(TARGET, one, session, new byte[1][BundlingLink.LARGEST_PART]));
        }

        assertThat(send()).map(BundlerTest::commands).containsExactly(7, 3);
    }

    @Test
    void aServerIsAskedOnceForAllClients() {
        TestInbox<AdminReply> answers = TestInbox.create();
        link.probe(new AdminRequest.GetStatus(TARGET, 1, answers.getRef()));
        link.probe(new AdminRequest.GetStatus(TARGET, 2, answers.getRef()));
        assertThat(send()).hasSize(1);

        bundler.run(new AdminReply.Foreign(((AdminRequest) sent.get(0)).request(), "other", "main"));

        assertThat(answers.getAllReceived()).map(AdminReply::request).containsExactly(1L, 2L);
    }

    @Test
    void anOlderServerGetsNoBundle() {
        Endpoint server = new Endpoints(address -> link).at("server");
        ClientRequest.Submit submit = submit(TARGET, one, 1, new byte[1][1]);
        List.of(submit, submit).forEach(request -> server.sendFirst(request, 1));
        assertThat(send()).hasSize(2);

        server.readsBundles(true);
        List.of(submit, submit).forEach(request -> server.sendFirst(request, 1));
        assertThat(send()).hasSize(1);
    }

    private void submitForBoth() {
        link.bundle(submit(TARGET, one, 1, new byte[2][1]));
        link.bundle(submit(TARGET, other, 2, new byte[1][1]));
    }

    private ClientRequest.Bundle bundleOfBoth() {
        submitForBoth();
        assertThat(send()).hasSize(1);
        return (ClientRequest.Bundle) sent.get(0);
    }

    private List<ClientRequest.Bundle> fillWindow() {
        return IntStream.range(0, BundleWindow.SIZE)
                .mapToObj(each -> bundleOfBoth())
                .toList();
    }

    private static int commands(RaftMessage bundle) {
        return ((ClientRequest.Bundle) bundle).commands().length;
    }

    /** Lets the bundler handle its mailbox, and returns what it has sent. */
    private List<RaftMessage> send() {
        sent.clear();
        while (bundler.selfInbox().hasMessages()) {
            bundler.runOne();
        }
        return sent;
    }

    private static ClientRequest.Submit submit(
            Target target, TestInbox<ClientReply> of, long session, byte[][] commands) {
        Client client = new Client(of.getRef(), of.getRef());
        return new ClientRequest.Submit(target, 100 * session, client, session, 10 * session, 5 * session, commands);
    }

    private static ClientReply submitted(long request, long firstIndex, ClientReply.Status... statuses) {
        long[] indexes =
                LongStream.range(firstIndex, firstIndex + statuses.length).toArray();
        byte[][] replies = LongStream.of(indexes)
                .mapToObj(index -> new byte[] {(byte) index})
                .toArray(byte[][]::new);
        return new ClientReply.Submitted(request, statuses, indexes, replies);
    }

    private static ClientReply rejected(long request) {
        return new ClientReply.Rejected(request, ClientReply.Reason.NOT_LEADER, Optional.of("elsewhere"));
    }
}
