package io.balsa.bench;

import io.balsa.cli.bench.LoadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** One line of CSV. A column is empty when it was not measured, or cannot be measured on this system. */
final class CsvRow {
    private static final List<String> COLUMNS = List.of(
            "time",
            "test",
            "from",
            "nodes",
            "k",
            "size",
            "clients",
            "seconds",
            "ops_per_s",
            "p50_us",
            "p99_us",
            "p999_us",
            "max_us",
            "errors",
            "cpu_us_per_op",
            "alloc_bytes_per_op",
            "written_bytes_per_op",
            "syncs_per_s",
            "ops_per_sync",
            "note");

    private static final AtomicBoolean HAS_PRINTED = new AtomicBoolean();

    private final Map<String, String> cells = new TreeMap<>();

    CsvRow(String test) {
        put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS));
        put("test", test);
    }

    CsvRow put(String column, Object value) {
        if (!COLUMNS.contains(column)) {
            throw new IllegalArgumentException("there is no column " + column);
        }
        cells.put(column, value.toString());
        return this;
    }

    /** Sets a column to a number with this many decimal places. */
    CsvRow put(String column, double value, int digits) {
        return put(column, String.format(Locale.ROOT, "%." + digits + "f", value));
    }

    /** Sets the duration of the measurement, the latencies, and the number of errors. */
    CsvRow put(LoadResult loadResult) {
        return put("seconds", loadResult.nanos() / 1e9, 2)
                .put("p50_us", micros(loadResult, 50), 0)
                .put("p99_us", micros(loadResult, 99), 0)
                .put("p999_us", micros(loadResult, 99.9), 0)
                .put("max_us", micros(loadResult, 100), 0)
                .put("errors", loadResult.errors());
    }

    /** Returns the number in a column that was measured. */
    double number(String column) {
        return Double.parseDouble(cells.get(column));
    }

    /** Adds the line to a file or to standard output. The names of the columns come before the first line. */
    void write(Optional<Path> file) throws IOException {
        boolean hasHeader = file.isPresent() ? Files.exists(file.get()) : HAS_PRINTED.getAndSet(true);
        String text = (hasHeader ? "" : String.join(",", COLUMNS) + "\n") + this + "\n";
        if (file.isPresent()) {
            Files.writeString(file.get(), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } else {
            System.out.print(text);
        }
    }

    @Override
    public String toString() {
        return COLUMNS.stream().map(column -> cells.getOrDefault(column, "")).collect(Collectors.joining(","));
    }

    private static double micros(LoadResult loadResult, double percentage) {
        return loadResult.percentile(percentage) / 1e3;
    }
}
