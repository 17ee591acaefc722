package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.example.Bank.Balance;
import io.balsa.example.Bank.Transfer;
import io.balsa.example.BankV2.Freeze;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The tests of the bank in a cluster, on the page about testing. */
@Tag("long")
final class BankClusterTest {
    // begin cluster
    @RegisterExtension
    final TestClusterExtension nodes = TestClusterExtension.of(Bank::new);

    @Test
    void moneyOutlivesACrashAndAPartition(TestCluster cluster) {
        TypedClient bank = TypedClient.of(cluster.client());
        assertThat(join(bank.submit(new Transfer("ann", "bob", 100)))).isTrue();

        TestNode first = cluster.leader();
        first.crash();
        assertThat(join(bank.submit(new Transfer("ann", "bob", 100)))).isTrue();
        first.restart();

        cluster.leader().isolate();
        assertThat(join(bank.read(new Balance("bob")))).isEqualTo(600);
        cluster.heal();

        cluster.awaitApplied();
        assertThat(first.inspect(Bank.class, Bank::state).balances()).containsEntry("bob", 600L);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
    // end cluster

    @Test
    void theNodesAreUpgradedOneByOne(TestCluster cluster) {
        TypedClient bank = TypedClient.of(cluster.client());
        for (TestNode node : cluster.nodes()) {
            assertThatThrownBy(() -> join(bank.submit(new Freeze("ann")))).hasCauseInstanceOf(RefusedException.class);
            node.restart(BankV2::new);
            assertThat(join(bank.submit(new Transfer("ann", "bob", 100)))).isTrue();
        }
        cluster.awaitApplied(); // also waits until version 2 is in force

        join(bank.submit(new Freeze("ann")));
        assertThat(join(bank.submit(new Transfer("ann", "bob", 100)))).isFalse();
        assertThat(join(bank.read(new Balance("bob")))).isEqualTo(700);
    }
}
