package io.balsa.it.cluster;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.coordination.Candidacy;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.EventReader;
import io.balsa.coordination.Watch;
import io.balsa.it.fixture.Auction;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.pekko.BalsaStreams;
import io.balsa.pekko.CommandDelivery;
import io.balsa.pekko.EventDelivery;
import io.balsa.pekko.MachineActor;
import io.balsa.pekko.SubscribeToCommands;
import io.balsa.protocol.Target;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The users of a set can tell its removal from an outage. */
@Tag("light")
final class RemovedSetIT {
    private static final String CAUSE = "the set of shards \"lots\" was removed";

    private final TestCluster cluster = ClientKind.servedBy(TestCluster.of(KeyValueMachine::new))
            .nodes(1)
            .shards("lots", 2, Auction::new)
            .start();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @EachClientKind
    void allThatRetriesEndsWithTheCause(ClientKind kind) throws Exception {
        try (Connection client = kind.open(cluster);
                Coordination shared = Coordination.ofSet(client, "lots", Duration.ofSeconds(6));
                LogLines log = new LogLines(Level.ERROR)) {
            List<CompletionStage<?>> waiting = use(client, shared);

            join(cluster.client().admin().removeSet("lots", true));

            waiting.forEach(RemovedSetIT::assertIsRefused);
            log.await("the candidacy in the election boss has ended");
            log.await("the registration of m/me has ended");
            assertIsRefused(shared.map("m").getAsync("k"));
            try (Connection later = kind.open(cluster)) {
                assertIsRefused(later.shards("lots"));
            }
        }
    }

    @EachClientKind
    void aConnectionToOneShardEndsWithTheCauseToo(ClientKind kind) throws Exception {
        Waiting.served(TypedClient.ofSet(cluster.client(), "lots")::readers);
        try (Connection shard = open(kind, "lots-1");
                Coordination shared = Coordination.of(shard)) {
            Watch watch = shared.map("m").watchAll(change -> {});
            EventReader reader = EventReader.start(TypedClient.of(shard), "mail", Auction.News.class, event -> {});
            Waiting.await("the term", reader::isActive);

            join(cluster.client().admin().removeSet("lots", true));

            assertIsRefused(watch.whenStopped());
            assertIsRefused(reader.whenStopped());
            assertIsRefused(TypedClient.of(shard).readers());
        }
        try (Connection later = open(kind, "lots-1")) {
            assertIsRefused(TypedClient.of(later).readers());
        }
    }

    /** The node knows neither shard, as it knows none of a set that was deleted from its configuration. */
    @EachClientKind
    void aShardThatNoNodeKnowsIsForeignUnlessItsSetWasRemoved(ClientKind kind) throws Exception {
        Waiting.served(TypedClient.ofSet(cluster.client(), "lots")::readers);
        join(cluster.client().admin().removeSet("lots", true));

        try (Connection removed = open(kind, "lots-7");
                Connection misspelt = open(kind, "lost-7")) {
            assertIsRefused(removed.submit(new byte[1]));
            assertThatThrownBy(() -> join(misspelt.submit(new byte[1])))
                    .cause()
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.refusal()).isEqualTo(Refusal.FOREIGN));
        }
    }

    private Connection open(ClientKind kind, String shard) {
        Target target = new Target(cluster.config().getString("raft.cluster-id"), shard);
        return Connection.open(List.of(kind.endpoint(cluster.nodes().get(0))), target, cluster.config());
    }

    @EachClientKind
    void subscribersEndWithTheCause(ClientKind kind) throws Exception {
        ActorTestKit kit = ActorTestKit.create();
        try (Connection client = kind.open(cluster)) {
            TypedClient lots = TypedClient.ofSet(client, "lots");
            Waiting.served(() -> lots.submit(new Auction.Bid("a")));
            TestProbe<CommandDelivery<Auction.Bid>> commands = kit.createTestProbe();
            TestProbe<EventDelivery<Auction.News>> events = kit.createTestProbe();
            ActorRef<MachineActor.Request> actor = kit.spawn(MachineActor.create(lots));
            actor.tell(new SubscribeToCommands<>(Auction.Bid.class, commands.getRef()).after("0"));
            actor.tell(new MachineActor.SubscribeToEvents<>("mail", Auction.News.class, events.getRef()));
            commands.receiveMessage(Waiting.LIMIT).confirm();
            events.receiveMessage(Waiting.LIMIT).confirm();

            join(cluster.client().admin().removeSet("lots", true));

            assertThatThrownBy(commands.receiveMessage(Waiting.LIMIT)::committed)
                    .hasMessageContaining(CAUSE);
            assertThatThrownBy(events.receiveMessage(Waiting.LIMIT)::value).hasMessageContaining(CAUSE);
            assertIsRefused(BalsaStreams.commands(lots, Auction.Bid.class).run(kit.system()));
            assertIsRefused(
                    BalsaStreams.events(lots, "mail", Auction.News.class).run(kit.system()));
        } finally {
            kit.shutdownTestKit();
        }
    }

    private static List<CompletionStage<?>> use(Connection client, Coordination shared) throws Exception {
        TypedClient lots = TypedClient.ofSet(client, "lots");
        Waiting.served(lots::readers);
        shared.map("m").register("me", "here");
        shared.lock("job").acquire(Waiting.LIMIT);
        Candidacy candidacy = shared.election("boss").join("me", term -> {}, why -> {});
        EventReader reader = EventReader.start(lots, "mail", Auction.News.class, event -> {});
        LogSubscription entries = join(client.shards("lots")).all().get(0).subscribe(1);
        join(entries.next(Waiting.LIMIT));
        Waiting.await("both terms", () -> candidacy.isLeading() && reader.isActive());
        return List.of(
                shared.map("m").watchAll(change -> {}).whenStopped(),
                shared.lock("job").acquireAsync(Waiting.LIMIT),
                reader.whenStopped(),
                untilFailure(entries));
    }

    private static CompletionStage<Void> untilFailure(LogSubscription entries) {
        return entries.next(Waiting.LIMIT).thenCompose(some -> untilFailure(entries));
    }

    private static void assertIsRefused(CompletionStage<?> stage) {
        assertThatThrownBy(() -> join(stage))
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining(CAUSE);
    }

    @Test
    void aWatchOfAMisspeltSetFails() {
        Config impatient = ConfigFactory.parseString("raft.client.timeout = 5s").withFallback(cluster.config());
        try (Connection client = Connection.open(impatient);
                Coordination shared = Coordination.ofSet(client, "lost")) {
            Waiting.served(client.admin()::status);

            assertThatThrownBy(() -> shared.map("m").watchAll(change -> {}))
                    .hasMessageContaining("no set of shards \"lost\"");
        }
    }

    @EachClientKind
    void aWatchThatStartsBeforeItsClusterBeginsWithIt(ClientKind kind) {
        CompletableFuture<String> seen = new CompletableFuture<>();
        Coordination.ofSet(cluster.client(), "lots").map("m").put("k", "before");
        TestNode node = cluster.nodes().get(0);
        node.stop();
        Config impatient = ConfigFactory.parseString("raft.client.timeout = 1s").withFallback(cluster.config());
        try (Connection client = Connection.open(List.of(kind.endpoint(node)), new Target("", ""), impatient);
                Coordination shared = Coordination.ofSet(client, "lots")) {
            shared.map("m").watchAll(change -> seen.complete(change.value().orElseThrow()));

            node.restart();

            assertThat(join(seen)).isEqualTo("before");
        }
    }
}
