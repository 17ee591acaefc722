package io.balsa.sim.machine;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.SchemaMachine;
import io.balsa.machine.version.RecordedSchemas;
import io.balsa.sim.replay.Code;
import io.balsa.sim.replay.Observation;
import io.balsa.sim.replay.ReplayChecks;
import io.balsa.sim.replay.Requests;
import io.balsa.sim.replay.StackText;
import io.balsa.sim.replay.Step;
import io.balsa.sim.replay.StepProgress;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.typed.Command;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;

/**
 * Runs the seeds of a user's simulation on a thread of their own, which has its own {@code SimRuntime}. So
 * simulations can run side by side, and the caller can give up on a machine that never returns.
 */
@InternalApi
public final class MachineSimulation {
    /** The limit until the first step, in which the actor system starts. */
    private static final Duration LONGEST_START = Duration.ofMinutes(2);

    private final Plan plan;
    private final Requests requests;
    private final StepProgress progress = new StepProgress();
    private final EventCounts counts = new EventCounts();
    private volatile long seed;

    /**
     * What to simulate.
     *
     * @param old the code that the servers begin with, if they are upgraded
     * @param patience how long one step of a machine, or one replay in the second JVM, may take
     */
    public record Plan(
            Code<?> code,
            Optional<Code<?>> old,
            List<Generator> generators,
            List<FollowUp<?, ?>> followUps,
            long firstSeed,
            int seeds,
            long firstDate,
            Duration patience) {}

    /** Makes the commands or the queries for the machine of a name, which is empty for the main machine. */
    public record Generator(Step.Kind kind, String machine, Function<RandomGenerator, ?> function) {
        boolean makesCommands() {
            return kind == Step.Kind.COMMAND;
        }

        Object next(RandomGenerator random) {
            try {
                return function.apply(random);
            } catch (RuntimeException failure) {
                throw new AssertionError("A generator has thrown " + StackText.of(failure), failure);
            }
        }
    }

    /** Makes a command from the reply to a command of a type. */
    public record FollowUp<C extends Command<R>, R>(Class<C> type, Rule<C, R> rule) {
        /** The user's function. */
        public interface Rule<C, R> {
            Optional<?> next(C command, R reply, RandomGenerator random);
        }

        Optional<?> next(C command, R reply, RandomGenerator random) {
            try {
                return Objects.requireNonNull(rule.next(command, reply, random), "null in place of an Optional");
            } catch (RuntimeException failure) {
                throw new AssertionError("A generator has thrown " + StackText.of(failure), failure);
            }
        }

        /** Returns the name under which its commands are counted. */
        String count() {
            return "after " + type.getName();
        }
    }

    private MachineSimulation(Plan plan) {
        this.plan = plan;
        this.requests = new Requests(plan.code().newMachine());
        plan.generators().forEach(generator -> requests.sectionOf(generator.machine()));
        plan.old().ifPresent(this::checkUpgrade);
    }

    /**
     * Runs all seeds, and returns how often each kind of event has happened.
     *
     * @throws AssertionError when a seed fails, or when the seeds have shown nothing
     */
    public static ToLongFunction<String> run(Plan plan) {
        if (plan.generators().stream().noneMatch(Generator::makesCommands)) {
            throw new AssertionError("The simulation has no commands to run: add .commands(random -> ...).");
        }
        return new MachineSimulation(plan).run()::get;
    }

    private void checkUpgrade(Code<?> old) {
        Map<String, HostedMachine> before = HostedMachines.of(old.newMachine()).sections();
        Map<String, HostedMachine> after =
                HostedMachines.of(plan.code().newMachine()).sections();
        if (!before.keySet().equals(after.keySet())) {
            throw new IllegalArgumentException("the old and the new code must have machines of the same names");
        }
        before.forEach((name, machine) -> {
            int version = machine.newestVersion();
            HostedMachine next = after.get(name);
            if (version < next.oldestVersion() || version > next.newestVersion()) {
                throw new AssertionError("No rolling upgrade is possible: the old code runs version " + version
                        + ", and " + next.code().getClass().getName() + " only " + next.oldestVersion() + " to "
                        + next.newestVersion() + ". Let the new code support the old version too.");
            }
            if (machine.withSchemas().isPresent() && next.withSchemas().isPresent()) {
                SchemaMachine one = machine.withSchemas().get();
                SchemaMachine other = next.withSchemas().get();
                requireSame(version, one.schemas(version), other.schemas(version));
                requireSame(
                        version,
                        one.encodingOfVersion(version).forms(),
                        other.encodingOfVersion(version).forms());
            }
        });
    }

    private static void requireSame(int version, Set<String> before, Set<String> now) {
        if (!before.isEmpty() && !before.equals(now)) {
            throw new AssertionError("No node would start with the new code, because it changes the records of version "
                    + version + ": " + RecordedSchemas.difference(before, now)
                    + ". Make the change a new version, with after(...) in its handlers.");
        }
    }

