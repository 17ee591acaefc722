package io.balsa.typed;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.typed.effect.Action;
import io.balsa.typed.json.Verdict;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What one version of a typed machine declares besides its requests, on the heap or on disk: timers, events, the end of
 * sessions, and what its queries wait for. It does not change once a method has returned it.
 *
 * @param <S> what a handler gets: a state, or a store
 */
final class EffectTable<S> {
    private final Codecs codecs;
    private final Map<Class<?>, Handler<S, Object, ?>> timerHandlers = new HashMap<>();
    private final Map<Class<?>, Function<Object, ?>> timerMigrations = new HashMap<>();
    private final Map<Class<?>, BiPredicate<S, Object>> conditions = new HashMap<>();
    private final Map<Class<?>, BiFunction<S, Object, ?>> eventMigrations = new HashMap<>();
    private final Set<Class<?>> mappedEvents = new HashSet<>();
    private final LossReport timerLosses = new LossReport("A timer");

    private RecordFormats timers = RecordFormats.NONE;
    private EventFormats events;
    private boolean readsDate;

    /** What this version declares itself, if it also inherits. */
    private Optional<EffectTable<S>> own = Optional.empty();

    /** Gives a timer of any earlier version the record that the version before has for it. */
    private UnaryOperator<Object> asDeclaredBefore = UnaryOperator.identity();

    private Optional<SessionEnd<S>> sessionEnd = Optional.empty();

    /**
     * @param after the type of the commands whose senders are watched
     * @param names of further such commands, whose records may have replaced those of an inherited handler
     */
    private record SessionEnd<S>(Class<?> after, List<String> names, Handler<S, Void, ?> handler) {
        boolean watches(Class<?> command) {
            return after.isAssignableFrom(command) || names.contains(command.getSimpleName());
        }
    }

    EffectTable(Codecs codecs) {
        this.codecs = codecs;
        this.events = new EventFormats(codecs);
    }

    private EffectTable<S> changed(Consumer<EffectTable<S>> change) {
        EffectTable<S> next = new EffectTable<>(codecs);
        next.timerHandlers.putAll(timerHandlers);
        next.timerMigrations.putAll(timerMigrations);
        next.conditions.putAll(conditions);
        next.timers = timers;
        next.events = events;
        next.sessionEnd = sessionEnd;
        next.eventMigrations.putAll(eventMigrations);
        next.mappedEvents.addAll(mappedEvents);
        next.readsDate = readsDate;
        next.own = own;
        next.asDeclaredBefore = asDeclaredBefore;
        change.accept(next);
        return next;
    }

    <T> EffectTable<S> withTimer(Class<T> type, Handler<S, T, ?> handler) {
        Handler<S, Object, ?> ofAny =
                (state, timer, origin, date) -> handler.apply(state, type.cast(timer), origin, date);
        return changed(next -> {
            next.timers = timers.with(type, codecs, Codecs.Use.STATE);
            RecordFormats.recordsOf(type).forEach(record -> next.timerHandlers.put(record, ofAny));
        });
    }

    <T> EffectTable<S> withTimerMigration(Class<T> type, Function<? super T, ?> migration) {
        return changed(next -> RecordFormats.recordsOf(type)
                .forEach(record -> next.timerMigrations.put(record, timer -> migration.apply(type.cast(timer)))));
    }

    <E, N> EffectTable<S> withEventMigration(Class<E> type, Class<N> to, BiFunction<S, ? super E, N> migration) {
        return changed(next -> {
            next.mappedEvents.add(to);
            RecordFormats.recordsOf(type)
                    .forEach(record -> next.eventMigrations.put(
                            record, (state, event) -> migration.apply(state, type.cast(event))));
        });
    }

    EffectTable<S> readingDate() {
        return changed(next -> next.readsDate = true);
    }

    EffectTable<S> withEvents(Class<?> type) {
        if (emits()) {
            throw new IllegalArgumentException("a reader names one type for all events of a machine: call emits once,"
                    + " with a sealed interface of them");
        }
        return changed(next -> next.events = events.with(type));
    }

    EffectTable<S> withSessionEnd(Class<?> after, Handler<S, Void, ?> handler) {
        if (sessionEnd.isPresent()) {
            throw new IllegalArgumentException("a machine has one handler for the end of a session: call onSessionEnded"
                    + " once, with an interface of all commands that take something");
        }
        return changed(next -> next.sessionEnd = Optional.of(new SessionEnd<>(after, List.of(), handler)));
    }

