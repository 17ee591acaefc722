package io.balsa.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the component of a command or query that selects its shard; see {@link TypedClient#ofSet}. Requests with equal
 * keys go to the same shard, regardless of their record type. A shard refuses the keys of other shards; the main group
 * ignores the annotation.
 *
 * <pre>{@code
 * record Deposit(@RoutingKey String account, long cents) implements Command<Long> {}
 * }</pre>
 *
 * <p>The component is a {@code String}, {@code int}, {@code long}, {@code UUID} or enum. It may also be a record with
 * one component, or with its own routing key. The shard is that of {@link io.balsa.client.Shards#of} for the key's
 * text. Stored data stays where it is, so a node refuses code that moves the annotation to another component. In a set,
 * only a new version may add or remove it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface RoutingKey {}
