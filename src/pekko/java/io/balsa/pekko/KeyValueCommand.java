package io.balsa.pekko;

import java.util.List;
import java.util.Optional;

/**
 * A command of the key-value store as a {@linkplain SubscribeToCommands subscriber} gets it, whichever client has sent
 * it. Keys and values are decoded as UTF-8. To get their bytes and expiries, subscribe to {@link io.balsa.kv.KvCommand}
 * instead.
 */
public sealed interface KeyValueCommand {
    /** Stores a value, with or without an expiry. */
    record Put(String key, String value) implements KeyValueCommand {}

    /** Replaces the value of a key if it has one, and keeps its expiry. */
    record Replace(String key, String value) implements KeyValueCommand {}

    /** Removes a value. */
    record Delete(String key) implements KeyValueCommand {}

    /**
     * Stores a value if the present one is as expected.
     *
     * @param expected empty when the key must have no value
     */
    record CompareAndSet(String key, Optional<String> expected, String value) implements KeyValueCommand {}

    /** Adds to a counter. */
    record Increment(String key, long by) implements KeyValueCommand {}

    /** Adds a text to the log, and changes no key. */
    record Append(String text) implements KeyValueCommand {}

    /** Does several writes at one index if all conditions hold. */
    record Transaction(List<Condition> conditions, List<KeyValueCommand> writes) implements KeyValueCommand {}

    /**
     * A condition of a {@link Transaction}.
     *
     * @param expected the value that the key must have; empty when it must have none
     */
    record Condition(String key, Optional<String> expected) {}
}
