package io.balsa.example;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.typed.TypedClient;

/** Runs a node, and moves one coin in the bank of its cluster. */
public final class Teller {
    private Teller() {}

    public static void main(String[] args) {
        try (Raft raft = Raft.start(ConfigFactory.load(), new Bank())) {
            TypedClient bank = TypedClient.of(raft);
            boolean paid = bank.submit(new Bank.Transfer("ann", "bob", 1))
                    .toCompletableFuture()
                    .join();
            long left = bank.read(new Bank.Balance("ann")).toCompletableFuture().join();
            System.out.println("paid " + paid + ", ann has " + left);
            raft.whenStopped().toCompletableFuture().join(); // serves the other nodes until the process is stopped
        }
    }
}
