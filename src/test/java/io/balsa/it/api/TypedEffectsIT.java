package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.client.LogSubscription;
import io.balsa.example.Bank;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.machine.NamedMachines;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.Readers;
import io.balsa.typed.TypedClient;
import io.balsa.typed.WaitCutShortException;
import io.balsa.typed.effect.Scripted;
import io.balsa.typed.effect.Scripted.Alarm;
import io.balsa.typed.effect.Scripted.Do;
import io.balsa.typed.effect.Scripted.Hold;
import io.balsa.typed.effect.Scripted.Note;
import io.balsa.typed.effect.Scripted.Peek;
import io.balsa.typed.effect.Scripted.Tokens;
import io.balsa.typed.protocol.EffectRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The clients of waiters and readers, on three nodes. Each test has a machine of its own. */
@Tag("light")
final class TypedEffectsIT {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String TAKE = "emit waits; take q 600000";
    private static final List<String> MACHINES = List.of("failover", "large", "gone", "refused", "release", "outage");

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = ClientKind.servedBy(TestCluster.of(TypedEffectsIT::machines)).start();
    }

    /** The actor client gets the machines on disk, and the client on HTTP those on the heap. */
    private static NamedMachines machines() {
        NamedMachines all = NamedMachines.of(new Bank());
        for (String name : MACHINES) {
            all = all.with(name + "-actor", Scripted.DISK.create()).with(name + "-http", Scripted.HEAP.create());
        }
        return all;
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static BalsaClient machine(Connection connection, String name, ClientKind kind) {
        return connection.machine(name + "-" + kind.name().toLowerCase(Locale.ROOT));
    }

    /** {@code EffectSeedsTest} and {@code SetClientSeedsTest} show this for the actor client. */
    @Test
    void aWaiterAQueryATimerAndAReaderOutliveTheLeaderAndASnapshot() {
        ClientKind kind = ClientKind.HTTP;
        try (Connection connection = kind.open(cluster)) {
            TypedClient client = TypedClient.of(machine(connection, "failover", kind));
            EventSubscription<Note> notes = client.events("test", Note.class);
            var waiter = client.submit(new Do("take q 600000"));
            var query = client.await(new Tokens(1), LONG);
            join(client.submit(new Do("emit before; start a 1500 emit fired,add 2,unstash q")));
            assertThat(texts(notes, 1)).startsWith("before");

            TestNode leader = cluster.leader();
            join(connection.admin().snapshot(leader.id()));
            leader.crash();
            leader.restart();
            cluster.changeLeader(leader);

            assertThat(join(waiter)).startsWith("got");
            assertThat(join(query)).isEqualTo(1);
            join(notes.confirm(1));
            assertThat(texts(client.events("test", Note.class), 1)).containsExactly("fired");
            assertThat(join(client.readers()).readers())
                    .containsExactly(new Readers.Reader("test", 1, 1, Duration.ZERO));
        }
    }

    @EachClientKind
    void anEventThatFitsIntoNoMessageArrivesWhole(ClientKind kind) {
        try (Connection connection = kind.open(cluster)) {
            TypedClient client = TypedClient.of(machine(connection, "large", kind));
            join(client.submit(new Do("emit a; large 5000000; emit b")));

            assertThat(texts(client.events("test", Note.class), 3)).containsExactly("a", "é".repeat(2_500_000), "b");
        }
    }

    /** Each waiter emits an event when it runs, so the reader knows when it is stashed. */
    @EachClientKind
    void aWaiterThatIsCancelledOrWhoseClientOrSessionIsClosedGetsNothing(ClientKind kind) {
        try (Connection connection = kind.open(cluster)) {
            TypedClient client = TypedClient.of(machine(connection, "gone", kind));
            EventSubscription<Note> notes = client.events("test", Note.class);
            KeptSession session = join(KeptSession.open(connection, Duration.ofMinutes(1)));
            var ofSession = client.in(session).submit(new Do(TAKE));
            var strict = client.withStrictWaits().in(session).submit(new Do(TAKE));
            Connection other = kind.open(cluster);
            var ofClient = TypedClient.of(machine(other, "gone", kind)).submit(new Do(TAKE));
            CompletableFuture<String> cancelled = client.submit(new Do(TAKE)).toCompletableFuture();
            texts(notes, 4);
            var last = client.submit(new Do(TAKE));
            texts(notes, 1);

            var log = machine(connection, "gone", kind).subscribe(1);
            cancelled.cancel(false);
            awaitRelease(log);
            other.close();
            join(client.in(session).submit(new Hold("nothing")));
            session.close(); // the machine adds one token

            assertThat(join(last)).startsWith("got");
            assertThat(join(ofSession)).isEqualTo("none");
            assertThatThrownBy(() -> join(strict))
                    .cause()
                    .isInstanceOfSatisfying(
                            WaitCutShortException.class,
                            cut -> assertThat(cut.reason()).isEqualTo("session-ended"));
            assertThat(ofClient.toCompletableFuture()).isDone();
        }
    }

    @EachClientKind
    void aBusyClientFreesItsAnswers(ClientKind kind) {
        try (Connection connection = kind.open(cluster)) {
            BalsaClient machine = machine(connection, "release", kind);
            TypedClient client = TypedClient.of(machine);
            var log = machine.subscribe(1);

            IntStream.range(0, EffectRequest.MOST_TICKETS)
                    .mapToObj(each -> client.submit(new Do("take q 1")))
                    .toList()
                    .forEach(waiter -> assertThat(join(waiter)).isEqualTo("none"));

            assertThat(awaitRelease(log).split(" ")).hasSize(1 + 2 * EffectRequest.MOST_TICKETS);
        }
    }

    /** In CI, {@code DeadlineSeedsTest} cancels a command in an outage. */
    @Test
    @Tag("soak")
    void aWaiterThatIsCancelledInAnOutageIsWithdrawnAfterIt() {
        Config impatient =
                ConfigFactory.parseString("raft.client.timeout = 5 s").withFallback(cluster.config());
        try (Connection connection = Connection.open(impatient)) {
            BalsaClient machine = machine(connection, "outage", ClientKind.HTTP);
            TypedClient client = TypedClient.of(machine);
            CompletableFuture<String> waiter = client.submit(new Do(TAKE)).toCompletableFuture();
            texts(client.events("test", Note.class), 1);

            cluster.nodes().forEach(TestNode::crash);
            waiter.cancel(false);
            assertThat(client.submit(new Do("nothing")))
                    .as("a request that ends after the first attempt to withdraw")
                    .failsWithin(LONG);
            cluster.nodes().forEach(TestNode::restart);
            cluster.awaitApplied();

            LogSubscription log =
                    machine(cluster.client(), "outage", ClientKind.HTTP).subscribe(1);
            assertThat(awaitRelease(log).split(" ")).hasSize(3);
        }
    }

    @EachClientKind
    void aReaderIsToldWhatIsWrongAndSkipsNothing(ClientKind kind) {
        try (Connection connection = kind.open(cluster)) {
            TypedClient client = TypedClient.of(machine(connection, "refused", kind));
            join(client.submit(new Do("emit a; emit b")));

            assertRefused(client.events("test", Alarm.class), "position 1 cannot be read");
            assertRefused(client.events("ahead", Note.class, 7), "no event has the position 7");
            assertRefused(client.events("foreign", Note.class, 1), "may be that of another cluster");
            assertRefused(client.events("foreign", Note.class, 2), "may be that of another cluster");
            EventSubscription<Note> notes = client.events("test", Note.class, 1);
            assertThat(texts(notes, 1)).containsExactly("b");
            assertRefused(client.events("test", Note.class, 0), "were confirmed and are removed");
            var waiting = notes.next(LONG);
            assertThatThrownBy(() -> notes.next(LONG)).isInstanceOf(IllegalStateException.class);
            assertThat(join(client.removeReader("test"))).isTrue();
            assertThatThrownBy(() -> join(waiting)).hasMessageContaining("has no reader \"test\"");
            assertThatThrownBy(() -> join(client.await(new Peek(), LONG))).hasMessageContaining("add readyWhen");
            assertThatThrownBy(() -> client.events("a b", Note.class)).hasMessageContaining("cannot be called");
            assertRefused(TypedClient.of(connection).events("test", Note.class), "emits no events");
            assertRefused(TypedClient.of(connection.machine("balsa.keys")).events("t", Note.class), "not a typed one");
        }
    }

    private static void assertRefused(EventSubscription<?> subscription, String why) {
        assertThatThrownBy(() -> join(subscription.next(LONG))).hasMessageContaining(why);
    }

    /** Returns at least so many events. */
    private static List<String> texts(EventSubscription<Note> notes, int count) {
        List<Event<Note>> events = new ArrayList<>();
        while (events.size() < count) {
            events.addAll(join(notes.next(LONG)));
        }
        return events.stream().map(event -> event.value().text()).toList();
    }

    private static String awaitRelease(LogSubscription log) {
        List<String> found = List.of();
        while (found.isEmpty()) {
            found = join(log.next(LONG)).stream()
                    .flatMap(entry -> entry.command().stream())
                    .map(command -> new String(command, StandardCharsets.UTF_8))
                    .filter(command -> command.startsWith("balsa.Release"))
                    .toList();
        }
        return found.get(0);
    }
}
