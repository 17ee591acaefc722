package io.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.kv.KvReply.Status;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Encodes and decodes commands, queries and replies. */
@Tag("long")
final class KvCodecTest {
    private static final byte PUT = 1;
    private static final byte TRANSACTION = 7;
    private static final byte SCAN = 17;

    private static final byte[] KEY = {1, 2, 3};
    private static final byte[] VALUE = {4, 5};

    private static final List<KvCommand> COMMANDS = List.of(
            new KvCommand.Put(KEY, VALUE),
            new KvCommand.Put(KEY, new byte[0]),
            new KvCommand.Delete(KEY),
            new KvCommand.CompareAndSet(KEY, Optional.of(VALUE), KEY),
            new KvCommand.CompareAndSet(KEY, Optional.empty(), new byte[0]),
            new KvCommand.CompareAndSet(KEY, Optional.of(new byte[0]), VALUE),
            new KvCommand.Increment(KEY, Long.MIN_VALUE),
            new KvCommand.Append(VALUE),
            new KvCommand.PutExpiring(KEY, Long.MAX_VALUE, VALUE),
            new KvCommand.PutKeepingExpiry(KEY, VALUE),
            new KvCommand.PutKeepingExpiry(KEY, VALUE).ifEquals(KEY),
            new KvCommand.Transaction(List.of(), List.of()),
            new KvCommand.Transaction(
                    List.of(
                            new KvCommand.Condition(KEY, Optional.of(VALUE)),
                            new KvCommand.Condition(VALUE, Optional.empty())),
                    List.of(
                            new KvCommand.Put(KEY, VALUE),
                            new KvCommand.PutExpiring(KEY, 0, new byte[0]),
                            new KvCommand.Delete(VALUE))));

    private static final List<KvQuery> QUERIES = List.of(
            new KvQuery.Get(KEY),
            KvQuery.Scan.of(new byte[0]),
            new KvQuery.Scan(KEY, Optional.of(VALUE), 17),
            new KvQuery.ScanWithExpiry(new KvQuery.Scan(KEY, Optional.of(VALUE), 17), 5),
            new KvQuery.Sized(new KvQuery.Scan(KEY, Optional.of(VALUE), 17), 9),
            new KvQuery.Sized(new KvQuery.ScanWithExpiry(KvQuery.Scan.of(KEY), 5), 9),
            new KvQuery.Changes(KEY, false, -1, 17),
            new KvQuery.ChangesInGeneration(new KvQuery.Changes(KEY, true, 5, 17), 7),
            new KvQuery.ChangesWithExpiry(new KvQuery.ChangesInGeneration(new KvQuery.Changes(KEY, true, 5, 17), 7), 9),
            new KvQuery.Changes(new byte[0], true, Long.MAX_VALUE, 1));

    @Test
    void everyRecordHasAnExampleHereAndAKindOfItsOwn() {
        assertThat(COMMANDS).map(KvCommand.Kind::of).containsOnly(KvCommand.Kind.values());
        assertThat(KvCommand.Kind.values()).hasSameSizeAs(KvCommand.class.getPermittedSubclasses());
        assertThat(QUERIES).map(KvQuery.Kind::of).containsOnly(KvQuery.Kind.values());
        assertThat(KvQuery.Kind.values()).hasSameSizeAs(KvQuery.class.getPermittedSubclasses());
    }

    @Test
    void commandsComeBackAsTheyWere() throws Exception {
        for (KvCommand command : COMMANDS) {
            assertThat(KvCommand.decode(command.encode()))
                    .usingRecursiveComparison()
                    .isEqualTo(command);
        }
    }

    @Test
    void queriesComeBackAsTheyWere() throws Exception {
        for (KvQuery query : QUERIES) {
            assertThat(KvQuery.decode(query.encode()))
                    .usingRecursiveComparison()
                    .isEqualTo(query);
        }
    }

    @Test
    void repliesComeBackAsTheyWere() throws Exception {
        for (Status status : Status.values()) {
            KvReply reply = new KvReply(status, VALUE);
            assertThat(KvReply.decode(reply.encode()))
                    .usingRecursiveComparison()
                    .isEqualTo(reply);
            assertThat(KvReply.decode(KvReply.bytes(status)).status()).isEqualTo(status);
        }
        assertThat(KvReply.ofNumber(-5).number()).isEqualTo(-5);
        KvReply.Page page = KvReply.ofPage(new KvReply.Page(List.of(new KvReply.Pair(KEY, VALUE)), Optional.of(KEY)))
                .page();
        assertThat(page.pairs().get(0)).usingRecursiveComparison().isEqualTo(new KvReply.Pair(KEY, VALUE));
        assertThat(page.next()).hasValue(KEY);
    }

    @Test
    void changesComeBackAsTheyWere() throws Exception {
        List<KvReply.Change> changes =
                List.of(new KvReply.Change(7, KEY, Optional.of(VALUE)), new KvReply.Change(8, VALUE, Optional.empty()));
        for (int flags = 0; flags < 4; flags++) {
            KvReply.Changes page = new KvReply.Changes(changes, 8, (flags & 1) != 0, (flags & 2) != 0);
            KvReply reply = KvReply.decode(KvReply.ofChanges(page).encode());
            assertThat(reply.changes()).usingRecursiveComparison().isEqualTo(page);
        }
    }

