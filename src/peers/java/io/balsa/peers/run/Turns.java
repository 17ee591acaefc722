package io.balsa.peers.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures clusters one after the other, several times, and prints a table. */
public final class Turns {
    /** The column of {@link #idle}. */
    public static final String IDLE = "% of a core";

    private static final Duration LOOK = Duration.ofMillis(200);
    private static final int MOST_LOOKS = 15;

    private static final String COMPILERS = "compilers % of a core";
    private static final double IDLE_PERCENT = 5;
    private static final Duration WARMUP_STEP = Duration.ofSeconds(3);

    private Turns() {}

    /** One turn of one cluster. */
    public interface Turn<T> {
        Figures take(T cluster) throws Exception;
    }

    /** Repeats the turn of each cluster until its compilers are nearly idle, and then compares the clusters. */
    public static <T extends Nodes> void compareWarm(String title, Plan plan, List<T> clusters, Turn<T> turn)
            throws Exception {
        for (T cluster : clusters) {
            long end = System.nanoTime() + plan.warmup().toNanos();
            double percent;
            do {
                percent = compilersInWarmup(cluster, turn);
            } while (percent > IDLE_PERCENT && System.nanoTime() - end < 0);
        }
        compare(title, plan.turns(), clusters, cluster -> withCompilers(cluster, turn));
    }

    /** A short turn may fall between two compilations, so the turn is repeated for some seconds. */
    private static <T> double compilersInWarmup(T cluster, Turn<T> turn) throws Exception {
        Compilers before = Compilers.now();
        long end = System.nanoTime() + WARMUP_STEP.toNanos();
        do {
            turn.take(cluster);
        } while (System.nanoTime() - end < 0);
        return before.percentSince();
    }

    /** The other clusters are idle meanwhile, so all compiling is for this one or for its clients. */
    static <T> Figures withCompilers(T cluster, Turn<T> turn) throws Exception {
        Compilers before = Compilers.now();
        return turn.take(cluster).with(COMPILERS, before.percentSince());
    }

    /** Prints a table with a row for each cluster. */
    public static <T extends Nodes> void compare(String title, int rounds, List<T> clusters, Turn<T> turn)
            throws Exception {
        System.out.println("\n" + title);
        print(take(rounds, clusters, cluster -> {
            awaitCalm();
            return turn.take(cluster);
        }));
    }

    /** Every other round goes backwards, so that a host that slows down favors no candidate. */
    public static <T> Map<T, List<Figures>> take(int rounds, List<T> candidates, Turn<T> turn) throws Exception {
        Map<T, List<Figures>> results = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (T candidate : round % 2 == 0 ? candidates : candidates.reversed()) {
                results.computeIfAbsent(candidate, _ -> new ArrayList<>()).add(turn.take(candidate));
            }
        }
        return results;
    }

    /** Idle clusters do not disturb each other, so they take their turns at the same time. */
    public static <T extends Nodes> Map<T, List<Figures>> idle(int rounds, List<T> clusters, Duration time)
            throws InterruptedException {
        Map<T, List<Figures>> results = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            List<Duration> before = clusters.stream().map(Nodes::processorTime).toList();
            Thread.sleep(time);
            for (int i = 0; i < clusters.size(); i++) {
                T cluster = clusters.get(i);
                double used = cluster.processorTime().minus(before.get(i)).toMillis();
                results.computeIfAbsent(cluster, _ -> new ArrayList<>())
                        .add(new Figures()
                                .with(IDLE, 100 * used / cluster.places().size() / time.toMillis()));
            }
        }
        return results;
    }

    /** Lets the cluster before finish compiling or compacting, which would take time from this turn. */
    private static void awaitCalm() throws InterruptedException {
        for (int look = 0; look < MOST_LOOKS; look++) {
            Duration before = processorTime(ProcessHandle.current().descendants());
            Thread.sleep(LOOK.toMillis());
            if (processorTime(ProcessHandle.current().descendants())
                            .minus(before)
                            .compareTo(LOOK.dividedBy(2))
                    <= 0) {
                return;
            }
        }
    }

    public static Duration processorTime(Stream<ProcessHandle> processes) {
        return processes
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Prints a row for each cluster. The first is Balsa's. */
    public static void print(Map<? extends Nodes, List<Figures>> results) {
        List<Figures> balsa = results.values().iterator().next();
        Set<String> columns = balsa.get(0).columns();
        printRow("", columns.stream());
        results.forEach((cluster, turns) -> {
            printRow(
                    cluster.subject().name(),
                    columns.stream()
                            .map(column -> Figures.text(Figures.median(column, turns))
                                    + (turns.equals(balsa) ? "" : ratios(column, balsa, turns))));
            long failures = turns.stream().mapToLong(Figures::failures).sum();
            if (failures > 0) {
                printRow("", Stream.of(failures + " of its operations have FAILED"));
            }
        });
    }

    private static void printRow(String name, Stream<String> cells) {
        String rest =
                cells.map(cell -> String.format(Locale.ROOT, " %-25s", cell)).collect(Collectors.joining());
        System.out.println(String.format(Locale.ROOT, "  %-13s%s", name, rest).stripTrailing());
    }

    private static String ratios(String column, List<Figures> balsa, List<Figures> other) {
        double[] ratios = IntStream.range(0, balsa.size())
                .mapToDouble(
                        turn -> balsa.get(turn).of(column) / other.get(turn).of(column))
                .sorted()
                .toArray();
        if (!Double.isFinite(ratios[ratios.length - 1])) {
            return "";
        }
        return String.format(
                Locale.ROOT, " (%.2f, %.2f-%.2f)", Figures.middle(ratios), ratios[0], ratios[ratios.length - 1]);
    }
}
