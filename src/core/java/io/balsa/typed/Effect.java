package io.balsa.typed;

import java.util.Objects;
import java.util.Optional;

/**
 * What a command does: the next state, if it changes, and the reply.
 *
 * @param <S> the type of the state
 * @param <R> the type of the reply
 */
public final class Effect<S, R> {
    private final Optional<S> state;
    private final R reply;

    private Effect(Optional<S> state, R reply) {
        this.state = state;
        this.reply = reply;
    }

    /**
     * Replaces the state. If the state is a sealed interface, name it: {@code Effect.<State>persist(new Open())}.
     *
     * @param state a new object, which is never changed afterwards
     */
    public static <S> Effect<S, Void> persist(S state) {
        return new Effect<>(Optional.of(Objects.requireNonNull(state, "state")), null);
    }

    /** Replies, and leaves the state as it is. */
    public static <S, R> Effect<S, R> reply(R reply) {
        return new Effect<>(Optional.empty(), reply);
    }

    /** Returns this effect with a reply. */
    public <T> Effect<S, T> thenReply(T reply) {
        return new Effect<>(state, reply);
    }

    /** Returns the next state; empty when the state stays as it is. */
    public Optional<S> nextState() {
        return state;
    }

    /** Returns the reply; null when there is none. */
    public R replied() {
        return reply;
    }
}
