package io.balsa.typed;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.typed.Handlers.WithOrigin;
import io.balsa.typed.json.Verdict;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What one version of a typed machine declares besides its requests, on the heap or on disk: timers, events, the end of
 * sessions, and what its queries wait for. It does not change once a method has returned it.
 *
 * @param <S> what a handler gets: a state, or a store
 */
final class EffectTable<S> {
    private final Codecs codecs;
    private final Map<Class<?>, WithOrigin<S, Object, ?>> timerHandlers = new HashMap<>();
    private final Map<Class<?>, Function<Object, ?>> timerMigrations = new HashMap<>();
    private final Map<Class<?>, BiPredicate<S, Object>> conditions = new HashMap<>();
    private final LossReport timerLosses = new LossReport("A timer");
    private final LossReport eventLosses = new LossReport("An event");
    private RecordFormats timers = RecordFormats.NONE;
    private RecordFormats events = RecordFormats.NONE;
    private Optional<SessionEnd<S>> sessionEnd = Optional.empty();

    /** @param after the type of the commands whose senders are watched */
    private record SessionEnd<S>(Class<?> after, BiFunction<S, Origin, Effect<? extends S, ?>> handler) {}

    EffectTable(Codecs codecs) {
        this.codecs = codecs;
    }

    private EffectTable<S> changed(Consumer<EffectTable<S>> change) {
        EffectTable<S> next = new EffectTable<>(codecs);
        next.timerHandlers.putAll(timerHandlers);
        next.timerMigrations.putAll(timerMigrations);
        next.conditions.putAll(conditions);
        next.timers = timers;
        next.events = events;
        next.sessionEnd = sessionEnd;
        change.accept(next);
        return next;
    }

    <T> EffectTable<S> withTimer(Class<T> type, WithOrigin<S, T, ?> handler) {
        WithOrigin<S, Object, ?> ofAny = (state, timer, origin) -> handler.apply(state, type.cast(timer), origin);
        return changed(next -> {
            next.timers = timers.with(type, codecs, Codecs.Use.STATE);
            RecordFormats.recordsOf(type).forEach(record -> next.timerHandlers.put(record, ofAny));
        });
    }

    <T> EffectTable<S> withTimerMigration(Class<T> type, Function<? super T, ?> migration) {
        return changed(next -> RecordFormats.recordsOf(type)
                .forEach(record -> next.timerMigrations.put(record, timer -> migration.apply(type.cast(timer)))));
    }

    EffectTable<S> withEvents(Class<?> type) {
        if (emits()) {
            throw new IllegalArgumentException("a reader names one type for all events of a machine: call emits once,"
                    + " with a sealed interface of them");
        }
        return changed(next -> next.events = events.with(type, codecs, Codecs.Use.STATE));
    }

    EffectTable<S> withSessionEnd(Class<?> after, BiFunction<S, Origin, Effect<? extends S, ?>> handler) {
        if (sessionEnd.isPresent()) {
            throw new IllegalArgumentException("a machine has one handler for the end of a session: call onSessionEnded"
                    + " once, with an interface of all commands that take something");
        }
        return changed(next -> next.sessionEnd = Optional.of(new SessionEnd<>(after, handler)));
    }

    <Q> EffectTable<S> withCondition(Class<Q> type, BiPredicate<S, Q> condition) {
        return changed(next -> RecordFormats.recordsOf(type)
                .forEach(record ->
                        next.conditions.put(record, (state, query) -> condition.test(state, type.cast(query)))));
    }

    /**
     * @param earlier the tables of the earlier versions that this code has, the newest first
     * @throws IllegalArgumentException when a declaration could never be used, or a running timer would be lost
     */
    void requireComplete(RequestTable<S> requests, List<EffectTable<?>> earlier) {
        if (sessionEnd.isPresent() && watched(requests).isEmpty()) {
            throw new IllegalArgumentException(
                    "onSessionEnded names " + sessionEnd.get().after().getName()
                            + ", which is no command of this machine: add it with onCommand");
        }
        refuseAny(
                conditions.keySet().stream(),
                query -> requests.types().noneMatch(query::equals),
                " has a condition and no handler: add one with onQuery");
        earlier.forEach(old -> refuseAny(
                events.types().stream(),
                event -> old.events.types().stream().anyMatch(kept -> isMistakenFor(kept, event)),
                " has the name of an event of an earlier version, which may still be kept, and other fields: give it"
                        + " another name, or only add fields that are Optional"));
        earlier.stream()
                .limit(1)
                .forEach(old -> refuseAny(
                        old.timers.types().stream(),
                        timer -> !timerHandlers.containsKey(timer) && !timerMigrations.containsKey(timer),
                        " is a timer of the version before, which may be running at the upgrade: give it a handler with"
                                + " onTimer, or turn it into another one with migrateTimers"));
    }

