package io.balsa.typed;

import io.balsa.machine.SessionMachine.Origin;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The handlers for the commands, queries and timers of one version of a {@link TypedMachine}. Each method returns a new
 * object. If a record is part of a sealed interface, all commands and queries of that interface need a handler.
 *
 * <p>A handler must be deterministic, must not change the state that it gets, and must not throw: an exception in the
 * handler of a command or timer stops every node. To reject a command, return a reply that says so.
 *
 * @param <S> the type of the state
 */
public final class Handlers<S> {
    private final HandlerTables<S> tables;
    private final Size<S> size;
    private final Optional<Predecessor<?, S>> predecessor;

    /** The handler of a command that needs the index, the log time or the session of its entry. */
    @FunctionalInterface
    public interface WithOrigin<S, C, R> {
        /** Returns the effect of the command. */
        Effect<? extends S, ? extends R> apply(S state, C command, Origin origin);
    }

    /**
     * The handler of a command or timer that also needs the date. The date comes through the log, so it is the same on
     * all replicas. It has whole milliseconds, never goes back, and follows the clocks of a majority of the voters.
     *
     * <p>While no majority of the clocks agrees, for example with one node down and another clock wrong, the date
     * follows log time, so a timer may be late by the length of an outage. If the state machine has no date yet, its
     * commands wait until the clocks agree to within a minute.
     */
    @FunctionalInterface
    public interface WithDate<S, C, R> {
        /** Returns the effect of the command or timer. */
        Effect<? extends S, ? extends R> apply(S state, C command, Origin origin, Instant date);
    }

    /** The handler for the end of a session that needs the {@linkplain WithDate date}. */
    @FunctionalInterface
    public interface SessionEndWithDate<S, E> {
        /** Returns the effect. */
        E apply(S state, Origin origin, Instant date);
    }

    /** The state machine that runs the versions before this one, and the way from its state to the next. */
    record Predecessor<P, S>(TypedMachine<P> machine, Function<? super P, ? extends S> migration) {
        S migrated() {
            return Objects.requireNonNull(migration.apply(machine.state()), "the migration has returned null");
        }
    }

    /** What the quota needs to know. */
    record Size<S>(ToLongFunction<? super S> usedBytes, Predicate<? super Command<?>> mayGrow, boolean isGiven) {}

    Handlers(Codecs codecs) {
        this(new HandlerTables<>(codecs), new Size<>(state -> 0, command -> false, false), Optional.empty());
    }

    private Handlers(HandlerTables<S> tables, Size<S> size, Optional<Predecessor<?, S>> predecessor) {
        this.tables = tables;
        this.size = size;
        this.predecessor = predecessor;
    }

    /**
     * Adds the handler of a command, or replaces it.
     *
     * @param type a record, or a sealed interface of records. The log stores the simple name of each record
     * @throws IllegalArgumentException when two records have the same name, or the codecs cannot handle a type
     */
    public <R, C extends Command<R>> Handlers<S> onCommand(
            Class<C> type, BiFunction<S, C, Effect<? extends S, ? extends R>> handler) {
        return with(type, (S state, C command, Origin origin, long date) -> handler.apply(state, command));
    }

    /** Like {@link #onCommand(Class, BiFunction)}, but for a handler that needs the index, log time or session. */
    public <R, C extends Command<R>> Handlers<S> onCommand(Class<C> type, WithOrigin<S, C, R> handler) {
        return with(type, Handler.of(handler));
    }

    /** Like {@link #onCommand(Class, BiFunction)}, but for a handler that needs the date. */
    public <R, C extends Command<R>> Handlers<S> onCommand(Class<C> type, WithDate<S, C, R> handler) {
        return with(tables.readingDate()).with(type, Handler.dated(handler));
    }

    /** Adds the handler of a query, or replaces it. If it throws, only that query is refused. */
    public <R, Q extends Query<R>> Handlers<S> onQuery(Class<Q> type, BiFunction<S, Q, ? extends R> handler) {
        return with(tables.with(requests().withQuery(type, handler)));
    }

