package io.balsa.typed;

/**
 * A record that asks a {@code TypedMachine} about its state. No component may be null: use {@link java.util.Optional}.
 *
 * @param <R> the type of its answer
 */
public interface Query<R> {}
