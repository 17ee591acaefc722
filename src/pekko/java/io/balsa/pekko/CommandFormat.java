package io.balsa.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvCommand;
import io.balsa.kv.MalformedException;
import io.balsa.typed.TypedClient;
import java.util.Optional;
import java.util.function.Function;

/**
 * The commands that a subscriber has asked for, and how they are read from the log.
 *
 * @param machine the name of their state machine; empty for the main one
 * @param isTyped whether that must be a typed state machine
 * @param decoder returns nothing for a command of another type, and throws an {@link IllegalArgumentException} for one
 *     that it cannot read
 * @param <C> the type of the commands
 */
record CommandFormat<C>(String machine, boolean isTyped, Function<byte[], Optional<C>> decoder) {
    /** @throws IllegalArgumentException when no command can have this type */
    static <C> CommandFormat<C> of(TypedClient client, Class<C> type) {
        boolean asText = KeyValueCommand.class.isAssignableFrom(type);
        if (!asText && !KvCommand.class.isAssignableFrom(type)) {
            return new CommandFormat<>(client.machineName().orElse(""), true, client.commandDecoder(type));
        }
        return new CommandFormat<>(
                client.machineName().orElse(CoordinationMachines.KEYS),
                false,
                bytes -> Optional.<Object>of(asText ? withText(decode(bytes)) : decode(bytes))
                        .filter(type::isInstance)
                        .map(type::cast));
    }

    private static KvCommand decode(byte[] bytes) {
        try {
            return KvCommand.decode(bytes);
        } catch (MalformedException unknown) {
            throw new IllegalArgumentException("it is not a command of the key-value store", unknown);
        }
    }

    private static KeyValueCommand withText(KvCommand command) {
        String key = text(command.key());
        return switch (KvCommand.Kind.of(command)) {
            case PUT -> new KeyValueCommand.Put(key, text(((KvCommand.Put) command).value()));
            case PUT_EXPIRING -> new KeyValueCommand.Put(key, text(((KvCommand.PutExpiring) command).value()));
            case PUT_KEEPING_EXPIRY ->
                new KeyValueCommand.Replace(key, text(((KvCommand.PutKeepingExpiry) command).value()));
            case DELETE -> new KeyValueCommand.Delete(key);
            case COMPARE_AND_SET -> compareAndSet((KvCommand.CompareAndSet) command);
            case INCREMENT -> new KeyValueCommand.Increment(key, ((KvCommand.Increment) command).by());
            case APPEND -> new KeyValueCommand.Append(text(((KvCommand.Append) command).text()));
            case TRANSACTION -> transaction((KvCommand.Transaction) command);
        };
    }

    private static KeyValueCommand compareAndSet(KvCommand.CompareAndSet command) {
        return new KeyValueCommand.CompareAndSet(
                text(command.key()), command.expected().map(CommandFormat::text), text(command.value()));
    }

    private static KeyValueCommand transaction(KvCommand.Transaction command) {
        return new KeyValueCommand.Transaction(
                command.conditions().stream()
                        .map(condition -> new KeyValueCommand.Condition(
                                text(condition.key()), condition.expected().map(CommandFormat::text)))
                        .toList(),
                command.writes().stream().map(CommandFormat::withText).toList());
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }
}
