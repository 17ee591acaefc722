package io.balsa.testkit;

import io.balsa.machine.StateMachine;
import io.balsa.model.MachineAddress;
import io.balsa.sim.machine.MachineSimulation;
import io.balsa.sim.machine.MachineSimulation.FollowUp;
import io.balsa.sim.machine.MachineSimulation.Generator;
import io.balsa.sim.replay.Code;
import io.balsa.sim.replay.Step;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.typed.Command;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Tests a state machine in simulated clusters:
 *
 * <pre>{@code
 * Simulation.of(Bank::new)
 *         .commands(random -> new Transfer("ann", "bob", random.nextInt(100)))
 *         .invariant(bank -> bank.total() == 1000)
 *         .run();
 * }</pre>
 *
 * <p>Each seed runs three nodes in virtual time, with crashes, power cuts, partitions, snapshots and retried commands.
 * The replicas must agree, and a single sequential state machine must explain all replies to the clients. The commands
 * are then replayed with a snapshot after each one, and in a second JVM with a different hash salt, locale, time zone,
 * charset and clock. A failure is shrunk to a few commands, and says what differs.
 *
 * <p>The second JVM also watches what the state machine reads: a clock, unseeded random numbers, the default time zone,
 * locale or charset, a system property, an environment variable, a file, or a fact about the host. Such a read fails
 * even if it has no effect in these seeds; see {@link #allowRead}.
 *
 * <p>The effects of a typed state machine need no set-up. Clients wait for their stashed commands, cancel some, and
 * die, so that their sessions end. Readers confirm events, crash, resume, and are removed. In three seeds of four, the
 * state machine's log time jumps by delays that its handlers have requested, so that long timers fire too. Each timer
 * must fire once and on time, each stashed command must have one answer, and each reader must get each event.
 *
 * <p>Further replays find a query that writes, a {@code restore} that keeps old entries, and a {@code freeze} or {@code
 * digest} that does not copy. The nodes of a {@code DiskMachine} keep their store on the simulated disks, without
 * RocksDB.
 *
 * <p>The second JVM runs the static initializer of the factory's class. An agent gives it different clocks for
 * {@code System}, {@code java.time}, {@code Date} and {@code Calendar}. A dependence on the hash codes of enums from a
 * jar may stay hidden. Enums in the build folders get new ones twice for each of the first 20 seeds. A seed creates a
 * few hundred state machines and writes the state after each step, so its run time grows with the state.
 *
 * <p>A simulation is immutable: each method returns a new one. Any thread may run it, even concurrently with others.
 *
 * @param <M> the class of the state machine
 */
public final class Simulation<M extends StateMachine> {
    private static final int DEFAULT_SEEDS = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Code<M> code;
    private final Optional<Code<?>> old;
    private final List<Generator> generators;
    private final List<FollowUp<?, ?>> followUps;
    private final Seeds seeds;

    /** @param date at which each begins, in ms since 1970 */
    private record Seeds(long first, int count, long date) {}

    private Simulation(
            Code<M> code,
            Optional<Code<?>> old,
            List<Generator> generators,
            List<FollowUp<?, ?>> followUps,
            Seeds seeds) {
        this.code = code;
        this.old = old;
        this.generators = generators;
        this.followUps = followUps;

        this.seeds = seeds;
    }

    /**
     * Creates a new, empty state machine on each call. The second JVM gets a serialized copy, so a lambda may capture
     * only serializable values, and not the test itself.
     *
     * @param <M> the class of the state machine
     */
    @FunctionalInterface
    public interface Factory<M extends StateMachine> extends Supplier<M>, Serializable {}

    /**
     * Generates a command from a reply; see {@link #onReply}.
     *
     * @param <C> the type of the command that was answered
     * @param <R> the type of its reply
     */
    @FunctionalInterface
    public interface ReplyGenerator<C, R> {
        /** Returns the next command, if there is one. It must depend on nothing but the arguments. */
        Optional<? extends Command<?>> next(C command, R reply, RandomGenerator random);
    }

    /**
     * Creates a simulation of 20 seeds, starting at seed 1. The state machine may be typed, byte-based, or a group of
     * several.
     */
    public static <M extends StateMachine> Simulation<M> of(Factory<M> machine) {
        Code<M> code = new Code<>(Objects.requireNonNull(machine, "machine"), List.of(), List.of());
        return new Simulation<>(
                code,
                Optional.empty(),
                List.of(),
                List.of(),
                new Seeds(1, DEFAULT_SEEDS, SimEnvironment.WALL_CLOCK_AT_START));
    }

    /**
     * Adds a generator of commands. Several generators are used equally often.
     *
     * @param generator returns a {@code Command} for a typed state machine, and a {@code byte[]} or a {@code String}
     *     (sent as UTF-8) for any other. A seed can be repeated only if the generator depends on nothing but its
     *     argument
     */
    public Simulation<M> commands(Function<RandomGenerator, ?> generator) {
        return with(Step.Kind.COMMAND, "", generator);
    }

    /** Adds a generator of commands for the state machine of this name in a {@code NamedMachines}. */
    public Simulation<M> commands(String machine, Function<RandomGenerator, ?> generator) {
        return with(Step.Kind.COMMAND, MachineAddress.check(machine), generator);
    }

    /**
     * Adds a generator that sees the replies to one kind of command of a typed state machine, for commands that need
     * them: a worker can finish only a job that it has claimed. It also sees the replies to stashed commands, and to
     * its own. The same client sends its command to the same state machine within 200 ms, unless that client has died
     * or is busy.
     *
     * @param type a record, or an interface of records
     */
    public <R, C extends Command<R>> Simulation<M> onReply(Class<C> type, ReplyGenerator<C, R> generator) {
        FollowUp<C, R> followUp = new FollowUp<>(
                Objects.requireNonNull(type, "type"), Objects.requireNonNull(generator, "generator")::next);
        return new Simulation<>(code, old, generators, append(followUps, followUp), seeds);
    }

    /**
     * Adds a generator of queries. A quarter of the requests are then queries; without a generator none is tested.
     *
     * @param generator returns a {@code Query} for a typed state machine, and a {@code byte[]} or a {@code String} for
     *     any other
     */
    public Simulation<M> queries(Function<RandomGenerator, ?> generator) {
        return with(Step.Kind.QUERY, "", generator);
    }

    /** Adds a generator of queries for the state machine of this name in a {@code NamedMachines}. */
    public Simulation<M> queries(String machine, Function<RandomGenerator, ?> generator) {
        return with(Step.Kind.QUERY, MachineAddress.check(machine), generator);
    }

    private Simulation<M> with(Step.Kind kind, String machine, Function<RandomGenerator, ?> function) {
        Generator generator = new Generator(kind, machine, Objects.requireNonNull(function, "generator"));
        return new Simulation<>(code, old, append(generators, generator), followUps, seeds);
    }

    /**
     * Adds a condition that must hold in a new state machine and after every step. It must not change the state
     * machine. It may throw, as assertions do. A failure report identifies it by its number, starting at 1.
     */
    public Simulation<M> invariant(Predicate<? super M> condition) {
        return withInvariant("invariant " + (code.invariants().size() + 1), condition);
    }

    /** Adds an invariant that a failure report identifies by this name. */
    public Simulation<M> invariant(String name, Predicate<? super M> condition) {
        return withInvariant("the invariant \"" + Objects.requireNonNull(name, "name") + "\"", condition);
    }

    private Simulation<M> withInvariant(String name, Predicate<? super M> condition) {
        Code.Invariant<M> invariant = new Code.Invariant<>(name, Objects.requireNonNull(condition, "condition"));
        Code<M> checked = new Code<>(code.factory(), append(code.invariants(), invariant), code.allowedReads());
        return new Simulation<>(checked, old, generators, followUps, seeds);
    }

    /**
     * Allows a read that cannot change a state, a reply or an event: the {@code System.nanoTime} of a metric, or a
     * property that is the same on all nodes forever. The replays still fail if they see an effect of it.
     *
     * <p>Any other read of a value that can differ between nodes fails immediately, because its effect may need a date,
     * a letter or a setting that no seed has. It counts in all code that the state machine runs on its own thread, from
     * static initializers to libraries. It does not count where a logger, Jackson, Balsa or a common metrics library
     * reads for itself, or where the JDK initializes itself. {@code String.format} and
     * {@code DateTimeFormatter.ofPattern} always fetch the locale, so they count only with a format that uses it.
     * Identity hash codes and the order of sets are everywhere and mostly harmless, so they fail only by their effect.
     *
     * <p>A read in the static initializer of the test counts only if the state machine's classes use the field that it
     * sets.
     *
     * @param name as shown in the failure report: that of a property or variable, or a call such as
     *     {@code "System.nanoTime"}. The full name of a class or package allows all reads while its code runs
     * @throws IllegalArgumentException when the name is blank
     */
    public Simulation<M> allowRead(String name) {
        if (name.isBlank()) {
            throw new IllegalArgumentException("a blank name allows no read: pass the name that the failure gives");
        }
        Code<M> allowing = new Code<>(code.factory(), code.invariants(), append(code.allowedReads(), name));
        return new Simulation<>(allowing, old, generators, followUps, seeds);
    }

    /**
     * Runs a rolling upgrade in each seed: all nodes begin with the old state machine, and get the new one one at a
     * time, under faults and load. As long as both run the same version, they must have the same replies and states.
     * The invariants are checked in the new state machine only.
     */
    public Simulation<M> upgradeFrom(Factory<?> oldMachine) {
        Code<?> before = Code.withoutInvariants(Objects.requireNonNull(oldMachine, "oldMachine"));
        return new Simulation<>(code, Optional.of(before), generators, followUps, seeds);
    }

    /**
     * Sets how many seeds are run.
     *
     * @throws IllegalArgumentException when {@code count} is less than 1
     */
    public Simulation<M> seeds(int count) {
        if (count < 1) {
            throw new IllegalArgumentException(count + " seeds would test nothing: run at least 1");
        }
        return new Simulation<>(code, old, generators, followUps, new Seeds(seeds.first(), count, seeds.date()));
    }

    /** Sets the date at which each seed begins. The default is 2027-01-15T08:00:00Z. It advances with log time. */
    public Simulation<M> date(Instant first) {
        Seeds dated = new Seeds(seeds.first(), seeds.count(), TestClock.checked(first, Instant.EPOCH));
        return new Simulation<>(code, old, generators, followUps, dated);
    }

    /** Sets the first seed; the others follow it. Pass a number that changes to run new seeds in each build. */
    public Simulation<M> firstSeed(long seed) {
        return new Simulation<>(code, old, generators, followUps, new Seeds(seed, seeds.count(), seeds.date()));
    }

    /** Runs only this seed, to repeat a failure. A seed behaves differently with another version of Balsa. */
    public Simulation<M> seed(long seed) {
        return firstSeed(seed).seeds(1);
    }

    /**
     * Runs the seeds until one fails.
     *
     * @throws AssertionError when a seed fails; when a step of the state machine takes more than a minute; when the
     *     seeds have injected no fault, or run no command that changed the state; when an {@link #onReply} has
     *     generated no command; when this thread is interrupted
     * @throws IllegalArgumentException when the factory cannot be serialized, or lacks a state machine that is named
     */
    public Report run() {
        return new Report(MachineSimulation.run(new MachineSimulation.Plan(
                code, old, generators, followUps, seeds.first(), seeds.count(), seeds.date(), PATIENCE)));
    }

    private static <T> List<T> append(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    /** Statistics of a simulation, summed over all its seeds. */
    public static final class Report {
        private final ToLongFunction<String> counts;

        private Report(ToLongFunction<String> counts) {
            this.counts = counts;
        }

        /** Returns the number of seeds. */
        public long seeds() {
            return counts.applyAsLong("seeds");
        }

        /**
         * Returns the number of commands that were applied, without those that a typed state machine could not read.
         */
        public long commands() {
            return counts.applyAsLong("commands");
        }

        /** Returns the number of queries that were answered. */
        public long queries() {
            return counts.applyAsLong("queries");
        }

        /** Returns how often a command reached a node that had received it before. */
        public long repeatedCommands() {
            return counts.applyAsLong("repeated");
        }

        /** Returns how often the process of a node was killed. */
        public long crashes() {
            return counts.applyAsLong("crashes");
        }

        /** Returns how often a node lost its power, and perhaps data that it had not synced. */
        public long powerCuts() {
            return counts.applyAsLong("powerCuts");
        }

        /** Returns how often the nodes were split into two sides. */
        public long partitions() {
            return counts.applyAsLong("partitions");
        }

        /** Returns how often a node began to take a snapshot. */
        public long snapshots() {
            return counts.applyAsLong("snapshots");
        }

        /** Returns how often the leader's snapshot replaced the state of a running state machine. */
        public long snapshotsInstalled() {
            return counts.applyAsLong("installed");
        }

        /** Returns how often a node got the new code. */
        public long upgrades() {
            return counts.applyAsLong("upgrades");
        }

        /** Returns how many timers of typed state machines have fired. */
        public long timers() {
            return counts.applyAsLong("timers");
        }

        /** Returns how many commands typed state machines have stashed. */
        public long waiters() {
            return counts.applyAsLong("waiters");
        }

        /** Returns how many events typed state machines have emitted. */
        public long events() {
            return counts.applyAsLong("events");
        }

        /** Returns how often a handler of {@code onSessionEnded} has run. */
        public long endedSessions() {
            return counts.applyAsLong("endedSessions");
        }

        @Override
        public String toString() {
            return seeds() + " seeds: " + commands() + " commands, " + repeatedCommands() + " repeated, " + queries()
                    + " queries, " + crashes() + " crashes, " + powerCuts() + " power cuts, " + partitions()
                    + " partitions, " + snapshots() + " snapshots, " + snapshotsInstalled() + " installed, "
                    + upgrades() + " upgrades, " + timers() + " timers, " + waiters() + " waiters, " + events()
                    + " events, " + endedSessions() + " ended sessions";
        }
    }
}
