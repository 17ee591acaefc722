package io.balsa.example;

import static io.balsa.example.BankSimulationTest.account;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.Bank.Transfer;
import io.balsa.testkit.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulated upgrade that the page about testing shows. */
@Tag("long")
final class BankUpgradeTest {
    @Test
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
