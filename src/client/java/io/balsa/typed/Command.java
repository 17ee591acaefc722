package io.balsa.typed;

/**
 * A record that asks a {@code TypedMachine} to change its state. No component may be null: use {@link
 * java.util.Optional}. If the record's constructor throws on a node, the command is refused.
 *
 * @param <R> the type of its reply; {@link Void} for none
 */
public interface Command<R> {}