    <Q> EffectTable<S> withCondition(Class<Q> type, BiPredicate<S, Q> condition) {
        return changed(next -> RecordFormats.recordsOf(type)
                .forEach(record ->
                        next.conditions.put(record, (state, query) -> condition.test(state, type.cast(query)))));
    }

    /** Adds the declarations of the version before that this one lacks. */
    <P> EffectTable<S> inheriting(EffectTable<P> old, RequestTable<P> oldRequests, StatePart<S, P> part) {
        return changed(next -> {
            next.timers = timers.inheriting(old.timers, codecs);
            old.timerHandlers.forEach(
                    (timer, handler) -> next.timerHandlers.putIfAbsent(timer, part.inherit(handler, this)));
            next.timerHandlers.keySet().retainAll(next.timers.types());
            old.conditions.forEach((query, condition) -> next.conditions.putIfAbsent(
                    query, (state, asked) -> condition.test(part.get().apply(state), asked)));
            mappedEvents.forEach(type -> next.events = next.events.with(type));
            next.events = next.events.inheriting(old.events);
            next.sessionEnd = sessionEnd.or(() -> old.sessionEnd.map(
                    end -> new SessionEnd<>(end.after(), old.watched(oldRequests), part.inherit(end.handler(), this))));
            next.readsDate |= old.readsDate;
            next.own = Optional.of(this);
        });
    }

    /** @throws IllegalArgumentException when one of these queries had a condition, and its successor has none */
    EffectTable<S> withoutConditionsOf(List<Class<?>> replaced) {
        EffectTable<S> rest = changed(next -> replaced.forEach(next.conditions::remove));
        refuseAny(
                replaced.stream().filter(conditions::containsKey),
                old -> rest.conditions.keySet().stream()
                        .map(Class::getSimpleName)
                        .noneMatch(old.getSimpleName()::equals),
                " has a condition, which cannot test the record that replaces it: give that record one with readyWhen");
        return rest;
    }

    /** @throws IllegalArgumentException when a new handler for the end of a session would not run for these commands */
    void requireWatched(RequestTable<S> requests, List<String> names) {
        refuseAny(
                requests.types(),
                command -> names.contains(command.getSimpleName()) && !isWatched(command),
                " is watched by the handler of onSessionEnded that this version replaces: name a type that includes it,"
                        + " such as Command, and do that handler's work too");
    }

    /** Gives an action of an inherited handler the records of this version. */
    Action migrate(Action action, S state) {
        if (action instanceof Action.StartTimer start) {
            return new Action.StartTimer(start.key(), migrated(start.timer()), start.delay());
        } else if (action instanceof Action.StartTimerAt start) {
            return new Action.StartTimerAt(start.key(), migrated(start.timer()), start.date());
        } else if (action instanceof Action.Emit emit && !eventMigrations.isEmpty()) {
            return new Action.Emit(migratedEvent(emit.event(), state));
        }
        return action;
    }

    /** A handler that is inherited from a still earlier version may have emitted an older record of the same name. */
    private Object migratedEvent(Object event, S state) {
        return eventMigrations.keySet().stream()
                .filter(type -> type.getSimpleName().equals(event.getClass().getSimpleName()))
                .findAny()
                .<Object>map(type -> eventMigrations.get(type).apply(state, events.convert(event, type)))
                .orElse(event);
    }

    private Object migrated(Object timer) {
        Object old = asDeclaredBefore.apply(timer);
        return timerMigrations.getOrDefault(old.getClass(), same -> same).apply(old);
    }

    /** A handler that this version has taken from an earlier one may start a timer of that version. */
    private Object asDeclared(Object timer) {
        return timerHandlers.containsKey(timer.getClass()) ? timer : migrated(timer);
    }

    /** Returns this table as the successor of another, whose timers and events it then accepts. */
    EffectTable<S> after(EffectTable<?> old) {
        return changed(next -> {
            next.events = events.after(old.events);
            next.asDeclaredBefore = old::asDeclared;
        });
    }

