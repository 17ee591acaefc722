package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static io.balsa.persistence.Applications.all;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.JournalMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.Effect;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.reflect.ClassTag;

/** The durable state store, for which Pekko has no TCK. */
@Tag("long")
final class StatePluginTest {
    private static ActorSystem<Void> system;
    private static JavaStateStore store;
    private static Path dataFolder;

    /** Appends each text to its state and reports that, and deletes the state for an empty text. */
    private static final class Note extends DurableStateBehavior<String, String> {
        private final ActorRef<String> probe;

        Note(ActorRef<String> probe) {
            super(PersistenceId.of("Note", "1"));
            this.probe = probe;
        }

        @Override
        public String emptyState() {
            return "";
        }

        @Override
        public CommandHandler<String, String> commandHandler() {
            return (state, text) ->
                    text.isEmpty() ? deletion() : Effect().persist(state + text).thenReply(probe, now -> now);
        }

        /** Only the Scala API can create this effect, whose class belongs to both. */
        private static Effect<String> deletion() {
            Object effect = org.apache.pekko.persistence.typed.state.scaladsl.Effect.delete();
            return ClassTag.<Effect<String>>apply(Effect.class).unapply(effect).get();
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        dataFolder = folder;
        system = Applications.start(folder, "");
        store = DurableStateStoreRegistry.get(system).getDurableStateStoreFor(JavaStateStore.class, "");
    }

    @AfterAll
    static void stop() {
        PekkoApplications.stop(system);
    }

    private static String text(DurableStateChange<Object> change) {
        return change instanceof UpdatedDurableState<Object> updated
                ? updated.persistenceId() + " " + updated.revision() + " " + updated.value()
                : change.persistenceId() + " " + ((DeletedDurableState<Object>) change).revision() + " deleted";
    }

    /** Pekko does not wait for a deletion before the next write. */
    @Test
    void aBehaviorWritesDirectlyAfterADeletionAndRecovers() {
        TestProbe<String> probe = TestProbe.create(system);
        ActorRef<String> first = system.systemActorOf(new Note(probe.ref()), "first", Props.empty());
        first.tell("a");
        probe.expectMessage(Waiting.LIMIT, "a"); // after a stashed deletion, Pekko 1.7.0 would repeat its revision
        List.of("", "b", "c").forEach(first::tell);
        assertThat(probe.receiveSeveralMessages(2, Waiting.LIMIT)).containsExactly("b", "bc");

        system.systemActorOf(new Note(probe.ref()), "second", Props.empty()).tell("d");

        probe.expectMessage(Waiting.LIMIT, "bcd");
        assertThat(join(store.getObject("Note|1")).revision()).isEqualTo(5);
    }

    @Test
    void onlyTheNextRevisionIsStored() {
        assertThat(join(store.getObject("strict"))).isEqualTo(new GetObjectResult<>(Optional.empty(), 0));
        join(store.upsertObject("strict", 1, "one", ""));

        assertThatThrownBy(() -> join(store.upsertObject("strict", 1, "again", "")))
                .hasMessageContaining("the store has revision 1");
        assertThatThrownBy(() -> join(store.upsertObject("strict", 3, "ahead", "")))
                .hasMessageContaining("the store has revision 1");
        assertThatThrownBy(() -> join(store.deleteObject("strict", 1)))
                .hasRootCauseInstanceOf(DeleteRevisionException.class);
        assertThat(join(store.getObject("strict"))).isEqualTo(new GetObjectResult<>(Optional.of("one"), 1));

        join(store.deleteObject("strict", 2));
        assertThat(join(store.getObject("strict"))).isEqualTo(new GetObjectResult<>(Optional.empty(), 2));
    }

    /** A blocked callback on Balsa's thread would delay the writes of all entities by a second. */
    @Test
    void theCallbacksOfTheApplicationRunOnItsDispatcher() {
        for (int revision = 1; revision <= 20; revision++) {
            String thread = join(store.upsertObject("callback", revision, "state", "")
                    .thenApply(done -> Thread.currentThread().getName()));

            assertThat(thread)
                    .matches(name -> name.startsWith("shop-")
                            || name.equals(Thread.currentThread().getName()));
        }
    }

    @Test
    void aTagThatIsTooLongNamesTheLimit() {
        assertThatThrownBy(() -> join(store.upsertObject("tagged", 1, "state", "t".repeat(65_536))))
                .hasMessageContaining("65,535 bytes");
    }

    @Test
    void changesHaveTheLastRevisionOfEachStateAndItsDeletion() {
        join(store.upsertObject("Item|1", 1, "old", "items"));
        join(store.upsertObject("Item|2", 1, "other", "items"));
        join(store.upsertObject("Item|1", 2, "new", "items"));

        var changes = all(store.currentChangesBySlices("Item", 0, 1023, Offset.noOffset()), system);
        assertThat(changes).map(StatePluginTest::text).containsExactly("Item|2 1 other", "Item|1 2 new");

        var next = store.changes("items", changes.get(1).offset()).runWith(Sink.head(), system);
        join(store.deleteObject("Item|2", 2));
        assertThat(text(join(next))).isEqualTo("Item|2 2 deleted");
    }

    @Test
    void anErasureReachesALiveQueryByTagAndAPurgeThenRemovesTheTag() throws IOException {
        String tag = "ann.q7x2zk@example.org";
        join(store.upsertObject("Person|1", 1, "Ann", tag));
        join(Balsa.get(system).raft().admin().purge(Duration.ofMinutes(1)));
        assertThat(filesWith(tag)).isNotEmpty();
        var changes = store.changes(tag, Offset.noOffset());
        Offset seen = join(changes.runWith(Sink.head(), system)).offset();
        var next = store.changes(tag, seen).runWith(Sink.head(), system);

        join(JournalMachine.client(Balsa.get(system)).submit(new Erase("Person|1")));

        assertThat(text(join(next))).isEqualTo("Person|1 2 deleted");
        join(Balsa.get(system).raft().admin().purge(Duration.ofMinutes(1)));
        assertThat(filesWith(tag)).isEmpty();
    }

    private static List<Path> filesWith(String text) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(dataFolder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                found.addAll(Files.readString(file, ISO_8859_1).contains(text) ? List.of(file) : List.of());
            }
        }
        return found;
    }
}
