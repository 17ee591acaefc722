package io.balsa.testkit;

import static io.balsa.testkit.Depot.NOTHING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.example.Bank;
import io.balsa.example.Counter;
import io.balsa.machine.StateMachine;
import io.balsa.testkit.Depot.Cancel;
import io.balsa.testkit.Depot.Order;
import io.balsa.testkit.Depot.Put;
import io.balsa.testkit.Depot.Stock;
import io.balsa.testkit.Depot.Stocked;
import io.balsa.testkit.Depot.Take;
import io.balsa.testkit.Depot.Taken;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The kit drives a typed machine on the heap and one on disk alike. */
final class MachineTestKitTest {

    private static MachineTestKit<StateMachine> depot(boolean onDisk, int version) {
        return MachineTestKit.of(() -> onDisk ? new Depot.OnDisk(3) : new Depot.OnHeap(3), version);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachTimerFiresExactlyAtItsTimeAlsoAfterARestart(boolean onDisk) {
        MachineTestKit<StateMachine> kit = depot(onDisk, 3);
        kit.runCommand(new Order("a", 100, 2, "none"));
        kit.runCommand(new Order("b", 100, 0, "none"));
        kit.runCommand(new Cancel("b"));
        kit.timePasses(Duration.ofMillis(99));
        assertThat(kit.events()).isEmpty();
        StateMachine before = kit.machine();

        kit.restart();
        kit.timePasses(Duration.ofMillis(101));

        assertThat(kit.machine()).isNotSameAs(before);
        assertThat(kit.events()).containsExactly(new Stocked("a", "express", 100), new Stocked("a", "express", 200));
        assertThat(kit.runQuery(new Stock("a"))).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStashedCommandGetsItsReplyLaterUnlessItIsCancelled(boolean onDisk) {
        MachineTestKit<StateMachine> kit = depot(onDisk, 3);
        CompletableFuture<Long> cancelled = kit.submit(new Take("a", 100));
        CompletableFuture<Long> served = kit.submit(new Take("a", 100));
        CompletableFuture<Long> late = kit.submit(new Take("a", 100));
        cancelled.cancel(false);
        kit.restart();

        assertThat(kit.runCommand(new Put("a"))).isEqualTo(1);
        assertThat(served).isCompletedWithValue(2L);
        assertThat(late).isNotDone();
        kit.timePasses(Duration.ofDays(1));

        assertThat(late).isCompletedWithValue(NOTHING);
        assertThat(kit.events()).containsExactly(new Stocked("a", "put", 0), new Taken("a", 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEndOfASessionEndsItsWaitsAndRunsItsHandler(boolean onDisk) {
        MachineTestKit<StateMachine> kit = depot(onDisk, 3);
        long session = kit.openSession();
        CompletableFuture<Long> gone = kit.submit(session, new Take("a", 100));
        assertThat(kit.isReady(new Stock("a"))).isFalse();
        kit.restart();

        kit.endSession(session);

        assertThat(gone).isCompletedWithValue(NOTHING);
        assertThat(kit.isReady(new Stock("a"))).isTrue();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kit.runCommand(session, new Put("a")))
                .withMessageContaining("is not open");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradeBringsNewCommandsAndMigratesTheTimers(boolean onDisk) {
        MachineTestKit<StateMachine> kit = depot(onDisk, 1);
        kit.runCommand(new Put("a"));
        assertThat(kit.events()).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kit.runCommand(new Order("a", 100, 1, "none")))
                .withMessageContaining("version 1 of the machine cannot read");
        kit.upgrade();
        kit.runCommand(new Order("a", 100, 1, "none"));
        kit.timePasses(Duration.ofMillis(150));
        kit.restart();

        kit.upgrade();
        kit.timePasses(Duration.ofMillis(150));

        assertThat(kit.events()).containsExactly(new Stocked("a", "delivery", 100), new Stocked("a", "express", 200));
        assertThat(kit.runQuery(new Stock("a"))).isEqualTo(3);
        assertThatIllegalStateException().isThrownBy(kit::upgrade).withMessageContaining("its newest version, 3");
    }

    @Test
    void eventsOfSeveralPagesAndLargerThanOneArriveWhole() {
        MachineTestKit<Depot.OnHeap> kit = MachineTestKit.of(() -> new Depot.OnHeap(3));
        String large = "x".repeat(250_000);
        kit.runCommand(new Order("a", 1, 1199, "none"));
        kit.timePasses(Duration.ofSeconds(2));
        kit.runCommand(new Put(large));
        kit.runCommand(new Put("b"));

        assertThat(kit.events()).hasSize(1202).endsWith(new Stocked(large, "put", 2000), new Stocked("b", "put", 2000));
    }

    @Test
    void aCallbackMayUseTheKit() {
        MachineTestKit<StateMachine> kit = depot(false, 3);
        CompletableFuture<Long> first = kit.submit(new Take("a", 100)).thenApply(any -> kit.runCommand(new Put("b")));
        CompletableFuture<Long> second = kit.submit(new Take("b", 100));

        kit.runCommand(new Put("a"));

        assertThat(first).isCompletedWithValue(1L);
        assertThat(second).isCompletedWithValue(2L);
    }

    @Test
    void runCommandRefusesToWaitAndLeavesNothingStashed() {
        MachineTestKit<StateMachine> kit = depot(false, 3);

        assertThatIllegalStateException()
                .isThrownBy(() -> kit.runCommand(new Take("a", 100)))
                .withMessageContaining("send it with submit");

        kit.runCommand(new Put("a"));
        assertThat(kit.runQuery(new Stock("a"))).isEqualTo(1);
    }

    @Test
    void aWrongUseNamesTheNextStep() {
        Bank only = new Bank();
        MachineTestKit<Bank> kit = MachineTestKit.of(() -> only);

        assertThatIllegalArgumentException().isThrownBy(kit::restart).withMessageContaining("pass a constructor");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kit.isReady(new Bank.Balance("ann")))
                .withMessageContaining("add readyWhen");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kit.timePasses(Duration.ofSeconds(-1)))
                .withMessageContaining("cannot go back");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MachineTestKit.of(Counter::new))
                .withMessageContaining("is no TypedMachine");
        assertThatIllegalArgumentException().isThrownBy(() -> depot(true, 4)).withMessageContaining("only 1 to 3");
    }
}
