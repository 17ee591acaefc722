package io.balsa.peers.run;

import io.balsa.cli.bench.LoadResult;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The figures of one turn, by the titles of their columns. */
public final class Figures {
    private final Map<String, Double> values = new LinkedHashMap<>();
    private long failures;

    /** What a load has done, in the words that {@link #ofLoad} reads. Times are in nanoseconds. */
    public static String line(LoadResult result) {
        return result.times().getTotalCount() + " " + result.errors() + " " + result.nanos() + " "
                + result.percentile(50) + " " + result.percentile(99);
    }

    public static Figures ofLoad(String line, Duration processorTime) {
        double[] words =
                Stream.of(line.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
        Figures figures = new Figures();
        figures.failures = (long) words[1];
        return figures.with("a second", words[0] * 1e9 / words[2])
                .with("median ms", words[3] / 1e6)
                .with("p99 ms", words[4] / 1e6)
                .with("processor us", processorTime.toNanos() / 1e3 / words[0]);
    }

    public static Figures ofLoad(LoadResult result, Duration processorTime) {
        return ofLoad(line(result), processorTime);
    }

    /** Returns the median of a column over several turns. */
    public static double median(String column, List<Figures> turns) {
        return middle(
                turns.stream().mapToDouble(turn -> turn.of(column)).sorted().toArray());
    }

    static double middle(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** Writes a figure with three significant digits. */
    public static String text(double value) {
        return Double.isFinite(value) ? new BigDecimal(value, new MathContext(3)).toPlainString() : "-";
    }

    public Figures with(String column, double value) {
        values.put(column, value);
        return this;
    }

    Set<String> columns() {
        return values.keySet();
    }

    public double of(String column) {
        return values.get(column);
    }

    long failures() {
        return failures;
    }
}
