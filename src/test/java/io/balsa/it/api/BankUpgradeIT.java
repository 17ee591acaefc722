package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.InProcessClient;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes go from the tutorial's bank to its second version, while a client keeps sending transfers. */
@Tag("light")
final class BankUpgradeIT {
    private static final int LOOPS = 8;

    /** Before each step of the upgrade. So a node starts from a snapshot and a part of the log. */
    private static final int TRANSFERS = 300;

    @AutoClose
    private final TestCluster cluster = TestCluster.of(Bank::new)
            .setting("raft.verify.interval", "1 s")
            .setting("raft.snapshot.max-log-entries", 500)
            .start();

    private final Connection connection = cluster.client();
    private final TypedClient bank = TypedClient.of(connection);
    private final AtomicLong transfers = new AtomicLong();
    private volatile boolean ending;

    @Test
    void nothingIsLostAndOldCodeStaysOut() throws Exception {
        List<CompletableFuture<Void>> loops = IntStream.range(0, LOOPS)
                .mapToObj(loop -> shuttle("account-" + loop))
                .toList();
        for (TestNode node : cluster.nodes()) {
            awaitTransfers();
            assertThatThrownBy(() -> Waiting.join(bank.submit(new BankV2.Freeze("bob"))))
                    .hasRootCauseInstanceOf(RefusedException.class)
                    .hasMessageContaining("the cluster runs version 1");
            upgrade(node);
        }
        Waiting.await(
                "version 2",
                () -> Waiting.join(connection.admin().status()).members().stream()
                        .allMatch(member -> member.versions().stream().anyMatch(version -> version.played() == 2)));
        awaitTransfers();
        ending = true;
        loops.forEach(Waiting::join);

        expectTheSecondVersion();
        assertThatThrownBy(() -> cluster.nodes().get(0).restart(Bank::new))
                .hasMessageContaining("to version 2, and this code supports only up to version 1");
    }

    private void upgrade(TestNode node) {
        if (node.id().equals("node-3")) {
            assertThat(status()).containsPattern("node-1 +1 +1 to 2").containsPattern("node-3 +1 +1\n");
        }
        node.restart(BankV2::new);
        cluster.awaitApplied();
    }

    private void expectTheSecondVersion() throws Exception {
        assertThat(Waiting.join(bank.read(new Bank.Balance("ann")))).isEqualTo(600);
        Waiting.join(bank.submit(new BankV2.Freeze("bob")));
        assertThat(Waiting.join(bank.submit(new Bank.Transfer("bob", "ann", 1))))
                .isFalse();
        assertThat(Waiting.join(connection.admin().verify(Waiting.LIMIT))).satisfies(verification -> {
            assertThat(verification.digests()).hasSize(3);
            assertThat(verification.isSound()).isTrue();
        });
    }

    /** Moves a coin to an account and back. A transfer that was lost or doubled shows in the next reply, or at ann. */
    private CompletableFuture<Void> shuttle(String account) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        shuttle(account, ended);
        return ended;
    }

    private void shuttle(String account, CompletableFuture<Void> ended) {
        pay("ann", account).thenCompose(paid -> pay(account, "ann")).whenComplete((paid, failure) -> {
            if (failure != null) {
                ended.completeExceptionally(failure);
            } else if (ending) {
                ended.complete(null);
            } else {
                shuttle(account, ended);
            }
        });
    }

    private CompletionStage<Void> pay(String from, String to) {
        return bank.submit(new Bank.Transfer(from, to, 1)).thenAccept(paid -> {
            assertThat(paid).as("%s pays %s", from, to).isTrue();
            transfers.incrementAndGet();
        });
    }

    private void awaitTransfers() throws Exception {
        long wanted = transfers.get() + TRANSFERS;
        Waiting.await("more transfers", () -> transfers.get() >= wanted);
    }

    private String status() {
        String endpoints =
                String.join(",", cluster.nodes().stream().map(TestNode::address).toList());
        InProcessClient.Ended ended =
                InProcessClient.run(Shell.HOME, "--endpoints", endpoints, "-o", "table", "status");
        return new String(ended.out(), StandardCharsets.UTF_8) + ended.err();
    }
}