    /**
     * Sets the condition that a query waits for when a client sends it with {@link TypedClient#await}. It changes
     * nothing that the replicas keep, so it needs no new version.
     *
     * @param condition is tested for each waiting query after the state has changed, so it must be fast
     */
    public <Q extends Query<?>> Handlers<S> readyWhen(Class<Q> type, BiPredicate<S, Q> condition) {
        return with(tables.with(tables.effects().withCondition(type, condition)));
    }

    /**
     * Adds the handler of a timer, or replaces it; see {@link Effect#thenStartTimer}.
     *
     * @param type a record, or a sealed interface of records
     * @throws IllegalArgumentException when two records have the same name, or the codecs cannot handle a type
     */
    public <T> Handlers<S> onTimer(Class<T> type, BiFunction<S, T, Effect<? extends S, ?>> handler) {
        return onTimer(type, (S state, T timer, Origin origin) -> handler.apply(state, timer));
    }

    /**
     * Like {@link #onTimer(Class, BiFunction)}, but for a handler that needs the time. The origin has no session, and
     * the index of the entry at which the timer fires, which other timers and a command may have too.
     */
    public <T> Handlers<S> onTimer(Class<T> type, WithOrigin<S, T, Object> handler) {
        return with(tables.with(tables.effects().withTimer(type, Handler.of(handler))));
    }

    /**
     * Like {@link #onTimer(Class, WithOrigin)}, but for a handler that needs the date. After an outage that date may be
     * later than the timer's.
     */
    public <T> Handlers<S> onTimer(Class<T> type, WithDate<S, T, Object> handler) {
        return with(tables.with(tables.effects().withTimer(type, Handler.dated(handler)))
                .readingDate());
    }

    /**
     * Adds the handler for the end of a session, which occurs when its client has closed it, or was silent for its time
     * to live, or the cluster was restored. It runs once for each session that has sent one of these commands. Such a
     * session counts as holding a resource, so it is not evicted to make room for others.
     *
     * @param after a command, or an interface of commands
     * @param handler gets the session as {@code origin.session()}. That number is a secret of its client, so keep it
     *     out of replies and events
     * @throws IllegalArgumentException when such a handler already exists
     */
    public Handlers<S> onSessionEnded(Class<?> after, BiFunction<S, Origin, Effect<? extends S, ?>> handler) {
        return with(tables.with(
                tables.effects().withSessionEnd(after, (state, none, origin, date) -> handler.apply(state, origin))));
    }

    /** Like {@link #onSessionEnded(Class, BiFunction)}, but for a handler that needs the date. */
    public Handlers<S> onSessionEnded(Class<?> after, SessionEndWithDate<S, Effect<? extends S, ?>> handler) {
        Handler<S, Void, Object> dated =
                Handler.dated((state, none, origin, date) -> handler.apply(state, origin, date));
        return with(tables.with(tables.effects().withSessionEnd(after, dated)).readingDate());
    }

    /**
     * Declares all events that the handlers may {@link Effect#thenEmit emit}. Events outlive an upgrade, so a record
     * that keeps its name in the next version may only get new fields that are {@code Optional}.
     *
     * @param type a record, or a sealed interface of records. An event has the simple name of its record
     * @throws IllegalArgumentException when it was called before, two records have the same name, or the codecs cannot
     *     handle a type
     */
    public Handlers<S> emits(Class<?> type) {
        return with(tables.with(tables.effects().withEvents(type)));
    }

    /**
     * Replaces the record of the timers that are pending at the upgrade to this version. They keep their keys and
     * times. Each timer of the previous version needs this, or a handler. It also applies to the timers that inherited
     * handlers start.
     *
     * @param migration returns a timer of this version, deterministically
     */
    public <T> Handlers<S> migrateTimers(Class<T> type, Function<? super T, ?> migration) {
        return with(tables.with(tables.effects().withTimerMigration(type, migration)));
    }

