package io.balsa.sim;

import io.balsa.config.Discovery;
import io.balsa.config.Settings;
import io.balsa.machine.StateMachine;
import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * What all servers and clients of one run share: the runtime, the actor system, the network, the trace, the random
 * numbers, and how slow and how exact machines are.
 */
final class SimEnvironment {
    static final String CLUSTER = "simulated";
    static final String GROUP = "main";
    static final int LARGEST_COMMAND = 1024 * 1024;

    /** No client of a run sends more in one request. */
    static final int LARGEST_REQUEST = 256 * 1024;

    private final SimRuntime runtime = SimRuntime.current();
    private final SimSystem system;
    private final SimNetwork network;
    private final SplittableRandom random;
    private final ReadableTrace trace;
    private Tuning tuning;
    private long longestSyncNanos;
    private long longestApplyNanos;
    private double drift;
    private boolean hasFreezableMachines;
    private boolean contested;
    private boolean preferences;
    private boolean shipped;
    private int formatLevel = FormatLevel.FIRST;
    private final Set<NodeId> upgraded = new TreeSet<>();
    private Function<NodeId, Settings.Replica> replicas = node -> new Settings.Replica(0, Duration.ZERO, false);
    private Function<NodeId, Settings.Store> stores =
            node -> new Settings.Store(false, 1 << 20, 1 << 11, 0, 2, Duration.ZERO, Duration.ofMinutes(1));
    private long flushBytes = 1 << 12;
    private long wallClockAtStart = SimServer.WALL_CLOCK_AT_START;
    private BiFunction<SimProcess, StateMachine, StateMachine> machines = (process, main) -> main;

    private SimEnvironment(long seed, Tuning tuning) {
        this.tuning = tuning;
        SplittableRandom root = new SplittableRandom(seed);
        system = SimSystem.fresh(root.nextLong());
        network = new SimNetwork(runtime, new WireCodec(system.actors()), root.nextLong());
        random = root;
        trace = new ReadableTrace(runtime);
        network.onLoss(trace::lost);
    }

    /** An environment in which nothing runs yet. */
    static SimEnvironment of(long seed, Tuning tuning) {
        return new SimEnvironment(seed, tuning);
    }

    /**
     * Settings that differ between tests and seeds. With small sizes a short log already has several segments, is read
     * back from disk, and reaches the limits.
     */
    record Tuning(
            int segmentBytes,
            long tailBytes,
            int maxBatchBytes,
            int maxInFlight,
            int maxPendingBytes,
            int maxPendingReads,
            int sessions,
            Settings.Snapshots snapshots) {
        /** No snapshots. */
        private static final Settings.Snapshots NEVER = new Settings.Snapshots(
                Long.MAX_VALUE,
                1,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                0,
                0,
                2,
                64 * 1024,
                4,
                Duration.ofSeconds(1),
                Long.MAX_VALUE);

        static final Tuning ORDINARY = new Tuning(64 * 1024, 64 * 1024, 16 * 1024, 4, 256 * 1024, 100, 16, NEVER);
        static final Tuning TIGHT = new Tuning(4 * 1024, 1024, 512, 3, 2 * 1024, 20, 6, NEVER);
        static final Tuning LOOSE = new Tuning(2 * 1024, 4 * 1024, 4 * 1024, 8, 64 * 1024, 100, 16, NEVER);

        /** The same with room for so many sessions, which then last a quarter of as many seconds. */
        Tuning withSessions(int most) {
            return new Tuning(
                    segmentBytes,
                    tailBytes,
                    maxBatchBytes,
                    maxInFlight,
                    maxPendingBytes,
                    maxPendingReads,
                    most,
                    snapshots);
        }

        /** The same with snapshots by these limits. */
        Tuning withSnapshots(Settings.Snapshots limits) {
            return new Tuning(
                    segmentBytes,
                    tailBytes,
                    maxBatchBytes,
                    maxInFlight,
                    maxPendingBytes,
                    maxPendingReads,
                    sessions,
                    limits);
        }
    }

    SimRuntime runtime() {
        return runtime;
    }

    SimSystem system() {
        return system;
    }

    SimNetwork network() {
        return network;
    }

    SplittableRandom random() {
        return random;
    }

    ReadableTrace trace() {
        return trace;
    }

    /** Sets the longest time of a sync from now on. */
    void slowDisks(Duration force) {
        longestSyncNanos = force.toNanos();
    }

    /** Draws the time of the next sync. */
    long nextSyncNanos() {
        return longestSyncNanos == 0 ? 0 : random.nextLong(longestSyncNanos);
    }

    /** Sets the longest time that a state machine takes for a command from now on. */
    void slowMachines(Duration apply) {
        longestApplyNanos = apply.toNanos();
    }

    /** Draws the time that a state machine takes for the next command. */
    long nextApplyNanos() {
        return longestApplyNanos == 0 ? 0 : random.nextLong(longestApplyNanos);
    }

    /** Lets the clocks of processes that start from now on be fast or slow by up to this share. */
    void driftingClocks(double share) {
        drift = share;
    }

    /**
     * Decides whether the state machines of processes that start from now on can go on applying commands while a
     * snapshot of them is written.
     */
    void useFreezableMachines(boolean freeze) {
        hasFreezableMachines = freeze;
    }

    boolean hasFreezableMachines() {
        return hasFreezableMachines;
    }

    /**
     * Lets the servers that start from now on have other state machines beside that of the simulator.
     *
     * @param all makes a group of machines from the process of a server and the machines that it has so far
     */
    void addMachines(BiFunction<SimProcess, StateMachine, StateMachine> all) {
        BiFunction<SimProcess, StateMachine, StateMachine> before = machines;
        machines = (process, main) -> all.apply(process, before.apply(process, main));
    }

