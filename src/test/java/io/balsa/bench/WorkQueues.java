package io.balsa.bench;

import io.balsa.example.WorkQueue;
import io.balsa.example.WorkQueue.Add;
import io.balsa.example.WorkQueue.Claim;
import io.balsa.example.WorkQueue.Finish;
import io.balsa.testkit.TestCluster;
import io.balsa.typed.Effect;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the tutorial's work queue and the delay of events. The nodes are in this JVM, so they share its clock. */
@Command(
        name = "queue",
        mixinStandardHelpOptions = true,
        description = "A work queue with and without a backlog, in turns; then the delay of an event and of a reply.")
final class WorkQueues implements Callable<Integer> {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final int WORKERS = 64;
    private static final int JOBS_OF_A_TURN = 25;

    @Option(names = "--backlog", paramLabel = "N", description = "Jobs that wait; default: 100000.")
    private int backlog = 100_000;

    @Option(names = "--turns", paramLabel = "N", description = "Turns of each queue, after as many; default: 20.")
    private int turns = 20;

    @Option(names = "--events", paramLabel = "N", description = "Events, after as many; default: 10000.")
    private int events = 10_000;

    record Ping() implements io.balsa.typed.Command<Boolean> {}

    record Pinged() {}

    /** Notes when the first replica applies a command. That is the leader, right after the commit. */
    private static final class Stamping extends TypedMachine<Pinged> {
        private final AtomicLong newest;
        private final AtomicLong committedAt;

        Stamping(AtomicLong newest, AtomicLong committedAt) {
            this.newest = newest;
            this.committedAt = committedAt;
        }

        @Override
        protected Pinged emptyState() {
            return new Pinged();
        }

        @Override
        protected Handlers<Pinged> handlers() {
            return newHandlers().emits(Pinged.class).onCommand(Ping.class, (state, ping, origin) -> {
                if (newest.getAndAccumulate(origin.index(), Math::max) < origin.index()) {
                    committedAt.set(System.nanoTime());
                }
                return Effect.persist(state).thenEmit(new Pinged()).thenReply(true);
            });
        }
    }

    @Override
    public Integer call() throws IOException {
        try (TestCluster empty = TestCluster.start(WorkQueue::new);
                TestCluster full = TestCluster.start(WorkQueue::new)) {
            write("queue-backlog", compare(TypedClient.of(full.client()), TypedClient.of(empty.client())));
        }
        AtomicLong newest = new AtomicLong();
        AtomicLong committedAt = new AtomicLong();
        try (TestCluster cluster = TestCluster.start(() -> new Stamping(newest, committedAt))) {
            write("event-delay", delays(TypedClient.of(cluster.client()), committedAt));
        }
        return 0;
    }

    private static void write(String test, String note) throws IOException {
        new CsvRow(test).put("nodes", 3).put("note", note).write(Optional.empty());
    }

    /** Each queue has a cluster of its own, so that each pays for its own snapshots. */
    private String compare(TypedClient full, TypedClient empty) {
        for (int added = 0; added < backlog; added += 1000) {
            all(Math.min(1000, backlog - added), () -> full.submit(new Add("task", LONG)));
        }
        long[] nanos = new long[2];
        for (int turn = -turns; turn < turns; turn++) {
            nanos[0] = (turn == 0 ? 0 : nanos[0]) + turn(full);
            nanos[1] = (turn == 0 ? 0 : nanos[1]) + turn(empty);
        }
        double commands = 3.0 * WORKERS * JOBS_OF_A_TURN * turns;
        return String.format(
                Locale.ROOT,
                "backlog / empty: time %.2f (%.1f / %.1f us for a command)",
                (double) nanos[0] / nanos[1],
                nanos[0] / commands / 1000,
                nanos[1] / commands / 1000);
    }

    private static long turn(TypedClient queue) {
        long begin = System.nanoTime();
        all(WORKERS, () -> work(queue, JOBS_OF_A_TURN));
        return System.nanoTime() - begin;
    }

    private static CompletionStage<Boolean> work(TypedClient queue, int jobs) {
        return queue.submit(new Add("task", LONG))
                .thenCompose(id -> queue.submit(new Claim(LONG)))
                .thenCompose(job -> queue.submit(new Finish(job.orElseThrow().id(), 1)))
                .thenCompose(done -> jobs == 1 ? CompletableFuture.completedFuture(done) : work(queue, jobs - 1));
    }

    private static void all(int count, Supplier<CompletionStage<?>> request) {
        join(CompletableFuture.allOf(IntStream.range(0, count)
                .mapToObj(each -> request.get().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new)));
    }

    /** The reader waits before the command is sent, and confirms each event. */
    private String delays(TypedClient client, AtomicLong committedAt) {
        long[] toEvent = new long[events];
        long[] toReply = new long[events];
        try (EventSubscription<Pinged> reader = client.events("bench", Pinged.class)) {
            for (int i = -events; i < events; i++) {
                CompletionStage<List<Event<Pinged>>> next = reader.next(LONG);
                CompletionStage<Long> read = next.thenApply(any -> System.nanoTime());
                join(client.readers());
                long replied = join(client.submit(new Ping()).thenApply(any -> System.nanoTime()));
                toReply[Math.max(0, i)] = replied - committedAt.get();
                toEvent[Math.max(0, i)] = join(read) - committedAt.get();
                join(reader.confirm(join(next).get(0).position()));
            }
        }
        return String.format(
                Locale.ROOT,
                "event / reply: median after the commit %.2f (%.0f / %.0f us)",
                median(toEvent) / median(toReply),
                median(toEvent) / 1000,
                median(toReply) / 1000);
    }

    private static double median(long[] values) {
        Arrays.sort(values);
        return (double) values[values.length / 2];
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(5, TimeUnit.MINUTES).join();
    }
}
