package io.balsa.sim.runs;

import io.balsa.machine.replica.Digester;
import io.balsa.model.FormatLevel;
import io.balsa.protocol.ClientRequest;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.checks.ReadChecks;
import io.balsa.sim.checks.ReferenceLog;
import io.balsa.sim.checks.SessionChecks;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.disk.SimFile;
import io.balsa.sim.faults.FaultInjector;
import io.balsa.sim.faults.ReplicaOperator;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.lasting.LastingRun;
import io.balsa.sim.load.ClientPopulation;
import io.balsa.sim.load.Programs;
import io.balsa.sim.mistakes.MistakeRun;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.plan.FaultKind;
import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunResult;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.store.StoreRun;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs one seed: clients send requests while faults happen. Then the faults end, and the cluster must elect a leader,
 * answer every client, and have the same state on all servers, with everything that it ever acknowledged (liveness).
 */
public final class FaultRun {
    private static final Duration TEN_ELECTION_TIMEOUTS = Duration.ofSeconds(6);
    /**
     * How long a cluster without faults may have no leader, while one hands over to a server with a higher priority.
     */
    private static final Duration LONGEST_TRANSFER = Duration.ofMillis(100);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final double DRIFT = 0.1;

    private final RunPlan plan;
    private final ClusterEnvironment environment;
    private final Cluster cluster;
    private final ClientPopulation clientPopulation;
    private final FaultInjector faultInjector;
    private final ReplicaOperator replicaOperator;
    private final Optional<StoreRun> storeRun;
    private final ClientHistory clientHistory = new ClientHistory();
    private final EventCounts counts = new EventCounts();

    private FaultRun(RunPlan plan, Consumer<ClusterEnvironment> prepare) {
        this.plan = plan;
        Arrays.stream(FaultKind.values()).forEach(kind -> counts.add(kind.name(), 0));
        environment = ClusterEnvironment.of(plan.seed(), plan.runConditions().tuning());
        prepare.accept(environment);
        if (plan.hasNamedMachines()) {}
        environment.contestedLeases(plan.runConditions().contestedLeases());
        environment.preferences(plan.runConditions().preferences());
        cluster = Cluster.in(
                environment, plan.runConditions().ids(), plan.runConditions().spares());
        environment.network().addTap(new DuplicateRecorder());
        clientPopulation = new ClientPopulation(cluster, clientHistory, plan.runConditions(), plan.profile());
        faultInjector = new FaultInjector(cluster, plan, clientPopulation, counts);
        replicaOperator = new ReplicaOperator(cluster, plan);
        replicaOperator.configure();
        storeRun = plan.storeConditions().map(conditions -> new StoreRun(cluster, conditions, counts));
    }

    /** Records in the history of the clients which commands the network delivers twice. */
    private final class DuplicateRecorder implements SimNetwork.Tap {
        @Override
        public void onSend(SimNetwork.Transmission transmission) {}

        @Override
        public void onDuplicate(SimNetwork.Transmission transmission) {
            if (transmission.message() instanceof ClientRequest.Submit submit) {
                for (byte[] command : submit.commands()) {
                    clientHistory.recordDuplicate(new String(command, StandardCharsets.UTF_8));
                }
            }
        }
    }

    public static RunResult run(long seed, FaultProfile profile) {
        return run(RunPlan.of(seed, profile));
    }

    /**
     * @throws Violation when a check fails, with the last events of the run
     */
    public static RunResult run(RunPlan plan) {
        return run(plan, environment -> {});
    }

    /**
     * As {@link #run(RunPlan)}; {@code prepare} gets the environment before anything happens, for example to record it.
     */
    public static RunResult run(RunPlan plan, Consumer<ClusterEnvironment> prepare) {
        if (plan.lasting().isPresent()) {
            return LastingRun.run(plan, plan.lasting().get(), prepare);
        }
        if (plan.mistakes().isPresent()) {
            return MistakeRun.run(plan, plan.mistakes().get(), prepare);
        }
        FaultRun faultRun = new FaultRun(plan, prepare);
        try {
            faultRun.execute();
        } catch (AssertionError | RuntimeException failure) {
            throw plan.failed(faultRun.environment.trace(), failure);
        }
        return new RunResult(
                faultRun.counts, faultRun.environment.runtime().traceHash().value());
    }

