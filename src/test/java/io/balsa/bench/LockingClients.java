package io.balsa.bench;

import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.cli.local.LocalCluster;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients with the default settings. Each has a connection of its own, writes one key, and can hold a lock. */
final class LockingClients {
    private final List<Connection> connections = new ArrayList<>();
    private final List<byte[]> puts = new ArrayList<>();
    private final AtomicInteger lost = new AtomicInteger();

    /** @param size the bytes of a value */
    LockingClients(List<String> endpoints, int count, int size) {
        for (int i = 0; i < count; i++) {
            connections.add(Connection.open(endpoints, LocalCluster.TARGET, ConfigFactory.load()));
            puts.add(ClientSource.put(i, size));
        }
    }

    /** Sends the command with this number. The clients take turns. */
    CompletionStage<Applied> send(long number) {
        int client = (int) (number % connections.size());
        return connections.get(client).submit(puts.get(client));
    }

    void takeLocks() throws InterruptedException {
        for (int i = 0; i < connections.size(); i++) {
            Coordination.of(connections.get(i))
                    .lock("bench-" + i)
                    .acquire(Duration.ofSeconds(30))
                    .onLost(reason -> lost.incrementAndGet());
        }
    }

    int lostLocks() {
        return lost.get();
    }
}
