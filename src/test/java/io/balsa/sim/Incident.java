package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.lock.LockMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.faults.FaultInjector;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.load.ClientPopulation;
import io.balsa.sim.load.SimulatedClient;
import io.balsa.sim.plan.FaultKind;
import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunConditions;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunReduction;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A cluster in which a test lets something go wrong with the replicas, between and during the faults of a seed. Each
 * server has a {@link Ledger} and locks. The clients and the checks of an ordinary run go on beside them.
 *
 * <p>{@code -Dsim.incidents=N} runs N seeds of each test, and {@code -Dsim.incident=S} begins with seed S.
 */
final class Incident {
    static final Duration SEVERAL_COMPARISONS = Duration.ofMillis(1500);
    static final String BANK = "bank";

    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration FAULTS = Duration.ofSeconds(3);
    private static final Set<FaultKind> LEFT_OUT =
            EnumSet.of(FaultKind.REFORM, FaultKind.LOST_DISK, FaultKind.FILE_DAMAGE, FaultKind.OVERLOAD);

    /** So many that no session ends during a run. */
    private static final int SESSIONS = 1000;

    private final SplittableRandom random;
    private final RunConditions conditions;
    private final ClusterEnvironment environment;
    private final Cluster cluster;
    private final List<NodeId> voters;
    private final NodeId spare;
    private final ClientHistory history = new ClientHistory();
    private final ClientPopulation population;
    private final SimulatedClient client;
    private final Map<NodeId, Ledger.Code> code = new TreeMap<>();
    private final Map<NodeId, Supplier<StateMachine>> banks = new TreeMap<>();
    private final Map<NodeId, Ledger> ledgers = new TreeMap<>();

    /** A cluster of so many voters and one spare, none of which runs yet. */
    Incident(long seed, int servers) {
        this(seed, servers, tuning -> tuning);
    }

    /** @param change changes the sizes and limits that the seed has drawn */
    Incident(long seed, int servers, Function<Tuning, Tuning> change) {
        random = new SplittableRandom(seed);
        conditions = RunConditions.drawn(random, seed % 2 == 0 ? FaultProfile.SNAPSHOTS : FaultProfile.ALL);
        environment =
                ClusterEnvironment.of(seed, change.apply(conditions.tuning()).withSessions(SESSIONS));
        environment.useFreezableMachines(conditions.freezableMachines());
        environment.addMachines(this::withMachines);
        voters = List.of(Cluster.S1, Cluster.S2, Cluster.S3, Cluster.S4, Cluster.S5)
                .subList(0, servers);
        spare = NodeId.of("S" + (servers + 1));
        cluster = Cluster.in(environment, voters, List.of(spare));
        population = new ClientPopulation(cluster, history, conditions, FaultProfile.PLAIN);
        client = new SimulatedClient("writer", cluster, history, true);
        settings(node -> 0L, false);
    }

    /** Runs a test for so many seeds, unless a system property asks for others. */
    static void forSeeds(int count, Consumer<Long> test) {
        long first = Long.getLong("sim.incident", 1);
        for (long seed = first; seed < first + Integer.getInteger("sim.incidents", count); seed++) {
            try {
                test.accept(seed);
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("-Dsim.incidents=1 -Dsim.incident=" + seed + " fails: " + failure, failure);
            }
        }
    }

    private StateMachine withMachines(SimProcess process, StateMachine main) {
        NodeId id = cluster.ids().stream()
                .filter(server -> cluster.server(server).runsOn(process))
                .findFirst()
                .orElseThrow();
        ledgers.put(id, Ledger.of(code.getOrDefault(id, Ledger.Code.SOUND)));
        NamedMachines all = NamedMachines.of(main)
                .with(Ledger.NAME, ledgers.get(id))
                .with(CoordinationMachines.LOCKS, new LockMachine());
        return banks.containsKey(id) ? all.with(BANK, banks.get(id).get()) : all;
    }

    /** Gives a server one more machine from its next start on. */
    void installBank(NodeId id, Supplier<StateMachine> bank) {
        banks.put(id, bank);
    }

    /** Sets the settings for the next start of each server. */
    void settings(Function<NodeId, Long> quotas, boolean trustSnapshots) {
        environment.replicas(node -> new Settings.Replica(quotas.apply(node), INTERVAL, trustSnapshots));
    }

    /** Sets the program for the next start of a server. */
    void install(NodeId id, Ledger.Code next) {
        code.put(id, next);
    }

    /** Starts the voters and a client that writes and reads all the time. */
    void start() {
        cluster.boot();
        cluster.until(() -> cluster.members().newest().formatLevel() == FormatLevel.NEWEST, "the newest formats");
        client.start();
    }

    /** Adds the spare as a member without a vote. */
    NodeId addLearner() {
        cluster.members().start(spare);
        Members change = Members.adding(Map.of(spare.name(), Cluster.address(spare)));
        insist(
                () -> cluster.members().newest().isMember(spare),
                server -> cluster.members().adminClient().change(server, change),
                spare + " is a member");
        return spare;
    }

