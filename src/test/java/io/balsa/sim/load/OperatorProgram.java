package io.balsa.sim.load;

import io.balsa.client.Admin;
import io.balsa.client.ClusterStatus;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.ApiProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.load.ChangeChecks.Change;
import io.balsa.sim.load.ChangeChecks.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * A program with the real {@link Admin}. It asks for the status by itself, and for changes when a fault says so. What
 * the client reports as done must be true.
 */
public final class OperatorProgram extends ApiProgram {
    private static final int LONGEST_PAUSE_MILLIS = 2000;

    /** A request has three steps, and each may take the timeout of the client. */
    private static final int STEPS = 3;

    private final Optional<ChangeChecks> changes;

    /** One for each transfer and snapshot under way. */
    private final List<Peak> peaks = new ArrayList<>();

    private boolean changing;
    private boolean asking;
    private boolean faultsAreOver;

    /** The largest value that something has had during a call. */
    private static final class Peak {
        private final LongSupplier present;
        private long value;

        Peak(LongSupplier present) {
            this.present = present;
        }

        void update() {
            value = Math.max(value, present.getAsLong());
        }
    }

    /** @param changesMembers whether it changes the members, which no other operator then does */
    OperatorProgram(String name, Cluster cluster, boolean changesMembers) {
        super(name, cluster);
        changes = changesMembers ? Optional.of(new ChangeChecks(cluster)) : Optional.empty();
        cluster.safety().alsoCheck(() -> peaks.forEach(Peak::update));
    }

    public boolean changesMembers() {
        return changes.isPresent();
    }

    @Override
    public boolean isDone() {
        return !changing && !asking && peaks.isEmpty();
    }

    @Override
    public void afterFaults() {
        faultsAreOver = true;
    }

    @Override
    protected void run(Connection connection) {
        peaks.clear();
        changing = false;
        askForStatus();
    }

    private void askForStatus() {
        asking = !isClosing();
        if (asking) {
            Runnable again = () -> process().after(random().nextInt(LONGEST_PAUSE_MILLIS), this::askForStatus);
            call("status", limit(), admin().status(), status -> check(status, again), failure -> again.run());
        }
    }

    private void check(ClusterStatus status, Runnable again) {
        Optional<String> elected =
                cluster().safety().reference().leaderOf(status.term()).map(NodeId::name);
        require(status.leader().isEmpty() || status.leader().equals(elected), "The status is true", status);
        counts().add("adminStatuses", 1);
        again.run();
    }

    public void transfer(NodeId target) {
        process().after(0, () -> {
            Peak led = follow(() -> cluster().clusterState().leads(target) ? 1 : 0);
            CompletionStage<Void> stage = admin().transferLeadership(target.name());
            call("transfer", limit(), stage, done -> checkDone(led, 1, "adminTransfers"), failure -> peaks.remove(led));
        });
    }

    public void snapshot(NodeId server) {
        process().after(0, () -> {
            Peak taken =
                    follow(() -> cluster().safety().observed(server).snapshot().index());
            call(
                    "snapshot",
                    limit(),
                    admin().snapshot(server.name()),
                    index -> checkDone(taken, index, "adminSnapshots"),
                    failure -> peaks.remove(taken));
        });
    }

    private Peak follow(LongSupplier value) {
        Peak peak = new Peak(value);
        peaks.add(peak);
        return peak;
    }

    private void checkDone(Peak peak, long reported, String kind) {
        peaks.remove(peak);
        require(peak.value >= reported, "What is reported as done is done", kind + ": " + reported + ", " + peak.value);
        counts().add(kind, 1);
    }

    /** Replaces a member by another server, step by step, or asks for any one change, which may be senseless. */
    public void reform(SplittableRandom random) {
        Configuration now = cluster().members().newest();
        List<NodeId> members = List.copyOf(now.members().keySet());
        List<NodeId> others =
                cluster().ids().stream().filter(id -> !now.isMember(id)).toList();
        NodeId member = members.get(random.nextInt(members.size()));
        List<Change> steps = new ArrayList<>();
        if (others.isEmpty() || random.nextInt(3) == 0) {
            NodeId any = List.copyOf(cluster().ids())
                    .get(random.nextInt(cluster().ids().size()));
            steps.add(new Change(List.of(Kind.values()).get(random.nextInt(Kind.values().length)), any));
        } else {
            NodeId newcomer = others.get(random.nextInt(others.size()));
            steps.add(new Change(Kind.ADD, newcomer));
            steps.add(new Change(Kind.PROMOTE, newcomer));
            steps.add(new Change(Kind.REMOVE, member));
        }
        process().after(0, () -> {
            if (!changing) {
                change(steps);
            }
        });
    }

    private void change(List<Change> steps) {
        changing = !steps.isEmpty() && !faultsAreOver;
        if (changing) {
            Change change = steps.get(0);
            note("asks for " + change);
            changes.orElseThrow().begin(change);
            call(
                    change.toString(),
                    limit(),
                    send(change),
                    done -> onChanged(steps),
                    failure -> onFailure(steps, failure));
        }
    }

    private void onChanged(List<Change> steps) {
        changes.orElseThrow().done();
        counts().add("adminChanges", 1);
        change(steps.subList(1, steps.size()));
    }

    /** Every request is safe to repeat. */
    private void onFailure(List<Change> steps, Throwable failure) {
        note("is told " + failure);
        if (!(failure instanceof OutcomeUnknownException)) {
            changes.orElseThrow().refused(failure);
            counts().add("adminRefusals", 1);
        }
        change(random().nextBoolean() ? steps : List.of());
    }

    private CompletionStage<Void> send(Change change) {
        String id = change.server().name();
        ClusterServer server = cluster().server(change.server());
        if (change.kind() == Kind.ADD && server.isSpare()) {
            server.join(cluster().members().newest());
            server.boot();
        }
        return switch (change.kind()) {
            case ADD -> admin().add(id, Cluster.address(change.server()));
            case PROMOTE -> admin().promote(id);
            case DEMOTE -> admin().demote(id);
            case REMOVE -> admin().remove(id);
        };
    }

    private Admin admin() {
        return process().ofProgram().admin();
    }

    private Duration limit() {
        return process().ofProgram().timeout().multipliedBy(STEPS);
    }
}
