package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.ScriptedNode.Received;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.client.tunnel.Frame;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The client on HTTP against nodes that the test plays. */
@Tag("long")
final class HttpTransportTest {
    private static final long SESSION = 77;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @AutoClose
    private ScriptedNode node;

    @AutoClose
    private Connection client;

    /** What happens to a node that has a command. */
    enum Fault {
        KILLED,
        FROZEN,
        CUT_OFF,
        STUCK
    }

    @BeforeEach
    void open() throws IOException {
        node = new ScriptedNode();
        open("1 m");
    }

    private void open(String timeout) {
        client = Connection.open(
                List.of(node.url()),
                new Target("c", ""),
                ConfigFactory.parseString("raft.client.timeout = " + timeout));
    }

    @ParameterizedTest
    @EnumSource
    void aCommandGoesOnThroughAnotherNodeWithItsSequence(Fault fault) throws Exception {
        CompletionStage<Applied> applied = client.submit(new byte[] {1});
        Received first = afterSession();

        switch (fault) {
            case KILLED -> first.line().close();
            case FROZEN -> first.line().freeze();
            case CUT_OFF -> first.line().loseLeader();
            default -> assertThat(applied).isNotDone();
        }

        Received second = node.next();
        assertThat(second.line()).isNotSameAs(first.line());
        assertThat(second.request(Request.Submit.class))
                .usingRecursiveComparison()
                .isEqualTo(first.request(Request.Submit.class));
        answer(second, Status.DONE, false);
        assertThat(valueOf(applied).index()).isEqualTo(5);
    }

