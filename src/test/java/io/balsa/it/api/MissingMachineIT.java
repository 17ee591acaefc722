package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.example.Bank;
import io.balsa.example.Bank.Transfer;
import io.balsa.example.Counter;
import io.balsa.machine.NamedMachines;
import io.balsa.protocol.reply.Alarm;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One voter is started without a machine that the others have. */
@Tag("light")
final class MissingMachineIT {

    @Test
    void theMachineGoesOnWhenThatVoterIsDown() throws IOException {
        try (TestCluster cluster =
                TestCluster.start(() -> NamedMachines.of(new Counter()).with("bank", new Bank()))) {
            TestNode leader = cluster.leader();
            TestNode odd = cluster.followers().get(0);
            assertThatThrownBy(() -> odd.restart(Counter::new)).hasMessageContaining("has run the machine bank");
            Path data = Path.of(cluster.config().getString("raft.data-dir"), odd.id(), "main");
            Files.writeString(data.resolve("machines"), "(main) " + Counter.class.getName());
            odd.restart(Counter::new);
            cluster.await(
                    "the leader knows",
                    () -> join(cluster.client().admin().nodes().status(leader.address())).alarms().stream()
                            .anyMatch(alarm -> alarm.name().equals(Alarm.MACHINES_DIFFER)));

            odd.crash();

            TypedClient bank = TypedClient.of(cluster.client().machine("bank"));
            assertThat(join(bank.submit(new Transfer("ann", "bob", 1)))).isTrue();
        }
    }
}
