package io.balsa.sim;

import io.balsa.config.Settings;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.sim.RunPlan.PlannedFault;
import io.balsa.sim.SimEnvironment.Tuning;
import io.balsa.sim.SimNetwork.Transmission;
import io.balsa.sim.replay.ByteText;
import io.balsa.sim.replay.Code;
import io.balsa.sim.replay.Observation;
import io.balsa.sim.replay.Progress;
import io.balsa.sim.replay.Replica;
import io.balsa.sim.replay.Requests;
import io.balsa.sim.replay.StackText;
import io.balsa.sim.replay.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One seed of a user's simulation: three servers host the machine while clients use it and faults happen. */
final class MachineRun {
    private static final List<NodeId> SERVERS = List.of(Cluster.S1, Cluster.S2, Cluster.S3);
    private static final Duration FAULTS = Duration.ofSeconds(3);
    private static final Duration CALM = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A session then lasts for two seconds, so that those of crashed clients expire within a run. */
    private static final int SESSIONS = 8;

    private static final List<FaultKind> ALWAYS = List.of(FaultKind.CRASH, FaultKind.POWER_CUT, FaultKind.PARTITION);
    private static final List<FaultKind> ONE_OF =
            List.of(FaultKind.PARTITION, FaultKind.ONE_WAY, FaultKind.COUP, FaultKind.PAUSE, FaultKind.CRASH);

    private final long seed;
    private final MachineSimulation.Plan plan;
    private final Requests requests;
    private final Progress progress;
    private final SplittableRandom random;
    private final RunConditions conditions;
    private final SimEnvironment environment;
    private final Cluster cluster;
    private final StepRecorder recorder;
    private final MachineHistory history = new MachineHistory();
    private final Map<NodeId, Map<String, StateMachine>> machines = new TreeMap<>();
    private final Set<NodeId> upgraded = new TreeSet<>();
    private final EventCounts counts = new EventCounts();
    private Optional<String> problem = Optional.empty();

    MachineRun(long seed, MachineSimulation.Plan plan, Requests requests, Progress progress) {
        this.seed = seed;
        this.plan = plan;
        this.requests = requests;
        this.progress = progress;
        this.random = new SplittableRandom(seed);
        this.conditions = drawConditions(random);
        this.recorder = new StepRecorder(progress);
        this.environment = SimEnvironment.of(seed, conditions.tuning());
        environment.newestFormats();
        environment.addMachines((process, words) -> host(process));
        this.cluster = Cluster.in(environment, SERVERS, List.of());
        environment.network().addTap(new Repetitions());
    }

    /** Snapshots are frequent and the log is kept short, so that a server which was away needs a snapshot. */
    private static RunConditions drawConditions(SplittableRandom random) {
        Settings.Snapshots snapshots = new Settings.Snapshots(
                1 << 20, 2, 1 << 20, random.nextInt(10, 40), 0, 1, 2, 16 * 1024, 4, Duration.ofMillis(200), Long.MAX_VALUE);
        Duration jitter = Duration.ofMillis(random.nextInt(1, 10));
        NetworkConditions network = new NetworkConditions(
                random.nextDouble(0.02), 0.1, Duration.ofMillis(1), jitter, 0.005, Duration.ofMillis(400));
        Tuning tuning = Tuning.LOOSE.withSessions(SESSIONS).withSnapshots(snapshots);
        Duration sync = Duration.ofMillis(random.nextInt(1, 5));
        return new RunConditions(
                SERVERS.size(), network, sync, Duration.ZERO, tuning, ALWAYS, false, false, false, false, false, false, false, false);
    }

    private StateMachine host(SimProcess process) {
        NodeId id = SERVERS.stream()
                .filter(server -> cluster.server(server).runsOn(process))
                .findFirst()
                .orElseThrow();
        Code<?> code = upgraded.contains(id) ? plan.code() : plan.old().orElse(plan.code());
        StateMachine machine = code.newMachine();
        machines.put(id, NamedMachines.of(machine).sections());
        return recorder.observe(id, machine);
    }

    /** Plays the seed until its end or its first failure, and returns its steps. */
    List<Step> play() {
        try {
            cluster.boot();
            until(() -> cluster.members().newest().formatLevel() == FormatLevel.NEWEST, "the cluster has started");
            List<GeneratedLoad> clients = Stream.of("a", "b", "c")
                    .map(name -> new GeneratedLoad(name, cluster, history, plan.generators(), requests))
                    .toList();
            playFaults();
            until(this::playsNewestVersions, "the machines play their newest versions");
            cluster.runFor(CALM);
            clients.forEach(GeneratedLoad::close);
            until(() -> clients.stream().allMatch(GeneratedLoad::isIdle), "all clients have their answers");
            cluster.runFor(CALM); // for the last snapshots to be written
            until(cluster.clusterState()::isSettled, "all servers have applied the whole log");
            problem = differentStates();
        } catch (Violation | IOException failure) {
            problem = Optional.of(StackText.of(failure));
        }
        return history.withQueries(recorder.steps());
    }