    NodeId spare() {
        return spare;
    }

    /** Lets faults happen for some seconds, and runs an action at a random moment in the first half. */
    void duringFaults(Runnable action) {
        RunPlan drawn = RunPlan.of(random.nextLong(), FaultProfile.PLAIN, new RunReduction(Set.of(), Set.of(), FAULTS));
        List<RunPlan.PlannedFault> faults = new ArrayList<>(drawn.plannedFaults());
        faults.removeIf(planned -> LEFT_OUT.contains(planned.fault()));
        for (FaultKind frequent : List.of(FaultKind.CRASH, FaultKind.POWER_CUT, FaultKind.PARTITION)) {
            Duration at = Duration.ofMillis(random.nextLong(FAULTS.toMillis()));
            faults.add(new RunPlan.PlannedFault(0, at, frequent, random.nextLong()));
        }
        faults.removeIf(planned -> random.nextBoolean());
        RunPlan plan = new RunPlan(drawn.seed(), drawn.profile(), conditions, faults, drawn.reduction());
        FaultInjector injector = new FaultInjector(cluster, plan, population, new EventCounts());
        environment.network().use(conditions.network());
        environment.slowDisks(conditions.slowestSync());
        environment.slowMachines(conditions.slowestApply());
        injector.begin();
        environment.runtime().after(random.nextLong(FAULTS.toNanos() / 2), action);
        cluster.runFor(FAULTS);
        injector.end();
    }

    /** Sends each server that runs an operator's request, again and again, until it has had its effect. */
    void insist(BooleanSupplier done, Consumer<ClusterServer> request, String what) {
        for (int tries = 0; tries < 60 && !done.getAsBoolean(); tries++) {
            running().forEach(id -> request.accept(cluster.server(id)));
            environment.runtime().runUntil(done, Duration.ofMillis(500));
        }
        assertThat(done.getAsBoolean()).as("%s; %s", what, this).isTrue();
    }

    /** Has every suspended server refilled. */
    void refillSuspended() {
        insist(
                () -> running().stream().noneMatch(id -> has(id, Alarm.REPLICA_SUSPENDED)),
                server -> refillIfSuspended(server.id()),
                "no server is suspended");
    }

    void refillIfSuspended(NodeId id) {
        if (has(id, Alarm.REPLICA_SUSPENDED)) {
            cluster.members().adminClient().refill(cluster.server(id));
        }
    }

    /** Ends the load, and runs until all members have compared their last state. */
    void awaitLastComparison() {
        client.close();
        cluster.until(client::isIdle, "the client has its answer");
        cluster.until(this::areAllDigested, "all members have digested their last state");
        cluster.runFor(SEVERAL_COMPARISONS);
        cluster.until(this::areAllDigested, "all members have digested their last state");
    }

    private boolean areAllDigested() {
        return cluster.clusterState().isSettled()
                && running().stream().allMatch(id -> status(id).digests().index() == cluster.lastIndex(id));
    }

    /** Checks that the members end with one state, which explains all answers to the client; returns the ledger's. */
    List<String> expectEqualReplicas() {
        awaitLastComparison();
        NodeId first = running().get(0);
        for (NodeId id : running()) {
            assertThat(words(id)).as("the ledger of %s", id).isEqualTo(words(first));
            assertThat(status(id).digests()).isEqualTo(status(first).digests());
            assertThat(status(id).alarms())
                    .as("%s", this)
                    .extracting(Alarm::name)
                    .doesNotContain(Alarm.REPLICAS_DIFFER, Alarm.REPLICA_SUSPENDED, Alarm.POISON_COMMAND);
        }
        history.check(cluster.server(first).machine().words());
        return words(first);
    }

    /** The servers that run and have recovered. */
    List<NodeId> running() {
        return cluster.ids().stream()
                .filter(id -> cluster.server(id).inspection().isPresent())
                .toList();
    }

    AdminReply.Replica status(NodeId id) {
        return cluster.clusterState().inspect(id).replicaStatus();
    }

    /** Whether a server runs and has an alarm. */
    boolean has(NodeId id, String alarm) {
        return cluster.server(id).inspection().isPresent()
                && status(id).alarms().stream().anyMatch(raised -> raised.name().equals(alarm));
    }

    List<String> words(NodeId id) {
        return ledgers.get(id).words();
    }

    Cluster cluster() {
        return cluster;
    }

    List<NodeId> voters() {
        return voters;
    }

    NodeId anyVoter() {
        return voters.get(random.nextInt(voters.size()));
    }

    SplittableRandom random() {
        return random;
    }

    @Override
    public String toString() {
        return cluster + "; "
                + running().stream().map(id -> id + " " + status(id).alarms()).toList();
    }
}