    /** A reader finds the record by its name, and would get zeros and nulls for the fields that it does not find. */
    private static boolean isMistakenFor(Class<?> kept, Class<?> event) {
        Map<String, String> added = fieldsOf(event);
        boolean hasAll = added.entrySet().containsAll(fieldsOf(kept).entrySet());
        added.keySet().removeAll(fieldsOf(kept).keySet());
        return kept.getSimpleName().equals(event.getSimpleName())
                && !(hasAll && added.values().stream().allMatch(schema -> schema.startsWith("Optional<")));
    }

    private static Map<String, String> fieldsOf(Class<?> record) {
        Map<String, String> fields = new HashMap<>();
        for (RecordComponent field : record.getRecordComponents()) {
            fields.put(field.getName(), Schemas.of(field.getGenericType()));
        }
        return fields;
    }

    private static void refuseAny(Stream<Class<?>> types, Predicate<Class<?>> isWrong, String why) {
        types.filter(isWrong).map(Class::getName).sorted().findFirst().ifPresent(name -> {
            throw new IllegalArgumentException(name + why);
        });
    }

    private List<String> watched(RequestTable<S> requests) {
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
                && sessionEnd
                        .filter(end -> end.after().isAssignableFrom(request))
                        .isPresent();
    }

    boolean emits() {
        return !events.isEmpty();
    }

    boolean declaresAny() {
        return emits() || watchesSessions() || !timers.isEmpty();
    }

    Object decodeEvent(byte[] bytes) throws IOException {
        return events.decode(bytes);
    }

    Effect<? extends S, ?> onTimer(S state, byte[] bytes, Origin origin) {
        Object timer = decodeTimer(bytes);
        return timerHandlers.get(timer.getClass()).apply(state, timer, origin);
    }

    /** A session may have been watched by an earlier version. */
    Effect<? extends S, ?> onSessionEnded(S state, Origin origin) {
        return sessionEnd.isPresent() ? sessionEnd.get().handler().apply(state, origin) : Effect.none();
    }

    Optional<BiPredicate<S, Object>> conditionOf(Class<?> query) {
        return Optional.ofNullable(conditions.get(query));
    }

    /** Returns the bytes that this version has for a timer of the version before. */
    byte[] migrateTimer(EffectTable<?> before, byte[] bytes) {
        Object timer = before.decodeTimer(bytes);
        Object next =
                timerMigrations.getOrDefault(timer.getClass(), same -> same).apply(timer);
        return encodeTimer(next);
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
        return encode(timers, timerLosses, timer, "timer of this version: give it a handler with onTimer");
    }

    byte[] encodeEvent(Object event) {
        return encode(events, eventLosses, event, "event of this version: declare it with emits in handlers()");
    }

    private static byte[] encode(RecordFormats formats, LossReport losses, Object value, String advice) {
        RequestFormat<Object, Void> format = formats.formatOf(value)
                .orElseThrow(() -> new IllegalStateException(value.getClass().getName() + " is no " + advice));
        byte[] bytes = format.encodeUnchecked(value);
        losses.check(format.requests(), value, bytes, RequestFormat.recordIn(bytes));
        return bytes;
    }

    /** Returns a line for each declaration that changes what replicas keep. Data folders have these texts. */
    Stream<String> schemas(RequestTable<S> requests) {
        return Stream.of(
                        timers.types().stream().map(type -> "the timer " + Schemas.of(type)),
                        events.types().stream().map(type -> "the event " + Schemas.of(type)),
                        watched(requests).stream().map(name -> "the end of a session that has sent " + name))
                .flatMap(lines -> lines);
    }

    Stream<Verdict> verdicts() {
        return Stream.concat(timers.verdicts(), events.verdicts());
    }
}
