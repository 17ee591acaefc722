package io.balsa.machine.quota;

import static io.balsa.machine.session.LimitedReplica.acquire;
import static io.balsa.machine.session.LimitedReplica.bytes;
import static io.balsa.machine.session.LimitedReplica.ephemeral;
import static io.balsa.machine.session.LimitedReplica.lock;
import static io.balsa.machine.session.LimitedReplica.put;
import static io.balsa.machine.session.LimitedReplica.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.machine.Sized;
import io.balsa.machine.StateMachine;
import io.balsa.machine.session.CommandResult;
import io.balsa.machine.session.LimitedReplica;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.Alarm;
import io.balsa.released.Levels;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a state that has reached its quota refuses, and what goes on. */
final class QuotaTest {
    private static final int QUOTA = 10_000;

    private final LimitedReplica replica = new LimitedReplica(Levels.FOURTH, QUOTA, 100);
    private final long session = replica.open();

    @Test
    void anAlarmWarnsFirstAndStandsWhileWritesAreRefused() {
        replica.apply(session, put("a", 7_800));
        assertThat(replica.alarms()).isEmpty();
        replica.apply(session, put("b", 100));
        assertThat(replica.alarms()).containsExactly(Alarm.QUOTA_WARNING);

        assertThat(replica.outcome(session, put("c", 5_000))).isEqualTo("DONE");
        assertThat(replica.outcome(session, put("d", 0))).isEqualTo("QUOTA");
        replica.close(session);
        assertThat(replica.sessions().usage().alarms())
                .singleElement()
                .matches(alarm -> alarm.name().equals(Alarm.QUOTA_EXCEEDED) && alarm.critical());

        replica.apply(0, new KvCommand.Delete(bytes("a")).encode());
        assertThat(replica.alarms()).isEmpty();
        assertThat(replica.outcome(0, put("d", 0))).isEqualTo("DONE");
    }

    @Test
    void aFullStateRefusesWhatGrows() {
        fill();
        List<byte[]> growing = List.of(
                put("new", 0),
                put("k", 200),
                ephemeral("n"),
                new KvCommand.Increment(bytes("new"), 1).encode(),
                new KvCommand.CompareAndSet(bytes("new"), Optional.empty(), bytes("v")).encode(),
                transaction(delete("k"), delete("k"), new KvCommand.Put(bytes("j"), new byte[200])),
                acquire("other"),
                lock(new LockCommand.Acquire("held", 2, 1, 1, true, bytes("waiter"))),
                lock(new LockCommand.Announce("held", 1, new byte[100])));

        assertThat(growing).map(command -> replica.outcome(session, command)).containsOnly("QUOTA");
    }

    @Test
    void aFullStateAppliesWhatDoesNotGrow() {
        fill();
        List<byte[]> others = List.of(
                put("k", 100),
                ephemeral("e"),
                new KvCommand.Increment(bytes("n"), 1).encode(),
                new KvCommand.Append(bytes("text")).encode(),
                transaction(new KvCommand.Put(bytes("j"), new byte[100]), delete("k")),
                delete("j").encode(),
                bytes("malformed"),
                MachineAddress.renewal(),
                acquire("held"),
                lock(new LockCommand.Acquire("held", 2, 1, 1, false, bytes("is told that it is taken"))),
                lock(new LockCommand.Announce("held", 1, bytes("it"))),
                lock(new LockCommand.Release("held", 1)));

        assertThat(others).map(command -> replica.outcome(session, command)).containsOnly("DONE");
        assertThat(replica.outcome(replica.open(), delete("n").encode())).isEqualTo("DONE");
        assertThat(replica.alarms()).containsExactly(Alarm.QUOTA_EXCEEDED);
    }

    @Test
    void aRepetitionIsRefusedAlsoWhenThereIsRoomAgain() throws IOException {
        fill();
        CommandResult first = replica.apply(session, 100, put("new", 0));
        replica.apply(session, delete("large").encode());

        assertThat(refusal(replica.restored().apply(session, 100, put("new", 0))))
                .isPresent()
                .isEqualTo(refusal(first));
    }

    @Test
    void aStateThatWasTooLargeBeforeTheQuotaIsKeptAndReported() {
        LimitedReplica released = new LimitedReplica(Levels.THIRD, QUOTA, 100);
        released.apply(0, put("a", 2 * QUOTA));
        assertThat(released.outcome(0, put("b", 1))).isEqualTo("DONE");

        released.configure(Levels.FOURTH, QUOTA);

        assertThat(released.alarms()).containsExactly(Alarm.QUOTA_EXCEEDED);
        assertThat(released.outcome(0, put("c", 1))).isEqualTo("QUOTA");
    }

