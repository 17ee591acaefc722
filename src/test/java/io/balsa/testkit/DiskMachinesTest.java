package io.balsa.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.example.EventLog;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.DiskMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test kit takes machines on disk. */
@Tag("long")
final class DiskMachinesTest {

    /** Appends a mark to the value of the key that a command names. */
    static class Marks extends DiskMachine {

        @Override
        protected byte[] apply(Origin origin, byte[] key, Store store) {
            byte[] value = (new String(query(key, store), UTF_8) + nextMark()).getBytes(UTF_8);
            store.put(key, value);
            return value;
        }

        @Override
        protected byte[] query(byte[] key, StoreView view) {
            return view.get(key).orElse(new byte[0]);
        }

        String nextMark() {
            return "x";
        }
    }

    static final class NumberedMarks extends Marks {
        private int marks;

        @Override
        String nextMark() {
            return Integer.toString(++marks);
        }
    }

    static final class RandomMarks extends Marks {

        @Override
        String nextMark() {
            return UUID.randomUUID().toString();
        }
    }

    private static String name(RandomGenerator random) {
        return List.of("ann", "bob", "cy").get(random.nextInt(3));
    }

    @Test
    void aSoundMachinePassesASimulationBesideOneOnTheHeap() {
        Simulation.Report report = Simulation.of(
                        () -> NamedMachines.of(new KeyValueMachine()).with("marks", new Marks()))
                .commands("marks", DiskMachinesTest::name)
                .queries("marks", DiskMachinesTest::name)
                .seeds(5)
                .run();

        assertThat(report.snapshots()).isPositive();
    }

    @Test
    void aSoundTypedMachinePassesASimulation() {
        Simulation.Report report = Simulation.of(EventLog::new)
                .commands(random -> new EventLog.Append(name(random), name(random)))
                .queries(random -> new EventLog.Read(name(random), random.nextInt(5)))
                .seeds(3)
                .run();

        assertThat(report.queries()).isPositive();
    }

    @Test
    void aSimulationFindsStateInAField() {
        assertThatThrownBy(Simulation.of(NumberedMarks::new).commands(DiskMachinesTest::name)::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("restored from a snapshot differs", "\n  marks\n", "remembers in the store")
                .hasMessageNotContaining("snapshot()");
    }

    @Test
    void aSimulationFindsARandomValue() {
        assertThatThrownBy(Simulation.of(RandomMarks::new).commands(DiskMachinesTest::name)::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("two machines in one JVM differ", "\n  store[", "calls UUID.randomUUID");
    }

    @Test
    void theNodesOfATestClusterHaveEqualStatesAfterACrash() throws Exception {
        byte[] key = "ann".getBytes(UTF_8);
        try (TestCluster cluster = TestCluster.start(Marks::new)) {
            TestNode leader = cluster.leader();
            leader.raft().submit(key).toCompletableFuture().get(1, TimeUnit.MINUTES);
            leader.crash();
            leader.restart();
            leader.raft().submit(key).toCompletableFuture().get(1, TimeUnit.MINUTES);
            cluster.awaitApplied();

            for (TestNode node : cluster.nodes()) {
                byte[] marks = node.inspect(Marks.class, machine -> machine.query(key));
                assertThat(marks).asString(UTF_8).isEqualTo("xx");
            }
        }
    }
}
