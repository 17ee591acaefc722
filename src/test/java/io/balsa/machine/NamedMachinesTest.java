package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.FormatLevel;
import io.balsa.model.MachineAddress;
import io.balsa.released.Levels;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several machines in a group: each command reaches its machine, and a snapshot has the state of all of them. */
final class NamedMachinesTest {
    private final RecordingMachine orders = new RecordingMachine();
    private final RecordingMachine stock = new RecordingMachine();
    private final NamedMachines group =
            atLevel(Levels.THIRD, NamedMachines.of(orders).with("stock", stock));
    private long index;

    @Test
    void aCommandReachesTheMachineThatItNames() {
        assertThat(apply("order")).isEqualTo("reply 1");
        assertThat(applyTo("stock", "parcel")).isEqualTo("reply 1");
        assertThat(query("stock", "count ")).isEqualTo("count 1");

        assertThat(orders.told()).containsExactly("1:order");
        assertThat(stock.told()).containsExactly("2:parcel");
    }

    @Test
    void aNameThatNoMachineHasIsAnsweredSo() {
        byte[] message = MachineAddress.put("stocks", bytes("parcel"));

        assertThat(MachineAddress.isUnknown(group.apply(origin(), message))).isTrue();
        assertThat(MachineAddress.isUnknown(group.query(message))).isTrue();
        assertThat(group.readyFor(message).getAsBoolean()).isTrue();
        assertThat(orders.told()).isEmpty();
        assertThat(stock.told()).isEmpty();
    }

    /** Older nodes know no names, and all nodes must give the same replies. */
    @ParameterizedTest
    @ValueSource(ints = {FormatLevel.FIRST, Levels.SECOND})
    void belowTheThirdLevelTheMainMachineGetsEverything(int level) throws IOException {
        atLevel(level, group);
        byte[] message = MachineAddress.put("stock", bytes("parcel"));
        group.apply(origin(), message);

        assertThat(orders.told()).containsExactly("1:" + new String(message, UTF_8));
        assertThat(stock.told()).isEmpty();
        assertThat(snapshot(group)).as("the main machine alone").isEqualTo(snapshot(orders));
        RecordingMachine restored = new RecordingMachine();
        restore(atLevel(level, NamedMachines.of(restored).with("stock", new RecordingMachine())), snapshot(orders));
        assertThat(restored.told()).isEqualTo(orders.told());
    }

    @Test
    void aSnapshotHasTheStateOfAllMachines() throws IOException {
        apply("order");
        applyTo("stock", "parcel");
        RecordingMachine sameOrders = new RecordingMachine();
        RecordingMachine sameStock = new RecordingMachine();
        NamedMachines other = atLevel(Levels.THIRD, NamedMachines.of(sameOrders).with("stock", sameStock));
        other.apply(origin(), bytes("is replaced"));

        restore(other, snapshot(group));

        assertThat(sameOrders.told()).containsExactly("1:order");
        assertThat(sameStock.told()).containsExactly("2:parcel");
        assertThat(snapshot(other)).isEqualTo(snapshot(group));
    }

    /** The order must not depend on how a program has put its machines together. */
    @Test
    void theOrderOfTheMachinesDoesNotMatter() throws IOException {
        RecordingMachine main = new RecordingMachine();
        NamedMachines one = NamedMachines.of(main).with("a", orders).with("b", stock);
        NamedMachines other = NamedMachines.of(main).with("b", stock).with("a", orders);

        assertThat(snapshot(atLevel(Levels.THIRD, one))).isEqualTo(snapshot(atLevel(Levels.THIRD, other)));
    }

    @Test
    void aMainMachineWithANameIsOneMachine() throws IOException {
        NamedMachines named = atLevel(Levels.THIRD, NamedMachines.of(orders).with("orders", orders));
        named.apply(origin(), bytes("one"));
        named.apply(origin(), MachineAddress.put("orders", bytes("two")));
        assertThat(orders.told()).containsExactly("1:one", "2:two");

        RecordingMachine alone = new RecordingMachine();
        restore(atLevel(Levels.THIRD, NamedMachines.of(alone)), snapshot(named));
        assertThat(alone.told()).as("its state is there once, without the name").isEqualTo(orders.told());
    }

    @Test
    void aStateWithoutItsMachineIsRefusedWithTheNextStep() throws IOException {
        byte[] snapshot = snapshot(group);
        NamedMachines other = atLevel(Levels.THIRD, NamedMachines.of(new RecordingMachine()));

        assertThatThrownBy(() -> restore(other, snapshot))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("\"stock\"")
                .hasMessageContaining("start it with the same machines as the others");
    }

    @Test
    void aMachineThatWasAddedLaterBeginsEmpty() throws IOException {
        apply("order");
        RecordingMachine added = new RecordingMachine();
        NamedMachines larger = NamedMachines.of(new RecordingMachine())
                .with("stock", new RecordingMachine())
                .with("prices", added);

        restore(atLevel(Levels.THIRD, larger), snapshot(group));

        assertThat(added.told()).isEmpty();
    }

    @Test
    void aStateMayBeLargerThanAPiece() throws IOException {
        String large = "x".repeat(60_000);
        for (int i = 0; i < 5; i++) {
            applyTo("stock", large + i);
        }
        RecordingMachine restored = new RecordingMachine();

        restore(
                atLevel(Levels.THIRD, NamedMachines.of(new RecordingMachine()).with("stock", restored)),
                snapshot(group));

        assertThat(restored.told()).isEqualTo(stock.told());
    }

