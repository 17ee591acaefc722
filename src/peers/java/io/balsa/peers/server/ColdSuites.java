package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Cold;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Suite;
import java.time.Duration;
import java.util.List;

/** The suites {@code cold_http}, {@code cold_clients} and {@code cold_watch}, which start new servers for each turn. */
public final class ColdSuites {
    /**
     * Connecting the watchers can take 50 s. All systems get their first write at this age, because one that connects
     * sooner would otherwise be measured while its compilers have more left to do.
     */
    private static final Duration FIRST_WRITE_TO_WATCHERS = Duration.ofSeconds(60);

    private final Plan plan;

    public ColdSuites(Plan plan) {
        this.plan = plan;
    }

    /** A load whose clients have a process of their own. */
    private record InProcess(Cold.Clients load, Child process, Duration idleUntil) implements Cold.Clients {
        @Override
        public Figures run(Duration time) throws Exception {
            return load.run(time);
        }

        @Override
        public void close() throws InterruptedException {
            process.kill();
        }
    }

    public void run() throws Exception {
        for (Subject subject : plan.subjects(Suite.COLD_HTTP, Suite.COLD_CLIENTS, Suite.COLD_WATCH)) {
            if (Servers.of(subject) instanceof BalsaServers) {
                subject.prepare();
            }
        }
        for (int connections : List.of(1, 64)) {
            compare(
                    Suite.COLD_HTTP,
                    "HTTP PUT at the leader, connections: " + connections,
                    cluster -> time -> cluster.putMany(cluster.leader(), connections, time));
        }
        compare(Suite.COLD_CLIENTS, "reads, 1 in flight", ColdSuites::reader);
        compare(Suite.COLD_CLIENTS, "acquire and release", ColdSuites::locker);
        compare(Suite.COLD_WATCH, "a write to " + ServerSuites.WATCHERS + " watchers", ColdSuites::watchers);
    }

    private void compare(Suite suite, String title, Cold.Load<HttpServers> load) throws Exception {
        if (plan.has(suite)) {
            Cold.compare(title, plan.turns(), plan.subjects(suite), subject -> (HttpServers) Servers.of(subject), load);
        }
    }

    private static Cold.Clients reader(HttpServers cluster) throws Exception {
        Child client = DataSuite.clientOf(cluster);
        client.ask("prepare-get", Duration.ZERO);
        return new InProcess(time -> DataSuite.measure(cluster, client, "get 1", time), client, Duration.ZERO);
    }

    private static Cold.Clients locker(HttpServers cluster) throws Exception {
        Crowd crowd = new Crowd(cluster, 1);
        return new InProcess(time -> crowd.lock(1, time), crowd.process(), Duration.ZERO);
    }

    private static Cold.Clients watchers(HttpServers cluster) throws Exception {
        Crowd crowd = new Crowd(cluster, ServerSuites.WATCHERS);
        crowd.watch();
        return new InProcess(crowd::write, crowd.process(), FIRST_WRITE_TO_WATCHERS);
    }
}
