package io.balsa.typed;

import io.balsa.machine.SessionMachine.Origin;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * What one version of a {@link TypedMachine} does with each of its commands and queries. Each method returns a new
 * object. If a record is part of a sealed interface, all commands and queries of that interface need a handler.
 *
 * <p>A handler must be deterministic, must not change the state that it gets, and must not throw: an exception in the
 * handler of a command stops every node. To turn a command down, reply so.
 *
 * @param <S> the type of the state
 */
public final class Handlers<S> {
    private final Codecs codecs;
    private final Map<String, Case<S, ?, ?>> cases;
    private final Size<S> size;
    private final int version;
    private final Optional<Predecessor<?, S>> predecessor;

    /** The handler of a command that needs the index, the log time or the session of its entry. */
    @FunctionalInterface
    public interface WithOrigin<S, C, R> {
        /** Returns what the command does. */
        Effect<? extends S, ? extends R> apply(S state, C command, Origin origin);
    }

    /** One kind of request with its handler. */
    record Case<S, Q, R>(Class<? extends Q> type, RequestFormat<Q, R> format, WithOrigin<S, Q, R> handler) {
        /** Returns the effect with its reply encoded; empty when the request cannot be read. */
        Optional<Effect<? extends S, byte[]>> handle(S state, byte[] request, Origin origin) {
            return decode(request).map(decoded -> {
                Effect<? extends S, ? extends R> effect = handler.apply(state, decoded, origin);
                return effect.thenReply(format.encodeReply(effect.replied()));
            });
        }

        Optional<Q> decode(byte[] request) {
            try {
                return Optional.of(format.decode(request));
            } catch (IOException unreadable) {
                return Optional.empty();
            }
        }
    }

    /** The machine that plays the versions before this one, and the way from its state to the next. */
    record Predecessor<P, S>(TypedMachine<P> machine, Function<? super P, ? extends S> migration) {
        S migrated() {
            return Objects.requireNonNull(migration.apply(machine.state()), "the migration has returned null");
        }
    }

    /** What the quota needs to know. */
    record Size<S>(ToLongFunction<? super S> usedBytes, Predicate<? super Command<?>> mayGrow) {}

    Handlers(Codecs codecs) {
        this(codecs, Map.of(), new Size<>(state -> 0, command -> false), 1, Optional.empty());
    }

    private Handlers(
            Codecs codecs,
            Map<String, Case<S, ?, ?>> cases,
            Size<S> size,
            int version,
            Optional<Predecessor<?, S>> predecessor) {
        this.codecs = codecs;
        this.cases = cases;
        this.size = size;
        this.version = version;
        this.predecessor = predecessor;
    }

    /**
     * Adds the handler of a command, or replaces it.
     *
     * @param type a record, or a sealed interface of records. The log has the simple name of each record
     * @throws IllegalArgumentException when two records have one name, or the codecs cannot handle a type
     */
    public <R, C extends Command<R>> Handlers<S> onCommand(
            Class<C> type, BiFunction<S, C, Effect<? extends S, ? extends R>> handler) {
        return with(type, (S state, C command, Origin origin) -> handler.apply(state, command));
    }

    /** Does {@link #onCommand(Class, BiFunction)} for a handler that needs the time: log time replaces the clock. */
    public <R, C extends Command<R>> Handlers<S> onCommand(Class<C> type, WithOrigin<S, C, R> handler) {
        return with(type, handler);
    }

    /** Adds the handler of a query, or replaces it. If it throws, only that query is refused. */
    public <R, Q extends Query<R>> Handlers<S> onQuery(Class<Q> type, BiFunction<S, Q, ? extends R> handler) {
        return this.<Q, R>with(type, (state, query, origin) -> Effect.reply(handler.apply(state, query)));
    }

    /**
     * Makes the state count towards {@code raft.quota}; see {@link io.balsa.machine.Sized}. Both functions are part of
     * this version, and must be as deterministic as a handler.
     *
     * @param usedBytes an upper estimate of the state's heap. It is called before each command, so it must be quick
     * @param mayGrow whether a command is refused while the state is full; false for those that free something
     */
    public Handlers<S> sized(ToLongFunction<? super S> usedBytes, Predicate<? super Command<?>> mayGrow) {
        Size<S> given = new Size<>(Objects.requireNonNull(usedBytes), Objects.requireNonNull(mayGrow));
        return new Handlers<>(codecs, cases, given, version, predecessor);
    }

