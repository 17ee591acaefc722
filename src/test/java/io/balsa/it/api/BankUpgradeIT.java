package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes go from the tutorial's bank to its second version, while a client keeps sending transfers. */
@Tag("long")
final class BankUpgradeIT {
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3");
    private static final int LOOPS = 8;

    private final String settings =
            "raft { cluster-id = bank, warmup = off, client.timeout = 2 m, verify.interval = 1 s"
                    + NODES.stream()
                            .map(node -> ", peers." + node + " = \"127.0.0.1:" + Ports.free() + "\"")
                            .collect(Collectors.joining())
                    + ", snapshot.max-log-entries = 2000 }";
    private final AtomicLong transfers = new AtomicLong();
    private volatile boolean ending;

    @TempDir
    private Path folder;

    @AutoClose
    private JavaPrograms programs;

    @AutoClose
    private Connection connection;

    private TypedClient bank;

    /** A node with the version that its configuration names. */
    static final class Node {
        private Node() {}

        public static void main(String[] args) {
            Config config = ConfigFactory.load();
            try (Raft raft = Raft.start(config, config.getInt("version") == 1 ? new Bank() : new BankV2())) {
                System.out.println("started");
                raft.whenStopped().toCompletableFuture().join();
            }
        }
    }

    @Test
    void nothingIsLostAndOldCodeStaysOut() throws Exception {
        startAll();
        List<CompletableFuture<Void>> loops = IntStream.range(0, LOOPS)
                .mapToObj(loop -> shuttle("account-" + loop))
                .toList();
        for (String node : NODES) {
            awaitTransfers();
            assertThatThrownBy(() -> Waiting.join(bank.submit(new BankV2.Freeze("bob"))))
                    .hasRootCauseInstanceOf(RefusedException.class)
                    .hasMessageContaining("the cluster plays version 1");
            upgrade(node);
        }
        Waiting.await("version 2", () -> Waiting.join(connection.admin().status()).members().stream()
                .allMatch(member -> member.versions().stream().anyMatch(version -> version.played() == 2)));
        awaitTransfers();
        ending = true;
        loops.forEach(Waiting::join);

        expectTheSecondVersion();
        programs.kill("node-1");
        start("node-1", 1);
        programs.await("node-1", ".*to version 2, and this code plays only up to version 1.*");
    }

    private void startAll() throws IOException {
        programs = new JavaPrograms(folder);
        for (String node : NODES) {
            start(node, 1);
        }
        connection = Connection.open(ConfigFactory.parseString(settings));
        bank = TypedClient.of(connection);
    }

    private void upgrade(String node) throws Exception {
        if (node.equals("node-3")) {
            assertThat(status()).containsPattern("node-1 +1 +1 to 2").containsPattern("node-3 +1 +1\n");
        }
        programs.stop(node);
        start(node, 2);
        programs.await(node, "started");
    }

    private void expectTheSecondVersion() throws Exception {
        assertThat(Waiting.join(bank.read(new Bank.Balance("ann")))).isEqualTo(600);
        Waiting.join(bank.submit(new BankV2.Freeze("bob")));
        assertThat(Waiting.join(bank.submit(new Bank.Transfer("bob", "ann", 1))))
                .isFalse();
        assertThat(Waiting.join(connection.admin().verify(Waiting.LIMIT))).satisfies(verification -> {
            assertThat(verification.digests()).hasSize(NODES.size());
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
        long wanted = transfers.get() + 1000;
        Waiting.await("more transfers", () -> transfers.get() >= wanted);
    }

    private String status() throws Exception {
        Path file = Files.writeString(folder.resolve("client.conf"), settings);
        String client = Shell.HOME.resolve("bin/client.sh").toString();
        return Shell.run(client, "--config", file.toString(), "--timeout", Waiting.OF_VERBS, "-o", "table", "status")
                .text();
    }

    private void start(String node, int version) throws IOException {
        String own = "\nraft.node-id = " + node + "\nversion = " + version;
        programs.start(node, Node.class, ConfigFactory.parseString(settings + own));
    }
}
