package io.balsa.sim.lasting;

import io.balsa.config.Discovery;
import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.lock.LockMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.model.AddressPattern;
import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.checks.PaceCounts;
import io.balsa.sim.cluster.AdminClient;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.ShippedTimings;
import io.balsa.sim.plan.LastingFault;
import io.balsa.sim.plan.LastingPlan;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunResult;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs one seed of {@code FaultProfile#LASTING}, with the timings that Balsa ships. The faults stay, and a sound
 * majority must work all the same ({@link ProgressChecks}). All checks of safety are on.
 */
public final class LastingRun {
    private static final Duration QUICK_LIMIT = Duration.ofSeconds(10);

    /** On a cluster that never was slow, the first follower stands after 562 ms at most. */
    private static final Duration QUICK_FAILOVER = Duration.ofMillis(620);

    private static final Settings.Snapshots ON_REQUEST = new Settings.Snapshots(
            Long.MAX_VALUE, 1, Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, 2, 128, 4, Duration.ofSeconds(1), Long.MAX_VALUE);
    private static final Tuning TUNING =
            new Tuning(16 * 1024, 1 << 20, 60 * 1024, 8, 64 << 20, 50_000, 10_000, ON_REQUEST);

    private static final AddressPattern ADDRESSES = new AddressPattern("pekko://sim@S{n}:7000/user/raft");

    private final LastingPlan plan;
    private final ClusterEnvironment environment;
    private final Cluster cluster;
    private final List<NodeId> row = new ArrayList<>();
    private final NodeId spare;
    private final ClientHistory history = new ClientHistory();
    private final EventCounts counts = new EventCounts();
    private final LastingFaultInjector faults;
    private final ProgressChecks progress;

    private LastingRun(long seed, LastingPlan plan, Consumer<ClusterEnvironment> prepare) {
        this.plan = plan;
        environment = ClusterEnvironment.of(seed, TUNING);
        prepare.accept(environment);
        environment.shippedTimings();
        environment.network().passObjects();
        environment.network().keepOrder();
        if (plan.has(LastingFault.SUSPENDED)) {
            environment.replicas(node -> new Settings.Replica(0, Duration.ofSeconds(2), false));
        }
        if (plan.has(LastingFault.EXCESS_LOAD)) { // a server keeps sessions only for a machine that they hold things in
            environment.addMachines(
                    (process, main) -> NamedMachines.of(main).with(CoordinationMachines.LOCKS, new LockMachine()));
        }
        IntStream.rangeClosed(1, plan.voters()).forEach(number -> row.add(NodeId.of("S" + number)));
        spare = NodeId.of("S" + (plan.voters() + 1));
        boolean grows = plan.has(LastingFault.JOINT) || plan.has(LastingFault.GROWTH);
        cluster = Cluster.in(environment, row, grows ? List.of(spare) : List.of());
        Collections.shuffle(row, new Random(environment.random().nextLong()));
        faults = new LastingFaultInjector(cluster, plan);
        progress = new ProgressChecks(cluster, plan, history);
        environment.network().addTap(new PaceCounts(ShippedTimings.TIMING, this::tickInterval, counts));
    }

    private Optional<Duration> tickInterval(Sender sender) {
        ClusterServer server = cluster.server(sender.from());
        return server.inspection()
                .filter(now -> now.role().equals("Leader"))
                .map(now -> server.leadership().tickInterval());
    }

    /** @throws Violation when a check fails, with the last events of the run */
    public static RunResult run(RunPlan plan, LastingPlan lasting, Consumer<ClusterEnvironment> prepare) {
        LastingRun run = new LastingRun(plan.seed(), lasting, prepare);
        try {
            run.execute();
        } catch (AssertionError | RuntimeException failure) {
            throw plan.failed(run.environment.trace(), failure);
        }
        return new RunResult(run.counts, run.environment.runtime().traceHash().value());
    }

    private void execute() {
        if (plan.has(LastingFault.FOUNDING)) {
            row.forEach(this::useDiscovery);
        }
        cluster.boot();
        if (!plan.coldStart()) {
            warmUp();
        }
        faults.begin(row);
        if (plan.has(LastingFault.EXCESS_LOAD)) {
            new OverloadRun(cluster, plan, history, progress).run(counts);
        } else {
            workUnderFaults();
        }
        faults.end();
        if (plan.quickAgain()) {
            failOverQuickly();
        }
        checkStates();
        count();
    }

    private void useDiscovery(NodeId id) {
        cluster.server(id).discover(new Discovery(ADDRESSES, 1, plan.voters(), true), false);
    }

    private void warmUp() {
        progress.await(() -> cluster.members().newest().formatLevel() == FormatLevel.NEWEST, QUICK_LIMIT, "A start");
        progress.require(progress.commitsWithin(QUICK_LIMIT), "A start", "no commit");
        if (environment.random().nextInt(3) > 0) {
            Collections.swap(row, 0, row.indexOf(cluster.leader()));
        }
        cluster.runFor(Duration.ofMillis(environment.random().nextInt(1000)));
        if (plan.has(LastingFault.SUSPENDED)) {
            cluster.safety().replicaChecks().expectDifferences();
            cluster.server(row.get(0)).machine().words().add("wrong");
            progress.commitsWithin(QUICK_LIMIT);
            progress.await(() -> progress.isSuspended(row.get(0)), QUICK_LIMIT, "A wrong replica is suspended");
            progress.require(progress.commitsWithin(QUICK_LIMIT), "A sound majority commits", "not after a suspension");
        }
        if (plan.has(LastingFault.JOINT)) {
            beginJointConfiguration();
        }
    }

    /** The spare replaces a follower that is not the victim. */
    private void beginJointConfiguration() {
        NodeId leader = cluster.leader();
        NodeId leaving = row.get(row.get(1).equals(leader) ? 2 : 1);
        cluster.members().start(spare).add(spare);
        cluster.runFor(Duration.ofSeconds(1));
        cluster.members()
                .ask(new Members(
                        Map.of(), List.of(spare.name()), List.of(leaving.name()), List.of(), List.of(), false));
        progress.await(() -> cluster.members().seenBy(leader).isJoint(), QUICK_LIMIT, "A joint configuration");
        cluster.runFor(Duration.ofMillis(environment.random().nextInt(2)));
    }

    private void workUnderFaults() {
        if (!plan.coldStart() && plan.round().isZero()) {
            progress.checkIdleLeaderStays();
        }
        if (!progress.awaitSteadyLeader()) {
            counts.add("noneElectable", 1);
            return;
        }
        Configuration now = cluster.members().seenBy(cluster.leader());
        progress.require(!now.isJoint(), "A joint configuration is completed", now.toString());
        if (plan.has(LastingFault.GROWTH)) {
            grow();
        }
        if (plan.has(LastingFault.HAND_OVER)) {
            progress.whileWriting(this::handOver);
        }
    }

    private void grow() {
        AdminClient operator = cluster.members().adminClient();
        progress.commit(TUNING.segmentBytes()); // so that the snapshot lets the leader drop a segment
        progress.awaitSteadyLeader();
        answerTo(operator.snapshot(cluster.server(cluster.leader())), "A snapshot is taken");
        progress.whileWriting(plan.has(LastingFault.FOUNDING) ? this::letSpareJoin : this::addSpare);
        progress.require(progress.commitsWithin(plan.answerLimit()), "Commands are answered", "not after a change");
    }

    private void letSpareJoin() {
        cluster.server(spare).join(cluster.members().newest());
        useDiscovery(spare);
        cluster.restart(spare);
        progress.await(() -> cluster.members().newest().isVoter(spare), plan.electionLimit(), "A server joins");
    }

    private void addSpare() {
        cluster.members().start(spare);
        change(Members.adding(Map.of(spare.name(), SimEnvironment.address(spare))));
        change(Members.promoting(spare.name()));
    }

    private void change(Members members) {
        AdminReply answer = answerTo(cluster.members().ask(members), "Members are changed");
        boolean done = ((AdminReply.MembersChanged) answer).refusal().isEmpty();
        progress.require(done, "Members are changed", answer.toString());
    }

    private void handOver() {
        NodeId before = cluster.leader();
        long request = cluster.members().adminClient().transfer(cluster.server(before), Optional.empty());
        AdminReply answer = answerTo(request, "A leader hands over");
        progress.require(((AdminReply.Transferred) answer).refusal().isEmpty(), "A leader hands over", "" + answer);
        progress.require(progress.commitsWithin(plan.electionLimit()), "A sound majority commits", "no successor");
    }

    private AdminReply answerTo(long request, String rule) {
        AdminClient operator = cluster.members().adminClient();
        progress.await(() -> operator.answer(request).isPresent(), plan.electionLimit(), rule);
        return operator.answer(request).orElseThrow();
    }

    private void failOverQuickly() {
        cluster.runFor(plan.timeToBecomeQuick());
        progress.require(progress.commitsWithin(QUICK_FAILOVER), "Quick again", "no commit");
        cluster.runFor(Duration.ofMillis(10 + environment.random().nextInt(100)));
        NodeId leader = cluster.leader();
        cluster.crash(leader);
        progress.require(progress.commitsWithin(QUICK_FAILOVER), "Failover is quick again", "not in " + QUICK_FAILOVER);
        cluster.restart(leader);
        counts.add("quickFailovers", 1);
    }

    private void checkStates() {
        progress.require(progress.commitsWithin(plan.electionLimit()), "Liveness", "no commit after the faults");
        progress.await(cluster.clusterState()::isSettled, plan.electionLimit(), "Liveness: all logs are equal");
        List<List<String>> states = cluster.clusterState().runningMembers().stream()
                .filter(server ->
                        !plan.has(LastingFault.SUSPENDED) || !server.id().equals(row.get(0)))
                .map(server -> server.machine().words())
                .distinct()
                .toList();
        progress.require(states.size() == 1, "Servers have the same state", states.size() + " states");
        history.check(states.get(0));
    }

    private void count() {
        Arrays.stream(LastingFault.values()).forEach(kind -> counts.add(kind.name(), plan.has(kind) ? 1 : 0));
        counts.add("coldStarts", plan.coldStart() ? 1 : 0);
        counts.add("events", environment.runtime().events());
        counts.add("virtualSeconds", cluster.now().toSeconds());
        counts.add("elections", cluster.safety().elections());
        counts.add("installed", cluster.messageChecks().installed());
        counts.add("writes", history.acknowledgements());
        counts.add("reads", history.readCount());
    }
}