    /**
     * Replaces an event that the inherited handlers of a {@link NextVersion} emit, usually to fill a new field. Without
     * this, such a field is empty. Events from before the upgrade stay as they are.
     *
     * @param type an event of the previous version
     * @param to the event of this version, which this call declares
     * @param mapping gets the state after the handler, and must be deterministic
     */
    public <E, N> Handlers<S> mapEvents(Class<E> type, Class<N> to, BiFunction<S, ? super E, N> mapping) {
        return with(tables.with(tables.effects().withEventMigration(type, to, mapping)));
    }

    /**
     * Declares how the state counts towards {@code raft.quota}; see {@link io.balsa.machine.Sized}. Without this call,
     * Balsa measures the state from time to time, and tries each command at a full quota. Both functions are part of
     * this version, and must be as deterministic as a handler.
     *
     * @param usedBytes an upper estimate of the state's heap usage. It is called before each command, so it must be
     *     fast
     * @param mayGrow whether a command is refused while the state is full; false for those that free space
     */
    public Handlers<S> sized(ToLongFunction<? super S> usedBytes, Predicate<? super Command<?>> mayGrow) {
        Size<S> given = new Size<>(Objects.requireNonNull(usedBytes), Objects.requireNonNull(mayGrow), true);
        return new Handlers<>(tables, given, predecessor);
    }

    /**
     * Makes these handlers the version after that of another state machine. That state machine runs the earlier
     * versions, until all members of the cluster support this one. Nothing is inherited; for that, extend
     * {@link NextVersion}.
     *
     * @param previous a new instance of the class that the cluster runs now, unchanged
     * @param migration derives the state of this version from that of the previous one, deterministically. From the
     *     previous empty state it must derive the empty state of this version
     */
    public <P> Handlers<S> after(TypedMachine<P> previous, Function<? super P, ? extends S> migration) {
        Predecessor<P, S> before = new Predecessor<>(previous, Objects.requireNonNull(migration, "migration"));
        return new Handlers<>(tables.with(requests().after(previous)), size, Optional.of(before));
    }

    /**
     * Sets the version of these handlers, without the code of the earlier versions. Use it instead of {@link #after}
     * once the log of every node begins after the upgrade.
     *
     * @throws IllegalArgumentException when it is less than 1, or {@link #after} has set the version
     */
    public Handlers<S> version(int number) {
        return with(tables.with(requests().withVersion(number, predecessor.isPresent())));
    }

    /** Does {@link #after}, and adds all of that version that these handlers do not declare. */
    <P> Handlers<S> inheriting(Predecessor<P, S> before, StatePart<S, P> part) {
        Handlers<P> old = before.machine().completeHandlers();

        EffectTable.refuseAny(
                requests().replacedIn(old.requests()),
                type -> Command.class.isAssignableFrom(type) && old.size.isGiven() && !size.isGiven(),
                " is replaced by a record that the inherited rule for the quota does not know: call sized again");
        List<Class<?>> known = old.requests().types().toList(); // any other command may make the state grow
        Size<S> inherited = new Size<>(
                whole -> old.size.usedBytes().applyAsLong(part.get().apply(whole)),
                command ->
                        known.contains(command.getClass()) ? old.size.mayGrow().test(command) : old.size.isGiven(),
                old.size.isGiven());
        return new Handlers<>(tables.inheriting(old.tables, part), size.isGiven() ? size : inherited, predecessor)
                .after(before.machine(), before.migration());
    }

    /** See {@link HandlerTables#completed}. */
    Handlers<S> completed() {
        return with(tables.completed(predecessor.map(before -> before.machine().completeHandlers().tables)));
    }

    private <Q, R> Handlers<S> with(Class<Q> type, Handler<S, Q, R> handler) {
        return with(tables.with(requests().with(type, handler)));
    }

    private Handlers<S> with(HandlerTables<S> more) {
        return new Handlers<>(more, size, predecessor);
    }

    HandlerTables<S> tables() {
        return tables;
    }

    RequestTable<S> requests() {
        return tables.requests();
    }

    Size<S> size() {
        return size;
    }

    Optional<Predecessor<?, S>> predecessor() {
        return predecessor;
    }
}
