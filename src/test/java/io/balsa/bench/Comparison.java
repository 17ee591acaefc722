package io.balsa.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The turns of a variant and of the one that it is compared with. The ratio of their rates is that of all turns
 * together, because a median would leave out the turns that have met a compaction.
 */
final class Comparison {
    private final List<CsvRow> ofVariant = new ArrayList<>();
    private final List<CsvRow> ofBase = new ArrayList<>();

    /** Adds two turns that have followed each other. */
    void add(CsvRow variant, CsvRow base) {
        ofVariant.add(variant);
        ofBase.add(base);
    }

    /** Returns the ratios of rate and processor time, and how those of single turns scatter. */
    String describe(String variant, String base) {
        double[] ratios = IntStream.range(0, ofBase.size())
                .mapToDouble(turn -> rate(List.of(ofVariant.get(turn))) / rate(List.of(ofBase.get(turn))))
                .sorted()
                .toArray();
        int last = ratios.length - 1;
        return String.format(
                Locale.ROOT,
                "%s / %s: rate %.2f (%.0f / %.0f); processor time %.2f (%.1f / %.1f us);"
                        + " quartiles of %d turns %.2f %.2f %.2f",
                variant,
                base,
                rate(ofVariant) / rate(ofBase),
                rate(ofVariant),
                rate(ofBase),
                cpu(ofVariant) / cpu(ofBase),
                cpu(ofVariant),
                cpu(ofBase),
                ratios.length,
                ratios[last / 4],
                (ratios[last / 2] + ratios[last - last / 2]) / 2,
                ratios[last - last / 4]);
    }

    private static double rate(List<CsvRow> turns) {
        return sum(turns, Comparison::commands) / sum(turns, turn -> turn.number("seconds"));
    }

    private static double cpu(List<CsvRow> turns) {
        return sum(turns, turn -> commands(turn) * turn.number("cpu_us_per_op")) / sum(turns, Comparison::commands);
    }

    private static double commands(CsvRow turn) {
        return turn.number("ops_per_s") * turn.number("seconds");
    }

    private static double sum(List<CsvRow> turns, ToDoubleFunction<CsvRow> figure) {
        return turns.stream().mapToDouble(figure).sum();
    }
}
