package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.ReaderInstance;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.Waiting;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.threads.Log;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.RoutingKey;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedMachine;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every kind of call that waits ends with its connection, and never runs a callback on the timer's thread. */
@Tag("light")
final class WaitingCallsIT {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final String SET = "rooms";

    @RegisterExtension
    static final TestClusterExtension NODE = TestClusterExtension.of(
            ClientKind.servedBy(TestCluster.of(Room::new).nodes(1).shards(SET, 2, Room::new)));

    private final String name = UUID.randomUUID().toString();
    private final Map<String, CompletableFuture<?>> calls = new TreeMap<>();

    public record Enter(@RoutingKey String room, Duration patience) implements Command<Boolean> {}

    public record IsOpen(@RoutingKey String room) implements Query<Boolean> {}

    public record Opened(String room) {}

    public record State(boolean open) {}

    /** A room that never opens. */
    public static final class Room extends TypedMachine<State> {
        @Override
        protected State emptyState() {
            return new State(false);
        }

        @Override
        protected Handlers<State> handlers() {
            return newHandlers()
                    .onCommand(Enter.class, (state, enter) -> Effect.stash("door", enter.patience, false))
                    .onQuery(IsOpen.class, (state, query) -> state.open)
                    .readyWhen(IsOpen.class, (state, query) -> state.open)
                    .emits(Opened.class);
        }
    }

    @EachClientKind
    void noStageIsPendingWhenCloseHasReturned(ClientKind kind) {
        closeEndsAllCalls(kind.open(NODE.cluster()));
    }

    @EachClientKind
    void noStageOfAShareIsPendingWhenItsCloseHasReturned(ClientKind kind) {
        try (Connection client = kind.open(NODE.cluster())) {
            closeEndsAllCalls(client.share());

            assertThat(join(TypedClient.ofSet(client, SET).read(new IsOpen(name))))
                    .isFalse();
        }
    }

    private void closeEndsAllCalls(Connection client) {
        Connection shard = join(client.shards(SET)).all().get(0).connection();
        try (Coordination holder = Coordination.of(NODE.cluster().client())) {
            beginTimedCalls(client, holder, LONG);
            beginEndlessCalls(client);
            add("session of a shard", join(KeptSession.open(shard, LONG)).ended());
            add("entries of a shard", shard.machine("none").subscribe(1).next(LONG));
            // Ordinary commands of a share go on. These answers show that the earlier ones have been applied.
            join(TypedClient.ofSet(client, SET).readers());
            join(TypedClient.ofSet(client, SET).removeReader("none"));
            join(TypedClient.of(client).removeReader("none"));
            assertThat(calls)
                    .allSatisfy((call, stage) -> assertThat(stage).as(call).isNotDone());

            client.close();

            assertThat(calls.keySet().stream()
                            .filter(call -> !calls.get(call).isDone())
                            .toList())
                    .isEmpty();
        }
    }

    @EachClientKind
    void aWaitThatIsOverEndsOnAThreadForCallbacks(ClientKind kind) {
        try (Connection client = kind.open(NODE.cluster());
                Coordination holder = Coordination.of(NODE.cluster().client())) {
            beginTimedCalls(client, holder, SHORT);

            assertThat(calls)
                    .allSatisfy((call, thread) -> assertThat(join(thread))
                            .as(call)
                            .isIn("balsa-callback", Thread.currentThread().getName()));
        }
    }

    private void beginTimedCalls(Connection client, Coordination holder, Duration wait) {
        Waiting.served(() -> holder.lock(name).acquireAsync(LONG));
        join(holder.semaphore(name + "s", 2).acquireAsync(2, LONG));
        Coordination waiter = Coordination.of(client, LONG);
        add("lock", waiter.lock(name).acquireAsync(wait));
        add("semaphore", waiter.semaphore(name + "s", 2).acquireAsync(1, wait));
        add("entries", client.machine("none").subscribe(1).next(wait));
        for (TypedClient rooms : new TypedClient[] {TypedClient.of(client), TypedClient.ofSet(client, SET)}) {
            String place = " of " + rooms.set().orElse("main");
            EventSubscription<Opened> events = rooms.events(name, Opened.class);
            join(events.registration());
            add("events" + place, events.next(wait));
            add("condition" + place, rooms.await(new IsOpen(name), wait));
            add("stashed command" + place, rooms.submit(new Enter(name, wait)));
        }
    }

    private void beginEndlessCalls(Connection client) {
        Coordination shared = Coordination.of(client, LONG);
        add("watch", shared.map(name).watch("key", change -> {}).whenStopped());
        add("session", join(KeptSession.open(client, LONG)).ended());
        add("missing set", client.shards("missing"));
        add(
                "registration in a missing set",
                Coordination.ofSet(client, "missing").map(name).registerAsync("k", "v"));
        add(
                "watch in a missing set",
                Coordination.ofSet(client, "missing").map(name).watchAsync("k", change -> {}));
        for (TypedClient rooms : new TypedClient[] {TypedClient.of(client), TypedClient.ofSet(client, SET)}) {
            ReaderInstance<Opened> reader = new ReaderInstance<>(
                    rooms, "r" + name, Opened.class, ReaderInstance.Start.CONFIRMED, new Log(WaitingCallsIT.class));
            add("reader of " + rooms.set().orElse("main"), reader.next());
        }
    }

    /** Keeps a stage that completes with the name of the thread on which the call has ended. */
    private void add(String call, CompletionStage<?> stage) {
        calls.put(
                call,
                stage.handle((value, failure) -> Thread.currentThread().getName())
                        .toCompletableFuture());
    }
}
