package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Suite;
import io.balsa.peers.run.Turns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads, scans, large values and restarts. One Java client talks to the leader, and every read is linearizable. */
public final class DataSuite {
    private static final int STORED_MEGABYTES = 200;

    private static final List<Load> LOADS = List.of(
            new Load("reads, 1 in flight", "get 1"),
            new Load("reads, 64 in flight", "get 64"),
            new Load("scans of " + StoreProcess.KEYS + " keys", "scan 1"),
            new Load("reads of 1 MB, 4 in flight", "get-large 4"),
            new Load("writes of 1 MB, 4 in flight", "put-large 4"));

    private final Plan plan;
    private final List<HttpServers> clusters = new ArrayList<>();
    private final Map<HttpServers, Child> clients = new HashMap<>();

    /** @param order for the {@link StoreProcess}, without the time */
    private record Load(String title, String order) {}

    public DataSuite(Plan plan) {
        this.plan = plan;
    }

    public void run() throws Exception {
        if (plan.has(Suite.DATA)) {
            start(Suite.DATA);
            compareLoads();
            remove();
        }
        if (plan.has(Suite.RESTART)) {
            start(Suite.RESTART);
            compareRestarts();
            remove();
        }
    }

    private void start(Suite suite) throws Exception {
        for (Subject subject : plan.subjects(suite)) {
            System.err.println("starting " + subject.name());
            HttpServers cluster = (HttpServers) Servers.of(subject);
            if (cluster instanceof BalsaServers balsa) {
                balsa.subject().prepare();
            }
            cluster.start();
            clusters.add(cluster);
            clients.put(cluster, clientOf(cluster));
        }
    }

    static Child clientOf(HttpServers cluster) throws Exception {
        Subject subject = cluster.subject();
        return new Child(
                "the client of " + subject.name(),
                subject.java(
                        StoreProcess.class, subject.system(), cluster.leader().argument()));
    }

    private void remove() throws Exception {
        for (HttpServers cluster : clusters) {
            clients.remove(cluster).kill();
            cluster.remove();
        }
        clusters.clear();
    }

    private void compareLoads() throws Exception {
        for (HttpServers cluster : clusters) {
            clients.get(cluster).ask("prepare", Duration.ZERO);
        }
        for (Load load : LOADS) {
            Turns.compareWarm(
                    load.title(),
                    plan,
                    clusters,
                    cluster -> measure(cluster, clients.get(cluster), load.order(), plan.turn()));
        }
    }

    static Figures measure(HttpServers cluster, Child client, String order, Duration time) throws Exception {
        Duration before = cluster.processorTime();
        String result = client.ask(order + " " + time.toMillis(), time);
        return Figures.ofLoad(result, cluster.processorTime().minus(before));
    }

    /** A cluster that has restarted is killed at once, so that its compilers do not slow the next one. */
    private void compareRestarts() throws Exception {
        for (HttpServers cluster : clusters) {
            clients.get(cluster).ask("fill " + STORED_MEGABYTES, Duration.ZERO);
            clients.get(cluster).kill();
            cluster.kill();
        }
        String title = "start of all nodes with " + STORED_MEGABYTES + " MB after kill -9, until the first commit";
        Turns.compare(title, plan.turns(), clusters, DataSuite::restart);
    }

    private static Figures restart(HttpServers cluster) throws Exception {
        long began = System.nanoTime();
        cluster.start();
        Place leader = cluster.leader();
        cluster.awaitCommit(leader);
        Figures figures = new Figures()
                .with("s", (System.nanoTime() - began) / 1e9)
                .with("processor s", cluster.processorTime().toMillis() / 1e3);
        cluster.kill();
        return figures;
    }
}
