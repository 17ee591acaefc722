package io.balsa.bench;

import java.util.List;
import java.util.Locale;

/** The ratios of two figures, one for each turn. */
record Ratios(List<Double> turns) {
    /** Returns the median and the range. */
    @Override
    public String toString() {
        List<Double> sorted = turns.stream().sorted().toList();
        int last = sorted.size() - 1;
        double median = (sorted.get(last / 2) + sorted.get((last + 1) / 2)) / 2;
        return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median, sorted.get(0), sorted.get(last));
    }
}
