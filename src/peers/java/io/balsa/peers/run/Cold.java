package io.balsa.peers.run;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * Measures seconds 10 to 30 after the start of a cluster, which is under load from its first leader on. Clients that
 * connect later are measured from then on, for ten seconds or more, and a column shows when that was.
 */
public final class Cold {
    private static final Duration BEGIN = Duration.ofSeconds(10);
    private static final Duration END = Duration.ofSeconds(30);
    private static final Duration SHORTEST_LOAD = Duration.ofSeconds(1);
    private static final Duration SHORTEST_MEASUREMENT = Duration.ofSeconds(10);

    private Cold() {}

    /** Connects the clients of a load to a cluster that has a leader. */
    public interface Load<T> {
        Clients connect(T cluster) throws Exception;
    }

    /** The clients of a load. */
    public interface Clients {
        Figures run(Duration time) throws Exception;

        /** Returns the age of the cluster before which these clients stay idle. */
        default Duration idleUntil() {
            return Duration.ZERO;
        }

        default void close() throws InterruptedException {}
    }

    /** Starts a new cluster for each turn. */
    public static <T extends Nodes> void compare(
            String title, int turns, List<Subject> subjects, Function<Subject, T> create, Load<T> load)
            throws Exception {
        Turns.compare(
                title + ", cold",
                turns,
                subjects.stream().map(create).toList(),
                row -> turn(create.apply(row.subject()), load));
    }

    private static <T extends Nodes> Figures turn(T cluster, Load<T> load) throws Exception {
        long began = System.nanoTime();
        cluster.start();
        cluster.leader();
        Duration elected = since(began);
        Clients clients = load.connect(cluster);
        Thread.sleep(clients.idleUntil().minus(since(began)));
        Duration early = BEGIN.minus(since(began));
        if (early.compareTo(SHORTEST_LOAD) >= 0) {
            clients.run(early);
        }
        Duration from = since(began);
        Duration time = Collections.max(List.of(END.minus(from), SHORTEST_MEASUREMENT));
        Figures figures = Turns.withCompilers(cluster, _ -> clients.run(time));
        clients.close();
        cluster.remove();
        return figures.with("leader after s", elected.toMillis() / 1e3).with("from second", from.toMillis() / 1e3);
    }

    private static Duration since(long began) {
        return Duration.ofNanos(System.nanoTime() - began);
    }
}
