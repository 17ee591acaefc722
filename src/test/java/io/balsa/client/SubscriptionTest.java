package io.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.client.delivery.PollInterval;
import io.balsa.config.ClientSettings;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Subscription.Deliver;
import io.balsa.protocol.Subscription.Processed;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.Link;
import io.balsa.role.IdleDrivenTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A subscriber gets each entry once and in order, even if deliveries are lost, repeated, or come from a previous
 * server.
 */
final class SubscriptionTest {
    private static final ActorTestKit KIT = ActorTestKit.create(IdleDrivenTime.config());
    private static final ManualTime TIME = ManualTime.get(KIT.system());
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 8, 1 << 20, 1 << 20, 100, false);

    private final TestProbe<ClientRequest.Subscribe> requests = KIT.createTestProbe();
    private final TestProbe<Processed> server = KIT.createTestProbe();
    private final TestProbe<Processed> former = KIT.createTestProbe();
    private final RequestQueue queue = new RequestQueue(SETTINGS, () -> 0);
    private final ActorRef<RaftClient.Command> client = KIT.spawn(RaftClient.create(setup(), queue));
    private final Connection connection =
            ActorTransport.connection(client, queue).runtime().forProgram();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @AfterEach
    void stopClient() {
        KIT.stop(client);
    }

    @Test
    void entriesAreConfirmedWhenTheyAreTaken() {
        LogSubscription log = connection.subscribe(3);
        ActorRef<Deliver> feed = subscribedFrom(3);
        deliver(feed, server, 3, 5);

        expectNext(log, 3, 4, 5);
        assertThat(server.receiveMessage()).isEqualTo(new Processed(5, feed));
    }

    @Test
    void aSlowReaderGetsNoFurtherWindow() {
        LogSubscription log = connection.subscribe(3);
        ActorRef<Deliver> feed = subscribedFrom(3);
        deliver(feed, server, 3, 4);

        for (int i = 0; i < 3; i++) {
            TIME.timePasses(ClientSubscriptions.SILENCE);
            requests.expectNoMessage(Duration.ofMillis(30));
        }
        server.expectNoMessage(Duration.ZERO);

        expectNext(log, 3, 4);
        assertThat(server.receiveMessage()).isEqualTo(new Processed(4, feed));
    }

    @Test
    void aRepetitionIsHandedOnOnlyAsFarAsItIsNew() {
        LogSubscription log = connection.subscribe(3);
        ActorRef<Deliver> feed = subscribedFrom(3);
        deliver(feed, server, 3, 4);
        deliver(feed, server, 3, 4);
        deliver(feed, server, 3, 6);

        expectNext(log, 3, 4);
        expectNext(log, 5, 6);
    }

    @Test
    void whatFollowsALossIsNotHandedOnButAskedForAgain() {
        LogSubscription log = connection.subscribe(3);
        ActorRef<Deliver> feed = subscribedFrom(3);
        deliver(feed, server, 3, 3);
        expectNext(log, 3);
        deliver(feed, server, 5, 6);
        deliver(feed, server, 7, 8);

        TIME.timePasses(ClientSubscriptions.PAUSE);

        assertThat(requests.receiveMessage().from()).isEqualTo(4);
        deliver(feed, server, 4, 5);
        expectNext(log, 4, 5);
    }

    @Test
    void silenceIsAnsweredByAskingAgain() {
        LogSubscription log = connection.subscribe(3);
        deliver(subscribedFrom(3), server, 3, 4);
        expectNext(log, 3, 4);

        TIME.timePasses(ClientSubscriptions.SILENCE);

        assertThat(requests.receiveMessage().from()).isEqualTo(5);
    }

    @Test
    void anEmptyDeliveryIsConfirmedAsASignOfLife() {
        CompletionStage<List<LogEntry>> next = connection.subscribe(3).next(LIMIT);
        subscribedFrom(3).tell(new Deliver(new byte[0], 9, server.getRef(), Optional.empty()));

        assertThat(server.receiveMessage().index()).isEqualTo(2);
        assertThat(next).isNotDone();
    }

    @Test
    void aServerThatWasLeftIsNotConfirmed() {
        LogSubscription log = connection.subscribe(3);
        ActorRef<Deliver> feed = subscribedFrom(3);
        deliver(feed, server, 3, 3);
        deliver(feed, former, 4, 9);
        deliver(feed, server, 4, 4);

        expectNext(log, 3);
        expectNext(log, 4);
        server.receiveSeveralMessages(2);
        former.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aNamedMachineGetsItsOwnCommandsAsTheyWereSubmitted() {
        CompletionStage<List<LogEntry>> next =
                connection.machine("stock").subscribe(1).next(LIMIT);
        ActorRef<Deliver> feed = subscribedFrom(1);
        deliver(feed, command(1, "of the main machine".getBytes(UTF_8)), named(2, "doors", "open"));
        deliver(feed, named(3, "stock", "parcel"), named(4, "stocks", "share"));

        assertThat(join(next)).singleElement().satisfies(entry -> {
            assertThat(entry.index()).isEqualTo(3);
            assertThat(entry.command().map(bytes -> new String(bytes, UTF_8))).contains("parcel");
        });
    }

    @Test
    void theCommandsOfOtherMachinesAreNotThoseOfTheMainOne() {
        LogSubscription log = connection.subscribe(1);
        deliver(subscribedFrom(1), command(1, new byte[] {7}), named(2, "doors", "open"), noOp(3));

        assertThat(join(log.next(LIMIT)))
                .extracting(entry -> entry.command().map(bytes -> bytes[0]))
                .containsExactly(Optional.of((byte) 7), Optional.empty(), Optional.empty());
    }

    @Test
    void closingEndsTheWaitAndTellsTheServer() {
        LogSubscription log = connection.subscribe(3);
        subscribedFrom(3);
        CompletionStage<List<LogEntry>> next = log.next(LIMIT);

        log.close();

        assertClosed(next, "the subscription is closed");
        assertClosed(log.next(LIMIT), "the subscription is closed");
        assertThat(requests.receiveMessage().from()).isZero();
    }

    @Test
    void aSubscriptionEndsWithItsShareOfAConnection() {
        Connection share = connection.share();
        CompletionStage<List<LogEntry>> next = share.subscribe(3).next(LIMIT);
        subscribedFrom(3);

        share.close();

        assertClosed(next, "the client is closed");
        assertThat(requests.receiveMessage().from()).isZero();
    }

    @Test
    void aClosedClientGivesNoEntriesAlthoughTheSubscriptionHasEndedFirst() throws Exception {
        Connection share = connection.share();
        LogSubscription log = share.subscribe(3);
        deliver(subscribedFrom(3), server, 3, 4);
        Waiting.await("the entries", () -> log.generation().isPresent());
        KIT.stop(client);

        share.close();

        assertThat(log.next(LIMIT))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(UnavailableException.class);
    }

    @Test
    void aWaitThatIsOverGivesNothingAndLosesNothing() {
        LogSubscription log = connection.subscribe(3);
        ActorRef<Deliver> feed = subscribedFrom(3);

        assertThat(join(log.next(Duration.ZERO))).isEmpty();
        assertThat(join(log.next(Duration.ofMillis(1)))).isEmpty();
        deliver(feed, server, 3, 3);
        server.receiveMessage();

        expectNext(log, 3);
    }

    @Test
    void theEntriesOfAStageThatWasGivenUpComeWithTheNextOne() {
        LogSubscription log = connection.subscribe(3);
        ActorRef<Deliver> feed = subscribedFrom(3);
        log.next(LIMIT).toCompletableFuture().cancel(false);
        deliver(feed, server, 3, 3);
        server.receiveMessage();
        deliver(feed, server, 4, 4);

        expectNext(log, 3);
        expectNext(log, 4);
        log.next(LIMIT).toCompletableFuture().complete(List.of());
        CompletionStage<List<LogEntry>> after = log.next(LIMIT);
        deliver(feed, server, 5, 5);
        assertThat(join(after)).extracting(LogEntry::index).containsExactly(5L);
    }

    @Test
    void mistakesAreNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> connection.subscribe(0))
                .withMessageContaining("index 1");
        LogSubscription log = connection.subscribe(3);
        CompletionStage<List<LogEntry>> first = log.next(LIMIT);

        assertThatIllegalStateException()
                .isThrownBy(() -> log.next(LIMIT))
                .withMessageContaining("wait for that stage, or cancel it");
        deliver(subscribedFrom(3), server, 3, 3);
        assertThat(join(first)).hasSize(1);
    }

    private static void assertClosed(CompletionStage<?> stage, String reason) {
        assertThat(stage)
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(UnavailableException.class)
                .withMessage(reason);
    }

    @Test
    void anotherGenerationIsAGapAlthoughItsEntriesFollow() {
        LogSubscription log = connection.subscribe(3);
        ActorRef<Deliver> feed = subscribedFrom(3);
        deliver(feed, server, 3, 3);
        expectNext(log, 3);
        assertThat(log.generation()).hasValue(0);

        feed.tell(new Deliver(Entries.of(noOp(4)).toByteArray(), 4, server.getRef(), Optional.of(7L)));

        expectGap(log);
    }

    @Test
    void aSavedGenerationCountsAlsoWhenEntriesHaveArrivedBeforeIt() {
        LogSubscription log = connection.subscribe(3);
        ActorRef<Deliver> feed = subscribedFrom(3);
        deliver(feed, server, 3, 5);
        server.awaitAssert(() -> assertThat(log.generation()).isPresent());

        expectGap(log.inGeneration(7));
    }

    private static void expectGap(LogSubscription log) {
        assertThat(log.next(LIMIT)).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(LogGapException.class);
    }

    private ActorRef<Deliver> subscribedFrom(long index) {
        ClientRequest.Subscribe request = requests.awaitAssert(() -> {
            TIME.timePasses(PollInterval.SHORTEST);
            return requests.receiveMessage(Duration.ofMillis(100));
        });
        assertThat(request.from()).isEqualTo(index);
        return request.subscriber();
    }

    private static void expectNext(LogSubscription log, long... indexes) {
        assertThat(join(log.next(LIMIT)).stream().mapToLong(LogEntry::index).toArray())
                .containsExactly(indexes);
    }

    private static <T> T join(CompletionStage<T> stage) {
        assertThat(stage).succeedsWithin(LIMIT);
        return stage.toCompletableFuture().join();
    }

    private static void deliver(ActorRef<Deliver> feed, TestProbe<Processed> from, long first, long last) {
        LogEntry[] entries = LongStream.rangeClosed(first, last)
                .mapToObj(SubscriptionTest::noOp)
                .toArray(LogEntry[]::new);
        feed.tell(new Deliver(Entries.of(entries).toByteArray(), last, from.getRef(), Optional.empty()));
    }

    private void deliver(ActorRef<Deliver> feed, LogEntry... entries) {
        feed.tell(new Deliver(Entries.of(entries).toByteArray(), 9, server.getRef(), Optional.empty()));
    }

    private static LogEntry noOp(long index) {
        return new LogEntry(new EntryId(index, 1), 0, new Payload.NoOp());
    }

    private static LogEntry named(long index, String machine, String command) {
        return command(index, MachineAddress.put(machine, command.getBytes(UTF_8)));
    }

    private static LogEntry command(long index, byte[] command) {
        return new LogEntry(new EntryId(index, 1), 0, new Payload.Command(7, index, 0, command));
    }

    /** The only server is a leader that answers every request for its status. */
    private RaftClient.Setup setup() {
        Link link = new Link() {
            @Override
            public void tell(RaftMessage message) {
                if (message instanceof AdminRequest.GetStatus question) {
                    question.replyTo().tell(RaftClientTest.status(question, "test"));
                } else {
                    requests.getRef().tell((ClientRequest.Subscribe) message);
                }
            }

            @Override
            public void bulk(RaftMessage message) {
                tell(message);
            }

            @Override
            public void probe(RaftMessage message) {
                tell(message);
            }
        };
        List<String> servers = List.of("pekko://raft@s1:1/user/raft");
        return new RaftClient.Setup(new Target("test", "main"), servers, SETTINGS, () -> 0, (address, any) -> link, 0);
    }
}
