package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.persistence.ClassicEntity.Recovered;
import io.balsa.persistence.ClassicEntity.Rejected;
import io.balsa.persistence.ClassicEntity.Stored;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.serialization.AsyncSerializerWithStringManifestCS;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A serializer that waits for a key delays only its own entity. The dispatcher has one thread, so none may block. */
@Tag("long")
final class SlowSerializerTest {
    private static final String SETTINGS = """
            pekko.actor {
              serializers.keys = "io.balsa.persistence.SlowSerializerTest$Keys"
              serialization-bindings."io.balsa.persistence.SlowSerializerTest$Secret" = keys
              default-dispatcher {
                executor = thread-pool-executor
                thread-pool-executor.fixed-pool-size = 1
              }
            }""";

    /** The answers of the key service that a test holds back, by the text that they are for. */
    private static final Map<String, CompletableFuture<Void>> HELD = new ConcurrentHashMap<>();

    private static ActorSystem<Void> system;

    record Secret(String text) {}

    /** Asks for a key in both directions. */
    public static final class Keys extends AsyncSerializerWithStringManifestCS {
        public Keys(ExtendedActorSystem system) {
            super(system);
        }

        @Override
        public int identifier() {
            return 7001;
        }

        @Override
        public String manifest(Object secret) {
            return "secret";
        }

        @Override
        public CompletionStage<byte[]> toBinaryAsyncCS(Object secret) {
            String text = ((Secret) secret).text();
            return key(text).thenApply(key -> text.getBytes(UTF_8));
        }

        @Override
        public CompletionStage<Object> fromBinaryAsyncCS(byte[] bytes, String manifest) {
            String text = new String(bytes, UTF_8);
            return key(text).thenApply(key -> new Secret(text));
        }

        private static CompletionStage<Void> key(String text) {
            return HELD.getOrDefault(text, CompletableFuture.runAsync(() -> {}));
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        system = Applications.start(folder, SETTINGS);
    }

    @AfterAll
    static void stop() {
        PekkoApplications.stop(system);
    }

    /** Begins some work, and answers its question for a key only when another entity has used all plug-ins. */
    private static <T> T besideAnotherEntity(String text, Supplier<T> begin) throws Exception {
        CompletableFuture<Void> key = new CompletableFuture<>();
        HELD.put(text, key);
        try {
            T work = begin.get();
            Waiting.await("the key is asked for", () -> key.getNumberOfDependents() > 0);
            ClassicEntity other = ClassicEntity.recover(system, "other").persist(new Secret("other"));
            other.act(actor -> actor.saveSnapshot(new Secret("other"))).expect(SaveSnapshotSuccess.class);
            join(states().getObject("other"));
            return work;
        } finally {
            key.complete(null);
        }
    }

    private static JavaStateStore states() {
        return DurableStateStoreRegistry.get(system).getDurableStateStoreFor(JavaStateStore.class, "");
    }

    @Test
    void events() throws Exception {
        Secret event = new Secret("event");
        ClassicEntity writer = ClassicEntity.recover(system, "events");

        besideAnotherEntity("event", () -> writer.act(actor -> actor.write(List.of(event))))
                .expect(Stored.class);
        ClassicEntity reader = besideAnotherEntity("event", () -> ClassicEntity.start(system, "events", "", ""));
        var queried =
                besideAnotherEntity("event", () -> Applications.queries(system).loadEnvelope("events", 1));

        assertThat(reader.expect(Recovered.class).events()).containsExactly(event);
        assertThat(join(queried).event()).isEqualTo(event);
    }

    /** A Scala future that wraps a Java one may learn of its result later than the thread that waits for it. */
    @Test
    void answersThatRaceWithTheirQuestionsAreNotLost() {
        Object[] events =
                IntStream.range(0, 5000).mapToObj(n -> new Secret("race " + n)).toArray();

        ClassicEntity.recover(system, "race").persist(events);

        assertThat(ClassicEntity.recover(system, "race").recovered().events()).containsExactly(events);
    }

    @Test
    void snapshots() throws Exception {
        Secret state = new Secret("snapshot");
        ClassicEntity writer = ClassicEntity.recover(system, "snapshots").persist("event");

        besideAnotherEntity("snapshot", () -> writer.act(actor -> actor.saveSnapshot(state)))
                .expect(SaveSnapshotSuccess.class);
        ClassicEntity reader = besideAnotherEntity("snapshot", () -> ClassicEntity.start(system, "snapshots", "", ""));

        assertThat(reader.expect(Recovered.class).snapshot().snapshot()).isEqualTo(state);
    }

    @Test
    void durableStates() throws Exception {
        Secret state = new Secret("state");

        join(besideAnotherEntity("state", () -> states().upsertObject("states", 1, state, "")));
        var read = besideAnotherEntity("state", () -> states().getObject("states"));

        assertThat(join(read).value()).contains(state);
    }

    @Test
    void aQueryFailsOnlyOnDemandAndMaySkipTheEvent() {
        ClassicEntity.recover(system, "skipped").persist("before", new Secret("gone"), "after");
        HELD.put("gone", CompletableFuture.failedFuture(new IllegalStateException("no such key")));
        Source<Object, NotUsed> events = Applications.queries(system)
                .currentEventsByPersistenceId("skipped", 1, 3)
                .map(EventEnvelope::event);
        Executor later = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

        assertThat(Applications.all(
                        events.withAttributes(
                                ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider())),
                        system))
                .containsExactly("before", "after");
        assertThat(Applications.all(
                        events.mapAsync(1, event -> CompletableFuture.supplyAsync(() -> event, later))
                                .take(1),
                        system))
                .containsExactly("before");
    }

    @Test
    void aStateIsStoredAsItWasAtTheCall() {
        for (int revision = 1; revision <= 20; revision++) {
            byte[] state = {1};

            CompletionStage<Done> stored = states().upsertObject("changed", revision, state, "");
            state[0] = 2;

            join(stored);
            assertThat((byte[]) join(states().getObject("changed")).value().orElseThrow())
                    .containsExactly(1);
        }
    }

    @Test
    void aMissingKeyRejectsAWriteAndEndsAQueryAtItsEvent() {
        ClassicEntity writer = ClassicEntity.recover(system, "missing").persist("before", new Secret("lost"), "after");
        HELD.put("lost", CompletableFuture.failedFuture(new IllegalStateException("no such key")));
        List<Object> read = new CopyOnWriteArrayList<>();

        writer.act(actor -> actor.write(List.of(new Secret("lost"))));

        assertThat(writer.expect(Rejected.class).cause()).hasMessageContaining("no such key");
        assertThatThrownBy(() -> join(Applications.queries(system)
                        .currentEventsByPersistenceId("missing", 1, 3)
                        .runForeach(envelope -> read.add(envelope.event()), system)))
                .hasMessageContainingAll("number 2 of missing, at the offset", "no such key");
        assertThat(read).containsExactly("before");
    }
}
