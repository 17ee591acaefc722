package io.balsa.sim.sets;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.StateMachine;
import io.balsa.machine.version.MachineCodes;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Hello;
import io.balsa.shard.ShardMachine;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.server.Tuning;
import io.balsa.sim.shards.RestingShards;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One seed: three programs use both sets under faults, while the operator moves their shards. */
public final class SetRun {
    public static final ShardSet KEYS = new ShardSet("keys", 2, 3);
    static final ShardSet JOBS = new ShardSet("jobs", 2, 3);
    static final List<String> GROUPS =
            Stream.of(KEYS, JOBS).flatMap(set -> set.groups().stream()).toList();

    private static final int FAULTS = 16;
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** Artery duplicates no request. Of two copies, one might be refused and the other applied. */
    private static final NetworkConditions LOSSY =
            new NetworkConditions(0.02, 0, Duration.ofMillis(1), Duration.ofMillis(10), 0.01, Duration.ofMillis(200));

    private static final Settings.Snapshots OFTEN =
            new Settings.Snapshots(1 << 20, 1, 1 << 20, 40, 0, 0, 2, 4096, 4, Duration.ofSeconds(1), Long.MAX_VALUE);

    private final SplittableRandom random;
    private final ShardedCluster cluster;
    private final SimRuntime runtime;
    private final SimNetwork network;
    private final EventCounts counts = new EventCounts();
    private final KeyHistory keys = new KeyHistory();
    private final JobHistory jobs = new JobHistory();

    /** The first lives through the whole run. */
    private final List<User> users = new ArrayList<>();

    private final SetProgram ofOperator;
    private final SetOperator operator;

    /** @param firstVoters of each shard, when it first served this program */
    private record User(SetProgram program, KeyUser keys, JobUser jobs, Map<String, Set<NodeId>> firstVoters) {}

    /** The state machines of a set with the key-value store, or with {@link Jobs}. */
    public record Machine(ShardSet set) implements ShardMachine {
        @Override
        public StateMachine create(String group) {
            return CoordinationMachines.beside(isKeyValues() ? new KeyValueMachine() : new Jobs());
        }

        @Override
        public Hello.SetMachine described() {
            return DESCRIBED.get(set);
        }

        @Override
        public boolean isKeyValues() {
            return set.equals(KEYS);
        }
    }

    private static final Map<ShardSet, Hello.SetMachine> DESCRIBED = Map.of(KEYS, describe(KEYS), JOBS, describe(JOBS));

    public SetRun(long seed) {
        random = new SplittableRandom(seed);
        Tuning tuning = Tuning.ORDINARY.withSessions(48);
        cluster = new ShardedCluster(seed, 4, KEYS, random.nextBoolean() ? tuning : tuning.withSnapshots(OFTEN));
        cluster.nodes().forEach(node -> node.declare("", KEYS, JOBS).run(Machine::new));
        runtime = cluster.environment().runtime();
        network = cluster.environment().network();
        if (seed % 10 != 0) { // Raft's checks and the encoding take most of the time
            network.passObjects();
            cluster.skipRaftChecks();
            cluster.skipRaftChecks(JOBS);
        }
        ofOperator = new SetProgram("operator", cluster);
        operator = new SetOperator(ofOperator, cluster, any(cluster.nodes()), seed % 2 == 0);
    }

    private static Hello.SetMachine describe(ShardSet set) {
        return new Hello.SetMachine(set.name(), set.name(), true, MachineCodes.ofShard(new Machine(set).create("")));
    }

    /** Returns what has happened, with the hash of all messages. */
    public EventCounts play() {
        cluster.bootAll();
        until(
                "all shards run",
                () -> GROUPS.stream()
                        .allMatch(group -> SetOperator.votersOf(cluster, group).isPresent()));
        Stream.generate(this::startUser).limit(3).forEach(users::add);
        until("all shards serve", () -> users.get(0).firstVoters().size() == GROUPS.size());
        network.use(LOSSY);
        operator.start();
        for (int i = 0; i < FAULTS; i++) {
            fault();
            runtime.runFor(Duration.ofMillis(random.nextInt(100, 1200)));
            requireNoExit();
        }
        heal();
        until("the operator is done", operator::isDone);
        network.use(NetworkConditions.RELIABLE);
        recover();
        check();
        closeAll();
        assertThat(counts.get("moved"))
                .as("VACUOUS: no shard has moved between two commands of a program")
                .isPositive();
        counts.add("events", runtime.events());
        counts.add("hash", runtime.traceHash().value());
        return counts;
    }

