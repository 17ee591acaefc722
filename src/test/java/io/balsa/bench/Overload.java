package io.balsa.bench;

import io.balsa.cli.bench.LoadResult;
import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeProcess;
import io.balsa.it.fixture.ProcessorLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Offers a cluster many times its capacity, and measures what it still does and how it returns. */
@Command(
        name = "overload",
        mixinStandardHelpOptions = true,
        description = "Offers many times the peak rate, while each client holds a lock. Writes a line for the peak,"
                + " and for the time before, during and after the overload.")
final class Overload extends Measurement {
    /** Commands in flight while the peak is measured, for all clients together. */
    private static final int IN_FLIGHT = 2000;

    /** Latencies are compared at this part of the peak rate. */
    private static final int LIGHT_LOAD_DIVISOR = 20;

    private static final Duration LIGHT_LOAD = Duration.ofSeconds(5);
    private static final Duration RECOVERY = Duration.ofSeconds(10);

    /** How the clients reach the cluster. */
    enum Way {
        ACTORS,
        HTTP
    }

    /**
     * @param offered commands per second that were really sent
     * @param acknowledged answers per second while the load was offered
     */
    private record Flood(LoadResult result, double offered, double acknowledged, long endedAt) {}

    @Option(names = "--way", description = "How clients connect: ${COMPLETION-CANDIDATES}; default: actors.")
    private Way way = Way.ACTORS;

    @Option(names = "--clients", paramLabel = "C", description = "How many clients; default: 10.")
    private int clientCount = 10;

    @Option(names = "--size", paramLabel = "BYTES", description = "The size of a value; default: 1024.")
    private int size = 1024;

    @Option(names = "--factor", paramLabel = "F", description = "How many times the peak is offered; default: 10.")
    private int factor = 10;

    @Option(names = "--seconds", paramLabel = "S", description = "How long the overload lasts; default: 60.")
    private int seconds = 60;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "Seconds of work without the limit; the peak is measured for half as long; default: 30.")
    private int warmup = 30;

    @Option(
            names = "--millicores",
            paramLabel = "M",
            description = "Processor time of each node after the warm-up; needs root; 0 for no limit; default: 250.")
    private int millicores = 250;

    @Override
    List<String> ownSettings() {
        return List.of("raft.http.enabled = on");
    }

    /** The flag that {@code bin/node.sh} chooses when it starts with less than a core. Here the limit comes later. */
    @Override
    String flags() {
        return millicores > 0 && millicores < 1000 ? "-XX:TieredStopAtLevel=1" : "";
    }

    @Override
    void measure(LocalCluster cluster, CsvRow csvRow) throws IOException, LocalFailure {
        List<String> actors = List.copyOf(cluster.addresses().values());
        List<String> http = httpUrls(cluster);
        LockingClients clients = new LockingClients(way == Way.HTTP ? http : actors, clientCount, size);
        try (ProcessorLimit limit = new ProcessorLimit();
                LivenessPoll liveness = new LivenessPoll(http)) {
            ProgressDisplay.phase("warming up, " + warmup + " s");
            peakRate(clients, Duration.ofSeconds(warmup));
            for (NodeProcess node : millicores > 0 ? cluster.nodes() : List.<NodeProcess>of()) {
                limit.limit(node.process(), millicores);
            }
            measure(cluster, clients, liveness, csvRow);
        } catch (InterruptedException e) {
            throw new LocalFailure("interrupted");
        }
    }

    /** The peak is measured again at the end, and the higher one counts: the JVMs may have become quicker. */
    private void measure(LocalCluster cluster, LockingClients clients, LivenessPoll liveness, CsvRow csvRow)
            throws IOException, LocalFailure, InterruptedException {
        double firstPeak = measurePeak(clients);
        clients.takeLocks();
        write(described(row("overload-before")).put(lightLoad(firstPeak).run(clients::send)));
        long term = cluster.awaitLeader(0).term();
        long index = clients.send(0).toCompletableFuture().join().index();
        int failures = liveness.failures();
        Flood flood = overload(clients, firstPeak);
        TimeUnit.NANOSECONDS.sleep(flood.endedAt() + RECOVERY.toNanos() - System.nanoTime());
        write(described(row("overload-after")).put(lightLoad(firstPeak).run(clients::send)));
        double entries = (double) (clients.send(0).toCompletableFuture().join().index() - index);
        String harm = (cluster.awaitLeader(0).term() - term) + " new terms; " + clients.lostLocks() + " locks lost; "
                + (liveness.failures() - failures) + " failures of /alive";
        double peak = Math.max(firstPeak, measurePeak(clients));
        String note = String.format(
                Locale.ROOT,
                "offered %.1f times the peak; acknowledged %.2f of it; %.2f entries for each; %s",
                flood.offered() / peak,
                flood.acknowledged() / peak,
                entries / flood.result().times().getTotalCount(),
                harm);
        described(csvRow)
                .put(flood.result())
                .put("ops_per_s", flood.acknowledged(), 0)
                .put("note", note);
    }

    private double measurePeak(LockingClients clients) throws IOException, LocalFailure, InterruptedException {
        ProgressDisplay.phase("measuring the peak");
        double peak = peakRate(clients, Duration.ofSeconds(warmup).dividedBy(2));
        write(described(row("overload-peak")).put("ops_per_s", peak, 0));
        return peak;
    }

    private Flood overload(LockingClients clients, double peak) {
        ProgressDisplay.phase("overload, " + seconds + " s");
        LongAdder acknowledged = new LongAdder();
        long[] lastSentAt = new long[1];
        long begin = System.nanoTime();
        long end = begin + TimeUnit.SECONDS.toNanos(seconds);
        int rate = (int) (peak * factor);
        LoadResult result = new OpenLoop(rate, Duration.ofSeconds(seconds)).run(number -> {
            lastSentAt[0] = System.nanoTime();
            return clients.send(number).thenRun(() -> acknowledged.add(System.nanoTime() - end < 0 ? 1 : 0));
        });
        double offered = 1e9 * rate * seconds / (lastSentAt[0] - begin);
        return new Flood(result, offered, acknowledged.doubleValue() / seconds, lastSentAt[0]);
    }

    private static OpenLoop lightLoad(double peak) {
        return new OpenLoop(Math.max(1, (int) peak / LIGHT_LOAD_DIVISOR), LIGHT_LOAD);
    }

    /** Returns the commands that are acknowledged per second in a closed loop. */
    private static double peakRate(LockingClients clients, Duration time) throws LocalFailure, InterruptedException {
        Semaphore room = new Semaphore(IN_FLIGHT);
        LongAdder acknowledged = new LongAdder();
        long begin = System.nanoTime();
        for (long number = 0; System.nanoTime() - begin < time.toNanos(); number++) {
            room.acquire();
            clients.send(number).whenComplete((applied, failure) -> {
                acknowledged.add(failure == null ? 1 : 0);
                room.release();
            });
        }
        room.acquire(IN_FLIGHT);
        if (acknowledged.sum() == 0) {
            throw new LocalFailure("no command was acknowledged");
        }
        return 1e9 * acknowledged.sum() / (System.nanoTime() - begin);
    }

    private CsvRow described(CsvRow csvRow) {
        return csvRow.put("from", way.name().toLowerCase(Locale.ROOT))
                .put("size", size)
                .put("clients", clientCount);
    }
}
