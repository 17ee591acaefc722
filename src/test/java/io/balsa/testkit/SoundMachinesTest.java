package io.balsa.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.example.Counter;
import io.balsa.example.DoorMachine;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.lock.LockMachine;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.machine.NamedMachines;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A simulation raises no false alarm. {@code -Dsimulation.seeds=N} plays N seeds of each machine. */
@Tag("slow-5")
final class SoundMachinesTest {
    private static final int SEEDS = Integer.getInteger("simulation.seeds", 8);

    /** In CI, {@code BankSimulationTest} plays the same machine. */
    @Test
    @Tag("soak")
    void theBank() {
        passes(Simulation.of(Bank::new)
                .commands(SoundMachinesTest::transfer)
                .queries(random -> new Bank.Balance(account(random)))
                .invariant(bank -> bank.total() == 1000));
    }

    /** In CI, {@code BankUpgradeTest} plays the same upgrade. */
    @Test
    @Tag("soak")
    void theUpgradeOfTheBank() {
        Simulation.Report report = passes(Simulation.of(BankV2::new)
                .upgradeFrom(Bank::new)
                .commands(random -> random.nextInt(20) == 0 ? new BankV2.Freeze(account(random)) : transfer(random))
                .queries(random -> new Bank.Balance(account(random)))
                .invariant(bank -> bank.total() == 1000));

        assertThat(report.upgrades()).isEqualTo(3L * SEEDS);
    }

    @Test
    void theCounter() {
        passes(Simulation.of(Counter::new).commands(random -> "").queries(random -> ""));
    }

    @Test
    void theDoors() {
        passes(Simulation.of(DoorMachine::new).commands(SoundMachinesTest::door).queries(SoundMachinesTest::account));
    }

    @Test
    void theKeyValueStore() {
        passes(Simulation.of(KeyValueMachine::new)
                .commands(random -> write(random).encode())
                .queries(random -> new KvQuery.Get(key(random)).encode())
                .queries(random -> KvQuery.Scan.of(new byte[0]).encode()));
    }

    @Test
    void theLocks() {
        passes(Simulation.of(LockMachine::new)
                .commands(random -> lock(random).encode())
                .queries(random -> new LockQuery.Get(account(random), 0).encode()));
    }

    @Test
    void namedMachinesOfWhichOneIsUpgraded() {
        passes(Simulation.of(() -> group(new DoorMachine()).with("bank", new BankV2()))
                .upgradeFrom(() -> group(new DoorMachine()).with("bank", new Bank()))
                .commands("doors", SoundMachinesTest::door)
                .commands("bank", SoundMachinesTest::transfer)
                .queries(SoundMachinesTest::account)
                .queries("bank", random -> new Bank.Balance(account(random))));
    }

    private static NamedMachines group(DoorMachine main) {
        return NamedMachines.of(main).with("doors", main);
    }

    private static Simulation.Report passes(Simulation<?> simulation) {
        Simulation.Report report = simulation.seeds(SEEDS).run();
        System.out.println(report);

        assertThat(report.seeds()).isEqualTo(SEEDS);
        assertThat(List.of(report.commands(), report.queries(), report.repeatedCommands(), report.snapshots()))
                .allMatch(count -> count > SEEDS);
        assertThat(List.of(report.crashes(), report.powerCuts(), report.partitions(), report.snapshotsInstalled()))
                .allMatch(count -> count > 0);
        return report;
    }

    private static String account(RandomGenerator random) {
        return List.of("ann", "bob", "cy").get(random.nextInt(3));
    }

    private static Bank.Transfer transfer(RandomGenerator random) {
        return new Bank.Transfer(account(random), account(random), random.nextInt(-10, 500));
    }

    private static String door(RandomGenerator random) {
        return random.nextBoolean() ? "acquire " + account(random) + " me" : "release " + account(random);
    }

    private static byte[] key(RandomGenerator random) {
        return account(random).getBytes(UTF_8);
    }

    private static KvCommand write(RandomGenerator random) {
        byte[] value = {(byte) ('0' + random.nextInt(3))};
        return switch (random.nextInt(7)) {
            case 0 -> new KvCommand.Put(key(random), value);
            case 1 -> new KvCommand.Delete(key(random));
            case 2 -> new KvCommand.CompareAndSet(key(random), Optional.of(value), key(random));
            case 3 -> new KvCommand.Increment(key(random), random.nextInt(3));
            case 4 -> new KvCommand.Append(value);
            case 5 -> new KvCommand.PutExpiring(key(random), random.nextInt(3) * 50L, value);
            default ->
                new KvCommand.Transaction(
                        List.of(new KvCommand.Condition(key(random), Optional.empty())),
                        List.of(new KvCommand.Put(key(random), value), new KvCommand.Delete(key(random))));
        };
    }

    private static LockCommand lock(RandomGenerator random) {
        int owner = random.nextInt(2);
        return switch (random.nextInt(5)) {
            case 0, 1 ->
                new LockCommand.Acquire(account(random), owner, 2, 1 + owner, random.nextBoolean(), key(random));
            case 2 -> new LockCommand.Announce(account(random), owner, key(random));
            default -> new LockCommand.Release(account(random), owner);
        };
    }
}
