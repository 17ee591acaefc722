package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KvReply.Status;
import io.balsa.machine.SessionMachine;
import io.balsa.model.FormatLevel;
import io.balsa.released.Levels;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the effect and reply of each command, and that no input makes the machine fail. */
final class KeyValueMachineTest {
    private final KeyValueMachine machine = new KeyValueMachine();
    private long index;

    /**
     * Sessions keep replies, and the size of the replies decides which sessions are removed, so all versions must
     * produce the same ones.
     */
    @Test
    void aClusterWithNodesOfTheFirstReleaseGetsItsReplies() throws MalformedException {
        KeyValueMachine machine = new KeyValueMachine();
        byte[] key = {1};
        byte[] put = new KvCommand.Put(key, key).encode();
        byte[] delete = new KvCommand.Delete(key).encode();

        machine.formatLevel(FormatLevel.FIRST, 0);
        assertThat(machine.apply(1, put)).containsExactly(0);
        assertThat(machine.apply(2, delete)).containsExactly(0);
        for (KvCommand newer : List.of(
                new KvCommand.PutExpiring(key, 1, key),
                new KvCommand.Transaction(List.of(), List.of(new KvCommand.Put(key, key))))) {
            machine.formatLevel(Levels.SECOND, 0);
            assertThat(machine.apply(3, newer.encode())).containsExactly(3);
            assertThat(machine.size()).isZero();
        }
        machine.formatLevel(FormatLevel.NEWEST, 0);
        assertThat(KvReply.decode(machine.apply(4, put)).written()).isPresent();
    }

    @Test
    void whatWasPutIsGot() throws Exception {
        assertThat(apply(new KvCommand.Put(bytes("k"), bytes("v"))).status()).isEqualTo(Status.OK);
        assertThat(get("k")).isEqualTo("v");
        apply(new KvCommand.Put(bytes("k"), bytes("")));
        assertThat(get("k")).isEmpty();
        assertThat(machine.size()).isEqualTo(1);
    }

    @Test
    void aKeyWithoutValueIsNotFound() throws Exception {
        assertThat(query(new KvQuery.Get(bytes("k"))).status()).isEqualTo(Status.NOT_FOUND);
        assertThat(apply(new KvCommand.Delete(bytes("k"))).status()).isEqualTo(Status.NOT_FOUND);
    }

    @Test
    void whatIsDeletedIsGone() throws Exception {
        apply(new KvCommand.Put(bytes("k"), bytes("v")));
        assertThat(apply(new KvCommand.Delete(bytes("k"))).status()).isEqualTo(Status.OK);
        assertThat(query(new KvQuery.Get(bytes("k"))).status()).isEqualTo(Status.NOT_FOUND);
        assertThat(machine.size()).isZero();
    }

    @Test
    void compareAndSetStoresOnlyOverWhatIsExpected() throws Exception {
        assertThat(compareAndSet(Optional.of("a"), "b")).isEqualTo(Status.NOT_FOUND);
        assertThat(compareAndSet(Optional.empty(), "a")).isEqualTo(Status.OK);
        assertThat(compareAndSet(Optional.empty(), "b")).isEqualTo(Status.MISMATCH);
        assertThat(compareAndSet(Optional.of("x"), "b")).isEqualTo(Status.MISMATCH);
        assertThat(get("k")).isEqualTo("a");
        assertThat(compareAndSet(Optional.of("a"), "b")).isEqualTo(Status.OK);
        assertThat(get("k")).isEqualTo("b");
    }

    @Test
    void incrementCountsFromZeroAndBelow() throws Exception {
        assertThat(apply(new KvCommand.Increment(bytes("n"), 5)).number()).isEqualTo(5);
        assertThat(apply(new KvCommand.Increment(bytes("n"), -7)).number()).isEqualTo(-2);
        assertThat(get("n")).isEqualTo("-2");
    }

    @Test
    void incrementRefusesWhatIsNoNumberOrWouldNotFit() throws Exception {
        apply(new KvCommand.Put(bytes("n"), bytes("five")));
        assertThat(increment(1)).isEqualTo(Status.NOT_A_NUMBER);
        apply(new KvCommand.Put(bytes("n"), bytes("1".repeat(1000))));
        assertThat(increment(1)).isEqualTo(Status.NOT_A_NUMBER);
        apply(new KvCommand.Put(bytes("n"), bytes(Long.toString(Long.MIN_VALUE))));
        assertThat(increment(-1)).isEqualTo(Status.NOT_A_NUMBER);
        assertThat(get("n")).as("unchanged").isEqualTo(Long.toString(Long.MIN_VALUE));
        assertThat(increment(1)).isEqualTo(Status.OK);
    }

    @Test
    void anAppendAnswersItsIndexAndStoresNothing() throws Exception {
        long before = machine.stateHash();
        KvReply reply = KvReply.decode(machine.apply(42, new KvCommand.Append(bytes("text")).encode()));
        assertThat(reply.number()).isEqualTo(42);
        assertThat(machine.stateHash()).isEqualTo(before);
    }

