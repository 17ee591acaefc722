package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockCommand.Acquire;
import io.balsa.lock.protocol.LockCommand.Announce;
import io.balsa.lock.protocol.LockCommand.Release;
import io.balsa.lock.protocol.LockCommand.ReleaseFor;
import io.balsa.lock.protocol.LockCommand.Renew;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockQuery.Await;
import io.balsa.lock.protocol.LockQuery.Find;
import io.balsa.lock.protocol.LockQuery.Get;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.lock.protocol.LockState;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Encodes and decodes commands, queries and replies, and refuses those that are out of range. */
final class LockCodecTest {
    private static final String NAME = "Schlüssel 🔑";
    private static final byte[] VALUE = {4, 5};
    private static final String LONGEST = "n".repeat(LockCommand.MAX_NAME_BYTES);

    private static final List<LockCommand> COMMANDS = List.of(
            new Acquire(NAME, -1, 5, 2, true, VALUE),
            new Acquire(LONGEST, Long.MAX_VALUE, Integer.MAX_VALUE, 1, false, new byte[LockCommand.MAX_VALUE_BYTES]),
            new Release(NAME, 3),
            new ReleaseFor(NAME, 5, 3, true),
            new Announce(NAME, 4, VALUE),
            new Announce(NAME, 4, new byte[0]),
            new Renew());

    private static final List<LockQuery> QUERIES = List.of(
            new Get(NAME, 17),
            new Await(NAME, 18, -19),
            Find.of(""),
            new Find("a", Optional.of("ab"), 20),
            new Find("\uFFFD", Optional.of(""), 0));

    private static final LockState STATE = new LockState(
            NAME, 3, List.of(new LockState.Holder(7, 2, 1, VALUE)), 1, List.of(VALUE, new byte[0]), 200, 7);

    @Test
    void commandsComeBackAsTheyWere() throws Exception {
        for (LockCommand command : COMMANDS) {
            assertThat(LockCommand.decode(command.encode()))
                    .usingRecursiveComparison()
                    .isEqualTo(command);
        }
    }

    @Test
    void queriesComeBackAsTheyWere() throws Exception {
        for (LockQuery query : QUERIES) {
            assertThat(LockQuery.decode(query.encode())).isEqualTo(query);
        }
    }

    @Test
    void repliesComeBackAsTheyWere() throws Exception {
        for (Status status : Status.values()) {
            LockReply reply = new LockReply(status, Long.MAX_VALUE, -1);
            assertThat(LockReply.decode(reply.encode())).isEqualTo(reply);
        }
        assertThat(LockState.decode(STATE.encode())).usingRecursiveComparison().isEqualTo(STATE);
        LockState.Page page = new LockState.Page(List.of(STATE, LockState.free("x")), Optional.of("x"));
        assertThat(LockState.Page.decode(page.encode()))
                .usingRecursiveComparison()
                .isEqualTo(page);
    }

    /** Nodes of several versions apply the same log, so these bytes must never change. */
    @Test
    void theFormatStaysAsItIs() {
        assertThat(new Acquire("ab", 3, 5, 4, true, VALUE).encode())
                .containsExactly(1, 1, 0, 0, 0, 2, 'a', 'b', 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 5, 0, 0, 0, 4, 1, 4, 5);
        assertThat(new Release("a", 3).encode()).containsExactly(1, 2, 0, 0, 0, 1, 'a', 0, 0, 0, 0, 0, 0, 0, 3);
        assertThat(new Announce("a", 3, VALUE).encode())
                .containsExactly(1, 3, 0, 0, 0, 1, 'a', 0, 0, 0, 0, 0, 0, 0, 3, 4, 5);
        assertThat(new ReleaseFor("a", 5, 3, true).encode())
                .containsExactly(1, 5, 0, 0, 0, 1, 'a', 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 3, 1);
        assertThat(new Renew().encode()).containsExactly(1, 4);
        assertThat(new LockReply(Status.WAITING, 0, 6).encode()).containsExactly(1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 6);
    }

