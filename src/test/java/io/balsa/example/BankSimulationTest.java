package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.Bank.Balance;
import io.balsa.example.Bank.Transfer;
import io.balsa.testkit.Simulation;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulations that the manual shows. */
@Tag("slow")
final class BankSimulationTest {
    // begin simulation
    @Test
    void noMoneyIsLost() {
        Simulation.of(Bank::new)
                .commands(random -> new Transfer(account(random), account(random), random.nextInt(500)))
                .queries(random -> new Balance(account(random)))
                .invariant(bank -> bank.total() == 1000)
                .run();
    }

    private static String account(RandomGenerator random) {
        return List.of("ann", "bob", "cy").get(random.nextInt(3));
    }
    // end simulation

    @Test
    @Tag("long")
    void theSecondVersionCanReplaceTheFirst() {
        // begin upgrade
        Simulation.Report report = Simulation.of(BankV2::new)
                .upgradeFrom(Bank::new)
                .commands(random -> new Transfer(account(random), account(random), random.nextInt(500)))
                .commands(random -> new BankV2.Freeze(account(random)))
                .invariant("no money is lost", bank -> bank.total() == 1000)
                .run();
        // end upgrade

        assertThat(report.upgrades()).isEqualTo(3 * report.seeds());
    }
}