    private void start() {
        environment.network().use(plan.runConditions().network());
        environment.slowDisks(plan.runConditions().slowestSync());
        environment.slowMachines(plan.runConditions().slowestApply());
        environment.useFreezableMachines(plan.runConditions().freezableMachines());
        environment.driftingClocks(
                plan.runConditions().driftingClocks() || plan.runConditions().contestedLeases() ? DRIFT : 0);
        cluster.boot();
    }

    private void execute() {
        start();
        clientPopulation.start();
        storeRun.ifPresent(store -> store.begin(plan));
        faultInjector.begin();
        replicaOperator.begin();
        cluster.runFor(plan.reduction().span());
        storeRun.ifPresent(StoreRun::endFaults);
        faultInjector.end();
        cluster.runFor(TEN_ELECTION_TIMEOUTS);
        awaitWithin(LONGEST_TRANSFER, cluster.clusterState()::hasLeader, "a leader within ten election timeouts");
        await(faultInjector.membershipFaults()::isDone, "every server that lost its disk is known by its new one");
        clientPopulation.close();
        await(clientPopulation::isIdle, "every client gets its answer");
        clientPopulation.programs().ifPresent(Programs::stop);
        storeRun.ifPresent(store -> store.finish(this::await));
        awaitComparison();
        await(cluster.clusterState()::isSettled, "all logs are equal");
        checkStates();
        storeRun.ifPresent(StoreRun::takeLastSnapshots);
        checkNonMembersDisturbNoMember();
        storeRun.ifPresent(StoreRun::checkEnd);
        count();
    }

    /**
     * A server that is no longer a member must not disturb the members, whatever it still believes about itself:
     * without faults there is at most one new term. That one is allowed because a leader may just be handing over to a
     * server with a higher priority.
     */
    private void checkNonMembersDisturbNoMember() {
        awaitWithin(LONGEST_TRANSFER, cluster.clusterState()::hasLeader, "a leader");
        long term = cluster.term(cluster.leader());
        cluster.runFor(TEN_ELECTION_TIMEOUTS);
        awaitWithin(LONGEST_TRANSFER, cluster.clusterState()::hasLeader, "a leader still");
        require(cluster.term(cluster.leader()) <= term + 1, "no further election after term " + term);
    }

    private void awaitComparison() {
        await(
                () -> !replicaOperator.expectsComparison() || replicaOperator.haveAllAgreed(),
                "all members compare their last state");
        counts.add("comparedClusters", replicaOperator.expectsComparison() ? 1 : 0);
        cluster.safety().replicaChecks().count(counts);
    }

    private List<ClusterServer> running() {
        return cluster.clusterState().runningMembers();
    }

    private void checkStates() {
        List<String> words = List.copyOf(running().get(0).machine().words());
        for (ClusterServer server : running()) {
            boolean same = server.machine().words().equals(words);
            require(same, server.id() + " has the same state as the others");
        }
        clientHistory.check(words);
        ReferenceLog reference = cluster.safety().reference();
        Map<Long, String> applied = new TreeMap<>(reference.applied());
        applied.putAll(clientPopulation.appliedByOtherMachines());
        storeRun.ifPresent(store -> applied.putAll(store.applied()));
        SessionChecks sessions = cluster.messageChecks().sessionChecks();
        sessions.check(reference.committed(), applied);
        counts.add("inOrder", clientHistory.checkOrderOfClients(sessions.appliedInOrder()));
        checkStateHashes();
    }

    /**
     * Compares the state hashes of all servers, which include what no answer shows: sessions, and the replies kept for
     * them.
     */
    private void checkStateHashes() {
        running().stream()
                .collect(Collectors.partitioningBy(
                        server -> server.settings().store().keyValuesOnDisk()))
                .values()
                .forEach(this::checkStateHashes);
    }

