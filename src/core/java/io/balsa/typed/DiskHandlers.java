package io.balsa.typed;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What one version of a {@link TypedDiskMachine} does with each of its commands, queries and timers. Each method
 * returns a new object. If a record is part of a sealed interface, all commands and queries of that interface need a
 * handler.
 *
 * <p>A handler must be deterministic, must change nothing but the store, and must not throw: an exception in the
 * handler of a command or timer stops every node. To turn a command down, reply so before writing anything.
 */
public final class DiskHandlers {
    private final HandlerTables<StoreView> tables;
    private final Optional<Predecessor> predecessor;

    /** The handler of a command that needs the index, the log time or the session of its entry. */
    @FunctionalInterface
    public interface WithOrigin<C, R> {
        /** Applies the command to the store, and returns the reply. */
        R apply(Store store, C command, Origin origin);
    }

    /** The handler of a command or timer that does more than write and reply. Its effect has no state to persist. */
    @FunctionalInterface
    public interface WithEffect<C, R> {
        /** Applies the command or timer to the store, and returns the rest of what it does. */
        Effect<?, ? extends R> apply(Store store, C command, Origin origin);
    }

    /** Such a handler that needs the {@linkplain Handlers.WithDate date}. */
    @FunctionalInterface
    public interface WithDate<C, R> {
        /** Applies the command or timer to the store, and returns the rest of what it does. */
        Effect<?, ? extends R> apply(Store store, C command, Origin origin, Instant date);
    }

    /** The machine that runs the versions before this one, and the way from its rows to those of the next. */
    record Predecessor(TypedDiskMachine machine, Consumer<Store> migration) {}

    DiskHandlers(HandlerTables<StoreView> tables, Optional<Predecessor> predecessor) {
        this.tables = tables;
        this.predecessor = predecessor;
    }

    /**
     * Adds the handler of a command, or replaces it.
     *
     * @param type a record, or a sealed interface of records. The log has the simple name of each record
     * @param handler returns the reply; null for a {@code Command<Void>}
     * @throws IllegalArgumentException when two records have one name, or the codecs cannot handle a type
     */
    public <R, C extends Command<R>> DiskHandlers onCommand(Class<C> type, BiFunction<Store, C, ? extends R> handler) {
        return this.<R, C>onCommand(type, (store, command, origin) -> handler.apply(store, command));
    }

    /** Does {@link #onCommand(Class, BiFunction)} for a handler that needs the index, log time or session. */
    public <R, C extends Command<R>> DiskHandlers onCommand(Class<C> type, WithOrigin<C, ? extends R> handler) {
        // The table gives this handler only to commands, whose view is a Store.
        Handler<StoreView, C, R> writing =
                (view, command, origin, date) -> Effect.reply(handler.apply((Store) view, command, origin));
        return with(tables.with(requests().with(type, writing)));
    }

    /** Does {@link #onCommand(Class, BiFunction)} for a handler that starts timers, emits events or stashes. */
    public <R, C extends Command<R>> DiskHandlers onCommandWithEffect(Class<C> type, WithEffect<C, R> handler) {
        return with(tables.with(requests().with(type, writing(handler))));
    }

    /** Does {@link #onCommandWithEffect(Class, WithEffect)} for a handler that needs the date. */
    public <R, C extends Command<R>> DiskHandlers onCommandWithEffect(Class<C> type, WithDate<C, R> handler) {
        return with(tables.with(requests().with(type, dated(handler))).readingDate());
    }

    /** Does what {@link Handlers#onTimer(Class, Handlers.WithOrigin)} does. */
    public <T> DiskHandlers onTimer(Class<T> type, WithEffect<T, Object> handler) {
        return with(tables.with(tables.effects().withTimer(type, writing(handler))));
    }

    /** Does what {@link Handlers#onTimer(Class, Handlers.WithDate)} does. */
    public <T> DiskHandlers onTimer(Class<T> type, WithDate<T, Object> handler) {
        return with(
                tables.with(tables.effects().withTimer(type, dated(handler))).readingDate());
    }

    /** Does what {@link Handlers#onSessionEnded(Class, BiFunction)} does. */
    public DiskHandlers onSessionEnded(Class<?> after, BiFunction<Store, Origin, Effect<?, ?>> handler) {
        return with(tables.with(tables.effects()
                .withSessionEnd(
                        after, (view, none, origin, date) -> withoutState(handler.apply((Store) view, origin)))));
    }

