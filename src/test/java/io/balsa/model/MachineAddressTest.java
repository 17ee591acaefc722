package io.balsa.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every node must read the same name, whatever bytes a client sends: all of them apply the same command. */
final class MachineAddressTest {
    private static final int LENGTH_AT = Long.BYTES;
    private static final byte[] COMMAND = "command".getBytes(UTF_8);

    @ParameterizedTest
    @ValueSource(
            strings = {"a", "balsa.locks", "0-stock", "a23456789.123456789.123456789.123456789.123456789.123456789.123"
            })
    void aNameAndItsCommandComeBack(String name) {
        byte[] message = MachineAddress.put(MachineAddress.check(name), COMMAND);

        assertThat(MachineAddress.isIn(message)).isTrue();
        assertThat(MachineAddress.name(message)).isEqualTo(name);
        assertThat(MachineAddress.content(message)).isEqualTo(COMMAND);
    }

    @Test
    void aCommandMayBeEmpty() {
        byte[] message = MachineAddress.put("stock", new byte[0]);

        assertThat(MachineAddress.name(message)).isEqualTo("stock");
        assertThat(MachineAddress.content(message)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-",
                ".a",
                "Stock",
                "a b",
                "ä",
                "a23456789.123456789.123456789.123456789.123456789.123456789.1234"
            })
    void aBadNameIsRefusedWithTheRule(String name) {
        assertThatThrownBy(() -> MachineAddress.check(name))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + name + "\"")
                .hasMessageContaining("63 lower case letters");
    }

    /** Its length would not fit, and the rest of the name would become a part of the command. */
    @Test
    void aNameThatIsTooLongIsNotSent() {
        assertThatThrownBy(() -> MachineAddress.put("a".repeat(300), COMMAND))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void noMachineCanHaveTheNameInARenewal() {
        byte[] renewal = MachineAddress.renewal();

        assertThat(MachineAddress.isIn(renewal)).isTrue();
        assertThatThrownBy(() -> MachineAddress.check(MachineAddress.name(renewal)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theReplyOfANodeWithoutTheMachineIsNoAddress() {
        assertThat(MachineAddress.isUnknown(MachineAddress.unknown())).isTrue();
        assertThat(MachineAddress.isIn(MachineAddress.unknown())).isFalse();
        assertThat(MachineAddress.isUnknown(COMMAND)).isFalse();
    }

    /** Lengths from 128 on are negative numbers in Java. */
    @ParameterizedTest
    @ValueSource(ints = {0, 64, 127, 128, 200, 255})
    void bytesWithAnImpossibleLengthHaveNoName(int length) {
        byte[] message = MachineAddress.put("stock", new byte[300]);
        message[LENGTH_AT] = (byte) length;

        assertThat(MachineAddress.isIn(message)).isFalse();
    }

    @Test
    void bytesThatEndWithinTheNameHaveNone() {
        byte[] whole = MachineAddress.put("stock", new byte[0]);
        for (int length = 0; length < whole.length; length++) {
            assertThat(MachineAddress.isIn(Arrays.copyOf(whole, length)))
                    .as("%s bytes", length)
                    .isFalse();
        }
    }

    @Test
    void randomBytesAfterTheMarkAreReadWithoutAFailure() {
        Random random = new Random(11);
        int named = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] message = new byte[LENGTH_AT + random.nextInt(100)];
            random.nextBytes(message);
            System.arraycopy(MachineAddress.unknown(), 0, message, 0, LENGTH_AT);
            if (MachineAddress.isIn(message)) {
                named++;
                int length = message[LENGTH_AT] + MachineAddress.content(message).length;
                assertThat(LENGTH_AT + 1 + length).isEqualTo(message.length);
                assertThat(MachineAddress.name(message)).isNotEmpty();
            }
        }
        assertThat(named).isPositive();
    }
}
