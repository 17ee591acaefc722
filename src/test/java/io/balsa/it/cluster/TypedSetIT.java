package io.balsa.it.cluster;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.client.RefusedException;
import io.balsa.client.SessionLostException;
import io.balsa.coordination.EventReader;
import io.balsa.example.Wallets;
import io.balsa.example.Wallets.Deposit;
import io.balsa.example.Wallets.Deposited;
import io.balsa.example.Wallets.Total;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.pekko.BalsaStreams;
import io.balsa.pekko.EventDelivery;
import io.balsa.pekko.MachineActor;
import io.balsa.protocol.SessionList;
import io.balsa.testkit.TestCluster;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The typed client of a set, with its readers, sessions, actor and stream. */
@Tag("light")
final class TypedSetIT {
    private static final int DEPOSITS = 40;

    private final TestCluster cluster = ClientKind.servedBy(TestCluster.of(KeyValueMachine::new))
            .nodes(1)
            .shards("wallets", 3, Wallets::new)
            .start();
    private final TypedClient wallets = TypedClient.ofSet(cluster.client(), "wallets");

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Sends them before the client knows its shards, and returns the events that they must cause. */
    private static List<Deposited> deposit(TypedClient client) {
        IntStream.range(0, DEPOSITS)
                .mapToObj(number -> client.submit(new Deposit("w" + number % 10, 1)))
                .toList()
                .forEach(Waiting::join);
        return IntStream.range(0, DEPOSITS)
                .mapToObj(number -> new Deposited("w" + number % 10, 1, number / 10 + 1))
                .toList();
    }

    private static Map<String, List<Deposited>> byWallet(Stream<Deposited> events) {
        return events.collect(Collectors.groupingBy(Deposited::wallet));
    }

    @EachClientKind
    void aReaderThatFailsAfterItsCommitHandlesEachEventOnce(ClientKind kind) {
        List<Event<Deposited>> stored = new CopyOnWriteArrayList<>();
        try (Connection client = kind.open(cluster)) {
            TypedClient own = TypedClient.ofSet(client, "wallets");
            List<Deposited> expected = deposit(own);
            try (EventReader reader = EventReader.start(
                    own,
                    "report",
                    Deposited.class,
                    () -> stored.isEmpty() ? "0" : stored.get(stored.size() - 1).bookmark(),
                    event -> {
                        stored.add(event);
                        assertThat(stored.size() % 9 == 0 || stored.size() == expected.size())
                                .as("a failure on purpose")
                                .isFalse();
                    })) {
                cluster.await(
                        "all are confirmed",
                        () -> reader.isActive() && join(own.readers()).kept() == 0);
            }

            assertThat(byWallet(stored.stream().map(Event::value))).isEqualTo(byWallet(expected.stream()));
            assertThat(stored)
                    .allMatch(event ->
                            cluster.shardOf("wallets", event.value().wallet()).equals("wallets-" + event.shard()));
            assertThat(join(own.readAll(new Total()))).hasSize(3).allMatch(total -> total > 0);
        }
    }

    @Test
    void aSubscriptionConfirmsAllEarlierEventsAndRefusesForeignBookmarks() {
        deposit(wallets);
        List<Event<Deposited>> read = new ArrayList<>();
        try (EventSubscription<Deposited> events = wallets.events("report", Deposited.class)) {
            Stream.generate(() -> join(events.next(Duration.ZERO)))
                    .takeWhile(some -> !some.isEmpty())
                    .forEach(read::addAll);
            assertThat(read).hasSize(DEPOSITS);
            assertThat(read.get(0).bookmark())
                    .as("it names the position of each shard")
                    .doesNotContain("-");
            assertThatThrownBy(() -> events.confirm(1)).hasMessageContaining("pass the event");
            join(events.confirm(read.get(DEPOSITS - 1)));
        }
        String[] parts = read.get(DEPOSITS - 1).bookmark().split(",", -1);

        assertThat(join(wallets.readers()).kept()).isZero();
        assertThatThrownBy(() -> firstAfter(parts[0])).hasMessageContaining("1 positions instead of 3");
        assertThatThrownBy(() -> firstAfter(parts[1] + ",0,0")).hasMessageContaining("belongs to another");
        assertThat(join(wallets.readers()).readers()).hasSize(1);
    }

    private void firstAfter(String bookmark) {
        try (EventSubscription<Deposited> events = wallets.events("stranger", Deposited.class, bookmark)) {
            join(events.next(Duration.ZERO));
        }
    }

