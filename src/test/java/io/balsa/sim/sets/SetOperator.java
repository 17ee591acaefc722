package io.balsa.sim.sets;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Admin;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Drains a node with the production {@link Admin}, and balances the shards over it again. In between it may remove the
 * node, and add it with empty folders. It repeats each step until it succeeds, and then checks what the step promises.
 */
final class SetOperator {
    private static final Duration WAIT = Duration.ofSeconds(20);

    /** Longer than a message takes, so that no request of one step arrives during the next. */
    private static final int BETWEEN_STEPS_MILLIS = 500;

    private final SetProgram program;
    private final ShardedCluster cluster;
    private final ShardedNode node;
    private final Queue<Step> steps = new ArrayDeque<>();
    private boolean isRemoved;
    private String lastFailure = "";

    private record Step(String name, Supplier<CompletionStage<Void>> request, Runnable afterwards) {}

    SetOperator(SetProgram program, ShardedCluster cluster, ShardedNode node, boolean removes) {
        this.program = program;
        this.cluster = cluster;
        this.node = node;
        Admin admin = program.connection().admin();
        String id = node.id().name();
        steps.add(new Step("drain", () -> admin.drain(WAIT, id), this::onDrained));
        if (removes) {
            steps.add(new Step("remove", () -> admin.remove(id), this::onRemoved));
            steps.add(new Step("add", () -> admin.add(id, SimEnvironment.address(node.id())), this::onAdded));
            steps.add(new Step("promote", () -> admin.promote(id), this::onPromoted));
        }
        steps.add(new Step("balance", () -> admin.balance(WAIT, id), this::onBalanced));
    }

    /** Returns the voters of a group, as the replica with the newest log has them; empty while none runs. */
    static Optional<Set<NodeId>> votersOf(ShardedCluster cluster, String group) {
        return cluster.nodes().stream()
                .flatMap(node -> node.inspection(group).stream())
                .max(Comparator.comparing(
                        Inspection::last,
                        Comparator.comparingLong(EntryId::term).thenComparingLong(EntryId::index)))
                .map(replica -> new TreeSet<>(replica.configuration().voters()));
    }

    void start() {
        program.later(BETWEEN_STEPS_MILLIS, () -> {
            Step step = steps.element();
            CompletionStage<Boolean> outcome = step.request().get().handle((nothing, failure) -> isSuccess(failure));
            program.call(step.name(), outcome, (done, never) -> {
                if (done) {
                    steps.remove().afterwards().run();
                }
                if (!isDone()) {
                    start();
                }
            });
        });
    }

    private boolean isSuccess(Throwable failure) {
        lastFailure = String.valueOf(Waits.causeOf(failure));
        return failure == null;
    }

    private void onDrained() {
        assertThat(SetRun.GROUPS).as("a drained node has no vote").noneMatch(this::votesIn);
    }

    private void onRemoved() {
        assertThat(votesIn(SimEnvironment.GROUP))
                .as("a removed node has a vote")
                .isFalse();
        isRemoved = true;
        node.lose(all -> true);
    }

    private void onAdded() {
        isRemoved = false;
        node.boot();
    }

    private void onPromoted() {
        assertThat(votesIn(SimEnvironment.GROUP))
                .as("a promoted node has a vote")
                .isTrue();
    }

    private void onBalanced() {
        assertThat(SetRun.GROUPS).as("a balance gives the node shards").anyMatch(this::votesIn);
    }

    private boolean votesIn(String group) {
        return votersOf(cluster, group)
                .filter(voters -> voters.contains(node.id()))
                .isPresent();
    }

    /** Returns whether a node must stay down, because it is not a member. */
    boolean hasRemoved(ShardedNode other) {
        return isRemoved && other == node;
    }

    boolean isDone() {
        return steps.isEmpty();
    }

    @Override
    public String toString() {
        return "the operator has left " + steps.stream().map(Step::name).toList() + " after " + lastFailure;
    }
}