    @Test
    void anInvalidCommandCannotBeCreated() {
        byte[] tooLarge = new byte[LockCommand.MAX_VALUE_BYTES + 1];
        refused("empty", () -> new Release("", 1));
        refused("4097 bytes", () -> new Release(LONGEST + "n", 1));
        refused("8192 bytes", () -> new Get("ä".repeat(LockCommand.MAX_NAME_BYTES), 1));
        refused("surrogate", () -> new Await("\uD83D", 1, 1));
        refused("surrogate", () -> Find.of("\uD83D"));
        refused("at least 1", () -> new Acquire(NAME, 1, 0, 1, true, VALUE));
        refused("0 permits", () -> new Acquire(NAME, 1, 2, 0, true, VALUE));
        refused("3 permits", () -> new Acquire(NAME, 1, 2, 3, true, VALUE));
        refused("8193 bytes", () -> new Acquire(NAME, 1, 1, 1, true, tooLarge));
        refused("8193 bytes", () -> new Announce(NAME, 1, tooLarge));
    }

    @Test
    void invalidBytesAreMalformed() {
        malformed(() -> LockCommand.decode(new byte[0]));
        malformed(() -> LockCommand.decode(new byte[] {2, 4}));
        malformed(() -> LockCommand.decode(new byte[] {1, 4, 0}));
        malformed(() -> LockCommand.decode(new Get("a", 1).encode()));
        malformed(() -> LockQuery.decode(new Release("a", 1).encode()));
        malformed(() -> LockCommand.decode(changed(new Release("a", 1).encode(), 6, 0xff)));
        malformed(() -> LockCommand.decode(changed(new Acquire("a", 1, 1, 1, true, VALUE).encode(), 23, 2)));
        malformed(() -> LockCommand.decode(changed(new Acquire("a", 1, 1, 1, true, VALUE).encode(), 18, 0)));
        malformed(() -> LockReply.decode(new byte[] {99, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0}));
        malformed(() -> LockReply.decode(STATE.encode()));
        malformed(() -> LockState.decode(LockReply.of(Status.MALFORMED).encode()));
        malformed(() -> LockState.Page.decode(LockReply.of(Status.MALFORMED).encode()));
    }

    @Test
    void lengthsThatAreTooLargeTakeNoMemory() {
        malformed(() -> LockCommand.decode(new byte[] {1, 2, 0x7f, -1, -1, -1, 0}));
        malformed(() -> LockCommand.decode(new byte[] {1, 2, -1, -1, -1, -1, 0}));
        malformed(() -> LockQuery.decode(new byte[] {1, 18, 0, 0, 0, 0, -1, -1, -1, -2, 0, 0, 0, 1}));
        malformed(() -> LockState.Page.decode(new byte[] {8, -1, -1, -1, -1, 0x7f, -1, -1, -1}));
    }

    @Test
    void randomBytesAreReadOrMalformedAndNothingElse() {
        Random random = new Random(11);
        int malformed = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] command = damaged(COMMANDS.get(2 + random.nextInt(4)).encode(), random);
            byte[] query = damaged(QUERIES.get(random.nextInt(5)).encode(), random);
            byte[] state = damaged(STATE.encode(), random);
            malformed += isMalformed(() -> LockCommand.decode(command)) ? 1 : 0;
            malformed += isMalformed(() -> LockQuery.decode(query)) ? 1 : 0;
            malformed += isMalformed(() -> LockState.decode(state)) ? 1 : 0;
            malformed += isMalformed(() -> LockState.Page.decode(state)) ? 1 : 0;
        }
        assertThat(malformed).isBetween(20_000, 79_999);
    }

    /** Returns the bytes with one of them changed, and sometimes with the end cut off. */
    private static byte[] damaged(byte[] bytes, Random random) {
        changed(bytes, random.nextInt(bytes.length), random.nextInt());
        return Arrays.copyOf(bytes, bytes.length - random.nextInt(2));
    }

    private static byte[] changed(byte[] bytes, int at, int value) {
        bytes[at] = (byte) value;
        return bytes;
    }

    private interface Reading {
        Object read() throws LockFormatException;
    }

    private static void refused(String reason, ThrowingCallable creation) {
        assertThatIllegalArgumentException().isThrownBy(creation).withMessageContaining(reason);
    }

    private static void malformed(Reading reading) {
        assertThatExceptionOfType(LockFormatException.class).isThrownBy(reading::read);
    }

    private static boolean isMalformed(Reading reading) {
        try {
            return reading.read() == null;
        } catch (LockFormatException expected) {
            return true;
        }
    }
}