    @Test
    void aDamagedOrForeignSnapshotIsRefused() throws IOException {
        byte[] snapshot = snapshot(group);
        assertThatThrownBy(() -> restore(group, snapshot(orders))).isInstanceOf(IOException.class);
        for (int length = 0; length < snapshot.length; length++) {
            byte[] part = Arrays.copyOf(snapshot, length);
            assertThatThrownBy(() -> restore(group, part)).isInstanceOf(IOException.class);
        }
        int firstPiece = 2 * Integer.BYTES + Short.BYTES;
        snapshot[firstPiece] = -1;
        assertThatThrownBy(() -> restore(group, snapshot))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("damaged");
    }

    @Test
    void aMachineThatLeavesAPartOfItsStateIsNamed() throws IOException {
        RecordingMachine longer = new RecordingMachine() {
            @Override
            public void snapshot(OutputStream out) throws IOException {
                super.snapshot(out);
                out.write(1);
            }
        };
        byte[] snapshot =
                snapshot(atLevel(Levels.THIRD, NamedMachines.of(orders).with("stock", longer)));

        assertThatThrownBy(() -> restore(group, snapshot))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("\"stock\" has not read the whole");
    }

    @Test
    void theGroupFreezesOnlyIfAllMachinesDo() {
        assertThat(group).isNotInstanceOf(Freezable.class);
        assertThat(NamedMachines.of(new FreezingMachine())).isInstanceOf(Freezable.class);
        assertThat(NamedMachines.of(new FreezingMachine()).with("stock", new FreezingMachine()))
                .isInstanceOf(Freezable.class);
        assertThat(NamedMachines.of(new FreezingMachine()).with("stock", stock)).isNotInstanceOf(Freezable.class);
    }

    /** The level may rise before the other actor has written the state. */
    @ParameterizedTest
    @ValueSource(ints = {Levels.SECOND, Levels.THIRD})
    void aFrozenStateStaysAsItWas(int level) throws IOException {
        FreezingMachine main = new FreezingMachine();
        NamedMachines freezing = atLevel(level, NamedMachines.of(main).with("stock", new FreezingMachine()));
        freezing.apply(origin(), bytes("before"));
        byte[] expected = snapshot(freezing);

        Consumer<OutputStream> frozen = ((Freezable) freezing).freeze();
        freezing.apply(origin(), bytes("after"));
        atLevel(Levels.THIRD, freezing);

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        frozen.accept(out);
        assertThat(out.toByteArray()).isEqualTo(expected);
    }

    @Test
    void aNameIsGivenOnce() {
        assertThatThrownBy(() -> group.with("stock", new RecordingMachine()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"stock\"");
        assertThatThrownBy(() -> group.with("", new RecordingMachine())).isInstanceOf(IllegalArgumentException.class);
        assertThat(NamedMachines.of(group)).isSameAs(group);
    }

    @Test
    void whatHoldsAndExpiresInAnyMachineCounts() {
        PermitMachine one = new PermitMachine();
        PermitMachine other = new PermitMachine();
        NamedMachines timed =
                atLevel(Levels.THIRD, NamedMachines.of(orders).with("one", one).with("other", other));
        assertThat(timed.nextExpiry()).isEqualTo(SessionMachine.NEVER);
        timed.apply(new Origin(1, 100, 7), MachineAddress.put("other", bytes("hold")));
        timed.apply(new Origin(2, 200, 0), MachineAddress.put("one", bytes("key")));

        assertThat(List.of(timed.isHolder(7), timed.isHolder(8))).containsExactly(true, false);
        assertThat(timed.nextExpiry()).isEqualTo(one.nextExpiry());
        timed.expire(new Origin(3, one.nextExpiry(), 0));
        timed.sessionEnded(new Origin(4, 300, 7));

        assertThat(one.seen()).containsExactly("2@200:key", "3@250:expired", "4@300:ended 7");
        assertThat(other.seen()).as("nothing of it was due").containsExactly("1@100:hold", "4@300:ended 7");
        assertThat(timed.isHolder(7)).isFalse();
    }

    @Test
    void aQueryWaitsForTheMachineThatItNames() {
        WatchedMachine watched = new WatchedMachine();
        NamedMachines watching = atLevel(Levels.THIRD, NamedMachines.of(orders).with("watched", watched));
        byte[] second = MachineAddress.put("watched", bytes("2"));

        assertThat(watching.readyFor(second).getAsBoolean()).isFalse();
        assertThat(watching.readyFor(bytes("2")).getAsBoolean())
                .as("the main machine has no conditions")
                .isTrue();
        for (int i = 0; i < 2; i++) {
            watching.apply(origin(), MachineAddress.put("watched", bytes("x")));
        }
        assertThat(watching.readyFor(second).getAsBoolean()).isTrue();
    }

    /** A recording machine that can be frozen. */
    private static final class FreezingMachine extends RecordingMachine implements Freezable {
        @Override
        public Consumer<OutputStream> freeze() {
            byte[] state = NamedMachinesTest.snapshot(this);
            return out -> {
                try {
                    out.write(state);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            };
        }
    }

    private static NamedMachines atLevel(int level, NamedMachines machines) {
        machines.formatLevel(level, 0);
        return machines;
    }

    private String apply(String command) {
        return new String(group.apply(origin(), bytes(command)), UTF_8);
    }

    private String applyTo(String name, String command) {
        return new String(group.apply(origin(), MachineAddress.put(name, bytes(command))), UTF_8);
    }

    private String query(String name, String query) {
        return new String(group.query(MachineAddress.put(name, bytes(query))), UTF_8);
    }

    private Origin origin() {
        return new Origin(++index, 0, 0);
    }

    private static byte[] snapshot(StateMachine machine) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            machine.snapshot(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    private static void restore(NamedMachines machines, byte[] snapshot) throws IOException {
        machines.restore(new ByteArrayInputStream(snapshot));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
