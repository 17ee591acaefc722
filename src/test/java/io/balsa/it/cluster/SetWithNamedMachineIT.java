package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.Orders;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.testkit.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A named state machine beside the key-value store need not count its data. */
@Tag("light")
final class SetWithNamedMachineIT {
    @Test
    void itsRemovalNeedsConsentWhateverItsSizeIs() {
        try (TestCluster cluster = TestCluster.of(KeyValueMachine::new)
                .nodes(1)
                .shards(
                        "mixed",
                        1,
                        () -> NamedMachines.of(new KeyValueMachine()).with("orders", new Orders()))
                .start()) {
            assertThatThrownBy(() -> Waiting.join(cluster.client().admin().removeSet("mixed", false)))
                    .hasMessageContaining("may hold data");
        }
    }
}