    /**
     * Makes these handlers the version after that of another machine. That machine plays the earlier versions, until
     * all members of the cluster can play this one.
     *
     * @param previous a new object of the class that the cluster runs now, unchanged
     * @param migration makes the state of this version from that of the previous one, deterministically. From the
     *     previous empty state it must make the empty state of this version
     */
    public <P> Handlers<S> after(TypedMachine<P> previous, Function<? super P, ? extends S> migration) {
        Predecessor<P, S> before = new Predecessor<>(previous, Objects.requireNonNull(migration, "migration"));
        return new Handlers<>(codecs, cases, size, previous.newestVersion() + 1, Optional.of(before));
    }

    /**
     * Gives these handlers their version without the code of the earlier ones. Use it in place of {@link #after} once
     * the log of every node begins after the upgrade.
     *
     * @throws IllegalArgumentException when it is less than 1, or {@link #after} has given the version
     */
    public Handlers<S> version(int number) {
        if (number < 1 || predecessor.isPresent()) {
            throw new IllegalArgumentException(
                    "the version cannot be set to " + number + ": count from 1, and use either version or after");
        }
        return new Handlers<>(codecs, cases, size, number, Optional.empty());
    }

    private <Q, R> Handlers<S> with(Class<Q> type, WithOrigin<S, Q, R> handler) {
        Map<String, Case<S, ?, ?>> more = new HashMap<>(cases);
        recordsOf(type).forEach(record -> {
            Case<S, Q, R> next = new Case<>(record.asSubclass(type), RequestFormat.of(record, codecs), handler);
            Case<S, ?, ?> before = more.put(record.getSimpleName(), next);
            if (before != null && before.type() != record) {
                throw new IllegalArgumentException(
                        record.getName() + " and " + before.type().getName()
                                + " have the same simple name, by which the log tells them apart: rename one");
            }
        });
        return new Handlers<>(codecs, more, size, version, predecessor);
    }

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(Handlers::recordsOf)
                : Stream.of(type);
    }

    /** @throws IllegalArgumentException when a request of a sealed interface has no handler */
    void requireComplete() {
        cases.values().stream()
                .flatMap(handled -> sealedAbove(handled.type()))
                .flatMap(Handlers::recordsOf)
                .filter(type -> Command.class.isAssignableFrom(type) || Query.class.isAssignableFrom(type))
                .filter(type -> !cases.containsKey(type.getSimpleName()))
                .findFirst()
                .ifPresent(type -> {
                    throw new IllegalArgumentException(
                            type.getName() + " has no handler: add one with onCommand or onQuery");
                });
    }

    private static Stream<Class<?>> sealedAbove(Class<?> type) {
        return Stream.of(type.getInterfaces())
                .filter(Class::isSealed)
                .flatMap(above -> Stream.concat(Stream.of(above), sealedAbove(above)));
    }

    /** Returns the case for the name in a request, if that is a command or a query as {@code kind} says. */
    Optional<Case<S, ?, ?>> find(byte[] request, Class<?> kind) {
        Case<S, ?, ?> found = cases.get(RequestFormat.nameIn(request));
        return found != null && kind.isAssignableFrom(found.type()) ? Optional.of(found) : Optional.empty();
    }

    /** Returns a command as this version reads it; empty when it cannot. */
    Optional<Command<?>> decode(byte[] command) {
        return find(command, Command.class)
                .flatMap(known -> known.decode(command))
                .map(decoded -> (Command<?>) decoded);
    }

    Stream<String> shapes() {
        return cases.values().stream().map(known -> RequestFormat.shapeOf(known.type()));
    }

    Size<S> size() {
        return size;
    }

    int number() {
        return version;
    }

    Optional<Predecessor<?, S>> predecessor() {
        return predecessor;
    }
}
