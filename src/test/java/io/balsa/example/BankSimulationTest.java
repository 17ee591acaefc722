package io.balsa.example;

import io.balsa.example.Bank.Balance;
import io.balsa.example.Bank.Transfer;
import io.balsa.testkit.Simulation;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class BankSimulationTest {
    @Test
    void noMoneyIsLost() {
        Simulation.of(Bank::new)
                .commands(random -> new Transfer(account(random), account(random), random.nextInt(500)))
                .queries(random -> new Balance(account(random)))
                .invariant(bank -> bank.total() == 1000)
                .run();
    }

    static String account(RandomGenerator random) {
        return List.of("ann", "bob", "cy").get(random.nextInt(3));
    }
}