    @Test
    void aTransactionHasNoOtherCommandsAndAtMostAThousandParts() throws Exception {
        for (KvCommand command : COMMANDS) {
            boolean allowed = command instanceof KvCommand.Put
                    || command instanceof KvCommand.PutExpiring
                    || command instanceof KvCommand.PutKeepingExpiry
                    || command instanceof KvCommand.Delete;
            byte[] encoded = new KvCommand.Transaction(List.of(), List.of(command)).encode();
            assertThat(isMalformed(() -> KvCommand.decode(encoded)))
                    .as("%s", command)
                    .isEqualTo(!allowed);
        }
        int most = KvCommand.Transaction.MAX_PARTS;
        KvCommand.Condition condition = new KvCommand.Condition(KEY, Optional.empty());
        KvCommand write = new KvCommand.Delete(KEY);
        KvCommand.decode(transaction(Collections.nCopies(most, condition), Collections.nCopies(most, write)));
        malformed(() -> KvCommand.decode(transaction(Collections.nCopies(most + 1, condition), List.of())));
        malformed(() -> KvCommand.decode(transaction(List.of(), Collections.nCopies(most + 1, write))));
    }

    /** An error such as an exhausted stack would end every server that applies the command. */
    @Test
    void transactionsInTransactionsAreMalformedHoweverDeep() {
        byte[] nested = transaction(List.of(), List.of());
        int depth = 20_000;
        int level = 2 + 3 * Integer.BYTES;
        ByteBuffer deep = ByteBuffer.allocate(depth * level + nested.length);
        for (int left = depth; left > 0; left--) {
            deep.put((byte) 1).put(TRANSACTION).putInt(0).putInt(1);
            deep.putInt((left - 1) * level + nested.length);
        }
        malformed(() -> KvCommand.decode(deep.put(nested).array()));
    }

    @Test
    void anUnknownVersionKindOrStatusIsMalformed() {
        byte[] newer = new KvCommand.Put(KEY, VALUE).encode();
        newer[0] = 2;
        malformed(() -> KvCommand.decode(newer));
        malformed(() -> KvCommand.decode(new KvQuery.Get(KEY).encode()));
        malformed(() -> KvQuery.decode(new KvCommand.Delete(KEY).encode()));
        malformed(() -> KvReply.decode(new byte[] {99}));
        malformed(() -> KvReply.decode(new byte[0]));
    }

    @Test
    void aByteTooManyOrTooFewIsMalformed() {
        byte[] increment = new KvCommand.Increment(KEY, 1).encode();
        malformed(() -> KvCommand.decode(Arrays.copyOf(increment, increment.length + 1)));
        malformed(() -> KvCommand.decode(Arrays.copyOf(increment, increment.length - 1)));
        malformed(() -> new KvReply(Status.OK, VALUE).number());
        malformed(() -> new KvReply(Status.OK, VALUE).page());
        malformed(() -> new KvReply(Status.OK, VALUE).changes());
    }

    @Test
    void lengthsThatLieAreMalformedAndTakeNoMemory() {
        malformed(() -> KvCommand.decode(new byte[] {1, PUT, 0x7f, -1, -1, -1, 0}));
        malformed(() -> KvCommand.decode(new byte[] {1, PUT, -1, -1, -1, -1, 0}));
        malformed(() -> KvQuery.decode(new byte[] {1, SCAN, 0, 0, 0, 0, -1, -1, -1, -2, 0, 0, 0, 1}));
    }

    @Test
    void noiseIsEitherReadOrMalformedAndNothingElse() {
        Random random = new Random(11);
        int malformed = 0;
        for (int i = 0; i < 50_000; i++) {
            byte[] noise = new byte[random.nextInt(30)];
            random.nextBytes(noise);
            if (noise.length > 1) {
                noise[0] = 1;
                noise[1] = (byte) random.nextInt(19);
            }
            malformed += isMalformed(() -> KvCommand.decode(noise)) ? 1 : 0;
            malformed += isMalformed(() -> KvQuery.decode(noise)) ? 1 : 0;
            malformed += isMalformed(() -> KvReply.decode(noise).page()) ? 1 : 0;
            malformed += isMalformed(() -> KvReply.decode(noise).changes()) ? 1 : 0;
        }
        assertThat(malformed).isBetween(50_000, 200_000);
    }

    private static byte[] transaction(List<KvCommand.Condition> conditions, List<KvCommand> writes) {
        return new KvCommand.Transaction(conditions, writes).encode();
    }

    private interface Reading {
        Object read() throws MalformedException;
    }

    private static void malformed(Reading reading) {
        assertThatExceptionOfType(MalformedException.class).isThrownBy(reading::read);
    }

    private static boolean isMalformed(Reading reading) {
        try {
            return reading.read() == null;
        } catch (MalformedException expected) {
            return true;
        }
    }
}
