package io.balsa.peers.server;

import io.balsa.Applied;
import io.balsa.cli.bench.LatencyRecorder;
import io.balsa.cli.bench.LoadResult;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.peers.run.BalsaCluster;
import io.balsa.peers.run.Child;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The clients of an overload. Each has a connection of its own, writes one key, and can hold a lock. */
final class LockingClients {
    private static final int COUNT = 10;
    private static final int VALUE_BYTES = 1024;
    private static final int IN_FLIGHT = 2000;

    private final List<Connection> connections;
    private final List<byte[]> puts = IntStream.range(0, COUNT)
            .mapToObj(key -> BalsaCluster.put(key, VALUE_BYTES))
            .toList();
    private final LongAdder lost = new LongAdder();

    /**
     * @param offered the commands per second that were really sent
     * @param acknowledged the answers per second while the load was offered
     */
    record Offer(LoadResult result, double offered, double acknowledged) {}

    LockingClients(String... endpoints) {
        connections =
                Stream.generate(() -> Connection.open(endpoints)).limit(COUNT).toList();
    }

    /** Sends the command with this number. The clients take turns. */
    CompletionStage<Applied> send(long number) {
        int client = (int) (number % COUNT);
        return connections.get(client).submit(puts.get(client));
    }

    void takeLocks() {
        for (int i = 0; i < COUNT; i++) {
            Coordination.of(connections.get(i))
                    .lock("l" + i)
                    .acquire(Child.LIMIT)
                    .onLost(_ -> lost.increment());
        }
    }

    long lostLocks() {
        return lost.sum();
    }

    /** Returns the commands that are acknowledged per second in a closed loop. */
    double peak(Duration time) throws IOException, InterruptedException {
        Semaphore room = new Semaphore(IN_FLIGHT);
        LongAdder acknowledged = new LongAdder();
        long began = System.nanoTime();
        for (long number = 0; System.nanoTime() - began < time.toNanos(); number++) {
            room.acquire();
            send(number).whenComplete((_, failure) -> {
                acknowledged.add(failure == null ? 1 : 0);
                room.release();
            });
        }
        room.acquire(IN_FLIGHT);
        if (acknowledged.sum() == 0) {
            throw new IOException("no command was acknowledged");
        }
        return 1e9 * acknowledged.sum() / (System.nanoTime() - began);
    }

    /** Sends at fixed times, without waiting for answers. A latency counts from the time when its command was due. */
    Offer offer(double perSecond, Duration time) throws InterruptedException {
        int count = (int) Math.max(1, perSecond * time.toSeconds());
        LatencyRecorder latencies = new LatencyRecorder();
        LongAdder inTime = new LongAdder();
        Semaphore answered = new Semaphore(0);
        long began = System.nanoTime();
        for (int number = 0; number < count; number++) {
            long due = began + (long) (1e9 * number / perSecond);
            while (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            send(number).whenComplete((_, failure) -> {
                if (failure == null) {
                    latencies.done(System.nanoTime() - due);
                    inTime.add(System.nanoTime() - began < time.toNanos() ? 1 : 0);
                } else {
                    latencies.failed();
                }
                answered.release();
            });
        }
        double offered = 1e9 * count / (System.nanoTime() - began);
        answered.acquire(count);
        return new Offer(latencies.after(System.nanoTime() - began), offered, inTime.doubleValue() / time.toSeconds());
    }

    void close() {
        connections.forEach(Connection::close);
    }
}
