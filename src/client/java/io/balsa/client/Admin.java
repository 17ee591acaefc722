package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.PeerAddress;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Members;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The administration API of a cluster, obtained from {@link BalsaClient#admin}. Nodes are named by their ids, and each
 * request finds the leader automatically.
 *
 * <p>Stages fail as those of a {@link BalsaClient} do, and every request is safe to retry. A request has up to three
 * steps: finding the leader, asking it, and observing the result. Each may take {@code raft.client.timeout}.
 *
 * <p>With shards, {@link #verify}, {@link #purge}, {@link #balance} and {@link #drain} cover the whole cluster. The
 * other requests apply to one group: use the {@code admin()} of a shard's client for that shard.
 */
public final class Admin {
    private static final Survey.Timeouts TIMEOUTS = new Survey.Timeouts(Duration.ofMillis(500), Duration.ofSeconds(3));

    private final Connection connection;
    private final Administration administration;

    Admin(Connection connection) {
        this.connection = connection;
        ConnectionRuntime runtime = connection.runtime();
        this.administration = new Administration(new GroupAccess(
                new ConnectionNodeAdmin(runtime.direct()),
                () -> runtime.survey(TIMEOUTS),
                connection.timeout(),
                runtime.timers()));
    }

    /** Asks all members for their status. Fails only when none of them answers. */
    public CompletionStage<ClusterStatus> status() {
        return begin(() -> administration.group().survey().thenApply(ClusterStatus::of));
    }

    /**
     * Adds a non-voting member, or learner (§6). Then start its node, and {@link #promote} it.
     *
     * @param address {@code host:port}, or the node's full address
     * @throws IllegalArgumentException when it is not an address
     */
    public CompletionStage<Void> add(String id, String address) {
        return change(Members.adding(Map.of(id, PeerAddress.checked(address))));
    }

    /**
     * Promotes members to voters, as soon as they have caught up with the log and their state matches that of the
     * voters.
     */
    public CompletionStage<Void> promote(String... ids) {
        return change(Members.promoting(ids));
    }

    /** Demotes voters to learners. They stay in the cluster. */
    public CompletionStage<Void> demote(String... ids) {
        return change(Members.demoting(ids));
    }

    /**
     * Removes members. Stop their nodes afterwards. A retry succeeds as long as the leader remembers them as former
     * members; any other id is refused.
     */
    public CompletionStage<Void> remove(String... ids) {
        return change(Members.removing(ids));
    }

    /**
     * Makes a voter the leader (thesis §3.10). The stage completes when it is the leader. A node declines until it has
     * run for {@code raft.election-timeout.min}. A transfer to a suspended member is refused.
     */
    public CompletionStage<Void> transferLeadership(String id) {
        return begin(() -> administration.transfer(Optional.of(id)).thenAccept(after -> {}));
    }

    /**
     * Makes a member take a snapshot of its own state now (§7).
     *
     * @return the index of the last entry in its newest snapshot
     */
    public CompletionStage<Long> snapshot(String id) {
        return begin(() -> administration
                .snapshot(Optional.of(id))
                .thenApply(taken -> taken.get(id).last().index()));
    }

    /**
     * Removes from the files of all members, in every group, what was deleted or overwritten before this call.
     * Subscribers and watchers that are behind get a gap. Replies that a session has not acknowledged and events that
     * are not confirmed are part of the state, and stay.
     *
     * <p>The stage completes when the files are gone. Otherwise it fails with an {@link OutcomeUnknownException} that
     * names each node that has not purged, with the reason; the other nodes have.
     *
     * @param wait how long each member may take in each group
     * @return the ids of the nodes
     */
    public CompletionStage<List<String>> purge(Duration wait) {
        return begin(() -> administration
                .purge(wait)
                .thenApply(
                        report -> List.copyOf(report.requireComplete().byNode().keySet())));
    }

    /**
     * Makes all members compute a digest of their state at the same index, and compares the digests. Members that do
     * not answer are left out. Fails when fewer than two of several members could be compared. The result is not sound
     * when a state machine has not provided a digest.
     *
     * <p>It does the same in each shard. The result is not sound if a shard cannot be compared.
     *
     * @param wait how long the members of each group may take; the result names those that took longer
     */
    public CompletionStage<Verification> verify(Duration wait) {
        return begin(() -> administration.verify(wait));
    }

    /**
     * Replaces the state of a follower with the leader's, and lifts its suspension. The leader cannot be refilled: call
     * {@link #transferLeadership} first.
     *
     * @param wait how long to wait for completion. After that, the outcome is unknown, and the refill continues
     * @return the last entry that the member has applied to its new state
     */
    public CompletionStage<Long> refill(String id, Duration wait) {
        return begin(() -> administration.replicas().refill(id, wait));
    }

    /**
     * Makes all members skip the command that their state machine fails on. This cannot be undone. It is refused unless
     * a majority of the voters is blocked at this index and no member has applied it.
     *
     * @param wait how long the members may take to get past the command. After that the outcome is unknown
     * @return the index of the entry that records the decision
     */
    public CompletionStage<Long> skip(long index, Duration wait) {
        return begin(() -> administration.replicas().skip(index, wait));
    }

    /**
     * Moves shards until they are spread evenly over all members. The stage completes when the moves have finished.
     *
     * @param wait how long to wait for that. Afterwards the outcome is unknown, and the moves continue. With zero, the
     *     stage completes when the plan is committed
     * @param include drained members that may get shards again
     */
    public CompletionStage<Void> balance(Duration wait, String... include) {
        return move(List.of(), List.of(include), wait);
    }

    /**
     * Moves all shards off the given members, even if they are down. Do this before you {@link #remove} them.
     *
     * @param wait as for {@link #balance}
     * @throws IllegalArgumentException when no member is named
     */
    public CompletionStage<Void> drain(Duration wait, String... ids) {
        if (ids.length == 0) {
            throw new IllegalArgumentException("name at least one member to drain");
        }
        return move(List.of(ids), List.of(), wait);
    }

    /**
     * Removes a set of shards, and deletes its folders on all nodes. Its name cannot be used again.
     *
     * @param acceptDataLoss if false, only an empty key-value store is removed, and any other set is refused
     */
    public CompletionStage<Void> removeSet(String set, boolean acceptDataLoss) {
        AdminQuestion.RemoveShards question =
                new AdminQuestion.RemoveShards(ShardSet.checkName(set), acceptDataLoss, false);
        return begin(() -> administration.shards().remove(question).thenAccept(removed -> {}));
    }

    /** Returns the implementation, for the verbs and the routes. */
    @InternalApi
    public Administration administration() {
        return administration;
    }

    /** Returns the API for requests to individual nodes, which returns their complete replies. */
    @InternalApi
    public NodeAdmin nodes() {
        return new ConnectionNodeAdmin(connection);
    }

    private CompletionStage<Void> change(Members members) {
        return begin(() -> administration.members().change(members));
    }

    private CompletionStage<Void> move(List<String> drain, List<String> include, Duration wait) {
        return begin(() -> administration
                .shards()
                .move(new AdminQuestion.MoveShards(drain, include, false), wait)
                .thenAccept(list -> {}));
    }

    private <T> CompletionStage<T> begin(Supplier<CompletionStage<T>> request) {
        return connection
                .callbacks()
                .begin(() -> request.get()
                        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                                Waits.causeOf(failure) instanceof AdminFailure own ? own.forProgram() : failure)));
    }

    static RuntimeException refused(String reason) {
        return new RefusedException(Outcome.Refusal.UNSUPPORTED, reason);
    }
}
