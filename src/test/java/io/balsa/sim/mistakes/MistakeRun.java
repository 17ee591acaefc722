package io.balsa.sim.mistakes;

import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.plan.MistakePlan;
import io.balsa.sim.plan.RunConditions;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunResult;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs one seed of {@code FaultProfile#MISTAKES}. No server may end, whatever the operator does. */
public final class MistakeRun {
    private static final Duration SHORTLY = Duration.ofSeconds(2);

    private final RunConditions conditions;
    private final MistakePlan plan;
    private final ClusterEnvironment environment;
    private final Cluster cluster;
    private final EventCounts counts = new EventCounts();
    private final Folders folders;
    private final HistoryChecks histories;
    private final HearingChecks hearing;
    private final MistakeLoad load;
    private final Alarms alarms;

    private MistakeRun(RunPlan run, MistakePlan plan, Consumer<ClusterEnvironment> prepare) {
        this.conditions = run.runConditions();
        this.plan = plan;
        environment = ClusterEnvironment.of(run.seed(), conditions.tuning());
        prepare.accept(environment);
        if (plan.upgrade()) {
            environment.holdAtFloor();
        }
        environment.listenBeforeFounding();
        environment.network().passObjects();
        List<NodeId> all = new ArrayList<>(conditions.ids());
        if (all.size() == 3) {
            all.add(Cluster.S4);
        }
        cluster = Cluster.unchecked(environment, all, new Checks());
        EntryTree tree = new EntryTree();
        folders = new Folders(cluster, tree);
        histories = new HistoryChecks(cluster, tree, folders, counts);
        hearing = new HearingChecks(cluster, folders, counts);
        load = new MistakeLoad(cluster, folders, counts);
        alarms = new Alarms(cluster, counts);
        environment.network().addTap(hearing);
        cluster.safety().alsoCheck(this::checkLastEvent);
    }

    /** @throws Violation when a check fails, with the last events of the run */
    public static RunResult run(RunPlan plan, MistakePlan mistakes, Consumer<ClusterEnvironment> prepare) {
        MistakeRun run = new MistakeRun(plan, mistakes, prepare);
        try {
            run.execute();
        } catch (AssertionError | RuntimeException failure) {
            throw plan.failed(run.environment.trace(), failure);
        }
        return new RunResult(run.counts, run.environment.runtime().traceHash().value());
    }

    private void execute() {
        start();
        if (plan.upgrade()) {
            upgrade();
        }
        ErringOperator operator = new ErringOperator(cluster, conditions.ids(), folders, hearing, counts);
        operator.begin(plan);
        cluster.runFor(plan.period());
        operator.end();
        cluster.runFor(SHORTLY);
        environment.network().use(NetworkConditions.RELIABLE);
        new Repair(cluster, conditions.ids(), folders, load, counts).run();
        checkEnd();
        counts.add("events", environment.runtime().events());
        counts.add("virtualSeconds", cluster.now().toSeconds());
    }

    private void start() {
        NetworkConditions network = conditions.network();
        environment.network().use(network);
        if (network.loss() > 0 || network.stragglers() > 0) {
            hearing.disturbUntil(Long.MAX_VALUE);
        }
        environment.slowDisks(conditions.slowestSync());
        environment.slowMachines(conditions.slowestApply());
        environment.useFreezableMachines(conditions.freezableMachines());
        NodeFile file = plan.discovery() ? NodeFile.DISCOVERY : NodeFile.FOUNDERS;
        cluster.servers().forEach(server -> file.giveTo(server, conditions.ids()));
        cluster.boot();
        load.start();
        alarms.watch();
    }

    /** A cluster is protected once all its members have committed an entry at the newest format level. */
    private void upgrade() {
        cluster.until(() -> load.servingSince(0).isPresent(), "a cluster is founded");
        for (NodeId id : cluster.ids()) {
            folders.stop(id, false);
            environment.upgrade(id);
            cluster.restart(id).runFor(SHORTLY.dividedBy(4));
        }
        cluster.until(() -> cluster.servers().stream().allMatch(this::isUpgraded), "all are at the newest level");
        cluster.runFor(SHORTLY);
        counts.add("upgrades", 1);
    }

    private boolean isUpgraded(ClusterServer server) {
        return (!conditions.ids().contains(server.id())
                        && folders.of(server.id()).isEmpty())
                || server.inspection().stream()
                        .anyMatch(now -> now.configuration().formatLevel() == FormatLevel.NEWEST
                                && now.commitIndex() >= now.configurationIndex());
    }

    private void checkEnd() {
        load.stop();
        List<ClusterServer> all = List.copyOf(cluster.servers());
        cluster.until(() -> SimServer.areSettled(all), "all logs are equal");
        if (!environment.runtime().runUntil(() -> alarms.raised().isEmpty(), SHORTLY)) {
            throw new Violation("The alarms end", alarms.raised().toString());
        }
        Folder first = folders.of(Cluster.S1);
        for (ClusterServer server : all) {
            Folder folder = folders.of(server.id());
            if (!folder.log().equals(first.log()) || !folder.history().equals(first.history())) {
                throw new Violation("One history is left", server.id() + " has " + folder + ", and S1 " + first);
            }
        }
    }

    private void checkLastEvent() {
        for (ClusterServer server : cluster.servers()) {
            if (server.runsOn(environment.runtime().lastProcess())) {
                server.inspection().ifPresent(now -> {
                    hearing.afterEvent(now);
                    histories.afterEvent(server, now);
                });
            }
        }
    }

    /** Passes on to the checks what happens inside a server. */
    private final class Checks implements ClusterServer.Watcher {
        @Override
        public void recovered(ClusterServer server) {
            hearing.onStart(server.id());
            cluster.safety()
                    .reportViolationOf(
                            () -> histories.onStart(server, server.inspection().orElseThrow()));
        }

        @Override
        public void received(ClusterServer server, Object message) {
            hearing.onReceive(server, message);
        }

        @Override
        public void applied(ClusterServer server, long index, String word) {
            cluster.safety().reportViolationOf(() -> histories.onApply(server, index, word));
        }

        @Override
        public void restored(ClusterServer server, List<String> words) {
            cluster.safety().reportViolationOf(() -> histories.onRestore(server, words));
        }

        @Override
        public void ended(ClusterServer server, Optional<Throwable> cause) {
            cluster.safety().ended(server, cause);
        }
    }
}