    /** Returns what the server in this process hosts, given its main machine. */
    StateMachine machines(SimProcess process, StateMachine main) {
        return machines.apply(process, main);
    }

    /**
     * Makes conditions hard on leases: every clock is as wrong as allowed, two of three are fast, and elections follow
     * sooner.
     */
    void contestedLeases(boolean contest) {
        contested = contest;
    }

    /**
     * Whether conditions are hard on leases. Then a process also counts as having its data folder since the one before
     * it ended, which shortens the time in which it may not vote.
     */
    boolean contestsLeases() {
        return contested;
    }

    /** Gives the servers that start from now on the timings that Balsa ships, in place of shorter ones. */
    void shippedTimings() {
        shipped = true;
    }

    /** Gives the servers different priorities, so that some are preferred as leaders. */
    void preferences(boolean prefer) {
        preferences = prefer;
    }

    /**
     * Lets servers that start from now on accept the newest formats, which their cluster uses once all members
     * have said so.
     */
    void newestFormats() {
        formatsUpTo(FormatLevel.NEWEST);
    }

    /** Sets the newest format level that servers accept until they are upgraded. */
    void formatsUpTo(int level) {
        formatLevel = level;
    }

    /** Lets one server accept the newest formats from its next start on. */
    void upgrade(NodeId node) {
        upgraded.add(node);
    }

    /** Sets the quota and the comparisons of each server that starts from now on. */
    void replicas(Function<NodeId, Settings.Replica> settings) {
        replicas = settings;
    }

    /** Sets how each server that starts from now on keeps state on disk, and the size of its engine's new tables. */
    void stores(Function<NodeId, Settings.Store> settings, long tableBytes) {
        stores = settings;
        flushBytes = tableBytes;
    }

    /** Returns the engines for a new process. */
    SimEngine.Provider newEngines() {
        return new SimEngine.Provider(flushBytes);
    }

    /** The wall clock of all servers, in ms since 1970. */
    long wallMillis() {
        return wallClockAtStart + runtime.nanos() / 1_000_000;
    }

    /** Sets the wall clock, so that this run can continue the time of an earlier one. */
    void setWallMillis(long millis) {
        wallClockAtStart += millis - wallMillis();
    }

    private int formatLevel(NodeId node) {
        return upgraded.contains(node) ? FormatLevel.NEWEST : formatLevel;
    }

    /**
     * Draws the speed of the clock of the next process, where 1 is that of virtual time. Half of the clocks are as
     * wrong as allowed; when leases are contested, all are.
     */
    double nextClockRate() {
        if (drift == 0) {
            return 1;
        }
        if (contested) {
            return 1 + (random.nextInt(3) == 0 ? -drift : drift);
        }
        return 1 + (random.nextBoolean() ? random.nextDouble(-drift, drift) : random.nextBoolean() ? drift : -drift);
    }

    static String address(NodeId node) {
        return "pekko://sim@" + node + ":7000/user/raft";
    }

    static Configuration configuration(Collection<NodeId> nodes) {
        TreeMap<NodeId, String> members = new TreeMap<>();
        nodes.forEach(node -> members.put(node, address(node)));
        return Configuration.of(members);
    }

    private int priority(NodeId node) {
        return preferences ? 1 + Math.floorMod(node.name().hashCode(), 3) : 1;
    }

    /**
     * @param peers all members of the cluster; for a server that is to join one, the members that it asks
     */
    Settings settings(NodeId node, Configuration peers, boolean join) {
        return settings(node, peers, join, Optional.empty());
    }

    Settings settings(NodeId node, Configuration peers, boolean join, Optional<Discovery> discovery) {
        return new Settings(
                CLUSTER,
                GROUP,
                node,
                peers,
                Path.of("/simulated", node.name()),
                shipped ? ShippedTimings.TIMING : shortTiming(),
                storage(),
                new Settings.Replication(tuning.maxBatchBytes(), tuning.maxInFlight(), 200, 32 * 1024, 48 * 1024),
                new Settings.Limits(LARGEST_COMMAND, tuning.maxPendingBytes(), tuning.maxPendingReads()),
                new Settings.Sessions(
                        tuning.sessions(), 64, Duration.ofMillis(tuning.sessions() * 250L), tuning.sessions() * 512L),
                tuning.snapshots(),
                new Settings.Subscriptions(8, 16 * 1024, Duration.ofSeconds(5)),
                membership(node, join, discovery),
                new Settings.Tracing(Optional.empty(), 0, 0),
                false,
                replicas.apply(node),
                stores.apply(node));
    }

    private Settings.Timing shortTiming() {
        return new Settings.Timing(
                Duration.ofMillis(50),
                Duration.ofMillis(300),
                Duration.ofMillis(contested ? 400 : 600),
                Duration.ofMillis(300),
                Duration.ofMillis(700),
                Duration.ofSeconds(10),
                10);
    }

    private Settings.Membership membership(NodeId node, boolean join, Optional<Discovery> discovery) {
        int rounds = shipped ? ShippedTimings.CATCH_UP_ROUNDS : 5;
        Duration timeout = shipped ? ShippedTimings.CATCH_UP_TIMEOUT : Duration.ofSeconds(2);
        return new Settings.Membership(join, priority(node), rounds, timeout, 4, formatLevel(node), discovery);
    }

    private Settings.Storage storage() {
        int segment = tuning.segmentBytes();
        return new Settings.Storage(true, segment, 4L * segment, tuning.tailBytes(), 64 * 1024, Duration.ofSeconds(1));
    }
}
