package io.balsa.sim.machine;

import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.sim.effects.ObservedEffects;
import io.balsa.sim.effects.SentEntries;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.replay.ByteText;
import io.balsa.sim.replay.Code;
import io.balsa.sim.replay.MachineCopy;
import io.balsa.sim.replay.Observation;
import io.balsa.sim.replay.Requests;
import io.balsa.sim.replay.StackText;
import io.balsa.sim.replay.Step;
import io.balsa.sim.replay.StepProgress;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One seed of a user's simulation: three servers host the machine while clients use it and faults happen. */
final class MachineRun {
    private static final NodeId FIRST = MachineCluster.IDS.get(0);
    private static final Duration CALM = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final MachineSimulation.Plan plan;
    private final Requests requests;
    private final StepProgress progress;
    private final SimEnvironment environment;
    private final MachineCluster cluster;
    private final StepRecorder recorder;
    private final MachineHistory history = new MachineHistory();
    private final Map<NodeId, Map<String, HostedMachine>> machines = new TreeMap<>();
    private final MachineFaults faults;
    private final EventCounts counts = new EventCounts();
    private Optional<String> problem = Optional.empty();

    MachineRun(long seed, MachineSimulation.Plan plan, Requests requests, StepProgress progress) {
        this.plan = plan;
        this.requests = requests;
        this.progress = progress;
        SentEntries entries = new SentEntries();
        this.recorder = new StepRecorder(progress, name -> new ObservedEffects(name, seed, entries));
        this.cluster = new MachineCluster(seed, requests.declareEffects(), this::host);
        this.environment = cluster.environment();
        environment.setWallMillis(plan.firstDate());
        this.faults = new MachineFaults(cluster, counts);
        environment.network().addTap(new Repetitions());
        environment.network().addTap(entries);
    }

    private StateMachine host(NodeId id) {
        Code<?> code = faults.isUpgraded(id) ? plan.code() : plan.old().orElse(plan.code());
        StateMachine machine = code.newMachine();
        machines.put(id, HostedMachines.of(machine).sections());
        return recorder.observe(id, machine);
    }

    /** Runs the seed until its end or its first failure, and returns its steps. */
    List<Step> toEnd() {
        try {
            start();
            RecordedClient.Context context = new RecordedClient.Context(cluster, history, requests);
            List<GeneratedLoad> clients = Stream.of("a", "b", "c")
                    .map(name -> new GeneratedLoad(name, context, plan, counts))
                    .toList();
            List<SimulatedReader> readers = startReaders(context);
            plan.old().ifPresent(old -> faults.scheduleUpgrades());
            faults.run();
            until(this::runsNewestVersions, "the machines run their newest versions");
            cluster.runFor(CALM);
            clients.forEach(GeneratedLoad::close);
            readers.forEach(SimulatedReader::close);
            until(() -> clients.stream().allMatch(GeneratedLoad::isIdle), "all clients have their answers");
            recorder.effects().values().forEach(ObservedEffects::stopTime);
            readers.forEach(this::finish);
            cluster.runFor(CALM); // for the last snapshots to be written
            until(cluster::isSettled, "all servers have applied the whole log");
            problem = differentStates();
            counts.add("snapshots", recorder.snapshots());
            counts.add("installed", recorder.installed());
        } catch (Violation | IOException failure) {
            problem = Optional.of(StackText.of(failure));
        }
        recorder.effects().keySet().stream()
                .filter(machine -> recorder.effects().get(machine).hasEffects())
                .forEach(requests::noteEffects);
        return history.withQueries(recorder.steps());
    }

    private void start() {
        cluster.boot();
        until(() -> recorder.formatLevel() == FormatLevel.NEWEST && runsNewestVersions(), "the cluster has started");
        if (plan.old().isPresent() && dropsVersions()) {
            until(cluster::isSettled, "all servers run the newest version of the old code");
            cluster.triggerSnapshots();
            cluster.runFor(CALM);
        }
    }

    /** Each machine with events gets a reader that stores its position, and one that relies on its confirmations. */
    private static List<SimulatedReader> startReaders(RecordedClient.Context context) {
        List<SimulatedReader> readers = new ArrayList<>();
        for (String machine : context.requests().machinesWithEvents()) {
            readers.add(new SimulatedReader("storing" + readers.size(), machine, true, context));
            readers.add(new SimulatedReader("confirming" + readers.size(), machine, false, context));
        }
        return readers;
    }

    private void finish(SimulatedReader reader) {
        long newest = recorder.effects().get(reader.machine()).emitted();
        until(() -> reader.hasHandled(newest), "a reader has all " + newest + " events");
        reader.kill();
    }

    /** Whether the new code cannot apply the beginning of the log, so that an operator must have it compacted first. */
    private boolean dropsVersions() {
        Map<String, HostedMachine> old = machines.get(FIRST);
        return HostedMachines.of(plan.code().newMachine()).sections().entrySet().stream()
                .anyMatch(next ->
                        next.getValue().oldestVersion() > old.get(next.getKey()).oldestVersion());
    }

    private void until(BooleanSupplier condition, String what) {
        progress.checkCancelled();
        if (!environment.runtime().runUntil(condition, TIMEOUT)) {
            throw new Violation("The cluster recovers", "waited in vain until " + what + "; " + cluster);
        }
    }

    private boolean runsNewestVersions() {
        return cluster.servers().stream().allMatch(server -> server.inspection().isPresent())
                && machines.get(FIRST).entrySet().stream()
                        .allMatch(named -> recorder.version(named.getKey())
                                == named.getValue().newestVersion());
    }

    private Optional<String> differentStates() throws IOException {
        byte[] first = stateOf(FIRST);
        for (NodeId id : MachineCluster.IDS) {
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
            return MachineCopy.stateOf(machines.get(id));
        } catch (RuntimeException failure) {
            throw new IOException("the machine of " + id + " cannot write its state", failure);
        }
    }

    /** Returns the first sign that the cluster has not behaved like one machine with these observations. */
    Optional<String> problem(List<Step> steps, List<Observation> model) {
        return recorder.difference()
                .or(() -> problem)
                .or(() -> history.contradiction(steps, model))
                .or(() -> recorder.effects().values().stream()
                        .flatMap(effects -> effects.problem(steps, model, cluster.lastEntry(), counts).stream())
                        .findFirst());
    }

    /** Returns the faults of the run; after {@link #problem} also its timers, waiters and events. */
    EventCounts counts() {
        return counts;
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
