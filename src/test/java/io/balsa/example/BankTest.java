package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.Bank.Balance;
import io.balsa.example.Bank.Transfer;
import io.balsa.testkit.MachineTestKit;
import org.junit.jupiter.api.Test;

final class BankTest {
    private final MachineTestKit<Bank> bank = MachineTestKit.of(Bank::new);

    @Test
    void aTransferOutlivesARestart() {
        assertThat(bank.runCommand(new Transfer("ann", "bob", 100))).isTrue();
        bank.restart(); // writes a snapshot, and restores a new Bank from it
        assertThat(bank.runQuery(new Balance("bob"))).isEqualTo(500);
    }

    @Test
    void aTransferThatIsNotCoveredChangesNothing() {
        assertThat(bank.runCommand(new Transfer("ann", "bob", 601))).isFalse();
        assertThat(bank.runQuery(new Balance("ann"))).isEqualTo(600);
    }
}
