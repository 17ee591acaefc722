package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.example.WorkQueue;
import io.balsa.example.WorkQueue.Add;
import io.balsa.example.WorkQueue.Claim;
import io.balsa.example.WorkQueue.Jobs;
import io.balsa.example.WorkQueueV2;
import io.balsa.it.fixture.Orders;
import io.balsa.testkit.MachineTestKit;
import io.balsa.typed.effect.Scripted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A version inherits what it does not state, and what could not work is refused before a node starts. */
final class NextVersionTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** Records that replace those of the work queue and of {@link Scripted}. */
    interface Later {
        record Claim(Duration patience, Optional<String> by) implements Command<Void> {}

        record Backlog(Optional<String> of) implements Query<Integer> {}

        record Note(String text, Optional<Long> tokens) {}

        record Bell(String text) {}
    }

    private static final class Queue extends NextVersion<Jobs> {
        private final UnaryOperator<Handlers<Jobs>> changes;

        Queue(UnaryOperator<Handlers<Jobs>> changes) {
            super(new WorkQueue());
            this.changes = changes;
        }

        @Override
        protected Handlers<Jobs> handlers() {
            return changes.apply(newHandlers());
        }
    }

    private static final class OnHeap extends NextVersion<Scripted.State> {
        private final UnaryOperator<Handlers<Scripted.State>> changes;

        OnHeap(TypedMachine<Scripted.State> previous, UnaryOperator<Handlers<Scripted.State>> changes) {
            super(previous);
            this.changes = changes;
        }

        @Override
        protected Handlers<Scripted.State> handlers() {
            return changes.apply(newHandlers());
        }
    }

    private static final class OnDisk<V> extends NextDiskVersion {
        private final Table<String, V> states;

        OnDisk(Class<V> values) {
            super(new Scripted.OnDisk(first -> first));
            states = table("states", String.class, values);
        }

        @Override
        protected DiskHandlers handlers() {
            return newHandlers()
                    .emits(Later.Note.class)
                    .onCommandWithEffect(
                            Scripted.Hold.class, (store, hold, origin, date) -> Effect.reply(date.toString()))
                    .onSessionEnded(
                            Scripted.Hold.class,
                            (store, origin, date) -> Effect.none().thenEmit(new Scripted.Note(date.toString())))
                    .mapEvents(
                            Scripted.Note.class,
                            Later.Note.class,
                            (view, note) -> new Later.Note(
                                    note.text(),
                                    Optional.of(states.scan(view).keys().count())));
        }
    }

    @Test
    void aFieldInTheStateAndInAnEventTakesAtMostTwentyLines() throws IOException {
        MachineTestKit<WorkQueueV2> kit = MachineTestKit.of(WorkQueueV2::new, 1);
        long id = kit.runCommand(new Add("mail", MINUTE));
        kit.runCommand(new Claim(MINUTE));
        kit.upgrade();
        kit.runCommand(new WorkQueueV2.Assign("ann"));
        kit.restart();
        kit.timePasses(MINUTE);
        assertThat(Stream.<Command<?>>of(new Add("", MINUTE), new Claim(MINUTE), new WorkQueueV2.Assign(""))
                        .map(command -> kit.machine().mayGrow(0, kit.machine().encode(command))))
                .containsExactly(true, false, true);
        assertThat(kit.isReady(new WorkQueue.Backlog())).isFalse();
        for (int attempt = 2; attempt <= 3; attempt++) {
            long worker = kit.openSession();
            assertThat(kit.runCommand(worker, new Claim(MINUTE))).isPresent();
            kit.endSession(worker);
            kit.timePasses(Duration.ofMillis(1));
        }

        assertThat(kit.events()).containsExactly(new WorkQueueV2.Dead(id, "mail", Optional.of("ann")));
        String source = Files.readString(Path.of("src/test/java/io/balsa/example/WorkQueueV2.java"));
        assertThat(source.substring(source.indexOf("public final class")).lines())
                .hasSizeLessThanOrEqualTo(20);
    }

    @Test
    void aThirdVersionMapsTheEventsAndTimersOfTheFirst() {
        MachineTestKit<OnHeap> kit = MachineTestKit.of(() -> new OnHeap(
                new OnHeap(new Scripted.OnHeap(first -> first), second -> second.emits(Later.Note.class)),
                third -> third.mapEvents(
                                Later.Note.class,
                                Later.Note.class,
                                (state, note) -> new Later.Note(note.text(), Optional.of(state.tokens())))
                        .migrateTimers(Scripted.Alarm.class, alarm -> new Later.Bell(alarm.script()))
                        .onTimer(
                                Later.Bell.class,
                                (state, bell) -> Effect.persist(state).thenEmit(new Scripted.Note(bell.text())))));
        kit.runCommand(new Scripted.Do("add 2; emit a; start b 10 rings; at c 0 now"));
        kit.timePasses(MINUTE);

        assertThat(kit.events())
                .containsExactly(
                        new Later.Note("a", Optional.of(2L)),
                        new Later.Note("now", Optional.empty()),
                        new Later.Note("rings", Optional.empty()));
    }

    /** The second version has no handler for the timer that its command starts, but only a migration. */
    @Test
    void anInheritedHandlerMayStartATimerOfAStillEarlierVersion() {
        MachineTestKit<OnHeap> kit = MachineTestKit.of(() -> new OnHeap(
                new Scripted.OnHeap(second -> second.onCommand(
                                Scripted.Do.class,
                                (state, any) -> Effect.persist(state)
                                        .thenStartTimer("a", new Later.Bell("rings"), MINUTE)
                                        .thenReply(""))
                        .migrateTimers(Later.Bell.class, bell -> new Scripted.Alarm("emit " + bell.text()))),
                third -> third));
        kit.runCommand(new Scripted.Do(""));
        kit.timePasses(MINUTE);

        assertThat(kit.events()).containsExactly(new Scripted.Note("rings"));
    }

    @Test
    void anOldHandlerMayEmitAnEventThatItsNewVersionNoLongerDeclares() {
        MachineTestKit<TypedMachine<Long>> kit = MachineTestKit.of(() -> new TypedMachine<Long>() {
            @Override
            protected Long emptyState() {
                return 0L;
            }

            @Override
            protected Handlers<Long> handlers() {
                return newHandlers()
                        .after(new Orders(), same -> same)
                        .onCommand(
                                Orders.Order.class,
                                (count, order) -> Effect.persist(count)
                                        .thenEmit(new Orders.Ordered("old"))
                                        .thenReply(count));
            }
        });
        kit.runCommand(new Orders.Order(1));

        assertThat(kit.events()).containsExactly(new Orders.Ordered("old"));
    }

    @Test
    void aVersionOnDiskInheritsItsHandlersAndTables() {
        MachineTestKit<TypedDiskMachine> kit = MachineTestKit.of(() -> new OnDisk<>(Scripted.State.class), 1);
        kit.runCommand(new Scripted.Do("add 3; start a 10 emit a"));
        kit.upgrade();
        kit.timePasses(MINUTE);
        long session = kit.openSession();
        String date = kit.runCommand(session, new Scripted.Hold(""));
        kit.endSession(session);

        assertThat(date).isEqualTo("2000-01-01T00:01:00Z");
        assertThat(kit.runQuery(new Scripted.Peek())).isEqualTo(3);
        assertThat(kit.events())
                .containsExactly(new Later.Note("a", Optional.of(1L)), new Later.Note(date, Optional.empty()));
        assertThatThrownBy(new OnDisk<>(String.class)::newestVersion).hasMessageContaining("keep its types");
    }

    @Test
    void theSenderOfAReplacedCommandIsStillWatched() {
        MachineTestKit<Queue> kit = MachineTestKit.of(() -> new Queue(own ->
                own.onCommand(Later.Claim.class, (jobs, claim) -> Effect.none()).sized(Jobs::bytes, command -> false)));
        long worker = kit.openSession();
        kit.runCommand(worker, new Later.Claim(MINUTE, Optional.empty()));

        assertThat(kit.machine().isHolder(worker)).isTrue();
    }

    @Test
    void whatCannotWorkIsRefusedAtTheStart() {
        assertRefused(own -> own.onCommand(Later.Claim.class, (jobs, claim) -> Effect.none()), "call sized again");
        assertRefused(
                own -> own.onQuery(Later.Backlog.class, (jobs, query) -> 0), "give that record one with readyWhen");
        assertRefused(
                own -> own.mapEvents(Later.Note.class, Later.Note.class, (jobs, note) -> note),
                "not an event of inherited");
        assertRefused(own -> own.onSessionEnded(Add.class, (jobs, origin) -> Effect.none()), "Claim is watched");
        assertRefused(own -> own.after(new WorkQueue(), same -> same), "remove after and version");
    }

    private static void assertRefused(UnaryOperator<Handlers<Jobs>> changes, String why) {
        assertThatThrownBy(new Queue(changes)::newestVersion)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}