    /** Does {@link #onSessionEnded(Class, BiFunction)} for a handler that needs the date. */
    public DiskHandlers onSessionEnded(Class<?> after, Handlers.SessionEndWithDate<Store, Effect<?, ?>> handler) {
        Handler<StoreView, Void, Object> dated =
                dated((store, none, origin, date) -> handler.apply(store, origin, date));
        return with(tables.with(tables.effects().withSessionEnd(after, dated)).readingDate());
    }

    /** Does what {@link Handlers#mapEvents} does, in a {@link NextDiskVersion}. */
    public <E, N> DiskHandlers mapEvents(Class<E> type, Class<N> to, BiFunction<StoreView, ? super E, N> mapping) {
        return with(tables.with(tables.effects().withEventMigration(type, to, mapping)));
    }

    /** Does what {@link Handlers#emits} does. */
    public DiskHandlers emits(Class<?> type) {
        return with(tables.with(tables.effects().withEvents(type)));
    }

    /** Does what {@link Handlers#migrateTimers} does. */
    public <T> DiskHandlers migrateTimers(Class<T> type, Function<? super T, ?> migration) {
        return with(tables.with(tables.effects().withTimerMigration(type, migration)));
    }

    /** Does what {@link Handlers#readyWhen} does. Commands wait while a condition is tested, so read a row or two. */
    public <Q extends Query<?>> DiskHandlers readyWhen(Class<Q> type, BiPredicate<StoreView, Q> condition) {
        return with(tables.with(tables.effects().withCondition(type, condition)));
    }

    private static <C, R> Handler<StoreView, C, R> writing(WithEffect<C, R> handler) {
        return (view, command, origin, date) -> withoutState(handler.apply((Store) view, command, origin));
    }

    private static <C, R> Handler<StoreView, C, R> dated(WithDate<C, R> handler) {
        return Handler.dated(
                (view, command, origin, date) -> withoutState(handler.apply((Store) view, command, origin, date)));
    }

    private static <R> Effect<StoreView, R> withoutState(Effect<?, R> effect) {
        return effect.mapState(state -> {
            throw new IllegalStateException("a machine on disk has no state to persist: write to its tables, and"
                    + " begin the effect with Effect.none() or Effect.reply");
        });
    }

    /**
     * Adds the handler of a query, or replaces it. Several queries run at once on other threads, while commands go on.
     * If the handler throws, only that query is refused.
     */
    public <R, Q extends Query<R>> DiskHandlers onQuery(Class<Q> type, BiFunction<StoreView, Q, ? extends R> handler) {
        return with(tables.with(requests().withQuery(type, handler)));
    }

    /**
     * Makes these handlers the version after that of another machine. That machine runs the earlier versions, until
     * all members of the cluster support this one.
     *
     * @param previous a new object of the class that the cluster runs now, unchanged
     * @param migration gets that object, for its tables, and rewrites the rows that this version reads differently. It
     *     must be deterministic, and must leave an empty store empty. All commands wait while it runs
     */
    public <P extends TypedDiskMachine> DiskHandlers after(P previous, BiConsumer<? super P, Store> migration) {
        Objects.requireNonNull(migration, "migration");
        Predecessor before = new Predecessor(previous, store -> migration.accept(previous, store));
        return new DiskHandlers(tables.with(requests().after(previous)), Optional.of(before));
    }

    /**
     * Gives these handlers their version without the code of the earlier ones. Use it in place of {@link #after} once
     * the log of every node begins after the upgrade.
     *
     * @throws IllegalArgumentException when it is less than 1, or {@link #after} has given the version
     */
    public DiskHandlers version(int number) {
        return with(tables.with(requests().withVersion(number, predecessor.isPresent())));
    }

    /** Does {@link #after}, and adds all of that version that these handlers do not declare. */
    DiskHandlers inheriting(TypedDiskMachine previous, Consumer<Store> migration) {
        return with(tables.inheriting(previous.defined().tables, StatePart.whole()))
                .after(previous, (old, store) -> migration.accept(store));
    }

    /** See {@link HandlerTables#completed}. */
    DiskHandlers completed() {
        return with(tables.completed(predecessor.map(before -> before.machine().defined().tables)));
    }

    private DiskHandlers with(HandlerTables<StoreView> more) {
        return new DiskHandlers(more, predecessor);
    }

    HandlerTables<StoreView> tables() {
        return tables;
    }

    RequestTable<StoreView> requests() {
        return tables.requests();
    }

    Optional<Predecessor> predecessor() {
        return predecessor;
    }
}
