package io.balsa.it.longrun;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.history.Flatness;
import io.balsa.it.fixture.Shell;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Samples the resources of the processes that live through the second half of the run: two nodes, and this one with its
 * clients. The folder gets all samples, and the first and the last histogram and threads of each.
 */
final class Resources {
    private static final String JCMD =
            Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    /** Pools start their threads, and RocksDB merges its files, only now and then. */
    private static final long SLACK_OF_COUNTS = 8;

    /** The machine keeps the newest 8 MiB of changes for watches, which takes some minutes to fill. */
    private static final long SLACK_KIB = 8 << 10;

    private final Path folder;
    private final Map<String, Flatness> series = new LinkedHashMap<>();

    Resources(Path folder) {
        this.folder = folder;
    }

    static void dumpThreads(ProcessHandle process, Path file) throws IOException, InterruptedException {
        Files.write(file, jcmd(process, "Thread.print").out());
    }

    private static Shell.Result jcmd(ProcessHandle process, String command) throws IOException, InterruptedException {
        String patient = "-J-Dsun.tools.attach.attachTimeout=100000";
        return Shell.run(JCMD, "-J-XX:TieredStopAtLevel=1", patient, Long.toString(process.pid()), command);
    }

    void sample(FiveNodes nodes) throws IOException, InterruptedException {
        for (String id : FiveNodes.STEADY) {
            sample(id, nodes.process(id).toHandle());
            FileStore disk = Files.getFileStore(nodes.disk(id));
            add(id + ": disk in KiB", SLACK_KIB, (disk.getTotalSpace() - disk.getUnallocatedSpace()) >> 10);
        }
        sample("clients", ProcessHandle.current());
    }

    /** The histogram has only the objects that survive a full collection. */
    private void sample(String name, ProcessHandle process) throws IOException, InterruptedException {
        Shell.Result histogram = jcmd(process, "GC.class_histogram");
        Matcher total = TOTAL.matcher(histogram.text());
        assertThat(total.find()).as("the heap of %s: %s", name, histogram.err()).isTrue();
        Files.write(firstOrLast("heap-" + name), histogram.out());
        dumpThreads(process, firstOrLast("threads-" + name));
        add(name + ": heap in KiB", SLACK_KIB, Long.parseLong(total.group(1)) >> 10);
        add(name + ": threads", SLACK_OF_COUNTS, threads(process));
        List<String> open = Shell.run("ls", "-l", "/proc/" + process.pid() + "/fd")
                .text()
                .lines()
                .filter(line -> line.contains(" -> "))
                .toList();
        long sockets = open.stream().filter(line -> line.contains("-> socket:")).count();
        assertThat(sockets).as("the sockets of %s", name).isPositive();
        add(name + ": sockets", SLACK_OF_COUNTS, sockets);
        add(name + ": files", SLACK_OF_COUNTS, open.size() - sockets);
    }

    private Path firstOrLast(String name) {
        Path first = folder.resolve(name + "-first.txt");
        return Files.exists(first) ? folder.resolve(name + "-last.txt") : first;
    }

    private static long threads(ProcessHandle process) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            return entries.count();
        }
    }

    private void add(String name, long slack, long sample) throws IOException {
        series.computeIfAbsent(name, first -> new Flatness(name, slack)).add(sample);
        Files.writeString(
                folder.resolve("resources.tsv"),
                LocalTime.now(ZoneId.systemDefault()) + "\t" + name + "\t" + sample + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    void judge() {
        series.values().forEach(Flatness::judge);
    }

    boolean hasEnoughSamples() {
        return !series.isEmpty() && series.values().stream().allMatch(Flatness::hasEnoughSamples);
    }

    /** Returns its rows of the summary. */
    List<String> rows() {
        return series.entrySet().stream()
                .map(one -> "| " + one.getKey() + " | " + one.getValue() + " |")
                .toList();
    }
}
