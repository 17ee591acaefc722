package io.balsa.bench;

import io.balsa.cli.local.LocalFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the processor time of cold starts, of two distributions in turns. */
@Command(
        name = "start",
        mixinStandardHelpOptions = true,
        description =
                "Processor time of three new nodes until their first commit, and of a client until its first answer.")
final class Starts implements Callable<Integer> {
    @Option(names = "--against", paramLabel = "FOLDER", description = "Another distribution, to compare with.")
    private Path against;

    @Option(names = "--tries", paramLabel = "T", description = "The result is the median of so many; default: 5.")
    private int tries = 5;

    @Option(names = "--archives", description = "With the archives of bin/cds.sh; otherwise nodes use any they find.")
    private boolean archives;

    private final List<ColdStart.Millis> ours = new ArrayList<>();
    private final List<ColdStart.Millis> theirs = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException, LocalFailure {
        for (int round = 1; round <= tries; round++) {
            ProgressDisplay.phase("round " + round + " of " + tries);
            ours.add(measure(Path.of(System.getProperty("bench.home"))));
            if (against != null) {
                theirs.add(measure(against));
            }
        }
        ProgressDisplay.end();
        String note = String.join(
                "; ",
                result("three nodes", ColdStart.Millis::nodes),
                result("actor client", ColdStart.Millis::actorClient),
                result("HTTP client", ColdStart.Millis::httpClient));
        new CsvRow("start").put("nodes", ColdStart.NODES).put("note", note).write(Optional.empty());
        return 0;
    }

    private ColdStart.Millis measure(Path home) throws IOException, InterruptedException, LocalFailure {
        Path folder = Files.createTempDirectory(Path.of(System.getProperty("bench.folder")), "start");
        try (ColdStart start = new ColdStart(home.toRealPath(), folder, archives)) {
            return start.measure();
        }
    }

    private String result(String name, ToLongFunction<ColdStart.Millis> part) {
        double own = medianSeconds(ours, part);
        if (theirs.isEmpty()) {
            return String.format(Locale.ROOT, "%s %.2f s", name, own);
        }
        double other = medianSeconds(theirs, part);
        return String.format(Locale.ROOT, "%s %.2f s / %.2f s = %.2f", name, own, other, own / other);
    }

    private static double medianSeconds(List<ColdStart.Millis> all, ToLongFunction<ColdStart.Millis> part) {
        long[] sorted = all.stream().mapToLong(part).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2e3;
    }
}
