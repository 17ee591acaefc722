package io.balsa.peers.server;

import io.balsa.it.fixture.ProcessorLimit;
import io.balsa.peers.run.BalsaCluster;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Suite;
import io.balsa.peers.run.Timing;
import io.balsa.peers.run.Turns;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import picocli.CommandLine.Option;

/** Offers a cluster many times its capacity, and measures what it still does and how it recovers. */
public final class OverloadSuite {
    private static final int FACTOR = 10;
    private static final int MILLICORES = 250;

    /** Latencies are compared at this part of the peak rate. */
    private static final double LIGHT_LOAD = 0.05;

    private static final Duration LIGHT_TIME = Duration.ofSeconds(5);

    /** The pause after the last answer. That answer comes up to the clients' timeout of 5 s after the overload. */
    private static final Duration RECOVERY = Duration.ofSeconds(5);

    private final Plan plan;

    /** How the clients reach the cluster. */
    enum Way {
        ACTORS,
        HTTP
    }

    @Option(names = "--way", description = "How the clients of overload connect: actors or http; default: actors.")
    private Way way = Way.ACTORS;

    public OverloadSuite(Plan plan) {
        this.plan = plan;
    }

    public void run() throws Exception {
        // bin/node.sh chooses this compiler when it starts with less than a core, but here the limit comes later.
        int millicores = plan.millicores(MILLICORES);
        String compiler = "-XX:TieredStopAtLevel=" + (millicores > 0 && millicores < 1000 ? 1 : 4);
        List<BalsaCluster> clusters = plan.subjects(Suite.OVERLOAD).stream()
                .map(subject -> new BalsaCluster(subject.with(subject.name(), compiler), 3, "", Optional.empty()))
                .toList();
        if (!clusters.isEmpty()) {
            String title = FACTOR + " times the peak rate, while each client holds a lock";
            Turns.compare(title, plan.timing(Suite.OVERLOAD).turns(), clusters, this::turn);
        }
    }

    private Figures turn(BalsaCluster cluster) throws Exception {
        cluster.start();
        LockingClients clients = new LockingClients(cluster.leader().all().stream()
                .map(place -> way == Way.HTTP ? HttpServers.url(place) : place.address())
                .toArray(String[]::new));
        clients.peak(plan.timing(Suite.OVERLOAD).warmup());
        LongAdder dead = new LongAdder();
        Figures figures;
        try (ProcessorLimit limit = new ProcessorLimit();
                ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            cluster.limit(limit, plan.millicores(MILLICORES));
            Future<?> _ = timer.scheduleWithFixedDelay(
                    () -> cluster.places().forEach(place -> askAlive(place, dead)), 0, 1, TimeUnit.SECONDS);
            figures = measure(cluster, clients).with("failures of /alive", dead.doubleValue());
        }
        clients.close();
        cluster.disconnect();
        cluster.remove();
        return figures;
    }

    /** Asks as a supervisor does, and counts a failure. */
    private static void askAlive(Place place, LongAdder failures) {
        Future<?> _ = HttpServers.send(place, new HttpServers.Request("GET", "/alive", ""))
                .completeOnTimeout(Optional.empty(), 5, TimeUnit.SECONDS)
                .thenAccept(body -> failures.add(body.isEmpty() ? 1 : 0));
    }

    /** The peak is measured again at the end, and the higher one counts, because the JVMs may have become faster. */
    private Figures measure(BalsaCluster cluster, LockingClients clients) throws Exception {
        Timing timing = plan.timing(Suite.OVERLOAD);
        double firstPeak = clients.peak(timing.warmup().dividedBy(2));
        clients.takeLocks();
        double before = lightLatency(clients, firstPeak);
        long term = cluster.served(cluster.connection().admin()::status).term();
        long index = cluster.served(() -> clients.send(0)).index();
        LockingClients.Offer flood = clients.offer(FACTOR * firstPeak, timing.turn());
        Thread.sleep(RECOVERY);
        double entries = (double) (cluster.served(() -> clients.send(0)).index() - index);
        double after = lightLatency(clients, firstPeak);
        long terms = cluster.served(cluster.connection().admin()::status).term() - term;
        double peak = Math.max(firstPeak, clients.peak(timing.warmup().dividedBy(2)));
        return new Figures()
                .with("peak a second", peak)
                .with("offered / peak", flood.offered() / peak)
                .with("acknowledged / peak", flood.acknowledged() / peak)
                .with("entries per answer", entries / flood.result().times().getTotalCount())
                .with("p99 ms before", before)
                .with("p99 ms after", after)
                .with("new terms", (double) terms)
                .with("locks lost", (double) clients.lostLocks());
    }

    /** Returns the p99 of a light load in ms, which is infinite if a command fails. */
    private static double lightLatency(LockingClients clients, double peak) throws InterruptedException {
        var result = clients.offer(LIGHT_LOAD * peak, LIGHT_TIME).result();
        return result.errors() > 0 ? Double.POSITIVE_INFINITY : result.percentile(99) / 1e6;
    }
}