    private void until(BooleanSupplier condition, String what) {
        progress.checkCancelled();
        if (!environment.runtime().runUntil(condition, TIMEOUT)) {
            throw new Violation("The cluster recovers", "waited in vain until " + what + "; " + cluster);
        }
    }

    private void playFaults() {
        List<PlannedFault> faults = new ArrayList<>();
        for (FaultKind kind : Stream.concat(ALWAYS.stream(), Stream.of(ONE_OF.get(random.nextInt(ONE_OF.size())))).toList()) {
            Duration at = Duration.ofMillis(random.nextLong(FAULTS.toMillis() - 200));
            faults.add(new PlannedFault(faults.size() + 1, at, kind, random.nextLong()));
        }
        RunPlan planned = new RunPlan(seed, FaultProfile.PLAIN, conditions, faults, RunReduction.NONE);
        ClientPopulation idle = new ClientPopulation(cluster, new ClientHistory(), conditions);
        FaultInjector injector = new FaultInjector(cluster, planned, idle, new EventCounts());
        environment.network().use(conditions.network());
        environment.slowDisks(conditions.slowestSync());
        injector.begin();
        plan.old().ifPresent(old -> scheduleUpgrades());
        cluster.runFor(FAULTS);
        injector.end();
    }

    /** One server after the other gets the new code, each in its own fifth of the time of the faults. */
    private void scheduleUpgrades() {
        long fifth = FAULTS.toNanos() / 5;
        for (int turn = 0; turn < SERVERS.size(); turn++) {
            SimServer server = cluster.server(SERVERS.get(turn));
            environment.runtime().after((turn + 1) * fifth + random.nextLong(fifth), () -> upgrade(server));
        }
    }

    private void upgrade(SimServer server) {
        upgraded.add(server.id());
        counts.add("upgrades", 1);
        if (server.isUp()) {
            counts.add("crashes", -1); // this end of its process is no fault
            server.crashProcess();
            server.boot();
        }
    }

    private boolean playsNewestVersions() {
        return SERVERS.stream().allMatch(id -> cluster.server(id).inspection().isPresent())
                && machines.get(Cluster.S1).entrySet().stream()
                        .allMatch(named -> recorder.version(named.getKey()) == Replica.newestVersion(named.getValue()));
    }

    private Optional<String> differentStates() throws IOException {
        byte[] first = stateOf(Cluster.S1);
        for (NodeId id : SERVERS) {
            byte[] state = stateOf(id);
            if (!Arrays.equals(first, state)) {
                return Optional.of("At the end, S1 has the state " + ByteText.whereDifferent(first, state) + " and "
                        + id + " has " + ByteText.whereDifferent(state, first));
            }
        }
        return Optional.empty();
    }

    private byte[] stateOf(NodeId id) throws IOException {
        try {
            return Replica.stateOf(machines.get(id));
        } catch (RuntimeException failure) {
            throw new IOException("the machine of " + id + " cannot write its state", failure);
        }
    }

    /** Returns the first sign that the cluster has not behaved like one machine with these observations. */
    Optional<String> problem(List<Step> steps, List<Observation> model) {
        return recorder.difference().or(() -> problem).or(() -> history.contradiction(steps, model));
    }

    /** Returns the faults and events of the run. */
    EventCounts counts() {
        EventCounts all = new EventCounts();
        all.add(counts);
        cluster.servers().forEach(server -> all.add("crashes", server.crashes()));
        cluster.servers().forEach(server -> all.add("powerCuts", server.powerCuts()));
        all.add("partitions", cluster.partitions());
        all.add("snapshots", cluster.safety().snapshots());
        all.add("installed", recorder.installed());
        return all;
    }

    /** Counts the commands that reach a server more than once. */
    private final class Repetitions implements SimNetwork.Tap {
        private final Set<String> arrived = new HashSet<>();

        @Override
        public void onSend(Transmission transmission) {}

        @Override
        public void onArrival(Transmission transmission) {
            if (transmission.message() instanceof ClientRequest.Submit submit) {
                for (int i = 0; i < submit.commands().length; i++) {
                    String command = transmission.route() + " " + submit.session() + " " + (submit.firstSequence() + i);
                    counts.add("repeated", arrived.add(command) ? 0 : 1);
                }
            }
        }
    }
}
