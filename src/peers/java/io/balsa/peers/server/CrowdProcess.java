package io.balsa.peers.server;

import io.balsa.cli.bench.LatencyRecorder;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Orders;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The process of a {@link Crowd}. Its arguments are the system, and the leader's {@link Place}. Its orders are
 * {@code connect COUNT}, {@code watch COUNT}, {@code lock COUNT MILLISECONDS} and {@code write COUNT MILLISECONDS},
 * each for so many of its clients.
 */
final class CrowdProcess implements Orders.Taker {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Servers.Client> clients = new ArrayList<>();
    private final Servers servers;
    private final Place leader;
    private volatile CountDownLatch unaware = new CountDownLatch(0);

    private interface Act {
        void by(Servers.Client client) throws Exception;
    }

    private CrowdProcess(Servers servers, Place leader) {
        this.servers = servers;
        this.leader = leader;
    }

    public static void main(String... args) {
        Orders.serve(() -> new CrowdProcess(Servers.of(Subject.of(args[0])), Place.parse(args[1])));
    }

    @Override
    public Object answer(String... order) throws Exception {
        int count = Integer.parseInt(order[1]);
        return switch (order[0]) {
            case "connect" -> connect(count);
            case "watch" -> watch(count);
            case "lock" -> repeat(count, Long.parseLong(order[2]), Servers.Client::acquireAndRelease);
            default -> repeat(count, Long.parseLong(order[2]), this::writeToAll);
        };
    }

    /** Connects to one node after the other, beginning with the leader. */
    private int connect(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            clients.add(servers.connect(leader.all().get((leader.number() - 1 + i) % 3)));
        }
        return count;
    }

    private int watch(int count) throws Exception {
        for (Servers.Client client : clients.subList(0, count)) {
            client.watch(() -> unaware.countDown());
        }
        return count;
    }

    /** Returns when the last watcher has the value. */
    private void writeToAll(Servers.Client writer) throws Exception {
        unaware = new CountDownLatch(clients.size());
        writer.write();
        if (!unaware.await(1, TimeUnit.MINUTES)) {
            throw new IOException(unaware.getCount() + " watchers miss a write");
        }
    }

    private String repeat(int count, long millis, Act act) throws Exception {
        LatencyRecorder latencies = new LatencyRecorder();
        long began = System.nanoTime();
        List<Future<?>> running = new ArrayList<>();
        for (Servers.Client client : clients.subList(0, count)) {
            running.add(threads.submit(() -> {
                for (long sent = System.nanoTime(); sent - began < millis * 1_000_000; sent = System.nanoTime()) {
                    act.by(client);
                    latencies.done(System.nanoTime() - sent);
                }
                return null;
            }));
        }
        for (Future<?> one : running) {
            one.get(millis + Child.LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        }
        return Figures.line(latencies.after(System.nanoTime() - began));
    }
}
