package io.balsa.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Survey;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Members;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.storage.ReplicaFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The operator of a {@link ShardedCluster}. Each request goes to all nodes, and the cluster has load meanwhile.
 */
public final class ShardOperator {
    private static final Duration STEP = Duration.ofMillis(300);
    private static final int MOST_STEPS = 400;

    private final ShardedCluster cluster;
    private final List<AdminReply> answers = new ArrayList<>();
    private ActorRef<AdminReply> inbox;
    private long requests;

    public ShardOperator(ShardedCluster cluster) {
        this.cluster = cluster;
        cluster.environment()
                .system()
                .<AdminReply>boot("operator", process -> Behaviors.receiveMessage(this::onAnswer), ref -> inbox = ref);
        cluster.environment().runtime().drain();
    }

    private Behavior<AdminReply> onAnswer(AdminReply answer) {
        answers.add(answer);
        return Behaviors.same();
    }

    /** Asks once, and returns the answers that come soon. */
    public List<AdminReply> ask(String group, AdminQuestion question) {
        answers.clear();
        tell(group, question);
        cluster.load(STEP);
        return List.copyOf(answers);
    }

    /** Does {@link #ask} without letting time pass. */
    public void tell(String group, AdminQuestion question) {
        AdminRequest request = AdminRequest.of(question, new Target(SimEnvironment.CLUSTER, group), ++requests, inbox);
        cluster.nodes().forEach(node -> node.receive(request));
    }

    public List<AdminReply> change(String group, Members members) {
        return ask(group, new AdminQuestion.ChangeMembers(members));
    }

    /** Gives a voter of a group its vote back after it has lost its folder, as {@code member replace} does. */
    public void replace(String group, NodeId voter) {
        change(group, Members.renewing(voter.name()));
    }

    /** Returns when the leader of a group does not take the node for a voter that it cannot hear. */
    public void replaceIfLost(String group, ShardedNode node) {
        for (int step = 0; step < MOST_STEPS; step++) {
            Optional<AdminReply.Status> leader = ask(group, AdminQuestion.Plain.STATUS).stream()
                    .filter(AdminReply.Status.class::isInstance)
                    .map(AdminReply.Status.class::cast)
                    .filter(status -> Survey.leads(status) && status.quorum())
                    .findFirst();
            if (leader.filter(status -> status.peers().stream()
                            .noneMatch(peer ->
                                    peer.node().equals(node.id().name()) && peer.voter() && !Survey.isHeard(peer)))
                    .isPresent()) {
                return;
            }
            replace(group, node.id());
        }
        throw new AssertionError(
                group + " does not take " + node.id() + " back: " + ask(group, AdminQuestion.Plain.STATUS));
    }

    /** Skips the command that a shard's machine has failed on, as {@code log skip} does. */
    public void skipPoison(String group) {
        ask(
                group,
                new AdminQuestion.Skip(cluster.nodes().stream()
                        .mapToLong(node -> new ReplicaFiles(node.folder(group)).poisonIndex())
                        .max()
                        .orElseThrow()));
    }

    /** Asks a node to replace each of its suspended replicas, as {@code refill} does. Returns whether it has any. */
    public boolean refillSuspended(ShardedNode node) {
        List<String> suspended = node.storedShards().stream()
                .filter(group ->
                        new ReplicaFiles(node.folder(group)).suspension().isPresent())
                .toList();
        suspended.forEach(group -> node.receive(AdminRequest.of(
                AdminQuestion.Plain.REFILL, new Target(SimEnvironment.CLUSTER, group), ++requests, inbox)));
        cluster.load(STEP);
        return !suspended.isEmpty();
    }

    /** Plans moves to a drained node, and gives it other code before any of them reaches it. */
    public void moveToOtherCode(ShardedNode target, ShardCode code, ShardedNode... leaving) {
        target.drop(
                message -> message instanceof Rpc rpc && !rpc.sender().group().equals(SimEnvironment.GROUP));
        plan(new AdminQuestion.MoveShards(names(List.of(leaving)), names(List.of(target)), false));
        target.restartWith(code);
        cluster.load(Duration.ofSeconds(2)); // what was sent to its earlier process has arrived by then
        target.drop(any -> false);
    }

    public void drain(ShardedNode... nodes) {
        plan(new AdminQuestion.MoveShards(names(List.of(nodes)), List.of(), false));
    }

    /** Balances the shards over all nodes, the drained ones too. */
    public void balance() {
        plan(new AdminQuestion.MoveShards(List.of(), names(cluster.nodes()), false));
    }

    private static List<String> names(List<ShardedNode> nodes) {
        return nodes.stream().map(node -> node.id().name()).toList();
    }

    /** Returns when the plan is committed. */
    private void plan(AdminQuestion question) {
        await(question, lists -> lists.stream().anyMatch(list -> !list.changed()));
    }

    /** Waits until most nodes know that these shards have no move left, and a leader that misses no replica. */
    public void awaitWhole(List<String> groups) {
        await(
                AdminQuestion.Plain.SHARDS,
                lists -> 2
                                * lists.stream()
                                        .filter(list -> list.shards().stream()
                                                        .filter(shard ->
                                                                groups.contains(shard.group()) && isWhole(shard))
                                                        .count()
                                                == groups.size())
                                        .count()
                        > lists.size());
    }

    private static boolean isWhole(ShardStatus shard) {
        return shard.state().equals(ShardStatus.SETTLED)
                && shard.leader().isPresent()
                && shard.missing().isEmpty();
    }

    /** Waits until all shards are whole, and each node has the folders of the layout and no others. */
    public void awaitRest() {
        awaitWhole(cluster.set().groups());
        await(
                AdminQuestion.Plain.SHARDS,
                lists -> cluster.nodes().stream()
                        .allMatch(node -> node.storedShards()
                                .equals(lists.get(0).shards().stream()
                                        .filter(shard ->
                                                shard.concerns(node.id().name()))
                                        .map(ShardStatus::group)
                                        .sorted()
                                        .toList())));
    }

    private void await(AdminQuestion question, Predicate<List<AdminReply.ShardList>> condition) {
        for (int step = 0; step < MOST_STEPS; step++) {
            List<AdminReply.ShardList> lists = ask(SimEnvironment.GROUP, question).stream()
                    .filter(AdminReply.ShardList.class::isInstance)
                    .map(AdminReply.ShardList.class::cast)
                    .toList();
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(node.failure()).isEmpty());
            if (condition.test(lists)) {
                return;
            }
        }
        throw new AssertionError(question + " has the answers " + Set.copyOf(answers) + ", and the nodes have "
                + cluster.nodes().stream().map(ShardedNode::storedShards).toList());
    }
}
