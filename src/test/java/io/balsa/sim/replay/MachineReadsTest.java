package io.balsa.sim.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.testkit.ReadingMachines;
import io.balsa.testkit.ReadingMachines.Ask;
import io.balsa.testkit.ReadingMachines.Everywhere;
import io.balsa.testkit.ReadingMachines.Run;
import io.balsa.testkit.ReadingMachines.Runner;
import io.balsa.testkit.ReadingMachines.Start;
import io.balsa.testkit.ReadingMachines.UsersTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which reads the second JVM finds, and which it leaves alone. All tests share one replay. */
@Tag("long")
final class MachineReadsTest {
    private static final List<Step> STEPS = new ArrayList<>();
    private static final Map<String, Long> INDEXES = new HashMap<>();
    private static List<Read> reads;

    @BeforeAll
    static void replay() {
        STEPS.add(Step.START);
        for (Set<String> keys : List.of(harmless(), kinds())) {
            keys.stream().sorted().forEach(key -> {
                INDEXES.put(key, (long) STEPS.size());
                add(Step.Kind.COMMAND, "", new Runner().encode(new Run(key)));
            });
        }
        STEPS.add(Step.upgrade("everywhere", STEPS.size(), 2));
        add(Step.Kind.COMMAND, "everywhere", new Everywhere().encode(new Start(UsersTest.OF_THE_TEST)));
        add(Step.Kind.EXPIRY, "everywhere", new byte[0]);
        add(Step.Kind.QUERY, "everywhere", new Everywhere().encode(new Ask()));
        Code<?> code = Code.withoutInvariants(UsersTest.factory());
        try (SecondJvmReplays replays = new SecondJvmReplays(code, new StepProgress())) {
            replays.watch(STEPS);
            reads = replays.reads();
        }
    }

    private static void add(Step.Kind kind, String machine, byte[] bytes) {
        STEPS.add(Step.of(kind, machine, new Origin(STEPS.size(), 1000L * STEPS.size(), 0), bytes));
    }

    static Set<String> kinds() {
        return ReadingMachines.READS.keySet();
    }

    static Set<String> harmless() {
        return ReadingMachines.HARMLESS.keySet();
    }

    private static List<String> readsOf(String key) {
        return reads.stream()
                .filter(read -> read.step().index() == INDEXES.get(key))
                .map(Read::describe)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void aReadIsNamedWithTheUsersLine(String words) {
        assertThat(readsOf(words))
                .anySatisfy(
                        read -> assertThat(read).contains(words, "$Runner.lambda$handlers$0(ReadingMachines.java:"));
    }

    @ParameterizedTest
    @MethodSource("harmless")
    void whatTheJdkOrALibraryReadsForItselfDoesNotCount(String key) {
        assertThat(readsOf(key)).isEmpty();
    }

    @Test
    void aReadIsFoundWhereverTheMachineMakesIt() {
        assertThat(reads)
                .filteredOn(read -> read.call().equals("Integer.getInteger"))
                .extracting(Read::name)
                .containsExactlyInAnyOrder(
                        "a field of the test",
                        "a static field",
                        "a helper's static field",
                        "a field",
                        "a record",
                        "a migration",
                        "a timer",
                        "a query",
                        "a snapshot");
    }

    @Test
    void aReadIsAllowedByItsNameItsClassOrItsPackage() {
        Read read = reads.stream()
                .filter(any -> any.name().equals("a timer"))
                .findFirst()
                .orElseThrow();

        assertThat(List.of(
                        "a timer", Everywhere.class.getName(), Everywhere.class.getCanonicalName(), "io.balsa.testkit"))
                .allMatch(word -> read.isAmong(List.of("another", word)));
        assertThat(List.of("a time", "Integer.getInteger", Runner.class.getName(), "io.balsa.test"))
                .noneMatch(word -> read.isAmong(List.of(word)));
    }
}
