package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.coordination.EventReader;
import io.balsa.coordination.ReaderInstance;
import io.balsa.coordination.ReaderInstance.Start;
import io.balsa.it.fixture.Auction;
import io.balsa.it.fixture.Auction.Bid;
import io.balsa.it.fixture.Auction.News;
import io.balsa.it.fixture.Auction.Raised;
import io.balsa.it.fixture.Auction.Sell;
import io.balsa.it.fixture.Auction.Sold;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Waiting;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.EffectRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Readers that have a result for only some events, or fail on one. */
@Tag("light")
final class SelectiveReaderIT {
    private static final String READER = "invoices";

    /** An event with this text makes a reader fetch its bookmark at once. */
    private static final String LARGE = "x".repeat(600_000);

    @RegisterExtension
    static final TestClusterExtension NODE =
            TestClusterExtension.of(TestCluster.of(Auction::new).nodes(1).shards("lots", 2, Auction::new));

    private final TypedClient group = TypedClient.of(NODE.cluster().client());
    private final TypedClient set = TypedClient.ofSet(NODE.cluster().client(), "lots");
    private final List<String> invoices = new CopyOnWriteArrayList<>();
    private final List<News> handled = new CopyOnWriteArrayList<>();
    private final AtomicReference<String> stored = new AtomicReference<>("0");
    private List<Raised> lastBids = List.of();
    private String newest;

    @AfterEach
    void removeReader() {
        join(group.removeReader(READER));
        join(set.removeReader(READER));
    }

    @Test
    void aHandlerStoresItsBookmarkOnlyWithItsResults() throws Exception {
        survivesRestartsButNoLoss(set, News.class, () -> handled.containsAll(lastBids));
    }

    @Test
    void aReaderAsksForOneKindOfEventAndKeepsNoOthers() throws Exception {
        survivesRestartsButNoLoss(set, Sold.class, () -> true);

        stored.set(newest);
        run(set, Sold.class, List.of(), () -> join(set.readers()).kept() == 0);
    }

    private void survivesRestartsButNoLoss(TypedClient lots, Class<? extends News> type, BooleanSupplier isThrough)
            throws Exception {
        run(lots, type, List.of(), isThrough);
        run(lots, type, List.of("a"), isThrough);
        String backup = stored.get();
        run(lots, type, List.of("b", "c"), isThrough);
        run(lots, type, List.of("d"), isThrough);
        assertThat(invoices).containsExactlyInAnyOrder("a", "b", "c", "d");

        newest = stored.getAndSet(backup);
        EventReader restored = EventReader.start(lots, READER, type, stored::get, this::invoice);
        assertThatThrownBy(() -> join(restored.whenStopped())).hasMessageContaining("its stored position is too old");
    }

    private void run(TypedClient lots, Class<? extends News> type, List<String> sold, BooleanSupplier isThrough)
            throws Exception {
        try (EventReader reader = EventReader.start(lots, READER, type, stored::get, this::invoice)) {
            Waiting.await("the reader", () -> !join(lots.readers()).readers().isEmpty());
            sold.forEach(lot -> join(lots.submit(new Sell(lot))));
            lastBids = Stream.of("a", "b", "c", "d")
                    .map(lot -> new Raised(lot + sold.size()))
                    .toList();
            lastBids.forEach(bid -> join(lots.submit(new Bid(bid.lot()))));
            Waiting.await(
                    "all events",
                    () -> (invoices.containsAll(sold) && isThrough.getAsBoolean())
                            || reader.whenStopped().toCompletableFuture().isDone());
            assertThat(reader.whenStopped()).isNotDone();
        }
    }

    @Test
    void otherKindsAreConfirmedWithTheStoredEventBeforeThem() {
        keepBids();
        join(group.submit(new Sell("a")));
        try (EventReader reader = EventReader.start(group, READER, Sold.class, stored::get, this::invoice)) {
            NODE.cluster().await("the event", () -> !handled.isEmpty());

            join(group.submit(new Bid(LARGE)));

            NODE.cluster().await("the confirmation", () -> join(group.readers()).kept() == 0);
            assertThat(handled).hasSize(1);
            assertThat(reader.whenStopped()).isNotDone();
        }
    }

    @Test
    void aHandlerThatStoresBarePositionsConfirmsThem() {
        keepBids(LARGE);
        EventReader.Handler<News> stores = event -> stored.set(Long.toString(event.position()));

        try (EventReader reader = EventReader.start(group, READER, News.class, stored::get, stores)) {
            NODE.cluster().await("the confirmation", () -> join(group.readers()).kept() == 0);
            assertThat(reader.whenStopped()).isNotDone();
        }
    }

    @Test
    void aStreamOfASetConfirmsWhatItHasStoredAndGetsNothingTwice() {
        Start from = new Start.Stored(() -> CompletableFuture.completedFuture(stored.get()));
        ReaderInstance<News> stream = new ReaderInstance<>(set, READER, News.class, from, new Log(EventReader.class));
        try {
            CompletionStage<Optional<Event<News>>> first = stream.next();
            NODE.cluster()
                    .await("the reader", () -> !join(set.readers()).readers().isEmpty());
            List.of(new Sell("a"), new Bid("a")).forEach(command -> join(set.submit(command)));
            Event<News> sold = join(first).orElseThrow();
            invoice(sold);
            stream.confirm(sold);
            stream.confirm(join(stream.next()).orElseThrow());

            NODE.cluster().await("the confirmation", () -> join(set.readers()).kept() < 2);

            assertThat(join(set.readers()).kept()).isOne();
            join(set.submit(new Sell("b")));
            assertThat(join(stream.next()).orElseThrow().value()).isEqualTo(new Sold("b"));
        } finally {
            join(stream.close());
        }
    }