    @Test
    void aCommandThatTheNodeMayHaveAppliedIsNotRepeatedInAnotherSession() throws Exception {
        CompletionStage<Applied> applied = client.submit(new byte[] {1});

        answer(afterSession(), Status.SESSION_EXPIRED, true);

        assertThat(failureOf(applied)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aCommandThatWasCertainlyNotAppliedIs() throws Exception {
        CompletionStage<Applied> applied = client.submit(new byte[] {1});

        answer(afterSession(), Status.SESSION_EXPIRED, false);
        answer(afterSession(), Status.DONE, false);

        assertThat(valueOf(applied).index()).isEqualTo(5);
    }

    @Test
    void aRefusalAfterALostConnectionLeavesTheOutcomeUnknown() throws Exception {
        CompletionStage<Applied> applied = client.submit(new byte[] {1});
        afterSession().line().close();

        Received again = node.next();
        again.line().send(new Frame.Failed(again.id(), false, Optional.of(Refusal.DENIED), "no"));

        assertThat(failureOf(applied)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aWatchSendsNoQueryThatTheNodeHasSentForIt() throws Exception {
        Received first = continuedWith(new byte[] {2});
        CompletionStage<Applied> second = follow(new byte[] {2});

        first.line().send(new Frame.Continued(first.id(), 6, new byte[] {60}, new byte[] {3}, 25_000));

        assertThat(valueOf(second).reply()).containsExactly(60);
        follow(new byte[] {2});
        assertThat(node.next().request(Request.Query.class).queries())
                .as("a watch that is late asks for itself")
                .isDeepEqualTo(new byte[][] {{2}});
        assertThat(node.hasReceivedNothing()).isTrue();
    }

    @Test
    void aWatchGoesOnThroughAnotherNodeFromWhereItWas() throws Exception {
        Received first = continuedWith(new byte[] {2});
        CompletionStage<Applied> second = follow(new byte[] {2});

        first.line().close();

        Received again = node.next();
        assertThat(again.request(Request.Query.class).queries()).isDeepEqualTo(new byte[][] {{2}});
        ClientReply reply = new ClientReply.Queried(again.id(), Consistency.LINEARIZABLE, 6, new byte[][] {{60}});
        again.line().send(new Frame.Replied(again.id(), false, reply));
        assertThat(valueOf(second).reply()).containsExactly(60);
    }

    /** Lets the node answer the first query of a watch, and go on with this one. */
    private Received continuedWith(byte[] next) throws Exception {
        CompletionStage<Applied> answer = follow(new byte[] {1});
        Received first = node.next();
        assertThat(first.request(Request.Query.class).consistency()).isEqualTo(Consistency.STALE);
        first.line().send(new Frame.Continued(first.id(), 5, new byte[] {50}, next, 25_000));
        assertThat(valueOf(answer).index()).isEqualTo(5);
        return first;
    }

    private CompletionStage<Applied> follow(byte[] query) {
        OutcomeFuture<Applied> answer = new OutcomeFuture<>();
        client.runtime().transport().follow(query, Duration.ofSeconds(30), answer);
        return answer;
    }

    @Test
    void aBusyNodeIsAskedAgain() throws Exception {
        CompletionStage<Applied> applied = client.submit(new byte[] {1});
        Received first = afterSession();

        first.line().send(new Frame.Failed(first.id(), false, Optional.empty(), "busy"));
        answer(node.next(), Status.DONE, false);

        assertThat(valueOf(applied).index()).isEqualTo(5);
    }

    @Test
    void aNodeThatStaysBusyIsLeft() throws Exception {
        CompletionStage<Applied> applied = client.submit(new byte[] {1});
        Received attempt = afterSession();
        ScriptedNode.Line busy = attempt.line();

        while (attempt.line().equals(busy)) {
            busy.sendIfOpen(new Frame.Failed(attempt.id(), false, Optional.empty(), "busy"));
            attempt = node.next();
        }

        answer(attempt, Status.DONE, false);
        assertThat(valueOf(applied).index()).isEqualTo(5);
    }

    @Test
    void anElectionCausesFewConnections() throws Exception {
        node.knowLeader(false);
        client.close();
        open("2 s");

        failureOf(client.submit(new byte[] {1}));

        assertThat(node.lines()).hasSizeBetween(1, 6);
    }

    @Test
    void withoutALeaderNothingIsSent() throws Exception {
        node.knowLeader(false);
        client.close();
        open("1 s");

        assertThat(failureOf(client.submit(new byte[] {1}))).isInstanceOf(UnavailableException.class);
        assertThat(node.hasReceivedNothing()).isTrue();
    }

    @Test
    void commandsThatWaitTravelTogether() throws Exception {
        List<CompletionStage<Applied>> applied = IntStream.range(0, 100)
                .mapToObj(n -> client.submit(new byte[] {1}))
                .toList();

        Received batch = afterSession();
        answer(batch, Status.DONE, false);

        assertThat(batch.request(Request.Submit.class).commands()).hasNumberOfRows(100);
        assertThat(valueOf(applied.get(99)).index()).isEqualTo(104);
    }

    @Test
    void aChangeOfMembersIsNotRepeatedButAQuestionIs() throws Exception {
        CompletionStage<?> change = client.admin().nodes().transfer(ScriptedNode.ADDRESS, Optional.empty());
        node.next();
        CompletionStage<?> status = client.admin().nodes().status(ScriptedNode.ADDRESS);

        node.next().line().close();

        assertThat(failureOf(change))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("the connection has ended");
        Received again = node.next();
        assertThat(((Frame.Ask) again.frame()).question()).isEqualTo(AdminQuestion.Plain.STATUS);
        again.line().send(new Frame.Answered(again.id(), ScriptedMembers.status("n1")));
        assertThat(valueOf(status)).isEqualTo(ScriptedMembers.status("n1"));
    }

    @Test
    void aSubscriptionGoesOnFromItsNextEntryAndEndsWithItsGeneration() throws Exception {
        LogSubscription log = client.subscribe(7);
        Received first = node.next();
        LogEntry entry = new LogEntry(new EntryId(7, 1), 0, new Payload.NoOp());
        first.line().send(new Frame.Deliver(first.id(), 7, 0, Entries.of(entry).toByteArray()));
        assertThat(valueOf(log.next(LIMIT))).containsExactly(entry);
        assertThat(node.next().frame()).isEqualTo(new Frame.Processed(first.id(), 7));

        first.line().close();

        Received second = node.next();
        assertThat(((Frame.Subscribe) second.frame()).from()).isEqualTo(8);
        second.line().send(new Frame.Deliver(second.id(), 9, 1, new byte[0]));
        assertThat(failureOf(log.next(LIMIT))).isInstanceOf(LogGapException.class);
    }

    @Test
    void aRefusalIsToldToASubscriberAndForgottenWhenItHasPassed() throws Exception {
        LogSubscription log = client.subscribe(7);
        Received first = node.next();
        node.refuse("HTTP/1.1 403 Forbidden\r\n\r\n");

        first.line().close();
        assertThat(failureOf(log.next(LIMIT))).isInstanceOf(RefusedException.class);
        node.refuse("");

        client.subscribe(8);
        assertThat(((Frame.Subscribe) node.next().frame()).from()).isEqualTo(8);
    }

    /** The watches of a program ask again and again while it is refused, and each attempt costs a connection. */
    @Test
    void aClientThatIsRefusedAgainAndAgainConnectsLessOften() throws Exception {
        node.refuse("HTTP/1.1 401 Unauthorized\r\n\r\n");
        long begin = System.nanoTime();

        while (node.lines().size() < 8) {
            assertThat(failureOf(client.read(new byte[1]))).isInstanceOf(RefusedException.class);
        }

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofSeconds(1));
    }

    @Test
    void anotherClusterIsRefusedAtOnce() throws Exception {
        node.belongTo("other");

        assertThat(failureOf(client.read(new byte[1])))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.FOREIGN))
                .hasMessageContaining("cluster \"other\"");
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 401 Unauthorized, set raft.client.token-file",
        "HTTP/1.1 404 Not Found, too old for this client",
        "HTTP/1.1 101 Switching Protocols, another program accepts WebSockets",
        "SSH-2.0-OpenSSH, check that this is raft.http.port"
    })
    void anAnswerThatOpensNoTunnelNamesTheNextStep(String line, String advice) throws Exception {
        node.refuse(line + "\r\n\r\n");
        client.close();
        open("2 s");

        assertThat(failureOf(client.read(new byte[1]))).hasMessageContainingAll(node.url(), advice);
    }

