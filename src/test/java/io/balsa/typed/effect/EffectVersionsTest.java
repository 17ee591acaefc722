package io.balsa.typed.effect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.example.Bank;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.NextVersion;
import io.balsa.typed.Typed;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.effect.Scripted.Alarm;
import io.balsa.typed.effect.Scripted.Do;
import io.balsa.typed.effect.Scripted.Note;
import io.balsa.typed.effect.Scripted.OnDisk;
import io.balsa.typed.effect.Scripted.OnHeap;
import io.balsa.typed.effect.Scripted.Peek;
import io.balsa.typed.effect.Scripted.State;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderReply.Part;
import io.balsa.typed.protocol.Ticket;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Timers and events are checked as commands are, and live through upgrades. */
final class EffectVersionsTest {
    record Renamed(String text) {}

    record Unordered(Queue<String> texts) {}

    record Forgetful(String text) {
        Forgetful {
            text = text + "!";
        }
    }

    /** Has only the handlers that a test gives it. */
    private static final class Bare extends TypedMachine<State> {
        private final UnaryOperator<Handlers<State>> handlers;

        Bare(UnaryOperator<Handlers<State>> handlers) {
            this.handlers = handlers;
        }

        @Override
        protected State emptyState() {
            return new State(0);
        }

        @Override
        protected Handlers<State> handlers() {
            return handlers.apply(newHandlers());
        }
    }

    private static Typed second(Scripted kind) {
        return kind == Scripted.HEAP
                ? new OnHeap(handlers -> handlers.after(new OnHeap(first -> first), state -> state)
                        .migrateTimers(Alarm.class, alarm -> new Renamed(alarm.script()))
                        .onTimer(
                                Renamed.class,
                                (state, timer) -> Effect.persist(state).thenEmit(new Note("new"))))
                : new OnDisk(handlers -> handlers.after(new OnDisk(first -> first), (old, store) -> {})
                        .migrateTimers(Alarm.class, alarm -> new Renamed(alarm.script()))
                        .onTimer(
                                Renamed.class,
                                (store, timer, origin) -> Effect.none().thenEmit(new Note("new"))));
    }

    @ParameterizedTest
    @EnumSource(Scripted.class)
    void timersWaitersSessionsAndEventsLiveThroughAnUpgrade(Scripted kind) {
        EffectReplica replica = new EffectReplica(() -> second(kind));
        long session = replica.open(100);
        replica.hold(session, "emit old; start cancelled 20 throw; start a 30 throw");
        Ticket waiter = replica.stash(0, "take q 1000");
        replica.restart(1);

        replica.machine().upgrade(2);
        replica.restart(2);
        replica.run("cancel cancelled");
        replica.idleUntil(200);

        assertThat(replica.notes()).containsExactly("old@0", "new@30", "ended@101");
        assertThat(replica.read(EffectReplica.READER, 0).events())
                .extracting(Part::version)
                .containsExactly(1, 2, 2);
        assertThat(replica.answer(waiter)).startsWith("got");
    }

    @ParameterizedTest
    @EnumSource(Scripted.class)
    void anUpgradeMigratesEachOfManyTimersOnce(Scripted kind) {
        EffectReplica replica = new EffectReplica(() -> second(kind));
        IntStream.range(0, 2500).forEach(number -> replica.run("start t" + number + " 10 throw"));

        replica.machine().upgrade(2);
        replica.at(10);

        assertThat(replica.readers().newest()).isEqualTo(2500);
    }

    @ParameterizedTest
    @EnumSource(Scripted.class)
    void theNextVersionGetsTheTimersThatWereSetAsideAndThoseForDates(Scripted kind) {
        EffectReplica replica = new EffectReplica(() -> second(kind));
        replica.stamp(0, 1000, 1000);
        replica.run("start a 10 throw; at b 1500 throw");
        replica.failAndSkipAt(10);
        replica.at(100);
        replica.machine().upgrade(2);
        replica.idleUntil(1000);

        assertThat(replica.notes()).containsExactly("new@100", "new@500");
    }

    @Test
    void aVersionThatInheritsTheFailingHandlerLeavesItsTimerAside() {
        EffectReplica replica = new EffectReplica(() -> new NextVersion<State>(new OnHeap(first -> first)) {
            @Override
            protected Handlers<State> handlers() {
                return newHandlers();
            }
        });
        replica.run("start a 10 throw");
        replica.failAndSkipAt(10);
        replica.machine().upgrade(2);
        replica.at(20);

        assertThat(replica.report().timers().setAside()).hasSize(1);
    }

    @Test
    void oneSkipIsEnoughForTheEndOfASession() {
        EffectReplica replica = new EffectReplica(() ->
                new Bare(handlers -> handlers.onCommand(Scripted.Hold.class, (state, hold) -> Effect.reply("held"))
                        .emits(Note.class)
                        .onSessionEnded(
                                Scripted.Hold.class,
                                (state, origin, date) -> Effect.persist(state)
                                        .thenEmit(new Note(date.toEpochMilli() / (origin.session() - 2) + " ended")))));
        replica.stamp(0, 0, 0);
        List.of(replica.open(10), replica.open(10)).forEach(session -> replica.hold(session, ""));
        replica.failAndSkipAt(20);

        assertThat(replica.notes()).containsExactly("20 ended@20");
        assertThat(replica.report().timers().setAside()).containsExactly("the end of a session");
    }

