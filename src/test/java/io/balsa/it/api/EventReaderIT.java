package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Connection;
import io.balsa.client.Survey;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.EventReader;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockState;
import io.balsa.machine.NamedMachines;
import io.balsa.testkit.TestCluster;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.Handlers;
import io.balsa.typed.NextVersion;
import io.balsa.typed.TypedClient;
import io.balsa.typed.effect.Scripted;
import io.balsa.typed.effect.Scripted.Do;
import io.balsa.typed.effect.Scripted.Note;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/**
 * Readers with a handler. The actor client reads from state machines on disk, and the client on HTTP from shards on the
 * heap. Each test has its own.
 */
@Tag("light")
final class EventReaderIT {
    private static final int TESTS = 4;

    private static TestCluster cluster;

    private final List<String> handled = new CopyOnWriteArrayList<>();

    /** For the settings of the shards. */
    public static final class InShard extends NextVersion<Scripted.State> {
        public InShard() {
            super(new Scripted.OnHeap(first -> first));
        }

        @Override
        protected Handlers<Scripted.State> handlers() {
            return newHandlers();
        }
    }

    @BeforeAll
    static void start() {
        cluster = ClientKind.servedBy(TestCluster.of(EventReaderIT::machines))
                .setting("raft.shards.notes.count", TESTS)
                .setting("raft.shards.notes.state-machine", InShard.class.getName())
                .start();
    }

