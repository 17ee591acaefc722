package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Says what a command would add to the state, before it is applied. It assumes that all conditions hold. */
final class KvGrowth {
    private KvGrowth() {}

    /** A counter that exists may always be changed: its text takes at most 16 bytes more than the shortest one. */
    static boolean mayGrow(KvState state, KvCommand command) {
        if (command instanceof KvCommand.Increment) {
            return state.get(command.key()).isEmpty();
        }
        Map<ByteBuffer, Long> after = new HashMap<>();
        Map<ByteBuffer, Boolean> expires = new HashMap<>();
        for (KvCommand write : writes(command)) {
            ByteBuffer key = ByteBuffer.wrap(write.key());
            boolean expiresAfter = write instanceof KvCommand.PutKeepingExpiry
                    ? expires.getOrDefault(key, state.expiries().has(write.key()))
                    : write instanceof KvCommand.PutExpiring;
            expires.put(key, expiresAfter);
            after.put(key, bytesAfter(write) + (expiresAfter ? KvSizes.ofExpiry(write.key()) : 0));
        }
        long growth = 0;
        for (Map.Entry<ByteBuffer, Long> key : after.entrySet()) {
            growth += key.getValue() - state.usedBytes(key.getKey().array());
        }
        return growth > 0;
    }

    /** Returns whether the command stores a value that ends with its session. */
    static boolean mayHold(KvCommand command) {
        return writes(command).stream()
                .anyMatch(write -> write instanceof KvCommand.PutExpiring put && put.ttlMillis() == 0);
    }

    private static List<KvCommand> writes(KvCommand command) {
        return command instanceof KvCommand.Transaction transaction ? transaction.writes() : List.of(command);
    }

    /** Returns the size of the key of a write after that write, without its expiry. */
    private static long bytesAfter(KvCommand write) {
        byte[] key = write.key();
        return switch (KvCommand.Kind.of(write)) {
            case PUT -> KvSizes.ofPair(key, ((KvCommand.Put) write).value());
            case COMPARE_AND_SET -> KvSizes.ofPair(key, ((KvCommand.CompareAndSet) write).value());
            case PUT_EXPIRING -> KvSizes.ofPair(key, ((KvCommand.PutExpiring) write).value());
            case PUT_KEEPING_EXPIRY -> KvSizes.ofPair(key, ((KvCommand.PutKeepingExpiry) write).value());
            case DELETE, APPEND -> 0;
            case INCREMENT, TRANSACTION -> throw new IllegalStateException("no single write: " + write);
        };
    }
}
