package io.balsa.peers.library;

import io.balsa.peers.run.Cold;
import io.balsa.peers.run.Delays;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Suite;
import io.balsa.peers.run.Turns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The suites {@code library} and {@code network}, on the same clusters. */
public final class LibrarySuites {
    private static final List<Integer> IN_FLIGHT = List.of(1, 64, 1024);

    /** Mostly small batches, because the compiler counts calls, and some libraries here never shorten their logs. */
    private static final List<Integer> WARMUP = List.of(64, 1, 1024, 4, 1, 64, 4, 1, 1024, 64, 4, 1);

    private static final Duration SYNC = Duration.ofMillis(2);
    private static final Duration ROUND_TRIP = Duration.ofMillis(1);
    private static final Duration FAR = Duration.ofMillis(30);

    private final Plan plan;
    private final List<LibraryCluster> clusters = new ArrayList<>();

    public LibrarySuites(Plan plan) {
        this.plan = plan;
    }

    public void run() throws Exception {
        Optional<Delays> delays = plan.has(Suite.NETWORK) ? Optional.of(new Delays()) : Optional.empty();
        for (Subject subject : plan.subjects(Suite.LIBRARY, Suite.NETWORK)) {
            start(subject);
        }
        if (plan.has(Suite.LIBRARY)) {
            compare("library on loopback");
        }
        if (delays.isPresent()) {
            network(delays.get());
        }
        for (LibraryCluster cluster : clusters) {
            cluster.remove();
        }
        if (plan.has(Suite.COLD_LIBRARY)) {
            cold();
        }
    }

    private void network(Delays delays) throws Exception {
        delays.set(SYNC, ROUND_TRIP);
        delays.begin();
        compare("round trip of 1 ms, sync of 2 ms");
        Turns.compareWarm("the same with one follower at 30 ms, 64 in flight", plan, clusters, cluster -> {
            delays.set(SYNC, ROUND_TRIP);
            delays.setRoundTripTo(cluster.follower(), FAR);
            return cluster.load(64, plan.turn());
        });
        delays.end();
    }

    private void cold() throws Exception {
        for (int inFlight : IN_FLIGHT) {
            Cold.compare(
                    "library on loopback, " + inFlight + " in flight",
                    plan.turns(),
                    plan.subjects(Suite.COLD_LIBRARY),
                    LibraryCluster::new,
                    cluster -> time -> cluster.load(inFlight, time));
        }
    }

    private void start(Subject subject) throws Exception {
        if (!LibraryCluster.isBuilt(subject)) {
            System.out.println(subject.name() + " is left out, because the local Maven repository lacks it");
            return;
        }
        System.err.println("warming up " + subject.name());
        LibraryCluster cluster = new LibraryCluster(subject);
        cluster.start();
        for (int inFlight : WARMUP) {
            cluster.load(inFlight, plan.warmup().dividedBy(WARMUP.size()));
        }
        clusters.add(cluster);
    }

    private void compare(String setting) throws Exception {
        for (int inFlight : IN_FLIGHT) {
            Turns.compareWarm(
                    setting + ", " + inFlight + " in flight",
                    plan,
                    clusters,
                    cluster -> cluster.load(inFlight, plan.turn()));
        }
    }
}
