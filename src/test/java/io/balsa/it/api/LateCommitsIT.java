package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.EventReader;
import io.balsa.it.fixture.Auction;
import io.balsa.it.fixture.Auction.Bid;
import io.balsa.it.fixture.Auction.Sell;
import io.balsa.it.fixture.Auction.Sold;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.typed.Event;
import io.balsa.typed.TypedClient;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Handlers that commit several events at once. */
@Tag("light")
final class LateCommitsIT {
    private static final String READER = "invoices";

    @RegisterExtension
    static final TestClusterExtension NODE =
            TestClusterExtension.of(TestCluster.of(Auction::new).nodes(1));

    private final TypedClient lots = TypedClient.of(NODE.cluster().client());
    private final List<String> handled = new CopyOnWriteArrayList<>();
    private final List<String> pending = new CopyOnWriteArrayList<>();
    private final List<String> committed = new CopyOnWriteArrayList<>();
    private volatile String bookmark = "0";
    private Runnable discard = pending::clear;

    @AfterEach
    void removeReader() {
        join(lots.removeReader(READER));
    }

    @Test
    void aResultThatWasNotCommittedIsHandledAgain() {
        run(this::write, "a", "b", "c");

        run(this::write, "d");

        assertThat(committed).containsExactly("a", "b", "c", "d");
    }

    @Test
    void askingForABookmarkOrAPositionConfirmsNothing() {
        EventReader.Handler<Sold> logsBoth = event -> {
            assertThat(event.bookmark()).startsWith(event.position() + "@");
            write(event);
        };
        run(logsBoth, "a", "b", "c");

        run(logsBoth, "d");

        assertThat(committed).containsExactly("a", "b", "c", "d");
    }

    @Test
    void aFailedCommitOfEarlierEventsLosesNone() {
        List<Event<Sold>> batch = new CopyOnWriteArrayList<>();
        AtomicBoolean fails = new AtomicBoolean(true);
        EventReader.Handler<Sold> commitsBeforeAdding = event -> {
            if (batch.size() == 2) {
                String last = batch.get(1).bookmark();
                if (fails.getAndSet(false)) {
                    throw new SQLException("a deadlock");
                }
                batch.forEach(sold -> committed.add(sold.value().lot()));
                bookmark = last;
                batch.clear();
            }
            batch.add(event);
            handled.add(event.value().lot());
        };
        discard = batch::clear;

        run(commitsBeforeAdding, "a", "b", "c", "d", "e");

        assertThat(committed).containsExactly("a", "b", "c", "d");
    }

    /** A large event makes the reader fetch the bookmark after the third sale, which discards that one. */
    @Test
    void aCheckInTheMiddleOfABatchConfirmsTheCommittedEventsAndRepeatsTheOthers() {
        try (EventReader reader = EventReader.start(lots, READER, Sold.class, this::rollBack, this::write)) {
            NODE.cluster()
                    .await("the reader", () -> !join(lots.readers()).readers().isEmpty());
            List.of("a", "b", "c").forEach(lot -> join(lots.submit(new Sell(lot))));
            NODE.cluster().await("the third sale", () -> handled.contains("c"));
            join(lots.submit(new Bid("x".repeat(600_000))));
            NODE.cluster().await("the check", () -> join(lots.readers()).kept() <= 2);

            join(lots.submit(new Sell("d")));

            NODE.cluster().await("the last sale", () -> handled.contains("d"));
            assertThat(committed).containsExactly("a", "b", "c", "d");
            assertThat(reader.whenStopped()).isNotDone();
        }
    }

    private void run(EventReader.Handler<Sold> handler, String... sold) {
        try (EventReader reader = EventReader.start(lots, READER, Sold.class, this::rollBack, handler)) {
            NODE.cluster()
                    .await("the reader", () -> !join(lots.readers()).readers().isEmpty());
            for (String lot : sold) {
                join(lots.submit(new Sell(lot)));
                join(lots.submit(new Bid(lot)));
                NODE.cluster().await("the sale", () -> handled.contains(lot));
            }
            assertThat(reader.whenStopped()).isNotDone();
        }
    }

    private void write(Event<Sold> event) {
        pending.add(event.value().lot());
        if (pending.size() == 2) {
            bookmark = event.bookmark();
            committed.addAll(pending);
            pending.clear();
        }
        handled.add(event.value().lot());
    }

    /** Fetches the bookmark as the manual's example does. */
    private String rollBack() {
        discard.run();
        return bookmark;
    }
}
