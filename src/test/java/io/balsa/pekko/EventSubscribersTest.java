package io.balsa.pekko;

import static io.balsa.it.fixture.Waiting.LIMIT;
import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Board.Pin;
import io.balsa.pekko.Board.Pinned;
import io.balsa.pekko.MachineActor.Request;
import io.balsa.pekko.MachineActor.SubscribeToEvents;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.typed.Readers;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.KillSwitch;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Subscriber actors and streams of events, while the cluster works. */
final class EventSubscribersTest {
    private static final String READER = "view";

    @RegisterExtension
    static final TestClusterExtension NODE =
            TestClusterExtension.of(TestCluster.of(Board.Emitting::new).nodes(1));

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    private final TestProbe<EventDelivery<Pinned>> subscriber = kit.createTestProbe();
    private final TypedClient client = TypedClient.of(NODE.cluster().client());
    private final ActorRef<Request> board = kit.spawn(MachineActor.create(client));

    /** The position before the events a, b and c. */
    private long before;

    private record Noted(EventDelivery<Pinned> delivery) {}

    @BeforeEach
    void pinThree() {
        before = join(client.readers()).newest();
        join(client.events(READER, Pinned.class, before).next(Duration.ZERO));
        List.of("a", "b", "c").forEach(text -> join(client.submit(new Pin(text))));
    }

    @AfterEach
    void stop() {
        subscriber.stop();
        kit.shutdownTestKit();
    }

    @Test
    void eachEventComesWhenTheLastIsConfirmed() throws Exception {
        subscribe(subscriber);
        EventDelivery<Pinned> first = expect(subscriber, "a");
        subscriber.expectNoMessage();
        assertThat(confirmed()).isEqualTo(before);

        first.confirm();
        first.confirm();

        EventDelivery<Pinned> second = expect(subscriber, "b");
        Waiting.await("the confirmation", () -> confirmed() == before + 1);
        subscriber.expectNoMessage();
        second.confirm();
        expect(subscriber, "c").confirm();
        join(client.submit(new Pin("d")));
        expect(subscriber, "d");
    }

    @Test
    void aSubscriberBeginsAfterThePositionThatItHasStored() {
        board.tell(new SubscribeToEvents<>(READER, Pinned.class, subscriber.getRef()).after(before + 2));

        assertThat(expect(subscriber, "c").event().position()).isEqualTo(before + 3);
    }

    @Test
    void aRestartedSubscriberGetsOnlyTheEventAgainOnWhichItHasFailed() {
        TestProbe<String> handled = kit.createTestProbe();
        AtomicBoolean fails = new AtomicBoolean(true);
        Behavior<Noted> view = Behaviors.setup(context -> {
            board.tell(new SubscribeToEvents<>(READER, Pinned.class, context.getSelf(), Noted::new));
            return Behaviors.receiveMessage(noted -> {
                handled.getRef().tell(noted.delivery().value().text());
                if (noted.delivery().value().text().equals("c") && fails.getAndSet(false)) {
                    throw new IllegalStateException("a mistake of the test's subscriber");
                }
                noted.delivery().confirm();
                return Behaviors.same();
            });
        });

        kit.spawn(
                Behaviors.supervise(view).onFailure(SupervisorStrategy.restart().withLoggingEnabled(false)));

        assertThat(handled.receiveSeveralMessages(4, LIMIT)).containsExactly("a", "b", "c", "c");
        join(client.submit(new Pin("d")));
        handled.expectMessage(LIMIT, "d");
        handled.expectNoMessage();
    }

    @Test
    void aSecondSubscriberTakesTheReaderOverAndTheFirstIsTold() {
        TestProbe<EventDelivery<Pinned>> second = kit.createTestProbe();
        subscribe(subscriber);
        expect(subscriber, "a").confirm();
        expect(subscriber, "b");

        subscribe(second);

        assertThatThrownBy(subscriber.receiveMessage(LIMIT)::value).hasMessageContaining("has taken over");
        expect(second, "b");
        second.stop();
    }

    @Test
    void aSubscriberThatOutlivesItsSubscriptionStaysActiveUntilItConfirms() {
        TestProbe<EventDelivery<Pinned>> first = kit.createTestProbe();
        ActorRef<Request> stopping = kit.spawn(MachineActor.create(client));
        stopping.tell(new SubscribeToEvents<>(READER, Pinned.class, first.getRef()));
        EventDelivery<Pinned> slow = expect(first, "a");
        subscribe(subscriber);

        kit.stop(stopping);

        subscriber.expectNoMessage(Duration.ofSeconds(1));
        slow.confirm();
        expect(subscriber, "b");
    }

    @Test
    void aStreamThatIsShutDownStaysActiveUntilItConfirms() {
        CompletableFuture<EventDelivery<Pinned>> begun = new CompletableFuture<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        KillSwitch stream = BalsaStreams.events(client, READER, Pinned.class)
                .viaMat(KillSwitches.single(), Keep.right())
                .mapAsync(1, event -> {
                    begun.complete(event);
                    return done.thenApply(handled -> event);
                })
                .to(Sink.foreach(EventDelivery::confirm))
                .run(kit.system());
        join(begun);
        subscribe(subscriber);

        stream.shutdown();

        subscriber.expectNoMessage(Duration.ofSeconds(3));
        done.complete(null);
        assertThat(subscriber.receiveMessage(Duration.ofSeconds(15)).value())
                .as("the events that the stream has only read ahead hold up no successor")
                .isEqualTo(new Pinned("b"));
    }

