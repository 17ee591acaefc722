package io.balsa.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.example.Counter;
import io.balsa.machine.Digestible;
import io.balsa.testkit.PlantedMachines.Order;
import io.balsa.testkit.PlantedMachines.Orders;
import io.balsa.testkit.PlantedMachines.Shop;
import io.balsa.testkit.PlantedMachines.Table;
import io.balsa.typed.Handlers;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Calendar;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a simulation does with its options, with bad input, and with mistakes beyond {@link PlantedBugsTest}. */
@Tag("slow-5")
final class SimulationTest {
    @Test
    void aBrokenInvariantIsShrunkAndNamed() {
        fails(Simulation.of(Bank::new)
                        .commands(random -> new Bank.Transfer("ann", "bob", random.nextBoolean() ? 400 : 0))
                        .invariant(bank -> bank.total() == 1000)
                        .invariant(
                                "ann is rich", bank -> bank.state().balances().get("ann") > 500))
                .hasMessageContainingAll(
                        "Steps (1 of",
                        "Transfer[from=ann, to=bob, amount=400]",
                        "the invariant \"ann is rich\" does not hold",
                        "state.balances[ann]\n    before the last step: 600\n    after it:             200");
    }

    @Test
    void aSeedTakesTheSameCourseOnAnyThreadAndBesideAnother() throws Exception {
        Simulation<Counter> simulation =
                Simulation.of(Counter::new).commands(random -> "").seed(7);
        CompletableFuture<Simulation.Report> beside =
                CompletableFuture.supplyAsync(simulation::run, task -> new Thread(task).start());

        assertThat(simulation.run()).hasToString(beside.get(5, TimeUnit.MINUTES).toString());
        assertThat(ProcessHandle.current()
                        .children()
                        .map(child -> child.info().commandLine().orElse("")))
                .noneMatch(command -> command.contains("SecondJvmMain"));
    }

    @Test
    void aRunWithoutCommandsFails() {
        fails(Simulation.of(Bank::new)).hasMessageContaining("add .commands(");
        fails(Simulation.of(Bank::new).commands(random -> new BankV2.Freeze("ann")))
                .hasMessageContaining("has run no commands. The machine could not read");
        fails(Simulation.of(Bank::new)
                        .commands(random -> new Bank.Transfer("ann", "bob", 1))
                        .commands(random -> new BankV2.Freeze("ann")))
                .hasMessageContaining("has refused every " + BankV2.Freeze.class.getName());
        fails(Simulation.of(Table::new).commands(random -> "nobody")).hasMessageContaining("has changed the snapshot");
    }

    @Test
    void badInputNamesTheNextStep() {
        Simulation<Counter> counter = Simulation.of(Counter::new);

        assertThatIllegalArgumentException().isThrownBy(() -> counter.seeds(0)).withMessageContaining("at least 1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> counter.allowRead(" "))
                .withMessageContaining("failure gives");
        assertThatIllegalArgumentException()
                .isThrownBy(counter.commands("stock", random -> "")::run)
                .withMessageContaining("NamedMachines.with");
        assertThatIllegalArgumentException()
                .isThrownBy(Simulation.of(() -> counterOfThisTest()).commands(random -> "")::run)
                .withMessageContaining("captures a " + getClass().getName());
        fails(counter.commands(random -> "" + random.nextInt(0))).hasMessageContaining("A generator has thrown");
        fails(counter.commands(random -> 42)).hasMessageContaining("has returned 42: return a byte[] or a String");
        fails(Simulation.of(Bank::new).upgradeFrom(BankV2::new).commands(random -> ""))
                .hasMessageContaining("the old code runs version 2");
    }

    private Counter counterOfThisTest() {
        return new Counter();
    }

    static final class Local extends Table {
        @Override
        String stored(String key, String value) {
            return "hour " + Instant.EPOCH.atZone(ZoneId.systemDefault()).getHour();
        }
    }

    static final class DefaultCharset extends Table {
        @Override
        String stored(String key, String value) {
            return "bytes: " + "\u00e4".getBytes(Charset.defaultCharset()).length;
        }
    }

    static final class Seconds extends Table {
        @Override
        String stored(String key, String value) {
            return "second " + System.currentTimeMillis() / 1000;
        }
    }

    static final class Years extends Table {
        @Override
        String stored(String key, String value) {
            return "year "
                    + Calendar.getInstance(TimeZone.getTimeZone("UTC"), Locale.ROOT)
                            .get(Calendar.YEAR);
        }
    }

    @Test
    void theSecondJvmHasAnotherTimeZoneCharsetAndClock() {
        fails(table(Local::new)).hasMessageContainingAll("default time zone", "calls ZoneId.systemDefault");
        fails(table(DefaultCharset::new)).hasMessageContainingAll("second JVM", "calls Charset.defaultCharset");
        fails(table(Years::new)).hasMessageContainingAll("depends on the clock", "calls Calendar.getInstance");
        fails(table(Seconds::new)).hasMessageContaining("calls System.currentTimeMillis");
    }

    static final class Uptime extends Table {
        private final long started = System.nanoTime();

        @Override
        String stored(String key, String value) {
            return System.nanoTime() - started > TimeUnit.HOURS.toNanos(1) ? "late" : value;
        }
    }

    static final class Deadline extends Table {
        @Override
        String stored(String key, String value) {
            return System.currentTimeMillis() > 1_000_000_000 ? "expired" : value;
        }
    }

    @Test
    void soHasOneThatMeasuresADurationOrComparesWithThePast() {
        fails(table(Uptime::new)).hasMessageContainingAll("depends on the clock", "calls System.nanoTime");
        fails(table(Deadline::new)).hasMessageContainingAll("depends on the clock", "calls System.currentTimeMillis");
    }

    /** Depends on the locale, but only a Turkish one shows it, and only in one command. */
    static final class RarelyCapitals extends Table {
        @Override
        String stored(String key, String value) {
            return value.equals("vip") ? value.toUpperCase(Locale.getDefault()) : value;
        }
    }

    @Test
    void everySeedIsReplayedUnderAllConditions() {
        AtomicLong ofFirstSeed = new AtomicLong();
        Simulation<Table> rare = Simulation.of(RarelyCapitals::new);
        rare.commands(random -> "a=" + ofFirstSeed.incrementAndGet()).seed(1).run();
        AtomicLong all = new AtomicLong();
        Simulation<Table> three = rare.seeds(3).commands(random -> {
            long ofSecondSeed = all.incrementAndGet() - ofFirstSeed.get();
            return ofSecondSeed > 10 && ofSecondSeed < 30 ? "a=vip" : "a=" + all.get();
        });

        assertThatThrownBy(three::run).hasMessageContainingAll("Seed 2 fails", "depends on the default locale");
    }

    static final class Large extends Table {
        private static final byte[] PADDING = new byte[1 << 20];

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(PADDING);
            super.snapshot(out);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.skipNBytes(PADDING.length);
            super.restore(in);
        }
    }

