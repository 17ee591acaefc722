package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.testkit.PlantedMachines.Order;
import io.balsa.testkit.PlantedMachines.Shop;
import java.time.Instant;
import java.time.LocalDate;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A simulation finds a read of what can differ between nodes, although no command of its seeds shows an effect. */
@Tag("long")
final class HiddenReadsTest {
    /** Depends on the time zone only around one day of the year, on which no generated order falls. */
    static final class ClosedAtChristmas extends Shop {
        @Override
        String receipt(Order order) {
            Instant due = Instant.parse("2030-03-01T12:00:00Z").plusSeconds(3600L * order.amount());
            return MonthDay.from(due.atZone(ZoneId.systemDefault())).equals(MonthDay.of(12, 25)) ? "closed" : "paid";
        }
    }

    static final class Limited extends Shop {
        @Override
        String receipt(Order order) {
            return order.amount() > Integer.parseInt(System.getProperty("shop.limit", "150")) ? "too much" : "paid";
        }
    }

    static final class Stamped extends Shop {
        @Override
        String receipt(Order order) {
            return System.getenv("SHOP_NAME") + " "
                    + LocalDate.now(ZoneOffset.UTC).getYear();
        }
    }

    @Test
    void aRuleThatDependsOnTheTimeZoneOnlyOnSomeDays() {
        fails(shop(ClosedAtChristmas::new))
                .hasMessageContainingAll(
                        "the default time zone",
                        "ClosedAtChristmas.receipt(HiddenReadsTest.java:",
                        "ZoneOffset.UTC",
                        ".allowRead(\"ZoneId.systemDefault\")");
    }

    @Test
    void aRuleThatReadsASystemProperty() {
        fails(shop(Limited::new))
                .hasMessageContainingAll(
                        "the system property shop.limit",
                        "Order[customer=",
                        "Limited.receipt(HiddenReadsTest.java:",
                        ".allowRead(\"shop.limit\")",
                        ".seed(1)");
    }

    @Test
    void anAllowedReadStillFailsByItsEffect() {
        fails(shop(Stamped::new).allowRead("LocalDate.now").invariant(any -> true))
                .hasMessageContainingAll("depends on the clock", "It reads the environment variable SHOP_NAME")
                .hasMessageNotContaining("It reads the clock");
    }

    private static Simulation<Shop> shop(Simulation.Factory<Shop> machine) {
        return Simulation.of(machine).commands(PlantedMachines::order).seed(1);
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> fails(Simulation<?> simulation) {
        return assertThatThrownBy(simulation::run).isInstanceOf(AssertionError.class);
    }
}
