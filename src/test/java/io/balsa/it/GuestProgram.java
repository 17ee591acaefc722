package io.balsa.it;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.client.ConnectionSource;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.shedlock.BalsaLockProvider;
import io.balsa.kv.KeyValueMachine;
import io.balsa.protocol.Target;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** Programs that end in different ways, with a node and a client of their own; see {@link GuestIT}. */
public final class GuestProgram {
    private static final Duration LONG = Duration.ofHours(1);

    private GuestProgram() {}

    /**
     * @param args {@code hook}, {@code waits} or {@code threads}
     */
    public static void main(String... args) throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Raft raft = Raft.start(ConfigFactory.load(), new KeyValueMachine());
        Connection connection = Connection.open(
                List.of(ConfigFactory.load().getString("raft.peers.n")),
                new Target("it", "main"),
                ConfigFactory.load());
        if (args[0].equals("hook")) {
            finishInHook(List.of(begin(raft, "node"), begin(connection, "client")), raft);
        } else if (args[0].equals("waits")) {
            awaitStopInHook(raft);
        } else {
            useEverything(connection);
            connection.close();
            raft.close();
            printThreadsLeft(before);
        }
    }

    /** Begins a job under two locks. Returns what finishes it. */
    private static Runnable begin(ConnectionSource cluster, String name) {
        Coordination shared = Coordination.of(cluster, Duration.ofMinutes(10));
        shared.lock(name).acquire(Waiting.LIMIT);
        SimpleLock task = new BalsaLockProvider(shared)
                .lock(new LockConfiguration(ClockProvider.now(), name, LONG, Duration.ZERO))
                .orElseThrow();
        return () -> {
            task.unlock();
            shared.close();
        };
    }

    /** The jobs take longer than Balsa's own hook needs, or the test cannot fail. */
    private static void finishInHook(List<Runnable> jobs, Raft raft) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            Waits.uninterruptibly(new CompletableFuture<>(), Duration.ofSeconds(2));
            jobs.forEach(Runnable::run);
            Coordination next = Coordination.of(raft);
            System.out.println("tasks: " + next.map("shedlock").entries().keySet());
            System.out.println("free: "
                    + List.of("node", "client").stream()
                            .filter(name -> next.lock(name).tryAcquire().isPresent())
                            .toList());
        }));
        System.out.println("runs");
    }

    private static void awaitStopInHook(Raft raft) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            boolean closed = raft.whenStopped().toCompletableFuture().join();
            System.out.println("closed: " + closed);
        }));
        System.out.println("runs");
    }

    private static void useEverything(Connection connection) {
        CompletableFuture<Void> elected = new CompletableFuture<>();
        CompletableFuture<Void> watched = new CompletableFuture<>();
        try (Coordination shared = Coordination.of(connection, Duration.ofMinutes(10))) {
            shared.lock("a").acquire(Waiting.LIMIT).onLost(reason -> {});
            shared.lock("a").acquireAsync(LONG);
            shared.election("e").join("one", term -> elected.complete(null), reason -> {});
            shared.map("m").watchAll(change -> watched.complete(null));
            shared.map("m").register("k", "v");
            Future<?> unused = shared.counter("n").incrementAsync().toCompletableFuture();
            Waits.uninterruptibly(CompletableFuture.allOf(elected, watched), Waiting.LIMIT);
        }
    }

    /** A pool reports its end a moment before its last thread is gone. Idle threads would stay for ten seconds. */
    private static void printThreadsLeft(Set<Thread> before) throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(5).toNanos();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread)) {
                thread.join(
                        Math.max(1, Duration.ofNanos(end - System.nanoTime()).toMillis()));
            }
        }
        System.out.println("left: "
                + Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> !before.contains(thread))
                        .map(Thread::getName)
                        .toList());
    }
}