    private User startUser() {
        counts.add("programs", 1);
        SetProgram program = new SetProgram("program" + counts.get("programs"), cluster);
        Map<String, Set<NodeId>> firstVoters = new HashMap<>();
        Consumer<String> onServed =
                group -> SetOperator.votersOf(cluster, group).ifPresent(voters -> {
                    counts.add("served", 1);
                    counts.add(
                            "moved",
                            firstVoters.computeIfAbsent(group, first -> voters).equals(voters) ? 0 : 1);
                });
        User user = new User(
                program, new KeyUser(program, keys, onServed), new JobUser(program, jobs, onServed), firstVoters);
        user.keys().start();
        user.jobs().start();
        return user;
    }

    private void fault() {
        ShardedNode node = new RestingShards(cluster)
                .leader(any(GROUPS))
                .filter(leader -> random.nextBoolean())
                .orElseGet(() -> any(cluster.nodes()));
        SetProgram program = random.nextInt(4) == 0 ? ofOperator : any(users).program();
        List<NodeId> nodes = cluster.nodes().stream().map(ShardedNode::id).toList();
        Duration pause = Duration.ofMillis(random.nextInt(100, 3000));
        switch (random.nextInt(11)) {
            case 0 -> node.cutPower();
            case 1 -> node.kill();
            case 2 -> node.pause(pause);
            case 3 -> network.partition(List.of(node.id()), nodes);
            case 4 -> network.partition(List.of(program.id), random.nextBoolean() ? nodes : List.of(node.id()));
            case 5 -> program.pause(pause);
            case 6 -> replaceUser(SetProgram::kill);
            case 7 -> replaceUser(SetProgram::close);
            default -> heal();
        }
    }

    private void replaceUser(Consumer<SetProgram> end) {
        end.accept(users.set(random.nextInt(1, users.size()), startUser()).program());
    }

    private void heal() {
        network.heal();
        cluster.nodes().stream().filter(node -> !operator.hasRemoved(node)).forEach(ShardedNode::boot);
    }

    /** The pause lets the last paused process go on, and the sessions of dead holders expire. */
    private void recover() {
        awaitOpenCalls();
        runtime.runFor(Duration.ofSeconds(3));
        programs().forEach(SetProgram::resumeWithoutFaults);
        until("new calls succeed", () -> programs().allMatch(SetProgram::hasSucceededInAll));
        awaitOpenCalls();
    }

    private void awaitOpenCalls() {
        programs().forEach(SetProgram::rest);
        until(
                "every call ends",
                () -> programs()
                        .allMatch(program -> program.openCalls().stream().allMatch(JobUser.NEXT_EVENT::equals)));
    }

    private void check() {
        List<Set<Long>> stored = new ArrayList<>();
        List<Long> notes = new ArrayList<>();
        users.get(0).keys().scan(stored::add);
        users.get(0).jobs().countAll(notes::add);
        until("the last reads", () -> !stored.isEmpty() && !notes.isEmpty());
        until("the watches have all changes", () -> keys.haveWatchersAll(stored.get(0)));
        until("the reader has all events", () -> jobs.hasNotes(notes.get(0)));
        keys.check(stored.get(0));
        jobs.check();
        counts.add("notes", notes.get(0));
        counts.add("failedPuts", keys.puts.unacknowledged());
    }

    private void closeAll() {
        programs().forEach(SetProgram::resumeWithoutFaults);
        runtime.runFor(Duration.ofMillis(600));
        programs().forEach(SetProgram::close);
        runtime.runFor(Duration.ofMillis(10));
        assertThat(programs()).noneMatch(SetProgram::isRunning);
    }

    private Stream<SetProgram> programs() {
        return users.stream().map(User::program);
    }

    private void until(String what, BooleanSupplier condition) {
        long end = runtime.nanos() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(runtime.nanos())
                    .withFailMessage(() -> "waited in vain until " + what + "; " + operator + "; open calls: "
                            + programs().map(SetProgram::openCalls).toList())
                    .isLessThan(end);
            runtime.runFor(Duration.ofMillis(100));
            requireNoExit();
        }
    }

    private void requireNoExit() {
        cluster.nodes()
                .forEach(node -> node.failure().ifPresent(cause -> {
                    throw new AssertionError(node.id() + " has failed", cause);
                }));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