    @Test
    void aWaiterThatTheNextVersionCannotReadGetsItsReplyForTheEndOfTheWait() {
        EffectReplica replica = new EffectReplica(() -> new Bare(handlers -> handlers.after(
                        new OnHeap(first -> first), state -> state)
                .onTimer(Alarm.class, (state, alarm) -> Effect.persist(state).thenUnstash("q"))));
        Ticket waiter = replica.stash(0, "emit old; start a 10 nothing; take q 1000");

        replica.machine().upgrade(2);
        replica.at(10);

        assertThat(replica.answer(waiter)).isEqualTo("none");
        assertThat(replica.notes()).as("although this version emits none").containsExactly("old@0");
    }

    @Test
    void aVersionThatWouldLoseTheTimersOfTheOneBeforeDoesNotStart() {
        assertThatThrownBy(() ->
                        new Bare(handlers -> handlers.after(new OnHeap(first -> first), state -> state)).state())
                .hasMessageContainingAll("Alarm is a timer of the version before", "migrateTimers");
    }

    /** Later versions of the event {@code Note}. */
    interface Later {
        interface Renamed {
            record Note(String words) {}
        }

        interface Required {
            record Note(String text, long count) {}
        }

        interface Grown {
            record Note(String text, Optional<Long> count) {}
        }
    }

    @Test
    void anEventThatKeepsItsNameMayOnlyGetOptionalFields() {
        Bare without = new Bare(second -> second.after(new Bare(first -> first.emits(Note.class)), state -> state));
        Function<Class<?>, Bare> next =
                event -> new Bare(third -> third.emits(event).after(without, state -> state));

        assertThat(next.apply(Later.Grown.Note.class).newestVersion()).isEqualTo(3);
        assertThat(next.apply(Renamed.class).newestVersion()).isEqualTo(3);
        assertThatThrownBy(next.apply(Later.Renamed.Note.class)::state).hasMessageContaining("give it another name");
        assertThatThrownBy(next.apply(Later.Required.Note.class)::state).hasMessageContaining("give it another name");
    }

    @Test
    void aCommandThatWasStashedBeforeItsSessionWasOfInterestIsWatchedWhenItRunsAgain() {
        EffectReplica replica = new EffectReplica(() -> new Bare(handlers -> handlers.after(
                        new OnHeap(first -> first), state -> state)
                .onCommand(Do.class, (state, command) -> Effect.reply("taken"))
                .onSessionEnded(Do.class, (state, origin) -> Effect.none())
                .onTimer(Alarm.class, (state, alarm) -> Effect.persist(state).thenUnstash("q"))));
        long session = replica.open(10_000);
        Ticket waiter = replica.stash(session, "start a 10 nothing; take q 1000");

        replica.machine().upgrade(2);
        replica.at(10);

        assertThat(replica.answer(waiter)).isEqualTo("taken");
        assertThat(replica.hosted().isHolder(session)).isTrue();
    }

    @Test
    void aDeclarationThatCouldNeverBeUsedIsRefused() {
        assertThatThrownBy(() ->
                        new Bare(handlers -> handlers.onSessionEnded(Do.class, (state, at) -> Effect.none())).state())
                .hasMessageContaining("no command of this machine");
        assertThatThrownBy(() ->
                        new OnHeap(handlers -> handlers.onSessionEnded(Do.class, (state, at) -> Effect.none())).state())
                .hasMessageContaining("call onSessionEnded once");
        assertThatThrownBy(() -> new Bare(handlers -> handlers.readyWhen(Peek.class, (state, peek) -> true)).state())
                .hasMessageContaining("has a condition and no handler");
        assertThatThrownBy(() -> new Bare(handlers -> handlers.emits(String.class)).state())
                .hasMessageContaining("must be a record");
        assertThatThrownBy(() -> new OnHeap(handlers -> handlers.emits(Renamed.class)).state())
                .hasMessageContaining("call emits once");
    }

    @Test
    void theTypesOfTimersAndEventsAreChecked() {
        assertThatThrownBy(() -> new Bare(handlers -> handlers.emits(Unordered.class)).state())
                .hasMessageContaining("would lose its order");
        assertThat(new Bare(handlers -> handlers.emits(Forgetful.class))
                        .encodingOfVersion(1)
                        .flaws())
                .isNotEmpty();
        assertThat(new Bare(handlers -> handlers.onTimer(Forgetful.class, (state, timer) -> Effect.none()))
                        .encodingOfVersion(1)
                        .flaws())
                .isNotEmpty();
    }

    @ParameterizedTest
    @EnumSource(Scripted.class)
    void aFolderRecordsTheirSchemas(Scripted kind) {
        assertThat(kind.create().schemas(1))
                .contains(
                        "the timer Alarm{script String}",
                        "the event Note{text String}",
                        "the end of a session that has sent Hold");
    }

    /** A node of 1.0.0 in the same cluster must have the same replies and snapshots. */
    @Test
    void aMachineWithoutEffectsRefusesTheirRequestsAsAnyUnknownOne() {
        EffectReplica bank = new EffectReplica(Bank::new);
        String unknown = bank.raw("Unknown {}");

        assertThat(bank.raw("balsa.Register mail -1")).isEqualTo(unknown);
        assertThat(bank.raw("balsa.Release 1 1")).isEqualTo(unknown);
        assertThat(bank.machine().query(new EffectRequest.ListReaders().encode()))
                .asString(UTF_8)
                .isEqualTo(unknown);
        assertThat(bank.snapshot()).asString(UTF_8).isEqualTo("{\"balances\":{\"ann\":600,\"bob\":400}}");
    }

    @Test
    void aHandlerOnDiskCannotPersist() {
        EffectReplica replica = new EffectReplica(() -> new OnDisk(handlers -> handlers.onCommandWithEffect(
                Do.class,
                (store, command, origin) -> Effect.persist(new State(1)).thenReply("done"))));

        assertThatThrownBy(() -> replica.run("nothing")).hasMessageContaining("has no state to persist");
    }
}
