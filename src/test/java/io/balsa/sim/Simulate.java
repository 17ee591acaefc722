package io.balsa.sim;

import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunReduction;
import io.balsa.sim.runs.MinimumCounts;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.TraceHash;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/sim.sh}: runs many seeds in several processes and reports what happened in them. */
@Command(
        name = "sim.sh",
        description = "Runs clusters of production servers in virtual time, one run with faults for each seed.",
        mixinStandardHelpOptions = true,
        usageHelpAutoWidth = true)
final class Simulate implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int VACUOUS = 3;
    private static final int SEEDS_WITH_ALL_FAULTS = 100;

    @Option(names = "--seeds", paramLabel = "N", description = "How many seeds to run; default: 100.")
    private long seeds = 100;

    @Option(names = "--seed", paramLabel = "S", description = "The first seed; default: 1.")
    private long firstSeed = 1;

    @Option(names = "--minutes", paramLabel = "M", description = "Ends after M minutes, even if seeds are left.")
    private long minutes = 60L * 24 * 365;

    @Option(
            names = "--jobs",
            paramLabel = "J",
            description = "How many processes run at a time; default: one per core.")
    private int jobs = Runtime.getRuntime().availableProcessors();

    @Option(names = "--profile", description = "Kinds of faults: ${COMPLETION-CANDIDATES}; default: all.")
    private FaultProfile profile = FaultProfile.ALL;

    @Option(names = "--until-failure", description = "Ends at the first seed that fails.")
    private boolean untilFailure;

    @Option(
            names = "--again",
            paramLabel = "P",
            description = "Runs P percent of the seeds again in another process and compares the hashes; default: 1.")
    private int percentAgain = 1;

    @Option(names = "--without", paramLabel = "N,N", description = "Leaves out the faults with these numbers.")
    private String without = "";

    @Option(
            names = "--calm",
            paramLabel = "W,W",
            description = "Leaves out these disturbances: ${COMPLETION-CANDIDATES}",
            split = ",")
    private Set<RunReduction.Disturbance> calm = EnumSet.noneOf(RunReduction.Disturbance.class);

    @Option(names = "--span", paramLabel = "MS", description = "Ends the faults after so many ms; default: 12000.")
    private long spanMillis;

    @Option(names = "--shrink", paramLabel = "S", description = "Shrinks a failure for up to S seconds; default: 30.")
    private long shrinkSeconds = 30;

    private final boolean terminal = Boolean.getBoolean("sim.terminal");
    private final EventCounts total = new EventCounts();
    private final Map<Long, String> hashes = new TreeMap<>();
    private final Map<Long, List<String>> failures = new TreeMap<>();
    private final List<Process> workers = new ArrayList<>();
    private int differentHashes;
    private int failedWorkers;
    private boolean stopped;

    public static void main(String... args) {
        CommandLine line = new CommandLine(new Simulate()).setCaseInsensitiveEnumValuesAllowed(true);
        System.exit(line.execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (seeds < 1 || jobs < 1 || percentAgain < 0 || percentAgain > 100) {
            System.err.println("error: --seeds and --jobs must be 1 or more, --again a percentage");
            return CommandLine.ExitCode.USAGE;
        }
        long began = System.nanoTime();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> workers.forEach(Process::destroyForcibly)));
        runAll(began);
        runAgain();
        report(began);
        if (!failures.isEmpty() || differentHashes > 0 || failedWorkers > 0) {
            System.out.println("FAIL");
            return FAILED;
        }
        String missing = expectsAllFaults()
                ? MinimumCounts.below(
                        total, profile, total.get("seeds"), reduction().span())
                : "";
        System.out.println(missing.isEmpty() ? "PASS" : "VACUOUS: happened too seldom: " + missing);
        return missing.isEmpty() ? CommandLine.ExitCode.OK : VACUOUS;
    }

    private void runAll(long began) throws IOException, InterruptedException {
        CountDownLatch running = new CountDownLatch(jobs);
        for (int job = 0; job < jobs; job++) {
            long share = (seeds - job + jobs - 1) / jobs;
            start(task(firstSeed + job, jobs, share), this::count, running);
        }
        long end = began + Duration.ofMinutes(minutes).toNanos();
        while (!running.await(terminal ? 1 : 30, TimeUnit.SECONDS)) {
            progress(began);
            if (System.nanoTime() > end) {
                stopAll();
            }
        }
        if (terminal) {
            System.err.println();
        }
    }

    /** Handles the line {@code seed N hash H COUNTERS} about one seed, split into words. */
    @FunctionalInterface
    private interface Result {
        void of(long seed, String... words);
    }

    /**
     * Runs a share of the seeds again, each in another JVM and after other seeds than before: the hashes must be equal.
     */
    private void runAgain() throws IOException, InterruptedException {
        if (percentAgain == 0) {
            return;
        }
        long stride = 100L / percentAgain;
        long known = hashes.size();
        CountDownLatch running = new CountDownLatch(jobs);
        for (int job = 0; job < jobs; job++) {
            long share = (known - job * stride + jobs * stride - 1) / (jobs * stride);
            start(task(firstSeed + job * stride, jobs * stride, Math.max(0, share)), this::compare, running);
        }
        running.await();
    }

    private void count(long seed, String... words) {
        hashes.put(seed, words[3]);
        total.add("seeds", 1);
        for (String word : List.of(words).subList(4, words.length)) {
            int end = word.indexOf('=');
            total.add(word.substring(0, end), Long.parseLong(word.substring(end + 1)));
        }
    }

    /** Seeds that {@code --minutes} cut off have no hash to compare with. */
    private void compare(long seed, String... words) {
        String before = hashes.get(seed);
        if (before == null) {
            return;
        }
        total.add("seedsAgain", 1);
        if (!words[3].equals(before)) {
            differentHashes++;
            System.out.println("seed " + seed + " had hash " + before + ", in another JVM " + words[3]);
        }
    }

    private WorkerTask task(long from, long step, long count) {
        return new WorkerTask(profile, reduction(), from, step, count, untilFailure ? 0 : shrinkSeconds);
    }

    private void start(WorkerTask workerTask, Result result, CountDownLatch done) throws IOException {
        String java = ProcessHandle.current().info().command().orElse("java");
        List<String> command = new ArrayList<>(List.of(java, "-XX:+UseSerialGC", "-Xmx1g", "-cp"));
        command.add(System.getProperty("java.class.path"));
        command.add(SimWorker.class.getName());
        command.addAll(workerTask.arguments());
        Process worker = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        synchronized (this) {
            workers.add(worker);
        }
        new Thread(() -> listen(worker, result, done), "worker").start();
    }

    private void listen(Process worker, Result result, CountDownLatch done) {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(worker.getInputStream(), StandardCharsets.UTF_8))) {
            long failed = 0;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                failed = handle(line, failed, result);
            }
        } catch (IOException e) {
            if (!isStopped()) {
                throw new UncheckedIOException(e);
            }
        } finally {
            checkEnd(worker);
            done.countDown();
        }
    }

    /** A process that was not stopped must have run all its seeds. */
    private synchronized void checkEnd(Process worker) {
        int code = worker.onExit().join().exitValue();
        if (code != 0 && !stopped) {
            failedWorkers++;
            System.out.println("a worker process ended with exit code " + code + "; its errors are above");
        }
    }

    private synchronized boolean isStopped() {
        return stopped;
    }

    private synchronized void stopAll() {
        stopped = true;
        workers.forEach(Process::destroyForcibly);
    }

    /** Handles one line of a worker process, and returns the failed seed that the next lines belong to. */
    private synchronized long handle(String line, long failed, Result result) {
        String[] words = line.split(" ", -1);
        if (line.startsWith("|")) {
            failures.get(failed).add(line.substring(1));
        } else if (words[0].equals("failed")) {
            failures.put(Long.parseLong(words[1]), new ArrayList<>(List.of(line)));
            System.err.println("seed " + words[1] + " has failed; its report follows at the end");
            if (untilFailure) {
                stopAll();
            }
            return Long.parseLong(words[1]);
        } else if (words[0].equals("seed")) {
            result.of(Long.parseLong(words[1]), words);
        }
        return failed;
    }

    private synchronized void progress(long began) {
        long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
        System.err.printf(
                Locale.ROOT,
                "%s%d of %d seeds, %d events, %d violations, %d s%s",
                terminal ? "\r" : "",
                hashes.size(),
                seeds,
                total.get("events"),
                failures.size(),
                seconds,
                terminal ? " " : "\n");
    }

    private RunReduction reduction() {
        return RunReduction.of(without, RunReduction.joined(calm), spanMillis);
    }

    /** Whether every kind of fault must have happened: that takes many seeds and a profile that has all. */
    private boolean expectsAllFaults() {
        return seeds >= SEEDS_WITH_ALL_FAULTS && profile.hasAllFaults();
    }

    private void report(long began) {
        failures.values().forEach(lines -> lines.forEach(System.out::println));
        TraceHash all = new TraceHash();
        hashes.values().forEach(all::add);
        System.out.println("simulator: " + total + " violations=" + failures.size() + " differentHashes="
                + differentHashes
                + " seconds=" + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " hash="
                + Long.toHexString(all.value()));
    }
}