    @Test
    void theSessionsInTheShardsEndTogether() {
        KeptSession closed = join(KeptSession.open(cluster.client(), Duration.ofHours(1)));
        deposit(wallets.in(closed));
        assertThat(sessionsOfFirstShard()).hasSize(1);
        closed.close();
        cluster.await(
                "the shard has closed its session", () -> sessionsOfFirstShard().isEmpty());

        KeptSession lost = join(KeptSession.open(cluster.client(), Duration.ofHours(1)));
        deposit(wallets.in(lost));
        join(firstShard().closeSession(sessionsOfFirstShard().get(0).id()));
        assertThatThrownBy(() -> deposit(wallets.in(lost))).hasCauseInstanceOf(SessionLostException.class);
        assertThat(join(lost.ended())).startsWith("in the shard wallets-0");
    }

    @EachClientKind
    void aRequestForAnotherShardOrStateMachineIsRefusedWithTheReason(ClientKind kind) {
        try (Connection client = kind.open(cluster)) {
            TypedClient set = TypedClient.ofSet(client, "wallets");
            TypedClient ofAnn = TypedClient.of(join(client.shards("wallets")).of("ann"));
            String other = IntStream.range(0, 100)
                    .mapToObj(number -> "w" + number)
                    .filter(wallet -> !cluster.shardOf("wallets", wallet).equals(cluster.shardOf("wallets", "ann")))
                    .findFirst()
                    .orElseThrow();

            assertRefused(ofAnn.submit(new Deposit(other, 1)), "belongs to " + cluster.shardOf("wallets", other));
            assertRefused(ofAnn.read(new Wallets.Balance(other)), "TypedClient.ofSet");
            assertRefused(TypedClient.of(client).submit(new Deposit("ann", 1)), "has reached the key-value store");
            assertRefused(
                    TypedClient.of(client.machine(LockProtocol.MACHINE)).submit(new Deposit("ann", 1)), "or the locks");
            assertThat(join(ofAnn.submit(new Deposit("ann", 5)))).isEqualTo(5);
            assertThat(join(set.readAll(new Total()))).containsExactlyInAnyOrder(0L, 0L, 5L);
            assertThat(join(set.readAll(new Wallets.Balance("ann")))).containsExactlyInAnyOrder(0L, 0L, 5L);
        }
    }

    private static void assertRefused(CompletionStage<?> request, String reason) {
        assertThatThrownBy(() -> join(request))
                .cause()
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void aShardStillRefusesOtherKeysAfterItHasStartedFromASnapshot() {
        String other = IntStream.range(0, 100)
                .mapToObj(number -> "w" + number)
                .filter(wallet -> !cluster.shardOf("wallets", wallet).equals("wallets-0"))
                .findFirst()
                .orElseThrow();
        deposit(wallets);
        join(firstShard().admin().snapshot(cluster.nodes().get(0).id()));

        cluster.nodes().get(0).stop();
        cluster.nodes().get(0).restart();

        assertRefused(TypedClient.of(firstShard()).submit(new Deposit(other, 1)), "not to wallets-0");
    }

    private Connection firstShard() {
        return join(cluster.client().shards("wallets")).all().get(0).connection();
    }

    private List<SessionList.Row> sessionsOfFirstShard() {
        return SessionList.decode(join(firstShard().read(new SessionList.Query(0, new byte[0]).encode()))
                        .reply())
                .sessions();
    }

    @Test
    void theActorAndTheStreamCoverAllShards() {
        ActorTestKit kit = ActorTestKit.create();
        try {
            List<Deposited> expected = deposit(wallets);
            ActorRef<MachineActor.Request> actor = kit.spawn(MachineActor.create(wallets));
            TestProbe<StatusReply<List<Long>>> totals = kit.createTestProbe();
            actor.tell(new MachineActor.ReadAll<>(new Total(), totals.getRef()));
            assertThat(totals.receiveMessage(Waiting.LIMIT).getValue()).hasSize(3);

            Source<EventDelivery<Deposited>, NotUsed> stream = BalsaStreams.events(wallets, "stream", Deposited.class);
            assertThat(join(stream.take(DEPOSITS).runWith(Sink.seq(), kit.system())))
                    .noneMatch(delivery -> delivery.event().bookmark().contains("-"))
                    .map(EventDelivery::value)
                    .containsExactlyInAnyOrderElementsOf(expected);

            TestProbe<EventDelivery<Deposited>> subscriber = kit.createTestProbe();
            actor.tell(new MachineActor.SubscribeToEvents<>("actor", Deposited.class, subscriber.getRef()));
            Stream<EventDelivery<Deposited>> delivered =
                    Stream.generate(() -> subscriber.receiveMessage(Waiting.LIMIT));
            assertThat(byWallet(delivered
                            .limit(DEPOSITS)
                            .peek(EventDelivery::confirm)
                            .map(EventDelivery::value)))
                    .isEqualTo(byWallet(expected.stream()));
        } finally {
            kit.shutdownTestKit();
        }
    }
}
