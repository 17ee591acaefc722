package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.model.ShardSet;
import java.util.Arrays;
import java.util.stream.Stream;

/** Chooses the shard of a command for the key-value store of a set. */
@InternalApi
public final class KeyRouting {
    private KeyRouting() {}

    /**
     * Returns a key whose shard must get the command. Keys that share a shard only by chance are refused too, because
     * the same transaction would fail with other names, or in a larger set.
     *
     * @throws IllegalArgumentException when the keys of a transaction have different routing keys
     */
    public static byte[] keyOf(KvCommand command) {
        if (!(command instanceof KvCommand.Transaction transaction)) {
            return command.key();
        }
        return Stream.concat(
                        transaction.conditions().stream().map(KvCommand.Condition::key),
                        transaction.writes().stream().map(KvCommand::key))
                .reduce(KeyRouting::together)
                .orElse(command.key());
    }

    private static byte[] together(byte[] first, byte[] other) {
        if (!Arrays.equals(ShardSet.routingKeyOf(first), ShardSet.routingKeyOf(other))) {
            throw new IllegalArgumentException("a transaction cannot span shards, and nothing keeps the keys \""
                    + new String(first, UTF_8) + "\" and \"" + new String(other, UTF_8)
                    + "\" in one: give them the same tag in braces, as in {acme}/plan and {acme}/seats");
        }
        return first;
    }
}
