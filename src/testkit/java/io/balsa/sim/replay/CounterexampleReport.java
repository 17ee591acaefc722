package io.balsa.sim.replay;

import io.balsa.machine.DiskMachine;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.StateMachine;
import io.balsa.typed.TypedMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Writes the message of a failed seed. */
final class CounterexampleReport {
    private static final int MOST_STEPS = 30;
    private static final int MOST_FIELDS = 8;
    private static final int MOST_READS = 8;
    private static final int LONGEST_VALUE = 200;
    private static final int WIDTH = 100;

    private final long seed;
    private final List<Step> allSteps;
    private final Requests requests;
    private final List<String> lines = new ArrayList<>();

    /** @param allSteps all steps of the seed */
    CounterexampleReport(long seed, List<Step> allSteps, Requests requests) {
        this.seed = seed;
        this.allSteps = allSteps;
        this.requests = requests;
    }

    /** @param reads of the machine, which may be the reason */
    String of(Counterexample found, List<Read> reads) {
        Cause cause = found.cause();
        addHeadline(cause);
        addSteps(found.steps());
        long index = found.steps().get(found.steps().size() - 1).index();
        if (found.actual().hasFailed() && (cause == Cause.EXCEPTION || cause == Cause.INVARIANT)) {
            add("At index " + index + ":", failureOf(found.actual()));
            addFields(found);
        } else {
            lines.add("First difference, at index " + index + ":");
            addDifferences(found);
        }
        addHintsForTypedMachines(found);
        reads.stream().limit(MOST_READS).forEach(this::addRead);
        return withAdvice(cause);
    }

    /** Reports reads that have shown no effect. */
    String ofReads(List<Read> reads) {
        lines.add("Seed " + seed + " fails: the machine reads what can differ between nodes.");
        for (Read read : reads.subList(0, Math.min(reads.size(), MOST_READS))) {
            addRead(read);
            lines.add("  first at " + requests.describe(read.step()));
            lines.add("  " + read.source().advice);
            lines.add("  If the read is harmless, add .allowRead(\"" + read.name() + "\") before .run().");
        }
        if (reads.size() > MOST_READS) {
            lines.add("There are " + (reads.size() - MOST_READS) + " more. allowRead also takes a class or a package.");
        }
        addHowToRepeat();
        return String.join("\n", lines);
    }

    private void addRead(Read read) {
        lines.add("It reads " + read.describe());
    }

    private void addHowToRepeat() {
        lines.add("To repeat only this seed, add .seed(" + seed + ") before .run().");
    }

    private void addHintsForTypedMachines(Counterexample found) {
        List<StateMachine> typed = requests.machines().stream()
                .filter(TypedMachine.class::isInstance)
                .toList();
        if (!typed.isEmpty() && found.actual().thrown().startsWith(UnsupportedOperationException.class.getName())) {
            lines.add("The collections of a typed state are unmodifiable: copy one before you change it.");
        }
        boolean upgraded = found.steps().stream().anyMatch(step -> step.kind() == Step.Kind.UPGRADE);
        if (found.cause() == Cause.INVARIANT
                && !upgraded
                && typed.stream().map(HostedMachine::of).anyMatch(one -> one.oldestVersion() < one.newestVersion())) {
            lines.add("An earlier version runs here, and state() is what the migration makes of it: check that.");
        }
    }

    String ofCluster(String problem) {
        addHeadline(Cause.ONLY_IN_CLUSTER);
        add("What happened:", problem);
        addSteps(allSteps);
        return withAdvice(Cause.ONLY_IN_CLUSTER);
    }

    private void addHeadline(Cause cause) {
        lines.add("Seed " + seed + " fails: " + cause.headline + ".");
    }

    private void addSteps(List<Step> steps) {
        int count = steps.size() - 1;
        int shown = Math.min(count, MOST_STEPS);
        lines.add("Steps (" + count + " of the " + (allSteps.size() - 1) + " that were run"
                + (shown < count ? "; these are the last " + shown : "") + "):");
        steps.subList(steps.size() - Math.max(1, shown), steps.size())
                .forEach(step -> lines.add("  " + requests.describe(step)));
    }

    private static String failureOf(Observation seen) {
        return seen.hasFailed() ? seen.thrown() + seen.brokenInvariant() : "no failure";
    }

