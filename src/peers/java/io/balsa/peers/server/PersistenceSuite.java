package io.balsa.peers.server;

import io.balsa.peers.run.Nodes;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Suite;
import io.balsa.peers.run.Turns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One event-sourced application on Balsa's journal, and on Pekko's JDBC plug-in with PostgreSQL. */
public final class PersistenceSuite {
    public static final String JOURNAL = "raft.machines.journal = io.balsa.persistence.machine.JournalMachine\n";

    /** Ten entities get 10,000 events each, ten at a time. */
    private static final String FILL = "fill 10 10000 10 old";

    private static final String FILL_SHORT = "fill 1000 10 1 short";
    private static final String RECOVER = "recover 10 10000 old";
    private static final String RECOVER_SHORT = "recover 1000 10 short";
    private static final String FILL_MANY = "fill 100 10000 10 many";
    private static final String PROJECT = "project 10000 short";

    /** Mostly small batches, because the compiler counts calls. */
    private static final List<String> WARMUP = List.of(
            "write 1000",
            "write 16",
            "write 1",
            RECOVER,
            RECOVER_SHORT,
            "write 1000",
            "write 1",
            RECOVER,
            RECOVER_SHORT);

    private final Plan plan;
    private final List<Nodes> clusters = new ArrayList<>();
    private final Map<Nodes, Application> applications = new HashMap<>();

    public PersistenceSuite(Plan plan) {
        this.plan = plan;
    }

    public void run() throws Exception {
        for (Subject subject : plan.subjects(Suite.PERSISTENCE)) {
            boolean isBalsa = subject.system().equals(Subject.BALSA);
            clusters.add(isBalsa ? new BalsaServers(subject, 3, JOURNAL) : new PostgresServers(subject));
        }
        System.out.println("\nbalsa: the application is a client of three nodes of bin/node.sh, which sync their logs"
                + "\njdbc: the application is a client of PostgreSQL, which has a synchronous standby");
        for (Nodes cluster : clusters) {
            start(cluster);
        }
        withIdleQueries();
        compare("events of 1,000 entities", "write 1000");
        compare("events of one entity", "write 1");
        compare("recoveries of an entity with 10,000 events", RECOVER);
        compare("recoveries of an entity with 10 events", RECOVER_SHORT);
        // The JDBC plug-in keeps polling after its first query, so queries come last.
        for (Nodes cluster : clusters) {
            applications.get(cluster).measure("follow 0", plan.warmup().dividedBy(4));
        }
        compare("from a write to a live query by tag, with 5 ms between writes", "follow 5");
        compare("events of an exactly-once projection that counts for 1,000 entities", PROJECT, withProjections());
        catchUp();
    }

    /** The JDBC plug-in has no queries by slices, so it answers the query by tag in both comparisons. */
    private void catchUp() throws Exception {
        for (Nodes cluster : clusters) {
            applications.get(cluster).prepare(FILL_MANY);
        }
        compare("catching up with 1,000,000 events by tag", "byTag 1000000 many");
        Turns.compare("the same events by slices, and by tag for jdbc", plan.turns(), clusters, cluster -> {
            String query = cluster instanceof PostgresServers ? "byTag" : "bySlices";
            return applications.get(cluster).measure(query + " 1000000 many", plan.turn());
        });
    }

    private void start(Nodes cluster) throws Exception {
        System.err.println("warming up " + cluster.subject().name());
        cluster.start();
        Application application = new Application(cluster);
        application.prepare(FILL);
        application.prepare(FILL_SHORT);
        for (String order : WARMUP) {
            application.measure(order, plan.warmup().dividedBy(WARMUP.size()));
        }
        applications.put(cluster, application);
    }

    /** Compares a second cluster that has idle queries with the first. The JDBC plug-in would poll for each query. */
    private void withIdleQueries() throws Exception {
        Nodes watched = new BalsaServers(Subject.variant("with queries", ""), 3, JOURNAL);
        start(watched);
        applications.get(watched).prepare("openIdleQueries 1000");
        List<Nodes> both = List.of(watched, clusters.getFirst());
        compare("events of one entity beside 1,000 idle live queries by id, against none", "write 1", both);
        applications.remove(watched).close();
        watched.remove();
    }

    /** A variant may be a release without projections. */
    private List<Nodes> withProjections() {
        return clusters.stream()
                .filter(cluster ->
                        cluster.subject().name().equals(cluster.subject().system()))
                .toList();
    }

    private void compare(String title, String order) throws Exception {
        compare(title, order, clusters);
    }

    private void compare(String title, String order, List<Nodes> among) throws Exception {
        Duration time = plan.turn();
        Turns.compareWarm(title, plan, among, cluster -> {
            cluster.leader(); // fails unless the standby is still synchronous
            return applications.get(cluster).measure(order, time);
        });
    }
}