    @Test
    void closeEndsRequestsAndThreadsAlsoWhileTheNodeHangs() throws Exception {
        CompletionStage<Applied> applied = client.submit(new byte[] {1});
        afterSession().line().freeze();
        List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("balsa-tunnel"))
                .toList();

        client.close();

        assertThat(failureOf(applied)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(client.submit(new byte[1]))).isInstanceOf(UnavailableException.class);
        for (Thread thread : threads) {
            thread.join(LIMIT.toMillis());
        }
        assertThat(threads).isNotEmpty().noneMatch(Thread::isAlive);
    }

    @Test
    void aChangeThatTheNodeHasPassedOnWithoutAnAnswerIsUnknown() throws Exception {
        CompletionStage<?> change = client.admin().nodes().snapshot(ScriptedNode.ADDRESS);
        Received asked = node.next();

        asked.line().send(new Frame.Failed(asked.id(), true, Optional.empty(), "n1 does not answer"));

        assertThat(failureOf(change)).isInstanceOf(OutcomeUnknownException.class);
    }

    /** Opens the client's session, and returns the request after that. */
    private Received afterSession() throws Exception {
        Received open = node.next();
        open.request(Request.OpenSession.class);
        open.line()
                .send(new Frame.Replied(
                        open.id(), false, new ClientReply.SessionOpened(open.id(), SESSION, Optional.empty())));
        return node.next();
    }

    private static void answer(Received submit, Status status, boolean doubt) throws IOException {
        int count = submit.request(Request.Submit.class).commands().length;
        Status[] statuses = new Status[count];
        Arrays.fill(statuses, status);
        long[] indexes = new long[count];
        Arrays.setAll(indexes, i -> 5 + i);
        submit.line()
                .send(new Frame.Replied(
                        submit.id(),
                        doubt,
                        new ClientReply.Submitted(submit.id(), statuses, indexes, new byte[count][0])));
    }

    private static <T> T valueOf(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private static Throwable failureOf(CompletionStage<?> stage) throws Exception {
        Throwable failure = valueOf(stage.handle((value, why) -> why));
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }
}