    @Test
    void aStateOfAMegabyteFitsIntoTheHeap() {
        assertThat(table(Large::new).seed(1).run().commands()).isPositive();
    }

    /** Writes its entries in an order that depends on whether it was restored. */
    static class Unsorted extends Table {
        private final Map<String, String> arrival = new LinkedHashMap<>();

        @Override
        String stored(String key, String value) {
            arrival.put(key, value);
            return value;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            Map<String, String> ordered = new LinkedHashMap<>(arrival);
            ordered.keySet().retainAll(entries.keySet());
            ordered.putAll(entries);
            write(ordered, out);
        }
    }

    static final class Digested extends Unsorted implements Digestible {
        @Override
        public Supplier<byte[]> digest() {
            byte[] digest = entries.toString().getBytes(UTF_8);
            return () -> digest;
        }
    }

    @Test
    void snapshotsInAnotherOrderNeedADigest() {
        fails(table(Unsorted::new)).hasMessageContaining("or implement Digestible");
        assertThat(table(Digested::new).run().commands()).isPositive();
    }

    static final class DigestedLate extends Table implements Digestible {
        @Override
        public Supplier<byte[]> digest() {
            return () -> entries.toString().getBytes(UTF_8);
        }
    }

    @Test
    void aDigestMustCaptureTheState() {
        fails(table(DigestedLate::new)).hasMessageContainingAll("at the time of digest()", "Steps (1 of");
    }

    /** No replay sees this mistake, because each copies a reply at once. */
    static final class ReusedReply extends Table {
        private final byte[] reply = new byte[1];

        @Override
        public byte[] apply(long index, byte[] command) {
            super.apply(index, command);
            reply[0] = (byte) index;
            return reply;
        }
    }

    @Test
    void theHistoryOfTheClientsIsChecked() {
        fails(table(ReusedReply::new)).hasMessageContainingAll("one machine alone answers", "an array that it changes");
    }

    static final class Talkative extends Table {
        private static final PrintStream PIPE = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);

        Talkative() {
            if (System.getProperty("sun.java.command", "").contains("SecondJvmMain")) {
                System.out.print("through System.out");
                PIPE.print("past System.out, and without the end of a line");
            }
        }
    }

    @Test
    void outputOfTheMachineDoesNotDisturbTheSecondJvm() {
        assertThat(table(Talkative::new).allowRead("sun.java.command").run().commands())
                .isPositive();
    }

    static final class ShopV2 extends Shop {
        @Override
        protected Handlers<Orders> handlers() {
            return super.handlers().after(new Shop(), orders -> new Orders(Math.min(orders.count(), 1), Map.of()));
        }
    }

    static final class OnlyV2 extends Shop {
        @Override
        protected Handlers<Orders> handlers() {
            return super.handlers().version(2);
        }
    }

    static final class FailingMigration extends Shop {
        @Override
        protected Handlers<Orders> handlers() {
            return super.handlers()
                    .after(
                            new Shop(),
                            orders -> new Orders(orders.count() / (1 - Math.min(orders.count(), 1)), Map.of()));
        }
    }

    @Test
    void anUpgradeMayDropAVersionThatTheClusterHasLeft() {
        Simulation<OnlyV2> upgrade = Simulation.of(OnlyV2::new).upgradeFrom(ShopV2::new);

        assertThat(upgrade.commands(PlantedMachines::order).seeds(3).run().upgrades())
                .isEqualTo(9);
    }

    @Test
    void aMigrationIsPlayedOnTheStateThatTheOldCodeHasMade() {
        fails(Simulation.of(FailingMigration::new).upgradeFrom(Shop::new).commands(random -> new Order("ann", 1)))
                .hasMessageContainingAll("Steps (2 of", "upgrade to version 2", "/ by zero", "SimulationTest.java:");
    }

    private static Simulation<Table> table(Simulation.Factory<Table> machine) {
        return Simulation.of(machine).commands(PlantedMachines::putOrRemove).seed(1);
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> fails(Simulation<?> simulation) {
        return assertThatThrownBy(simulation.seed(1)::run).isInstanceOf(AssertionError.class);
    }
}
