package io.balsa.it.longrun;

import io.balsa.history.BrokenPromise;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The program of the long run. It prints the faults as they come, then {@code PASSED} and a summary, or {@code FAILED}
 * and the reason. Its folder keeps the history, the samples of resources, the logs and the disks.
 */
final class LongRun {
    /** A run of this length must have had each kind of fault, and enough samples of resources. */
    private static final Duration COMPLETE = Duration.ofMinutes(60);

    /** A run of this length goes on until it has had each mistake, which a slow machine may not reach in time. */
    private static final Duration WITH_ALL_MISTAKES = Duration.ofMinutes(15);

    private final Duration duration;
    private final long seed;
    private final List<Fault> only;
    private final boolean hasShards;
    private final Path folder = Path.of("").toAbsolutePath();
    private final Vigil vigil;
    private final Resources resources = new Resources(folder);

    private LongRun(Duration duration, long seed, Duration patience, List<Fault> only, boolean hasShards) {
        this.hasShards = hasShards;
        this.only = only;
        this.duration = duration;
        this.seed = seed;
        this.vigil = new Vigil(patience);
    }

    /**
     * @param args minutes, seed, seconds of patience, the last release's distribution, the only faults or "",
     *     whether there are shards, and the format level at which the cluster begins
     */
    public static void main(String... args) {
        Timeouts.useShipped(true);
        LongRun run = new LongRun(
                Duration.ofMinutes(Long.parseLong(args[0])),
                Long.parseLong(args[1]),
                Duration.ofSeconds(Long.parseLong(args[2])),
                Stream.of(args[4].split(",", -1))
                        .filter(name -> !name.isEmpty())
                        .map(Fault::valueOf)
                        .toList(),
                Boolean.parseBoolean(args[5]));
        try {
            String summary = run.run(new Version(Path.of(args[3])), Integer.parseInt(args[6]));
            System.out.println("PASSED\n" + summary);
            System.exit(0);
        } catch (Throwable failure) {
            System.out.println("FAILED: " + failure);
            failure.printStackTrace(System.out);
            System.exit(1);
        }
    }

    private String run(Version released, int firstLevel) throws Exception {
        try (History history = new History(folder.resolve("history.jsonl"));
                FiveNodes nodes = new FiveNodes(folder, released, hasShards, vigil);
                Clients clients = new Clients(nodes, history, vigil);
                Operator operator = new Operator(nodes, vigil)) {
            vigil.alsoCheck(history::check);
            Injection injection = new Injection(
                    nodes,
                    operator,
                    new Backups(folder, nodes, operator, clients, vigil),
                    new Mistakes(nodes, operator, clients, vigil));
            Rounds rounds = new Rounds(nodes, injection, operator, history, vigil, new SplittableRandom(seed));
            try {
                nodes.startAll();
                operator.awaitFormats(firstLevel);
                return play(nodes, operator, clients, history, rounds);
            } catch (Exception | AssertionError failure) {
                history.note("fails: " + failure);
                keepEvidence(nodes, operator);
                preferBrokenPromise(failure, history);
                throw failure;
            }
        }
    }

    /** The other clients have gone on after the failure, and may have seen its cause. */
    private static void preferBrokenPromise(Throwable failure, History history) {
        if (!(failure instanceof BrokenPromise)) {
            history.check();
        }
    }

    private String play(FiveNodes nodes, Operator operator, Clients clients, History history, Rounds rounds)
            throws Exception {
        operator.awaitSound();
        clients.start(new SplittableRandom(seed));
        rounds.awaitProgress();
        Duration lasted = playRounds(nodes, operator, rounds);
        clients.stop();
        history.finish();
        operator.compareReplicas();
        nodes.requireNoAlarmOfReplicas();
        resources.judge();
        requireEnough(history, rounds);
        return summary(lasted, history, rounds);
    }

    /** Returns how long they have taken. */
    private Duration playRounds(FiveNodes nodes, Operator operator, Rounds rounds) throws Exception {
        long begin = System.nanoTime();
        for (double share = 0;
                share < 1 || rounds.count() < only.size();
                share = (double) (System.nanoTime() - begin) / duration.toNanos()) {
            if (!only.isEmpty()) {
                rounds.playOneOf(only);
                continue;
            }
            rounds.play(share);
            if (share >= Rounds.STEADY_FROM && operator.isBalanced()) {
                resources.sample(nodes);
            }
        }
        if (only.isEmpty() && duration.compareTo(WITH_ALL_MISTAKES) >= 0) {
            rounds.playMissingMistakes();
        }
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    private void requireEnough(History history, Rounds rounds) {
        if (history.catchUps() > rounds.count()) {
            throw new BrokenPromise(
                    "No watch has a gap",
                    history.catchUps() + " times the present values in " + rounds.count() + " rounds of faults");
        }
        List<Object> missing = new ArrayList<>(rounds.missingFaults());
        if (!resources.hasEnoughSamples()) {
            missing.add("samples of resources");
        }
        if (duration.compareTo(COMPLETE) >= 0 && !missing.isEmpty()) {
            throw new AssertionError("the run proves too little, without " + missing);
        }
    }

    private String summary(Duration lasted, History history, Rounds rounds) throws IOException {
        List<String> rows = new ArrayList<>(List.of("| what | count |", "| --- | --- |"));
        rows.add(String.format(Locale.ROOT, "| hours, with seed %d | %.2f |", seed, lasted.toSeconds() / 3600.0));
        rows.addAll(history.rows());
        rows.addAll(rounds.rows());
        rows.addAll(resources.rows());
        Files.write(folder.resolve("summary.md"), rows);
        return String.join("\n", rows);
    }

    private void keepEvidence(FiveNodes nodes, Operator operator) throws InterruptedException {
        try {
            Files.writeString(folder.resolve("status.txt"), operator.statusOfAll());
            Resources.dumpThreads(ProcessHandle.current(), folder.resolve("threads-clients.txt"));
            nodes.dumpThreads();
        } catch (IOException | RuntimeException | AssertionError another) {
            System.out.println("some evidence is missing: " + another);
        }
    }
}
