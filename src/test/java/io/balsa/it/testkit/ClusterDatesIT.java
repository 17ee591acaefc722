package io.balsa.it.testkit;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.Auction;
import io.balsa.example.Auction.Bid;
import io.balsa.example.Auction.Open;
import io.balsa.example.Auction.Sold;
import io.balsa.example.Bank;
import io.balsa.it.fixture.Waiting;
import io.balsa.protocol.reply.Alarm;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Event;
import io.balsa.typed.Handlers;
import io.balsa.typed.NextVersion;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An auction in the main group and one in a shard, on three nodes whose clocks the test sets. */
@Tag("light")
@Tag("slow-1")
final class ClusterDatesIT {
    private static final Instant END = Instant.parse("2020-05-01T20:00:00Z");

    @Test
    void aLeaderWithAWrongClockEndsNoAuctionAndAnOutageDelaysNone() {
        try (TestCluster cluster = TestCluster.of(Auction::new)
                .date(END.minus(Duration.ofDays(300)))
                .setting("raft.shards.lots.count", 1)
                .setting("raft.shards.lots.state-machine", Auction.class.getName())
                .start()) {
            List<TypedClient> both = List.of(
                    TypedClient.of(cluster.client()),
                    TypedClient.of(Waiting.served(() -> cluster.client().shards("lots"))
                            .of("any")));
            both.forEach(auction -> join(auction.submit(new Open(END))));
            cluster.leader().setClockError(Duration.ofDays(365));
            cluster.await(
                    "the alarm",
                    () -> join(cluster.client().admin().status()).toString().contains(Alarm.CLOCK_DIFFERS));
            cluster.setDate(END.minus(Duration.ofHours(1)));
            assertThat(both).allMatch(auction -> join(auction.submit(new Bid(10))));

            cluster.nodes().forEach(TestNode::crash);
            cluster.setDate(END.plusSeconds(400));
            cluster.nodes().forEach(TestNode::restart);
            both.forEach(auction -> assertEnded(auction, cluster));
        }
    }

    private static void assertEnded(TypedClient auction, TestCluster cluster) {
        assertThat(Waiting.served(() -> auction.submit(new Bid(20)))).isFalse();
        List<Event<Sold>> events = join(auction.events("test", Sold.class).next(Waiting.LIMIT));

        assertThat(events).extracting(Event::value).containsExactly(new Sold(10));
        assertThat(events.get(0).date().orElseThrow())
                .isBetween(END.plusSeconds(390), cluster.date().plusSeconds(1));
    }

    @Test
    void aSingleNodeTrustsItsClockAndSaysWhenThatHasGoneBack() {
        try (TestCluster cluster =
                TestCluster.of(Auction::new).nodes(1).date(Instant.EPOCH).start()) {
            TypedClient auction = TypedClient.of(cluster.client());
            join(auction.submit(new Open(END)));
            cluster.setDate(END);
            assertThat(join(auction.readers()).newest()).isEqualTo(1);

            cluster.leader().setClockError(Duration.ofDays(-1));
            cluster.await(
                    "the alarm",
                    () -> join(cluster.client().admin().status()).toString().contains("the date stands still"));
            assertThat(join(auction.submit(new Bid(10)))).isFalse();
        }
    }

    /** The first version of a bank that reads the date. */
    private static final class DatedBank extends NextVersion<Bank.Accounts> {
        record Today() implements Command<Instant> {}

        DatedBank() {
            super(new Bank());
        }

        @Override
        protected Handlers<Bank.Accounts> handlers() {
            return newHandlers().onCommand(Today.class, (accounts, today, origin, date) -> Effect.reply(date));
        }
    }

    @Test
    void aCommandWaitsForTheFirstDateWhileTwoClocksDisagree() {
        try (TestCluster cluster = TestCluster.of(Bank::new).nodes(2).date(END).start()) {
            TestNode slow = cluster.nodes().get(0);
            slow.setClockError(Duration.ofDays(-365));
            cluster.nodes().forEach(node -> node.restart(DatedBank::new));
            cluster.awaitApplied();
            CompletionStage<Instant> today = TypedClient.of(cluster.client()).submit(new DatedBank.Today());
            cluster.await(
                    "a refusal",
                    () -> cluster.leader()
                                            .raft()
                                            .internals()
                                            .view()
                                            .measures()
                                            .refused()
                                            .of("BUSY")
                                    > 0
                            || today.toCompletableFuture().isDone());
            slow.setClockError(Duration.ZERO);

            assertThat(join(today)).isAfter(END);
        }
    }
}