    /** @param servers with the key-value store in the same place, because the hash is one of their snapshots */
    private void checkStateHashes(List<ClusterServer> servers) {
        List<Digester.Hashed> hashes = new ArrayList<>();
        servers.forEach(server -> server.requestStateHash(hashes::add));
        await(() -> hashes.size() == servers.size(), "every server sends its state hash");
        if (new HashSet<>(hashes).size() > 1) {
            throw new Violation("State hashes", "they differ: " + hashes);
        }
        counts.add("hashes", hashes.size());
    }

    private void count() {
        counts.add("events", environment.runtime().events());
        counts.add("virtualSeconds", cluster.now().toSeconds());
        counts.add("elections", cluster.safety().elections());
        counts.add("votes", cluster.messageChecks().votes());
        counts.add("appendAcks", cluster.messageChecks().acknowledgements());
        counts.add("handedOver", cluster.messageChecks().transfers());
        counts.add("logsReadBack", cluster.messageChecks().logsReadBack());
        countMembers();
        counts.add("committed", cluster.safety().reference().committed().size());
        counts.add("truncated", cluster.safety().truncations());
        countSnapshots();
        countTraffic();
        countDisks();
        counts.add("writes", clientHistory.acknowledgements());
        counts.add("reads", clientHistory.readCount());
        ReadChecks reads = cluster.messageChecks().readChecks();
        counts.add("confirmedReads", reads.reads());
        counts.add("leaseReads", reads.leaseReads());
        counts.add("followerReads", reads.followerReads());
        counts.add("recentReads", reads.recentReads());
        counts.add("expiredByTime", cluster.messageChecks().sessionChecks().expired());
        counts.add("refused", clientHistory.refusals());
        clientPopulation.count(counts);
        if (!plan.hasNamedMachines()) { // otherwise many commands are for other state machines
            int applied = running().get(0).machine().words().size();
            counts.add("dedupeHits", cluster.safety().reference().committedCommands() - applied);
        }
    }

    private void countTraffic() {
        SimNetwork.Traffic traffic = environment.network().traffic();
        counts.add("delivered", traffic.delivered);
        counts.add("lost", traffic.lost);
        counts.add("duplicated", traffic.duplicated);
        counts.add("cut", traffic.cut);
    }

    private void countMembers() {
        counts.add("configurations", cluster.safety().membershipChecks().changes());
        counts.add("promoted", cluster.safety().membershipChecks().promotions());
        counts.add("newFormats", formatLevel() == FormatLevel.NEWEST ? 1 : 0);
        faultInjector.membershipFaults().count(counts);
    }

    private int formatLevel() {
        return cluster.safety().membershipChecks().newest().formatLevel();
    }

    private void countSnapshots() {
        counts.add("snapshots", cluster.safety().snapshots());
        counts.add("compactions", cluster.safety().compactions());
        counts.add("chunks", cluster.messageChecks().chunks());
        counts.add("installed", cluster.messageChecks().installed());
    }

    private void countDisks() {
        for (ClusterServer server : cluster.servers()) {
            SimFile.Losses losses = server.disk().losses();
            counts.add("bytesLost", losses.bytes());
            counts.add("tornWrites", losses.torn());
            counts.add("namesLost", server.disk().namesLost());
            counts.add("disksRefused", server.damage().isRetired() ? 1 : 0);
        }
    }

    private void await(BooleanSupplier condition, String what) {
        awaitWithin(TIMEOUT, condition, what);
    }

    private void awaitWithin(Duration timeout, BooleanSupplier condition, String what) {
        require(environment.runtime().runUntil(condition, timeout), what);
    }

    private void require(boolean holds, String what) {
        if (!holds) {
            throw new Violation(
                    "Liveness: " + what,
                    cluster + clientPopulation.programs().map(all -> "; " + all).orElse(""));
        }
    }
}