    /**
     * Returns this table as that of a version that may run.
     *
     * @param before the table of the version before, if this code has it
     * @throws IllegalArgumentException when a declaration could never be used, or a running timer would be lost
     */
    EffectTable<S> completed(RequestTable<S> requests, Optional<EffectTable<?>> before) {
        if (sessionEnd.isPresent() && watched(requests).isEmpty()) {
            throw new IllegalArgumentException(
                    "onSessionEnded names " + sessionEnd.get().after().getName()
                            + ", which is no command of this machine: add it with onCommand");
        }
        refuseAny(
                conditions.keySet().stream(),
                query -> requests.types().noneMatch(query::equals),
                " has a condition and no handler: add one with onQuery");
        refuseAny(
                eventMigrations.keySet().stream(),
                event -> own.isEmpty() || !before.orElseThrow().events.types().contains(event),
                " is not an event of inherited handlers: use mapEvents in a NextVersion, for an event of the"
                        + " version before");
        before.ifPresent(old -> refuseAny(
                old.timers.types().stream(),
                timer -> !timerHandlers.containsKey(timer) && !timerMigrations.containsKey(timer),
                " is a timer of the version before, which may be running at the upgrade: give it a handler with"
                        + " onTimer, or turn it into another one with migrateTimers"));
        return before.map(this::after).orElse(this);
    }

    static void refuseAny(Stream<Class<?>> types, Predicate<Class<?>> isWrong, String why) {
        types.filter(isWrong).map(Class::getName).sorted().findFirst().ifPresent(name -> {
            throw new IllegalArgumentException(name + why);
        });
    }

    List<String> watched(RequestTable<S> requests) {
        return requests.types()
                .filter(this::isWatched)
                .map(Class::getSimpleName)
                .sorted()
                .toList();
    }

    boolean watchesSessions() {
        return sessionEnd.isPresent();
    }

    /** Returns whether the senders of such commands are watched. */
    boolean isWatched(Class<?> request) {
        return Command.class.isAssignableFrom(request)
                && sessionEnd.filter(end -> end.watches(request)).isPresent();
    }

    boolean emits() {
        return events.declaresAny();
    }

    boolean readsDate() {
        return readsDate;
    }

    boolean declaresAny() {
        return emits() || watchesSessions() || !timers.isEmpty();
    }

    Object decodeEvent(byte[] bytes) throws IOException {
        return events.decode(bytes);
    }

    Effect<? extends S, ?> onTimer(S state, byte[] bytes, Origin origin, long date) {
        Object timer = decodeTimer(bytes);
        return timerHandlers.get(timer.getClass()).apply(state, timer, origin, date);
    }

    /** A session may have been watched by an earlier version. */
    Effect<? extends S, ?> onSessionEnded(S state, Origin origin, long date) {
        return sessionEnd.isPresent() ? sessionEnd.get().handler().apply(state, null, origin, date) : Effect.none();
    }

    Optional<BiPredicate<S, Object>> conditionOf(Class<?> query) {
        return Optional.ofNullable(conditions.get(query));
    }

    /** Returns the bytes that this version has for a timer of the version before. */
    byte[] migrateTimer(EffectTable<?> before, byte[] bytes) {
        return encodeDeclared(migrated(before.decodeTimer(bytes)));
    }

    /** @param timer no bytes for the end of a session */
    boolean hasNewHandlerFor(byte[] timer) {
        return own.map(stated -> timer.length == 0
                        ? stated.watchesSessions()
                        : stated.timerHandlers.containsKey(decodeTimer(timer).getClass()))
                .orElse(true);
    }

    private Object decodeTimer(byte[] bytes) {
        try {
            return timers.decode(bytes);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "a timer cannot be read back: bring the records that have written it back", e);
        }
    }

    byte[] encodeTimer(Object timer) {
        return encodeDeclared(asDeclared(timer));
    }

    private byte[] encodeDeclared(Object timer) {
        return timerLosses.encode(
                timers.formatOf(timer)
                        .orElseThrow(() -> new IllegalStateException(timer.getClass()
                                        .getName() + " is no timer of this version: give it a handler with onTimer")),
                timer);
    }

    byte[] encodeEvent(Object event) {
        return events.encode(event);
    }

    /** Returns a line for each declaration that changes what replicas keep. Data folders have these texts. */
    Stream<String> schemas(RequestTable<S> requests) {
        return Stream.of(
                        timers.types().stream().map(type -> "the timer " + Schemas.of(type)),
                        events.types().stream().map(type -> "the event " + Schemas.of(type)),
                        watched(requests).stream().map(name -> "the end of a session that has sent " + name),
                        Stream.of("a handler that reads the date").filter(line -> readsDate))
                .flatMap(lines -> lines);
    }

    Stream<Verdict> verdicts() {
        return Stream.concat(timers.verdicts(), events.verdicts());
    }
}