    private void invoice(Event<? extends News> event) {
        if (event.value() instanceof Sold sold) {
            invoices.add(sold.lot());
            stored.set(event.bookmark());
        }
        handled.add(event.value());
    }

    @Test
    void otherKindsAreConfirmedOnlyAfterTheWantedEventBeforeThem() {
        try (EventSubscription<Sold> events = group.events(READER, Sold.class)) {
            join(events.next(Duration.ZERO));
            join(group.submit(new Sell("a")));
            join(group.submit(new Bid("b")));
            List<Event<Sold>> sold = join(events.next(Waiting.LIMIT));
            assertThat(join(events.next(Duration.ZERO))).isEmpty();
            join(events.confirm(0));
            assertThat(join(group.readers()).kept()).isEqualTo(2);

            join(events.confirm(sold.get(0)));

            assertThat(join(group.readers()).kept()).isZero();
        }
    }

    @Test
    void theEndOfAWaitInASetCountsOnlyWantedEvents() {
        try (EventSubscription<Sold> events = set.events(READER, Sold.class)) {
            join(events.next(Duration.ZERO));
            join(set.submit(new Bid("a")));
            assertThat(join(events.next(Duration.ZERO))).isEmpty();

            join(set.submit(new Bid("a")));
            join(set.submit(new Sell("a")));

            assertThat(join(events.next(Duration.ZERO)))
                    .extracting(Event::value)
                    .containsExactly(new Sold("a"));
        }
    }

    @Test
    void aDatabaseThatHangsDoesNotKeepAClosedReaderElected() {
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        CompletableFuture<String> answer = new CompletableFuture<>();
        Callable<String> hanging = () -> hangs.complete(null) ? answer.get() : "0";
        EventReader first = EventReader.start(group, READER, News.class, hanging, this::invoice);
        join(hangs);

        try (EventReader second = EventReader.start(group, READER, News.class, stored::get, this::invoice)) {
            assertThat(CompletableFuture.runAsync(first::close)).succeedsWithin(Duration.ofSeconds(20));
            NODE.cluster().await("the successor", second::isActive);
        } finally {
            answer.complete("0");
        }
    }

    @Test
    void aStreamFinishesItsEventsBeforeItBeginsAtItsBookmarkAgain() throws Exception {
        keepBids("a");
        List.of("b", "c").forEach(lot -> join(group.submit(new Sell(lot))));
        Start from = new Start.Stored(() -> CompletableFuture.completedFuture(stored.get()));
        ReaderInstance<News> stream = new ReaderInstance<>(group, READER, News.class, from, new Log(EventReader.class));
        try (LogLines log = new LogLines(EventReader.class)) {
            stream.confirm(join(stream.next()).orElseThrow());
            Event<News> inProgress = join(stream.next()).orElseThrow();
            endLastElection();
            log.await("has lost its session");

            CompletionStage<Optional<Event<News>>> next = stream.next();
            assertThat(Waits.uninterruptibly(next, Duration.ofSeconds(1))).isFalse();
            invoice(inProgress);
            stream.confirm(inProgress);

            assertThat(join(next).orElseThrow().value()).isEqualTo(new Sold("c"));
        } finally {
            join(stream.close());
        }
    }

    private void endLastElection() {
        Connection client = NODE.cluster().client();
        long newest =
                join(client.read(new EffectRequest.ListReaders().encode())).index();
        List<LogEntry> entries = new ArrayList<>();
        try (LogSubscription log = client.subscribe(1)) {
            while (entries.size() < newest) {
                entries.addAll(join(log.next(Waiting.LIMIT)));
            }
        }
        entries.removeIf(entry -> entry.forMachine(LockProtocol.MACHINE).isEmpty());
        join(client.closeSession(
                ((Payload.Command) entries.get(entries.size() - 1).payload()).session()));
    }

    private void keepBids(String... lots) {
        try (EventSubscription<News> events = group.events(READER, News.class)) {
            join(events.next(Duration.ZERO));
        }
        List.of(lots).forEach(lot -> join(group.submit(new Bid(lot))));
    }

    /** A reader that paused as a whole would try the failing event again before the other shard has had three turns. */
    @Test
    void aFailingEventPausesOnlyItsShard() throws Exception {
        AtomicInteger failures = new AtomicInteger();
        String elsewhere = IntStream.range(0, 100)
                .mapToObj(number -> "lot" + number)
                .filter(lot -> !NODE.cluster()
                        .shardOf("lots", lot)
                        .equals(NODE.cluster().shardOf("lots", "bad")))
                .findFirst()
                .orElseThrow();
        try (EventReader reader = EventReader.start(set, READER, Sold.class, event -> {
            if (event.value().lot().equals("bad")) {
                failures.incrementAndGet();
                throw new IOException("a failure on purpose");
            }
            invoices.add(event.value().lot());
        })) {
            Waiting.await("the reader", () -> !join(set.readers()).readers().isEmpty());
            join(set.submit(new Sell("bad")));
            Waiting.await("the failures", () -> failures.get() >= 3);

            Waiting.await("three sales within one pause, which grows", () -> {
                int before = failures.get();
                sellInTurn(elsewhere, 3);
                return failures.get() == before;
            });
            assertThat(reader.whenStopped()).isNotDone();
        }
    }

    private void sellInTurn(String lot, int times) {
        for (int sale = 0; sale < times; sale++) {
            int before = invoices.size();
            join(set.submit(new Sell(lot)));
            NODE.cluster().await("the sale", () -> invoices.size() > before);
        }
    }
}
