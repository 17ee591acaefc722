package io.balsa.sim.replay;

import io.balsa.InternalApi;
import io.balsa.machine.DateUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Runs all replays of a seed. When one fails, it makes sure of the cause, shrinks the steps, and reports them. */
@InternalApi
public final class ReplayChecks implements AutoCloseable {
    private static final Duration LONGEST_SHRINKING = Duration.ofSeconds(10);

    /** Lets a clock of milliseconds move between two short replays. */
    private static final Duration PAUSE = Duration.ofMillis(2);

    /** So many machines are compared with the model when only chance makes them differ. */
    private static final int TWINS = 10;

    private static final int CONFIRMATIONS = 3;

    private final LocalReplays local;
    private final LocalReplays detailed;
    private final SecondJvmReplays secondJvm;
    private final Requests requests;

    /** @param old the code that a rolling upgrade replaces */
    public ReplayChecks(Code<?> code, Optional<Code<?>> old, Requests requests, StepProgress progress) {
        this.secondJvm = new SecondJvmReplays(code, progress);
        this.local = new LocalReplays(code, old, progress, false);
        this.detailed = new LocalReplays(code, old, progress, true);
        this.requests = requests;
    }

    /**
     * Replays the steps of a seed in all ways.
     *
     * @param last whether no seed follows, so that this one must fill the remaining rounds of the second JVM
     * @return what the model shows after each step
     * @throws AssertionError when a replay fails
     */
    public List<Observation> check(long seed, List<Step> steps, boolean last) {
        List<Observation> model = local.model(steps);
        Optional<Counterexample> found = local.findAny(steps, model).or(() -> secondJvm.findAny(steps, model));
        while (found.isEmpty() && last && needsRounds()) {
            found = secondJvm.findAny(steps, model);
        }
        if (found.isPresent()) {
            Counterexample smallest = shrink(confirm(found.get(), steps));
            if (smallest.cause() == Cause.NOT_DETERMINISTIC || smallest.cause() == Cause.NOT_EMPTY) {
                secondJvm.watch(steps);
            }
            throw new AssertionError(new CounterexampleReport(seed, steps, requests).of(smallest, secondJvm.reads()));
        }
        if (!secondJvm.reads().isEmpty()) {
            throw new AssertionError(new CounterexampleReport(seed, steps, requests).ofReads(secondJvm.reads()));
        }
        return model;
    }

    private boolean needsRounds() {
        return secondJvm.reads().isEmpty() && secondJvm.rounds() < SecondJvmReplays.FEWEST_ROUNDS;
    }

    /** Returns what one machine shows after each step, up to its first failure, and checks nothing. */
    public List<Observation> model(List<Step> steps) {
        return local.model(steps);
    }

    /** Returns the failure for a problem of the cluster that {@link #check} has not explained. */
    public AssertionError onlyInCluster(long seed, List<Step> steps, String problem) {
        return new AssertionError(new CounterexampleReport(seed, steps, requests).ofCluster(problem));
    }

    /**
     * A machine that is not deterministic can fail in any replay, so another cause counts only if it shows each time.
     * What does not show again in this JVM may be a clock of seconds that has just moved on.
     */
    private Counterexample confirm(Counterexample found, List<Step> all) {
        if (found.cause() == Cause.NOT_EMPTY) {
            return again(found.cause(), all).orElse(found);
        }
        return again(Cause.NOT_DETERMINISTIC, all)
                .or(() -> eachTime(found))
                .or(() -> secondJvm.findAny(all, local.model(all)).flatMap(this::eachTime))
                .orElse(found.as(Cause.NOT_DETERMINISTIC));
    }

    private Optional<Counterexample> eachTime(Counterexample found) {
        List<Counterexample> repeated = IntStream.range(0, CONFIRMATIONS)
                .mapToObj(attempt -> again(found.cause(), found.steps()))
                .flatMap(Optional::stream)
                .filter(same -> same.steps().size() == found.steps().size())
                .toList();
        return repeated.stream().filter(any -> repeated.size() == CONFIRMATIONS).findFirst();
    }

    /** Looks for one cause in these steps, and reads the fields. */
    private Optional<Counterexample> again(Cause cause, List<Step> steps) {
        List<Observation> model = detailed.model(steps);
        if (SecondJvmReplays.canFind(cause)) {
            return model.get(model.size() - 1).hasFailed() ? Optional.empty() : secondJvm.find(cause, steps, model);
        }
        if (cause != Cause.NOT_DETERMINISTIC) {
            return detailed.find(cause, steps, model);
        }
        LockSupport.parkNanos(PAUSE.toNanos());
        return IntStream.range(0, TWINS)
                .mapToObj(attempt -> detailed.find(cause, steps, model))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Leaves out halves, quarters and at last single steps, as long as the same cause shows. */
    private Counterexample shrink(Counterexample found) {
        long deadline = System.nanoTime() + LONGEST_SHRINKING.toNanos();
        Counterexample smallest = found;
        int size = found.steps().size() / 2;
        while (size > 0 && System.nanoTime() - deadline < 0) {
            Counterexample smaller = withoutGroups(smallest, size, deadline);
            boolean shrunk = smaller.steps().size() < smallest.steps().size();
            size = size == 1 && shrunk ? 1 : Math.min(size / 2, smaller.steps().size());
            smallest = smaller;
        }
        return smallest;
    }

    private Counterexample withoutGroups(Counterexample found, int size, long deadline) {
        Counterexample smallest = found;
        int from = 1;
        while (from < smallest.steps().size() && System.nanoTime() - deadline < 0) {
            List<Step> fewer = new ArrayList<>(smallest.steps());
            boolean removed =
                    fewer.subList(from, Math.min(fewer.size(), from + size)).removeIf(this::mayBeLeftOut);
            Optional<Counterexample> smaller = removed ? again(found.cause(), fewer) : Optional.empty();
            smallest = smaller.orElse(smallest);
            from += smaller.isPresent() ? 0 : size;
        }
        return smallest;
    }

    /** Without its stamps, a handler would get a date that no cluster gives it. */
    private boolean mayBeLeftOut(Step step) {
        return step.isOptional()
                && (step.kind() != Step.Kind.DATE
                        || requests.machines().stream().map(DateUse::of).noneMatch(DateUse.READS::equals));
    }

    /** Ends the second JVM. Any thread may call this. */
    @Override
    public void close() {
        secondJvm.close();
    }
}