    @Test
    void theSubscriberOrStreamOfAnotherProcessTakesOverWhereTheReaderHasGotTo() {
        AtomicReference<String> stored = new AtomicReference<>(Long.toString(before));
        Supplier<CompletionStage<String>> bookmark = () -> CompletableFuture.completedFuture(stored.get());
        TestProbe<EventDelivery<Pinned>> second = kit.createTestProbe();
        subscribe(subscriber);
        EventDelivery<Pinned> first = expect(subscriber, "a");
        kit.spawn(MachineActor.create(client))
                .tell(new SubscribeToEvents<>(READER, Pinned.class, second.getRef()).after(bookmark));
        second.expectNoMessage();
        stored.set(first.event().bookmark());
        subscriber.stop();

        stored.set(expect(second, "b").event().bookmark());
        var third = BalsaStreams.events(client, READER, Pinned.class, bookmark).runWith(Sink.head(), kit.system());
        second.stop();
        assertThat(join(third).value().text()).isEqualTo("c");
    }

    @Test
    void aSubscriptionEndsWithItsSubscriber() throws Exception {
        subscribe(subscriber);
        expect(subscriber, "a");
        assertThat(subscriptions()).isEqualTo(1);

        subscriber.stop();

        Waiting.await("its end", () -> subscriptions() == 0);
    }

    @Test
    void aSubscriberThatDoesNotConfirmIsToldOnce() throws Exception {
        try (LogLines log = new LogLines(Balsa.class)) {
            subscribe(subscriber);
            for (String text : List.of("a", "b")) {
                EventDelivery<Pinned> late = expect(subscriber, text);
                ManualTime.get(kit.system()).timePasses(EventSubscriptionActor.WARN_AFTER.multipliedBy(3));
                late.confirm();
            }
            expect(subscriber, "c");

            assertThat(log.all()).singleElement().asString().contains("\"view\"", "confirm()");
        }
    }

    @Test
    void aBadSubscriptionFailsAndTheActorGoesOn() {
        TestProbe<EventDelivery<Pin>> ofAnotherType = kit.createTestProbe();
        board.tell(new SubscribeToEvents<>("no blanks", Pinned.class, subscriber.getRef()));
        assertThat(subscriber.receiveMessage(LIMIT).failure()).containsInstanceOf(IllegalArgumentException.class);
        board.tell(new SubscribeToEvents<>(READER, Pin.class, ofAnotherType.getRef()));
        assertThat(ofAnotherType.receiveMessage(LIMIT).failure()).containsInstanceOf(RefusedException.class);

        subscribe(subscriber);

        expect(subscriber, "a");
    }

    @Test
    void aStreamConfirmsOnlyWhatItHasHandled() throws Exception {
        CompletionStage<?> failed = BalsaStreams.events(client, READER, Pinned.class)
                .grouped(3)
                .runForeach(
                        read -> {
                            read.get(0).confirm();
                            throw new IllegalStateException("a mistake of the test's stream");
                        },
                        kit.system());
        assertThatThrownBy(() -> join(failed)).hasMessageContaining("a mistake");
        Waiting.await("the confirmation", () -> confirmed() == before + 1);
        List<Pinned> handled = new CopyOnWriteArrayList<>();

        view(client, kit.system(), pinned -> CompletableFuture.completedFuture(handled.add(pinned)));

        Waiting.await("all confirmations", () -> confirmed() == before + 3);
        assertThat(handled).extracting(Pinned::text).containsExactly("b", "c");
        assertThatThrownBy(() -> join(BalsaStreams.events(client, READER, Pinned.class, before)
                        .run(kit.system())))
                .hasCauseInstanceOf(RefusedException.class);
    }

    private static void view(TypedClient board, ActorSystem<?> system, Function<Pinned, CompletionStage<?>> store) {
        // begin stream
        BalsaStreams.events(board, "view", Pinned.class)
                .mapAsync(1, event -> store.apply(event.value()).thenApply(stored -> event))
                .runForeach(EventDelivery::confirm, system);
        // end stream
    }

    private void subscribe(TestProbe<EventDelivery<Pinned>> probe) {
        board.tell(new SubscribeToEvents<>(READER, Pinned.class, probe.getRef()));
    }

    private int subscriptions() {
        return ((ActorRefWithCell) Adapter.toClassic(board)).children().size();
    }

    private long confirmed() {
        Readers readers = join(client.readers());
        return readers.readers().get(0).confirmed();
    }

    static EventDelivery<Pinned> expect(TestProbe<EventDelivery<Pinned>> probe, String text) {
        EventDelivery<Pinned> delivery = probe.receiveMessage(LIMIT);
        assertThat(delivery.value().text()).isEqualTo(text);
        return delivery;
    }
}
