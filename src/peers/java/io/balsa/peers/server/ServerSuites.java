package io.balsa.peers.server;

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
import java.util.concurrent.TimeUnit;

/** The suites with etcd and ZooKeeper, on the same clusters. */
public final class ServerSuites {
    private static final int RIVALS = 8;
    static final int WATCHERS = 1000;

    /** The time for the nodes to become idle after a load. */
    private static final Duration RECOVERY = Duration.ofSeconds(6);

    /** The time for a node that has been started again to catch up, and for its JVM to finish its warm-up. */
    private static final Duration AFTER_RESTART = Duration.ofSeconds(12);

    /** How long the survivor of a failover serves writes before, and how long it then rests. */
    private static final Duration BEFORE_KILL = Duration.ofSeconds(4);

    private final Plan plan;
    private final List<Servers> clusters = new ArrayList<>();
    private final List<HttpServers> withHttp = new ArrayList<>();
    private final Map<HttpServers, Long> settledAt = new HashMap<>();

    public ServerSuites(Plan plan) {
        this.plan = plan;
    }

    public void run() throws Exception {
        for (Subject subject : plan.subjects(Suite.HTTP, Suite.LOCKS, Suite.IDLE, Suite.WATCH, Suite.FAILOVER)) {
            start(subject);
        }
        if (plan.has(Suite.HTTP)) {
            http();
        }
        if (plan.has(Suite.LOCKS)) {
            locks();
        }
        if (plan.has(Suite.IDLE)) {
            idle();
        }
        if (plan.has(Suite.WATCH)) {
            watch();
        }
        if (plan.has(Suite.FAILOVER)) {
            Turns.compare("kill -9 of the leader, until the next commit", plan.turns(), withHttp, this::failOver);
        }
        for (Servers cluster : clusters) {
            cluster.remove();
        }
    }

    private void start(Subject subject) throws Exception {
        System.err.println("starting " + subject.name());
        Servers cluster = Servers.of(subject);
        cluster.start();
        cluster.leader();
        clusters.add(cluster);
        if (cluster instanceof HttpServers http) {
            withHttp.add(http);
            settledAt.put(http, System.nanoTime() + AFTER_RESTART.toNanos());
        }
    }

    private void http() throws Exception {
        for (HttpServers cluster : withHttp) {
            Duration time =
                    cluster instanceof EtcdServers ? plan.turn() : plan.warmup().dividedBy(2); // etcd has no JVM
            cluster.putMany(cluster.leader(), 32, time);
            cluster.putMany(cluster.follower(), 32, time);
        }
        for (int connections : List.of(1, 32, 64)) {
            Turns.compareWarm(
                    "HTTP PUT at the leader, connections: " + connections,
                    plan,
                    withHttp,
                    cluster -> cluster.putMany(cluster.leader(), connections, plan.turn()));
            Turns.compareWarm(
                    "HTTP PUT at a follower, connections: " + connections,
                    plan,
                    withHttp,
                    cluster -> cluster.putMany(cluster.follower(), connections, plan.turn()));
        }
    }

    private void locks() throws Exception {
        Map<Servers, Crowd> crowds = new HashMap<>();
        for (Servers cluster : clusters) {
            crowds.put(cluster, new Crowd(cluster, RIVALS));
            crowds.get(cluster).lock(RIVALS, plan.warmup().dividedBy(2));
            crowds.get(cluster).lock(1, plan.warmup().dividedBy(2));
        }
        Turns.compareWarm(
                "acquire and release",
                plan,
                clusters,
                cluster -> crowds.get(cluster).lock(1, plan.turn()));
        Turns.compareWarm(
                "hand-over of a lock among " + RIVALS + " clients",
                plan,
                clusters,
                cluster -> crowds.get(cluster).lock(RIVALS, plan.turn()));
        for (Crowd crowd : crowds.values()) {
            crowd.close();
        }
    }

    private void watch() throws Exception {
        Map<Servers, Crowd> crowds = new HashMap<>();
        for (Servers cluster : clusters) {
            crowds.put(cluster, new Crowd(cluster, WATCHERS));
            crowds.get(cluster).watch();
            crowds.get(cluster).write(plan.warmup().dividedBy(2));
        }
        Turns.compareWarm(
                "a write to " + WATCHERS + " watchers",
                plan,
                clusters,
                cluster -> crowds.get(cluster).write(plan.turn()));
        for (Crowd crowd : crowds.values()) {
            crowd.close();
        }
    }

    private void idle() throws InterruptedException {
        System.out.println("\nan idle node");
        Thread.sleep(RECOVERY.toMillis());
        Turns.print(Turns.idle(plan.turns(), clusters, plan.turn().multipliedBy(2)));
    }

    /** The other systems take their turns while the restarted node of this one settles. */
    private Figures failOver(HttpServers cluster) throws Exception {
        TimeUnit.NANOSECONDS.sleep(settledAt.get(cluster) - System.nanoTime());
        Place leader = cluster.leader();
        Place survivor = cluster.follower();
        cluster.putMany(survivor, 4, BEFORE_KILL);
        cluster.openConnections(survivor);
        Thread.sleep(BEFORE_KILL.toMillis());
        cluster.awaitCommit(survivor);
        long began = System.nanoTime();
        cluster.at(leader).kill();
        cluster.awaitCommit(survivor);
        Figures figures = new Figures().with("ms", (System.nanoTime() - began) / 1e6);
        cluster.start(leader);
        cluster.awaitCommit(leader);
        settledAt.put(cluster, System.nanoTime() + AFTER_RESTART.toNanos());
        return figures;
    }
}
