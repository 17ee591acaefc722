package io.balsa.kv;

import static io.balsa.kv.MachineOnRig.bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Random commands of a few sessions for a few keys, so that they often meet. Their time to live is at most 100 ms. */
final class RandomCommands {
    static final int SESSIONS = 3;

    /** So large that a machine keeps only a few dozen of these changes. */
    private static final String LARGE = "0".repeat(250_000);

    private final Random random;

    RandomCommands(Random random) {
        this.random = random;
    }

    /** Returns the number of a session; 0 for none. */
    long session() {
        return random.nextInt(SESSIONS + 1);
    }

    KvCommand next() {
        return switch (random.nextInt(6)) {
            case 0 -> new KvCommand.Increment(key(), random.nextInt(10));
            case 1 -> new KvCommand.CompareAndSet(key(), expected(), value());
            case 2 -> new KvCommand.Transaction(conditions(), writes());
            default -> write();
        };
    }

    private List<KvCommand.Condition> conditions() {
        return random.nextBoolean() ? List.of() : List.of(new KvCommand.Condition(key(), expected()));
    }

    private List<KvCommand> writes() {
        List<KvCommand> writes = new ArrayList<>();
        for (int left = random.nextInt(5); left > 0; left--) {
            writes.add(write());
        }
        return writes;
    }

    private KvCommand write() {
        return switch (random.nextInt(5)) {
            case 2 -> new KvCommand.PutKeepingExpiry(key(), value());
            case 0 -> new KvCommand.Delete(key());
            case 1 -> new KvCommand.PutExpiring(key(), Math.max(0, random.nextInt(150) - 50), value());
            default -> new KvCommand.Put(key(), value());
        };
    }

    private byte[] key() {
        return bytes(new String[] {"a", "b", "a/"}[random.nextInt(3)] + random.nextInt(4));
    }

    private Optional<byte[]> expected() {
        return random.nextBoolean() ? Optional.empty() : Optional.of(bytes("" + random.nextInt(3)));
    }

    private byte[] value() {
        return bytes(random.nextInt(20) == 0 ? LARGE : "" + random.nextInt(3));
    }
}
