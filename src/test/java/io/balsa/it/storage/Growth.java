package io.balsa.it.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvCommand;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.model.MachineAddress;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The ways in which a client makes the state grow. Each has numbered commands, and one that undoes each of them. */
enum Growth {
    SMALLEST_KEYS,
    SMALLEST_EXPIRING_KEYS,
    LONGEST_KEYS_OF_A_SESSION,
    /** The worst size for G1: each value takes a region of 1 MiB. */
    HALF_REGIONS,
    LARGEST_VALUES,
    SMALLEST_LOCKS,
    LARGEST_LOCKS,
    SMALLEST_WAITERS,
    LARGEST_WAITERS;

    private static final int PARTS = 200;

    byte[] grow(int n) {
        return switch (this) {
            case SMALLEST_KEYS -> many(n, i -> new KvCommand.Put(key(i, 1), new byte[0]));
            case SMALLEST_EXPIRING_KEYS -> many(n, i -> new KvCommand.PutExpiring(key(i, 1), 86_400_000, new byte[0]));
            case LONGEST_KEYS_OF_A_SESSION ->
                new KvCommand.PutExpiring(key(n, KvCommand.MAX_KEY_BYTES), 0, new byte[0]).encode();
            case HALF_REGIONS -> new KvCommand.Put(key(n, 1), new byte[512 << 10]).encode();
            case LARGEST_VALUES -> new KvCommand.Put(key(n, 1), new byte[(1 << 20) - 15]).encode();
            case SMALLEST_LOCKS -> acquire(name(n, 1), 1, 0);
            case LARGEST_LOCKS -> acquire(name(n, LockCommand.MAX_NAME_BYTES), 1, LockCommand.MAX_VALUE_BYTES);
            case SMALLEST_WAITERS -> acquire("queue", n, 0);
            case LARGEST_WAITERS -> acquire("queue", n, LockCommand.MAX_VALUE_BYTES);
        };
    }

    byte[] undo(int n) {
        return switch (this) {
            case SMALLEST_KEYS, SMALLEST_EXPIRING_KEYS -> many(n, i -> new KvCommand.Delete(key(i, 1)));
            case LONGEST_KEYS_OF_A_SESSION -> new KvCommand.Delete(key(n, KvCommand.MAX_KEY_BYTES)).encode();
            case HALF_REGIONS, LARGEST_VALUES -> new KvCommand.Delete(key(n, 1)).encode();
            case SMALLEST_LOCKS -> release(name(n, 1), 1);
            case LARGEST_LOCKS -> release(name(n, LockCommand.MAX_NAME_BYTES), 1);
            case SMALLEST_WAITERS, LARGEST_WAITERS -> release("queue", n);
        };
    }

    private static byte[] many(int number, IntFunction<KvCommand> write) {
        List<KvCommand> writes = IntStream.range(number * PARTS, (number + 1) * PARTS)
                .mapToObj(write)
                .toList();
        return new KvCommand.Transaction(List.of(), writes).encode();
    }

    private static byte[] acquire(String name, long owner, int valueBytes) {
        LockCommand command = new LockCommand.Acquire(name, owner, 1, 1, true, new byte[valueBytes]);
        return MachineAddress.put(CoordinationMachines.LOCKS, command.encode());
    }

    private static byte[] release(String name, long owner) {
        return MachineAddress.put(CoordinationMachines.LOCKS, new LockCommand.Release(name, owner).encode());
    }

    private static byte[] key(int number, int leastBytes) {
        return name(number, leastBytes).getBytes(UTF_8);
    }

    private static String name(int number, int leastBytes) {
        String digits = Integer.toString(number, Character.MAX_RADIX);
        return digits + "_".repeat(Math.max(0, leastBytes - digits.length()));
    }
}
