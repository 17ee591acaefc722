package io.balsa.sim.shards;

import io.balsa.machine.Digestible;
import io.balsa.machine.Encoding;
import io.balsa.machine.Routing;
import io.balsa.machine.SchemaMachine;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.Sized;
import io.balsa.machine.StateMachine;
import io.balsa.machine.version.MachineCodes;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Hello;
import io.balsa.shard.ShardMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The code that a simulated node has for its shards. */
public enum ShardCode {
    USUAL,
    /** It also supports version 2. */
    NEWER,
    /** Its version 2 has other records than that of {@link #NEWER}. */
    OTHER_NEWER,
    /** Its version 2 moves the routing key. */
    MOVED_KEY,
    /** Its version 1 has another routing key. */
    OTHER_KEY,
    /** Its records have changed without a new version. No digest shows that yet. */
    OTHER_RECORDS,
    /** Only the name of its class shows that it is another state machine. */
    OTHER_CLASS,
    /** It has the usual records, and builds another state from commands and snapshots. */
    OTHER_STATE,
    /** It says that it is the key-value store, whose size shows whether it is empty. */
    KEY_VALUES,

    /** Its state becomes empty whenever it has reached {@link #EMPTIED_AT}. */
    EMPTYING,

    /** Something in its state expires three seconds after each command. */
    EXPIRING;

    /** By so much each command makes the state grow. */
    public static final long COMMAND_BYTES = 100;

    public static final long EMPTIED_AT = 25_000;

    boolean isSound() {
        return this != OTHER_RECORDS && this != OTHER_STATE && this != OTHER_CLASS;
    }

    /** @param delay runs with each command */
    ShardMachine of(ShardSet set, ShardHistories histories, Runnable delay) {
        Hello.SetMachine described = new Hello.SetMachine(
                set.name(),
                this == OTHER_CLASS ? "Other" : "Counter",
                true,
                MachineCodes.ofShard(new Counter("", histories, delay)));
        return new ShardMachine() {
            @Override
            public StateMachine create(String group) {
                return ShardCode.this == EXPIRING
                        ? new Expiring(group, histories, delay)
                        : new Counter(group, histories, delay);
            }

            @Override
            public Hello.SetMachine described() {
                return described;
            }

            @Override
            public boolean isKeyValues() {
                return ShardCode.this == KEY_VALUES;
            }
        };
    }

    /** Its commands are numbers, and its state is how many it has applied. */
    private class Counter implements SchemaMachine, Digestible, Sized {
        private final String group;
        private final ShardHistories histories;
        private final Runnable delay;
        private int applied;

        Counter(String group, ShardHistories histories, Runnable delay) {
            this.delay = delay;
            this.group = group;
            this.histories = histories;
        }

        @Override
        public byte[] apply(long index, byte[] command) {
            long number = ByteBuffer.wrap(command).getLong();
            if (number == ShardHistories.POISON) {
                throw new IllegalArgumentException("poison");
            }
            delay.run();
            histories.onApplied(group, applied++, number);
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public long usedBytes() {
            return applied * COMMAND_BYTES % (ShardCode.this == EMPTYING ? EMPTIED_AT : Long.MAX_VALUE);
        }

        @Override
        public boolean mayGrow(long session, byte[] command) {
            return true;
        }

        @Override
        public Supplier<byte[]> digest() {
            int state = ShardCode.this == OTHER_STATE ? -applied : applied;
            return () -> ByteBuffer.allocate(Integer.BYTES).putInt(state).array();
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeInt(applied);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            applied = new DataInputStream(in).readInt();
        }

        @Override
        public void restore(int version, InputStream in) throws IOException {
            restore(in);
        }

        @Override
        public int oldestVersion() {
            return 1;
        }

        @Override
        public int newestVersion() {
            return ShardCode.this == NEWER || ShardCode.this == OTHER_NEWER || ShardCode.this == MOVED_KEY ? 2 : 1;
        }

        @Override
        public void upgrade(int version) {}

        @Override
        public SortedSet<String> schemas(int version) {
            boolean differs = ShardCode.this == (version == 1 ? OTHER_RECORDS : OTHER_NEWER);
            return new TreeSet<>(Set.of(differs ? "Add(long cents)" : "Add(long amount)"));
        }

        @Override
        public Encoding encodingOfVersion(int version) {
            Routing.Key key = ShardCode.this == (version == 1 ? OTHER_KEY : MOVED_KEY)
                    ? new Routing.Key(List.of("bank"), Set.of("account"))
                    : new Routing.Key(List.of("account"), Set.of("bank"));
            Routing routing = new Routing(new TreeMap<>(Map.of("Add", key)), (command, own) -> Optional.empty());
            return new Encoding(
                    new TreeSet<>(),
                    List.of(),
                    command -> "Add",
                    (command, level, wasRefused) -> Optional.of(true),
                    routing);
        }

        @Override
        public OptionalInt versionThatRefused(byte[] reply) {
            return OptionalInt.empty();
        }
    }

    /** For runs without snapshots. */
    private final class Expiring extends Counter implements SessionMachine {

        private long expiry = NEVER;

        Expiring(String group, ShardHistories histories, Runnable delay) {
            super(group, histories, delay);
        }

        @Override
        public byte[] apply(SessionMachine.Origin origin, byte[] command) {
            expiry = origin.time() + 3000;
            return apply(origin.index(), command);
        }

        @Override
        public void sessionEnded(SessionMachine.Origin origin) {}

        @Override
        public boolean isHolder(long session) {
            return false;
        }

        @Override
        public long nextExpiry() {
            return expiry;
        }

        @Override
        public void expire(SessionMachine.Origin origin) {
            expiry = NEVER;
        }
    }
}
