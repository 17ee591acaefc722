package io.balsa.example;

import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.coordination.EventReader;
import io.balsa.typed.TypedClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** Deposits cents into 100 wallets, and counts them in three ways. */
public final class WalletApp implements AutoCloseable {
    private final TypedClient wallets;
    private final EventReader reader;
    private long sent;

    /** Stands for a row in a database, which a transaction updates as a whole. */
    private final AtomicReference<Report> report = new AtomicReference<>(new Report(0, "0"));

    private record Report(long cents, String bookmark) {}

    public WalletApp(BalsaClient cluster) {
        wallets = TypedClient.ofSet(cluster, "wallets");
        reader = EventReader.start(
                wallets,
                "report",
                Wallets.Deposited.class,
                () -> report.get().bookmark(),
                event -> report.set(
                        new Report(report.get().cents() + event.value().cents(), event.bookmark())));
    }

    public void deposit() {
        wallets.submit(new Wallets.Deposit("wallet-" + sent % 100, 1))
                .toCompletableFuture()
                .join();
        sent++;
    }

    public String counts() {
        List<Long> totals =
                wallets.readAll(new Wallets.Total()).toCompletableFuture().join();
        return "sent " + sent + ", stored " + totals.stream().reduce(0L, Long::sum) + ", reported "
                + report.get().cents();
    }

    @Override
    public void close() {
        reader.close();
    }

    public static void main(String[] nodes) throws InterruptedException {
        try (Connection cluster = Connection.open(nodes);
                WalletApp app = new WalletApp(cluster)) {
            while (true) {
                IntStream.range(0, 100).forEach(each -> app.deposit());
                Thread.sleep(1000);
                System.out.println(app.counts());
            }
        }
    }
}
