package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.coordination.EventReader;
import io.balsa.it.fixture.Auction;
import io.balsa.it.fixture.Auction.Bid;
import io.balsa.it.fixture.Auction.Sell;
import io.balsa.it.fixture.Auction.Sold;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.typed.Event;
import io.balsa.typed.TypedClient;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A handler commits after every second sale, and its program ends in the middle of a transaction. */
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
    void aBookmarkThatWasWrittenButNotCommittedIsMissed() {
        EventReader.Handler<Sold> writesEachBookmark = event -> {
            assertThat(event.bookmark()).isNotEqualTo(bookmark);
            write(event);
        };
        run(writesEachBookmark, "a", "b", "c");
        assertThat(committed).containsExactly("a", "b");

        try (EventReader reader = EventReader.start(lots, READER, Sold.class, this::rollBack, writesEachBookmark)) {
            assertThatThrownBy(() -> join(reader.whenStopped())).hasMessageContaining("its stored position is too old");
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
        pending.clear();
        return bookmark;
    }
}
