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
    static final String JOURNAL = "raft.machines.journal = io.balsa.persistence.machine.JournalMachine\n";

    /** Ten entities get 10,000 events each, ten at a time. */
    private static final String FILL = "fill 10 10000 10 old";

    private static final String FILL_SHORT = "fill 1000 10 1 short";
    private static final String RECOVER = "recover 10 10000 old";
    private static final String RECOVER_SHORT = "recover 1000 10 short";
    private static final String BY_TAG = "byTag 100000 old";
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
        compare("events of 1,000 entities", "write 1000");
        compare("events of one entity", "write 1");
        compare("recoveries of an entity with 10,000 events", RECOVER);
        compare("recoveries of an entity with 10 events", RECOVER_SHORT);
        // The JDBC plug-in keeps polling after its first query, so queries come last.
        for (Nodes cluster : clusters) {
            applications.get(cluster).measure("follow 0", plan.warmup().dividedBy(4));
        }
        compare("from a write to a live query by tag, with 5 ms between writes", "follow 5");
        compareWarm("catching up with 100,000 events by tag", BY_TAG, clusters);
        compareWarm("events of an exactly-once projection that counts for 1,000 entities", PROJECT, withProjections());
        clusters.removeIf(PostgresServers.class::isInstance);
        compareWarm(
                "catching up with the same events by slices, which the JDBC plug-in lacks",
                "bySlices 100000 old",
                clusters);
        withIdleQueries();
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

    /** Leaves out the JDBC plug-in, whose 1,000 polls a second would take time from Balsa's turns. */
    private void withIdleQueries() throws Exception {
        compare("events of one entity, before the idle queries", "write 1");
        for (Nodes cluster : clusters) {
            applications.get(cluster).prepare("openIdleQueries 1000");
            applications.get(cluster).measure("write 4", plan.turn());
        }
        compare("events of one entity, beside 1,000 idle live queries by id", "write 1");
        compare("events of 1,000 entities, beside the same queries", "write 1000");
    }

    /** A variant may be a release without projections. */
    private List<Nodes> withProjections() {
        return clusters.stream()
                .filter(cluster ->
                        cluster.subject().name().equals(cluster.subject().system()))
                .toList();
    }

    private void compareWarm(String title, String order, List<Nodes> among) throws Exception {
        for (Nodes cluster : among) {
            applications.get(cluster).prepare(order);
        }
        compare(title, order, among);
    }

    private void compare(String title, String order) throws Exception {
        compare(title, order, clusters);
    }

    private void compare(String title, String order, List<Nodes> among) throws Exception {
        Duration time = plan.turn();
        Turns.compare(title, plan.turns(), among, cluster -> {
            cluster.leader(); // fails unless the standby is still synchronous
            return applications.get(cluster).measure(order, time);
        });
    }
}