    private static NamedMachines machines() {
        NamedMachines all = NamedMachines.of(new KeyValueMachine());
        for (int test = 0; test < TESTS; test++) {
            all = all.with("notes" + test, Scripted.DISK.create());
        }
        return all;
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TypedClient client(Connection connection, ClientKind kind, int test) {
        return TypedClient.of(
                kind == ClientKind.ACTOR
                        ? connection.machine("notes" + test)
                        : Waiting.served(() -> connection.shards("notes")).all().get(test));
    }

    @EachClientKind
    void aFailedEventComesAgainAndIsShownUntilItIsHandledOrAnOperatorConfirmsIt(ClientKind kind) throws Exception {
        AtomicBoolean isDown = new AtomicBoolean(true);
        try (Connection connection = kind.open(cluster)) {
            TypedClient notes = client(connection, kind, 0);
            join(notes.submit(new Do("emit a; emit b; emit poison; emit c")));
            try (EventReader reader =
                    EventReader.start(notes, "mail", Note.class, event -> mail(event, isDown.get()))) {
                Waiting.await(
                        "the alarm", () -> handled.size() > 1 || alarms(notes).contains("position 2: its handler"));
                assertThat(alarms(notes)).contains("no mail server", "readers confirm mail 2");
                assertThat(join(notes.readers()).kept()).isEqualTo(3);

                isDown.set(false);
                Waiting.await("the next alarm", () -> alarms(notes).contains("position 3"));
                join(notes.events("mail", Note.class).confirm(3));
                Waiting.await(
                        "the end",
                        () -> join(notes.readers()).kept() == 0
                                && !alarms(notes).contains("mail"));
                assertThat(handled).containsExactly("a", "b", "c");
                assertThat(reader.whenStopped()).isNotDone();
            }
        }
    }

    private void mail(Event<Note> event, boolean isDown) throws IOException {
        String text = event.value().text();
        if (text.equals("poison") || (isDown && text.equals("b"))) {
            throw new IOException("no mail server");
        }
        handled.add(text);
    }

    private static String alarms(TypedClient client) {
        return join(client.connection().runtime().survey(new Survey.Timeouts(Waiting.LIMIT, Waiting.LIMIT)))
                .values()
                .stream()
                .map(status -> status.alarms().toString())
                .collect(Collectors.joining());
    }

    @EachClientKind
    void oneInstanceIsActiveAndAnotherTakesOverWhenItIsClosedOrDies(ClientKind kind) throws Exception {
        try (Connection connection = kind.open(cluster);
                Connection dying = kind.open(cluster)) {
            TypedClient notes = client(connection, kind, 1);
            EventReader first = instance(notes, "first");
            Waiting.await("the first term", first::isActive);
            EventReader second = instance(client(dying, kind, 1), "second");
            Waiting.await("the second instance waits", () -> election(notes).waitingCount() == 1);
            emit(notes, "a", 1);
            first.close();
            emit(notes, "b", 2);
            try (EventReader third = instance(notes, "third")) {
                emit(notes, "hangs", 3);
                Waiting.await("the confirmation", () -> join(notes.readers()).kept() == 1);
                assertThat(third.isActive()).isFalse();
                client(dying, kind, 1).connection().runtime().abort("it has died");
                emit(notes, "c", 5);
            }

            assertThat(handled).containsExactly("first a", "second b", "second hangs", "third hangs", "third c");
            assertThat(first.whenStopped()).isCompleted();
            assertThatThrownBy(() -> join(second.whenStopped())).hasCauseInstanceOf(UnavailableException.class);
        }
    }

    /** The second one swallows the interrupt that ends its hanging. */
    private static LockState election(TypedClient notes) throws LockFormatException {
        String name = LockProtocol.OF_READERS
                + notes.machineName().map(machine -> machine + "/").orElse("") + "view";
        byte[] query = new LockQuery.Get(name, 0).encode();
        return LockState.decode(
                join(notes.connection().machine(LockProtocol.MACHINE).read(query))
                        .reply());
    }

    private EventReader instance(TypedClient notes, String name) {
        return EventReader.start(notes, "view", Note.class, event -> {
            handled.add(name + " " + event.value().text());
            while (name.equals("second") && event.value().text().equals("hangs") && !Thread.interrupted()) {
                LockSupport.park();
            }
        });
    }

    private void emit(TypedClient notes, String text, int thenHandled) throws Exception {
        join(notes.submit(new Do("emit " + text)));
        Waiting.await(text, () -> handled.size() >= thenHandled);
    }

    /** The database is down at first, and later reports a failure of a commit that it has made. */
    @EachClientKind
    void aStoredBookmarkMakesEachEventCountOnceAndIsRefusedElsewhere(ClientKind kind) throws Exception {
        AtomicReference<String> stored = new AtomicReference<>();
        AtomicInteger calls = new AtomicInteger();
        try (Connection connection = kind.open(cluster)) {
            TypedClient notes = client(connection, kind, 2);
            join(notes.submit(new Do("emit gone; emit a; emit b")));
            EventSubscription<Note> other = notes.events("other", Note.class);
            join(other.next(Waiting.LIMIT).thenCompose(events -> other.confirm(1)));
            EventReader reader =
                    EventReader.start(notes, "database", Note.class, () -> unlessFirst(calls, stored.get()), event -> {
                        handled.add(event.value().text());
                        stored.set(event.bookmark());
                        throw new SQLException("the connection has broken");
                    });
            Waiting.await("both", () -> join(notes.readers()).readers().get(0).behind() == 0);
            reader.close();

            assertThat(handled).containsExactly("a", "b");
            assertIsRefused(stored.get(), client(connection, kind, 3));
        }
    }

    private static String unlessFirst(AtomicInteger calls, String bookmark) throws SQLException {
        if (calls.getAndIncrement() == 0) {
            throw new SQLException("the database is down");
        }
        return bookmark;
    }

    private void assertIsRefused(String bookmark, TypedClient elsewhere) {
        join(elsewhere.submit(new Do("emit a; emit b; emit c; emit d")));
        join(elsewhere.events("database", Note.class).next(Waiting.LIMIT));
        EventReader reader = EventReader.start(elsewhere, "database", Note.class, () -> bookmark, event -> {});

        assertThatThrownBy(() -> join(reader.whenStopped())).hasMessageContaining("belongs to another cluster, shard");
        assertThat(join(elsewhere.readers()).kept()).isEqualTo(4);
    }
}
