package io.balsa.example;

import static io.balsa.example.DoorMachine.bytes;
import static io.balsa.example.DoorMachine.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.SessionMachine.Origin;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class DoorMachineTest {
    private final DoorMachine machine = new DoorMachine();

    private static final long ANN = 1;
    private static final long BOB = 2;

    @Test
    void oneOwnerAtATimeAndFencesGrow() {
        assertThat(apply(5, ANN, "acquire door ann")).isEqualTo("granted 5");
        assertThat(apply(6, BOB, "acquire door bob")).isEqualTo("held by ann");
        assertThat(apply(7, ANN, "acquire door ann")).isEqualTo("granted 5");
        assertThat(apply(8, BOB, "release door")).isEqualTo("not yours");
        assertThat(apply(9, ANN, "release door")).isEqualTo("released");
        assertThat(apply(10, BOB, "acquire door bob")).isEqualTo("granted 10");
    }

    @Test
    void aLockEndsWithTheSessionOfItsOwner() {
        apply(5, ANN, "acquire door ann");
        BooleanSupplier isFree = machine.readyFor(bytes("door"));
        machine.sessionEnded(new Origin(6, 0, BOB));
        assertThat(isFree.getAsBoolean()).isFalse();
        machine.sessionEnded(new Origin(7, 0, ANN));
        assertThat(isFree.getAsBoolean()).isTrue();
    }

    @Test
    void aSnapshotHoldsItAll() throws IOException {
        apply(5, ANN, "acquire door ann");
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.snapshot(snapshot);

        DoorMachine other = new DoorMachine();
        other.restore(new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(text(other.query(bytes("door")))).isEqualTo("held by ann");
        assertThat(text(other.apply(new Origin(6, 0, ANN), bytes("acquire door ann"))))
                .isEqualTo("granted 5");
    }

    @Test
    void nonsenseIsAnsweredAndThrowsNothing() {
        assertThat(apply(5, ANN, "acquire door")).isEqualTo("what?");
        assertThat(apply(6, ANN, "steal door ann")).isEqualTo("what?");
        assertThat(apply(7, ANN, "acquire door " + "ann".repeat(100_000))).isEqualTo("what?");
        assertThat(apply(8, 0, "acquire door ann")).isEqualTo("what?");
    }

    private String apply(long index, long session, String command) {
        return text(machine.apply(new Origin(index, 0, session), bytes(command)));
    }
}