    @Test
    void aMachineOfAProgramIsRefusedOnlyIfItReportsItsSize() {
        LimitedReplica sized = new LimitedReplica(new SizedTally(), Levels.FOURTH, QUOTA, 100);
        sized.apply(0, new byte[QUOTA]);
        assertThat(sized.outcome(0, new byte[1])).isEqualTo("QUOTA");
        assertThat(sized.outcome(0, new byte[0])).isEqualTo("DONE");
        assertThat(sized.outcome(0, new byte[1])).isEqualTo("DONE");

        LimitedReplica plain = new LimitedReplica(new Tally(), Levels.FOURTH, 1, 100);
        plain.apply(plain.open(), acquire("fills the quota"));
        assertThat(plain.alarms()).containsExactly(Alarm.QUOTA_EXCEEDED);
        assertThat(plain.outcome(0, new byte[1])).isEqualTo("DONE");
    }

    @Test
    void theKeptChangesStayWithinTheirShare() throws Exception {
        IntStream.range(0, 20).forEach(i -> replica.apply(0, put("k", 100_000)));

        assertThat(hasGapAfter(2)).isTrue();
        assertThat(hasGapAfter(19)).isFalse();
    }

    @Test
    void aRestoredReplicaDecidesAlikeAndAnEmptyStateHasNoSize() throws IOException {
        LimitedReplica one = new LimitedReplica(Levels.FOURTH, 6_000, 4);
        LimitedReplica other = one.restored();
        Random random = new Random(1);
        long[] ids = new long[5];
        for (int step = 0; step < 3_000; step++) {
            int client = random.nextInt(ids.length);
            byte[] command = command(random);
            if (random.nextInt(10) == 0) {
                one.close(ids[client]);
                other = one.restored();
                ids[client] = one.open();
                other.open();
            }
            assertThat(other.outcome(ids[client], command)).isEqualTo(one.outcome(ids[client], command));
            assertThat(other.sessions().usage()).isEqualTo(one.sessions().usage());
            assertThat(LimitedReplica.hashOf(other.sessions())).isEqualTo(LimitedReplica.hashOf(one.sessions()));
        }
        IntStream.range(0, ids.length).forEach(client -> one.close(ids[client]));
        IntStream.range(0, 8).forEach(key -> one.apply(0, delete("k" + key).encode()));
        assertThat(one.sessions().usage().usedBytes()).isZero();
    }

    private static byte[] command(Random random) {
        String name = "k" + random.nextInt(8);
        return switch (random.nextInt(8)) {
            case 0 -> put(name, random.nextInt(2_000));
            case 1 -> ephemeral(name);
            case 2 -> new KvCommand.PutExpiring(bytes(name), 20, new byte[9]).encode();
            case 3 -> delete(name).encode();
            case 4 -> new KvCommand.Increment(bytes(name), random.nextInt()).encode();
            case 5 -> acquire(name);
            case 6 -> lock(new LockCommand.Announce(name, 1, new byte[random.nextInt(500)]));
            default -> lock(new LockCommand.Release(name, 1));
        };
    }

    private boolean hasGapAfter(long index) throws Exception {
        byte[] query = new KvQuery.Changes(bytes("k"), false, index, 1).encode();
        return KvReply.decode(replica.sessions().query(query)).changes().gap();
    }

    private void fill() {
        replica.apply(session, put("k", 100));
        replica.apply(session, ephemeral("e"));
        replica.apply(session, new KvCommand.Increment(bytes("n"), 1).encode());
        replica.apply(session, acquire("held"));
        replica.apply(session, put("large", QUOTA));
    }

    private static KvCommand delete(String key) {
        return new KvCommand.Delete(bytes(key));
    }

    private static byte[] transaction(KvCommand... writes) {
        return new KvCommand.Transaction(List.of(), List.of(writes)).encode();
    }

    /** Adds up the sizes of its commands. An empty command resets the sum. */
    private static class Tally implements StateMachine {
        private long sum;

        long sum() {
            return sum;
        }

        @Override
        public byte[] apply(long index, byte[] command) {
            sum = command.length == 0 ? 0 : sum + command.length;
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private static final class SizedTally extends Tally implements Sized {
        @Override
        public long usedBytes() {
            return sum();
        }

        @Override
        public boolean mayGrow(long session, byte[] command) {
            return command.length > 0;
        }
    }
}
