package io.balsa.sim.deadlines;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.coordination.ReaderInstance;
import io.balsa.sim.deadlines.Planner.Line;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimConnection;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import io.balsa.typed.Event;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.Bookmark;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One of the programs that copy the lines to one database, with the production {@link ReaderInstance}. The database
 * refuses a row of a program whose bookmark is out of date, which only a pause may cause.
 */
final class DatabaseReader {
    /** Longer than the session of an instance lives. */
    private static final Duration PAUSE = Duration.ofSeconds(13);

    private final PlannerCluster cluster;
    private final List<Row> database;
    private final EventCounts counts;
    private SimConnection process;
    private ReaderInstance<Line> instance;
    private boolean pausesNext;
    private boolean mayLoseRows;

    /** The bookmark that it believes the database to have. */
    private String stored = "";

    /** @param readAt the true date at which a reader got the line */
    record Row(Bookmark bookmark, Line line, long readAt) {}

    DatabaseReader(PlannerCluster cluster, List<Row> database, EventCounts counts) {
        this.cluster = cluster;
        this.database = database;
        this.counts = counts;
    }

    void start() {
        process = cluster.startProgram("reader");
        begin();
    }

    void kill() {
        process.kill();
    }

    /** Lets the other instance take over at once, and ends the process. */
    void stop() {
        CompletableFuture<?> left = instance.close().toCompletableFuture();
        cluster.until(left::isDone, "a reader is closed");
        kill();
    }

    /** Sets whether its process is paused between getting the next event and writing it. */
    void pauseAtNextEvent(boolean pauses) {
        pausesNext = pauses;
    }

    /** Sets whether an operator takes a row from the database whenever the cluster does not know its bookmark. */
    void expectLostRows(boolean expected) {
        mayLoseRows = expected;
    }

    private void begin() {
        instance = new ReaderInstance<>(
                TypedClient.of(process.connection()),
                "database",
                Line.class,
                new ReaderInstance.Start.Resetting(this::fetchBookmark),
                new Log(DatabaseReader.class));
        read();
    }

    private void beginAgain() {
        instance.close().thenRun(() -> checked(this::begin));
    }

    private CompletionStage<String> fetchBookmark() {
        counts.add("terms", 1);
        stored = bookmark();
        return CompletableFuture.completedFuture(stored);
    }

    private void read() {
        instance.next()
                .whenComplete((event, failure) -> checked(() -> {
                    if (failure == null) {
                        event.ifPresent(this::onEvent);
                    } else {
                        onFailure(Waits.causeOf(failure));
                    }
                }));
    }

    /** A stage swallows what its callbacks throw, and a timer of the run does not. */
    private void checked(Runnable action) {
        SimConnection own = process;
        cluster.environment.runtime().after(0, () -> {
            if (own.process().isUp()) {
                action.run();
            }
        });
    }

    private void onEvent(Event<Line> event) {
        assertThat(event.dateMillis())
                .as("an event has the date of its handler")
                .isEqualTo(event.value().date());
        if (pausesNext) {
            pausesNext = false;
            counts.add("paused", 1);
            process.pauseFor(PAUSE);
            process.callbacks().execute(() -> checked(() -> writeLate(event)));
        } else {
            assertThat(stored).as("only the elected instance gets events").isEqualTo(bookmark());
            write(event);
        }
    }

    private void writeLate(Event<Line> event) {
        if (stored.equals(bookmark())) {
            write(event);
        } else {
            counts.add("overtaken", 1);
            beginAgain();
        }
    }

    private void write(Event<Line> event) {
        stored = event.bookmark();
        database.add(new Row(Bookmark.parse(stored), event.value(), cluster.environment.wallMillis()));
        instance.confirm(event);
        read();
    }

    private void onFailure(Throwable failure) {
        boolean isUnknown = failure instanceof RefusedException refused
                && refused.refusal() == Refusal.OUT_OF_RANGE
                && refused.getMessage().startsWith("no event has the position");
        if (!isUnknown || !mayLoseRows) {
            throw new Violation("A reader goes on after its bookmark", failure);
        }
        if (stored.equals(bookmark())) {
            database.remove(database.size() - 1);
            counts.add("lost", 1);
        }
        beginAgain();
    }

    private String bookmark() {
        return database.isEmpty()
                ? "0"
                : database.get(database.size() - 1).bookmark().toString();
    }
}