    private EventCounts run() {
        try (ReplayChecks replays = new ReplayChecks(plan.code(), plan.old(), requests, progress)) {
            FutureTask<Void> seeds = new FutureTask<>(() -> runSeeds(replays), null);
            Thread thread = new Thread(seeds, "balsa-simulation");
            thread.setDaemon(true);
            thread.start();
            try {
                await(seeds, thread);
            } finally {
                progress.cancel();
                thread.interrupt();
            }
        }
        checkCounts(counts, plan.generators().stream().anyMatch(generator -> !generator.makesCommands()));
        requests.checkHandled();
        plan.followUps().forEach(this::checkUsed);
        return counts;
    }

    private void checkUsed(FollowUp<?, ?> followUp) {
        if (counts.get(followUp.count()) == 0) {
            throw new AssertionError("No reply to a " + followUp.type().getName() + " has led to a command. Generate"
                    + " such commands with .commands(...), and those that they need to succeed.");
        }
    }

    private void await(FutureTask<Void> seeds, Thread thread) {
        long steps = 0;
        long idleSince = System.nanoTime();
        while (!endsSoon(seeds)) {
            if (progress.steps() != steps) {
                steps = progress.steps();
                idleSince = System.nanoTime();
            }
            Duration limit = steps == 0 ? LONGEST_START : plan.patience();
            if (System.nanoTime() - idleSince > limit.toNanos() && !isDebugged()) {
                throw stuck(thread, limit);
            }
        }
    }

    private AssertionError stuck(Thread thread, Duration limit) {
        String stack = StackText.of(thread.getStackTrace());
        String where = progress.last().kind() == Step.Kind.START
                ? "A new machine, or the replay in the second JVM,"
                : "The step at " + requests.describe(progress.last());
        return new AssertionError("Seed " + seed + " fails: the machine does not return.\n" + where
                + " has not ended after " + limit.toSeconds() + " s." + stack
                + "\nA machine must not wait or loop for ever: all nodes would stop at the same command.");
    }

    private boolean endsSoon(FutureTask<Void> seeds) {
        try {
            seeds.get(1, TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException notYet) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("The simulation was interrupted in seed " + seed + ".", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AssertionError failure) {
                throw new AssertionError(failure.getMessage(), failure.getCause()); // with the stack of the test
            }
            throw new AssertionError("Seed " + seed + " cannot be run: " + e.getCause(), e.getCause());
        }
    }

    /** A machine may then stand at a breakpoint. */
    private static boolean isDebugged() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(option -> option.startsWith("-agentlib:jdwp"));
    }

    private void runSeeds(ReplayChecks replays) {
        for (int done = 0; done < plan.seeds(); done++) {
            long next = plan.firstSeed() + done;
            seed = next;
            MachineRun run = new MachineRun(next, plan, requests, progress);
            List<Step> steps = run.toEnd();
            List<Observation> model = replays.check(next, steps, done == plan.seeds() - 1);
            Optional<String> problem = run.problem(steps, model);
            if (problem.isPresent()) {
                replays.check(next, steps, true);
                throw replays.onlyInCluster(next, steps, problem.get());
            }
            counts.add("seeds", 1);
            counts.add(run.counts());
            count(steps, model);
        }
    }

    private void count(List<Step> steps, List<Observation> model) {
        for (int at = 1; at < steps.size(); at++) {
            Step step = steps.get(at);
            if (requests.isOfBalsa(step)) {
                continue;
            }
            boolean readable =
                    !requests.isUnreadable(step.machine(), model.get(at).reply());
            boolean changes =
                    !Arrays.equals(model.get(at - 1).state(), model.get(at).state());
            if (step.kind() == Step.Kind.COMMAND) {
                counts.add(readable ? "commands" : "unreadable", 1);
                counts.add("changes", changes ? 1 : 0);
            } else if (step.kind() == Step.Kind.QUERY && readable) {
                counts.add("queries", 1);
            }
        }
    }

    /** A check of something that never happened proves nothing. */
    static void checkCounts(EventCounts counts, boolean hasQueries) {
        if (counts.get("commands") == 0) {
            throw new AssertionError("The simulation has run no commands. The machine could not read "
                    + counts.get("unreadable") + ", and the cluster has refused any others, perhaps for their size."
                    + " Generate small commands for which the machine has a handler.");
        }
        if (counts.get("changes") == 0) {
            throw new AssertionError("None of the " + counts.get("commands") + " commands has changed the snapshot."
                    + " Generate commands that the machine accepts, and let its snapshot hold its state.");
        }
        if (hasQueries && counts.get("queries") == 0) {
            throw new AssertionError("The machine has answered no query. Generate queries that it accepts.");
        }
        if (counts.get("crashes") + counts.get("powerCuts") + counts.get("partitions") == 0) {
            throw new AssertionError("The simulation has run no faults. Run more seeds.");
        }
    }
}