    private void addDifferences(Counterexample found) {
        Observation expected = found.expected();
        Observation actual = found.actual();
        if (expected.hasFailed() || actual.hasFailed()) {
            addPair(found, "failure", failureOf(expected), failureOf(actual));
        }
        if (!expected.thrown().isEmpty() || !actual.thrown().isEmpty()) {
            return;
        }
        addBytes(found, "reply", expected.reply(), actual.reply());
        if (!addFields(found)) {
            addBytes(found, "snapshot or digest", expected.state(), actual.state());
        }
        if (isPermutation(expected.state(), actual.state())) {
            lines.add("  The snapshots have the same bytes in another order. If the states are equal, write them");
            lines.add("  sorted, or implement Digestible.");
        }
        if (!expected.answersToHost().equals(actual.answersToHost())) {
            addPair(found, "answers to the host", expected.answersToHost(), actual.answersToHost());
        }
    }

    private static boolean isPermutation(byte[] one, byte[] other) {
        byte[][] sorted = {one.clone(), other.clone()};
        Arrays.sort(sorted[0]);
        Arrays.sort(sorted[1]);
        return !Arrays.equals(one, other) && Arrays.equals(sorted[0], sorted[1]);
    }

    private void addBytes(Counterexample found, String what, byte[] expected, byte[] actual) {
        if (!Arrays.equals(expected, actual)) {
            addPair(found, what, ByteText.whereDifferent(expected, actual), ByteText.whereDifferent(actual, expected));
        }
    }

    /** Returns whether any field differs. */
    private boolean addFields(Counterexample found) {
        Map<String, String> expected = found.expected().fields();
        Map<String, String> actual = found.actual().fields();
        Set<String> paths = new TreeSet<>(expected.keySet());
        paths.addAll(actual.keySet());
        paths.removeIf(
                path -> !found.actual().thrown().isEmpty() || Objects.equals(expected.get(path), actual.get(path)));
        paths.stream()
                .limit(MOST_FIELDS)
                .forEach(path -> addPair(found, path, valueAt(path, expected), valueAt(path, actual)));
        if (paths.size() > MOST_FIELDS) {
            lines.add("  and " + (paths.size() - MOST_FIELDS) + " more fields");
        }
        return !paths.isEmpty();
    }

    private static String valueAt(String path, Map<String, String> fields) {
        String value = fields.getOrDefault(path, "(absent)");
        return value.length() > LONGEST_VALUE ? value.substring(0, LONGEST_VALUE) + "..." : value;
    }

    private void addPair(Counterexample found, String what, String expected, String actual) {
        Cause cause = found.cause();
        int width = Math.max(cause.expected.length(), cause.actual.length()) + 1;
        lines.add("  " + what);
        addValue(cause.expected, width, expected);
        addValue(cause.actual, width, actual);
    }

    private void addValue(String side, int width, String value) {
        lines.add("    " + side + ":" + " ".repeat(width - side.length()) + value.replace("\n", "\n    "));
    }

    private void add(String title, String text) {
        lines.add(title);
        text.lines().forEach(line -> lines.add("  " + line));
    }

    /** A machine on disk has no code for snapshots that could be wrong. */
    private String adviceFor(Cause cause) {
        boolean ofSnapshot = cause == Cause.SNAPSHOT_INCOMPLETE || cause == Cause.RESTORE_KEEPS_OLD_STATE;
        if (!ofSnapshot || requests.machines().stream().noneMatch(DiskMachine.class::isInstance)) {
            return cause.advice;
        }
        String onDisk = "A machine on disk loses its fields at a restart: keep all that it remembers in the store.";
        return requests.machines().stream().allMatch(DiskMachine.class::isInstance)
                ? onDisk
                : onDisk + " In a machine on the heap: " + cause.advice;
    }

    private String withAdvice(Cause cause) {
        List<String> suspects = SuspectLines.of(cause, requests.machines());
        if (!suspects.isEmpty()) {
            add("Lines to look at:", String.join("\n", suspects));
        }
        lines.add(adviceFor(cause)
                .replaceAll("(.{1," + WIDTH + "})(?: |$)", "$1\n")
                .strip());
        addHowToRepeat();
        if (cause == Cause.OTHER_JVM || cause == Cause.NOT_EMPTY) {
            lines.add("If it passes alone, an earlier seed has left something in a static field.");
        }
        return String.join("\n", lines);
    }
}
