package io.balsa.peers.server;

import io.balsa.cli.bench.ClosedLoop;
import io.balsa.cli.bench.LoadResult;
import io.balsa.client.Connection;
import io.balsa.kv.KvCommand;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Suite;
import io.balsa.peers.run.Turns;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How fast new nodes of {@code bin/node.sh} are. Each turn starts a cluster. The suite {@code first_commit} measures
 * what that costs, and {@code start} compares the cluster with a warm one.
 */
public final class StartSuite {
    private static final int IN_FLIGHT = 64;
    private static final Duration BEFORE = Duration.ofSeconds(15);
    private static final Duration MEASURED = Duration.ofSeconds(5);
    private static final Duration HAND_OVER = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofMillis(50);
    private static final byte[] PUT = new KvCommand.Put(new byte[] {'k'}, new byte[Plan.SIZE]).encode();

    private final Plan plan;

    public StartSuite(Plan plan) {
        this.plan = plan;
    }

    public void run() throws Exception {
        if (plan.has(Suite.FIRST_COMMIT)) {
            Turns.compare(
                    "three new nodes until their first commit, with any class archive that they find",
                    plan.timing(Suite.FIRST_COMMIT).turns(),
                    plan.subjects(Suite.FIRST_COMMIT).stream()
                            .map(BalsaServers::new)
                            .toList(),
                    StartSuite::firstCommit);
        }
        List<BalsaServers> warm = new ArrayList<>();
        for (Subject subject : plan.subjects(Suite.START)) {
            System.err.println("warming up " + subject.name());
            BalsaServers cluster = new BalsaServers(subject);
            subject.prepare();
            cluster.start();
            try (Connection connection = Connection.open(HttpServers.url(cluster.leader()))) {
                load(connection, 2, plan.warmup().dividedBy(2)); // small batches warm a JVM sooner
                load(connection, IN_FLIGHT, plan.warmup().dividedBy(2));
            }
            cluster.signal("STOP"); // even idle nodes would take time from those that start
            warm.add(cluster);
        }
        if (!warm.isEmpty()) {
            Turns.compare("after a start, " + IN_FLIGHT + " writes in flight", plan.turns(), warm, this::turn);
        }
    }

    /** Sends one write at a time, because the nodes would count the work for further requests. */
    private static Figures firstCommit(BalsaServers cluster) throws Exception {
        Place first = cluster.places().getFirst();
        long began = System.nanoTime();
        cluster.start();
        while (HttpServers.send(first, cluster.put("first")).join().isEmpty()) {
            cluster.at(first).requireAlive();
            if (System.nanoTime() - began > Child.LIMIT.toNanos()) {
                throw cluster.at(first).failure("commits nothing");
            }
            Thread.sleep(RETRY);
        }
        Figures figures = new Figures()
                .with("processor s", cluster.processorTime().toMillis() / 1e3)
                .with("s", (System.nanoTime() - began) / 1e9);
        cluster.remove();
        return figures;
    }

    private Figures turn(BalsaServers warm) throws Exception {
        BalsaServers cold = new BalsaServers(warm.subject());
        long began = System.nanoTime();
        cold.start();
        Place leader = cold.leader();
        cold.awaitCommit(leader);
        Figures figures = new Figures().with("first commit s", (System.nanoTime() - began) / 1e9);
        load(leader, BEFORE);
        double rate = load(leader, MEASURED).opsPerSecond();
        double pause = pauseOfHandOver(cold);
        cold.remove();
        return figures.with("rate in s 15 to 20", rate)
                .with("of the warm rate", rate / rateOf(warm))
                .with("first hand-over ms", pause);
    }

    private double rateOf(BalsaServers warm) throws Exception {
        warm.signal("CONT");
        load(warm.leader(), Duration.ofSeconds(1));
        double rate = load(warm.leader(), plan.turn()).opsPerSecond();
        warm.signal("STOP");
        return rate;
    }

    /** Returns the longest write in ms, while the leader is stopped and a node leads for the first time. */
    private static double pauseOfHandOver(BalsaServers cluster) throws Exception {
        try (Connection connection = Connection.open(HttpServers.url(cluster.follower()))) {
            connection.submit(PUT).toCompletableFuture().get(Child.LIMIT.toSeconds(), TimeUnit.SECONDS);
            cluster.at(cluster.leader()).handle().destroy();
            return load(connection, 1, HAND_OVER).percentile(100) / 1e6;
        }
    }

    private static LoadResult load(Place place, Duration time) throws IOException {
        try (Connection connection = Connection.open(HttpServers.url(place))) {
            return load(connection, IN_FLIGHT, time);
        }
    }

    private static LoadResult load(Connection connection, int inFlight, Duration time) throws IOException {
        ClosedLoop loops = ClosedLoop.lasting(time);
        for (int i = 0; i < inFlight; i++) {
            loops.start(() -> connection.submit(PUT));
        }
        LoadResult result = loops.finish();
        if (result.errors() > 0) {
            throw new IOException(result.errors() + " writes have failed; run this on an idle machine");
        }
        return result;
    }
}