    @Test
    void aKeyHasOneByteAtLeastAndFourKiBAtMost() throws Exception {
        byte[] longest = new byte[KvCommand.MAX_KEY_BYTES];
        byte[] longer = new byte[KvCommand.MAX_KEY_BYTES + 1];
        assertThat(apply(new KvCommand.Put(longest, bytes("v"))).status()).isEqualTo(Status.OK);
        assertThat(apply(new KvCommand.Put(longer, bytes("v"))).status()).isEqualTo(Status.TOO_LARGE);
        assertThat(apply(new KvCommand.Increment(longer, 1)).status()).isEqualTo(Status.TOO_LARGE);
        assertThat(apply(new KvCommand.Put(new byte[0], bytes("v"))).status()).isEqualTo(Status.MALFORMED);
        assertThat(query(new KvQuery.Get(longer)).status()).isEqualTo(Status.TOO_LARGE);
        assertThat(query(new KvQuery.Get(new byte[0])).status()).isEqualTo(Status.MALFORMED);
        assertThat(machine.size()).isEqualTo(1);
    }

    @Test
    void aMalformedCommandIsRefusedAlikeByAllAndChangesNothing() throws Exception {
        KeyValueMachine replica = new KeyValueMachine();
        Random random = new Random(7);
        for (int i = 0; i < 40_000; i++) {
            if (i == 20_000) {
                machine.formatLevel(FormatLevel.NEWEST, i);
                replica.formatLevel(FormatLevel.NEWEST, i);
            }
            byte[] noise = noise(random);
            SessionMachine.Origin origin = new SessionMachine.Origin(i, i, i % 3);
            byte[] reply = machine.apply(origin, noise);
            assertThat(replica.apply(origin, noise)).isEqualTo(reply);
            assertThat(KvReply.decode(machine.query(noise)).status()).isIn((Object[]) Status.values());
            assertThat(machine.readyFor(noise)).isNotNull();
        }
        assertThat(machine.stateHash()).isEqualTo(replica.stateHash());
        long before = machine.stateHash();
        assertThat(KvReply.decode(machine.apply(1, new byte[0])).status()).isEqualTo(Status.MALFORMED);
        assertThat(KvReply.decode(machine.apply(1, new byte[] {2, 1, 0})).status())
                .isEqualTo(Status.MALFORMED);
        assertThat(machine.stateHash()).isEqualTo(before);
    }

    /**
     * Returns random bytes. Half of them are valid commands with a byte changed or cut off, which pass the first
     * checks.
     */
    private static byte[] noise(Random random) {
        byte[] bytes = new byte[random.nextInt(24)];
        random.nextBytes(bytes);
        if (random.nextBoolean()) {
            byte[] key = bytes("k");
            List<KvCommand> valid = List.of(
                    new KvCommand.CompareAndSet(key, Optional.of(bytes("a")), bytes),
                    new KvCommand.PutExpiring(key, random.nextInt(3), bytes),
                    new KvCommand.Transaction(
                            List.of(new KvCommand.Condition(key, Optional.empty())),
                            List.of(new KvCommand.Put(key, bytes), new KvCommand.Delete(key))));
            bytes = valid.get(random.nextInt(valid.size())).encode();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            bytes[1] = random.nextBoolean() ? bytes[1] : (byte) random.nextInt(20);
            bytes = Arrays.copyOf(bytes, bytes.length - random.nextInt(3));
        }
        return bytes;
    }

    private Status compareAndSet(Optional<String> expected, String value) throws MalformedException {
        Optional<byte[]> old = expected.map(KeyValueMachineTest::bytes);
        return apply(new KvCommand.CompareAndSet(bytes("k"), old, bytes(value))).status();
    }

    private Status increment(long by) throws MalformedException {
        return apply(new KvCommand.Increment(bytes("n"), by)).status();
    }

    /** The reply shows a client whether it has created the key, and whether the reply belongs to another command. */
    @Test
    void aReplySaysWhatWasWrittenAndByWhichCommand() throws MalformedException {
        machine.formatLevel(Levels.SECOND, 0);
        KvCommand first = new KvCommand.Put(bytes("w"), bytes("1"));
        KvCommand second = new KvCommand.CompareAndSet(bytes("w"), Optional.of(bytes("1")), bytes("2"));

        assertThat(apply(first).written()).contains(new KvReply.Written(true, KvReply.fingerprint(first.encode())));
        assertThat(apply(second).written()).contains(new KvReply.Written(false, KvReply.fingerprint(second.encode())));
        assertThat(KvReply.fingerprint(first.encode())).isNotEqualTo(KvReply.fingerprint(second.encode()));
        assertThat(apply(new KvCommand.Increment(bytes("n"), 1)).written()).isEmpty();
    }

    private KvReply apply(KvCommand command) throws MalformedException {
        return KvReply.decode(machine.apply(++index, command.encode()));
    }

    private KvReply query(KvQuery query) throws MalformedException {
        return KvReply.decode(machine.query(query.encode()));
    }

    private String get(String key) throws MalformedException {
        KvReply reply = query(new KvQuery.Get(bytes(key)));
        assertThat(reply.isOk()).isTrue();
        return new String(reply.value(), UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
