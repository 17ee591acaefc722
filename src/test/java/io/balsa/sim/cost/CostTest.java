package io.balsa.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.balsa.example.Bank;
import io.balsa.it.fixture.Orders;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares what a command costs with stored figures. On any machine the same commands, in one thread and in virtual
 * time, take the same messages, timers, writes and syncs every time, and nearly the same memory.
 */
final class CostTest {
    private static final int WARM_UP = 480;
    private static final int COMMANDS = 1_920;

    /**
     * The stored memory is that with C1 alone; the optimizing compiler avoids some objects. Everything else is the same
     * every time.
     */
    private static final List<Figure> FIGURES = List.of(
            new Figure("bytes allocated", Cost::allocated, 0.6, 1.08),
            new Figure("events (messages that actors handle, timers, arrivals)", Cost::events, 0.9, 1.02),
            new Figure("timers started", Cost::timers, 0.9, 1.02),
            new Figure("messages between processes", Cost::messages, 0.9, 1.02),
            new Figure("writes to disks", Cost::writes, 0.9, 1.02),
            new Figure("syncs of disks", Cost::syncs, 0.9, 1.02));

    /**
     * How many commands are in flight, and what one costs then.
     *
     * @param stored lower it when a command has become cheaper, and raise it only for a reason
     */
    private record Load(int inFlight, Cost stored) {
        @Override
        public String toString() {
            return inFlight + " in flight";
        }
    }

    /** What is compared, and between which multiples of the stored figure it must be. */
    private record Figure(String what, ToDoubleFunction<Cost> of, double least, double most) {
        void check(Load load, Cost cost) {
            double now = of.applyAsDouble(cost);
            double stored = of.applyAsDouble(load.stored);
            assertThat(now)
                    .as(
                            "%s for a command, %s: %s than the %s that are stored. If it is to stay so, say why in the"
                                    + " commit, and put into CostTest: %s",
                            what, load, now > stored ? "more" : "far less", stored, cost)
                    .isBetween(stored * least, stored * most);
        }
    }

    private static Stream<Load> loads() {
        return Stream.of(
                new Load(1, new Cost(51_500, 33.5, 5.32, 5.40, 3.0, 3.0)),
                new Load(48, new Cost(3_920, 0.697, 0.111, 0.1135, 0.063, 0.063)));
    }

    @ParameterizedTest
    @MethodSource("loads")
    void aCommandCostsNoMoreThanItDid(Load load) {
        check(load, new BareCluster(NoState::new, () -> new byte[100]));
    }

    /** The bank has no effects, and each order emits an event. Neither may pay for dates. */
    @Test
    void aTypedCommandCostsNoMoreThanItDid() {
        byte[] transfer = new Bank().encode(new Bank.Transfer("ann", "ann", 1));
        byte[] order = new Orders().encode(new Orders.Order(10));
        assertAll(
                () -> check(
                        new Load(48, new Cost(8_950, 0.697, 0.111, 0.1135, 0.125, 0.063)),
                        new BareCluster(Bank::new, transfer::clone)),
                () -> check(
                        new Load(48, new Cost(18_050, 0.697, 0.111, 0.1135, 0.125, 0.063)),
                        new BareCluster(Orders::new, order::clone)));
    }

    private static void check(Load load, BareCluster cluster) {
        cluster.run(WARM_UP, load.inFlight);

        Cost cost = cluster.run(COMMANDS, load.inFlight);

        assertAll(FIGURES.stream().map(figure -> () -> figure.check(load, cost)));
    }
}
