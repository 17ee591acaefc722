package io.balsa.role.replica;

import io.balsa.InternalApi;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.model.Allotment;
import io.balsa.model.NodeId;
import io.balsa.model.OwnKeys;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * What a server does about shards. The main group decides where they are, and a shard follows. The package {@code
 * shard} implements both. The server calls it on its own thread.
 */
@InternalApi
public interface Placement {
    /** Creates the placement of a server that starts. */
    @FunctionalInterface
    interface Factory {
        Placement create(Node node, PeerReplicas others, AppliedIndex applied);
    }

    /** Returns this group's fixed part of the node's quotas; see {@link Allotment}. */
    double share();

    /** Returns the keys that this group should accept; empty for the main group. */
    default Optional<OwnKeys> ownKeys() {
        return Optional.empty();
    }

    /** Returns a quota of this node, if it has or declares shards. */
    default Optional<QuotaPool> pool(Allotment.Resource resource) {
        return Optional.empty();
    }

    /** Returns the warning that all groups together fill most of a quota. Only the main group raises it. */
    default Optional<Alarm> quotaWarning() {
        return Optional.empty();
    }

    /** Returns how much this server is preferred as a leader while its state is sound. */
    int priority();

    /** Whether the leadership would stay with this peer. */
    default boolean isToLead(NodeId peer) {
        return true;
    }

    /** Whether a learner, or a server that has just been removed, may get entries. */
    default boolean mayReplicateTo(NodeId server) {
        return true;
    }

    /** Returns {@link Hello.Replica#shards}. */
    default Optional<Hello.DeclaredShards> declaredTo(NodeId peer) {
        return Optional.empty();
    }

    /** Returns {@link Hello.Replica#revision}. */
    default Optional<Long> savedRevision() {
        return Optional.empty();
    }

    /** Returns {@link AdminReply.Replica#shards}. */
    default Optional<List<ShardSet>> sets() {
        return Optional.empty();
    }

    /** Returns the code of all nodes that this group may move to; empty while that of one is unknown. */
    default Optional<List<MachineCode>> codeOfHosts() {
        return Optional.of(List.of());
    }

    /** Returns why this node may still have entries of a shard that has left it, which no purge of that shard sees. */
    default Optional<String> leftover() {
        return Optional.empty();
    }

    default List<Alarm> alarms() {
        return List.of();
    }

    /** Does the periodic work before a round of greetings, given this server's alarms. */
    void tick(List<Alarm> alarms);

    /** Whether it needs another tick, even if nothing changes. */
    default boolean hasWork() {
        return true;
    }

    /** Does {@link Replica#news}. */
    default BooleanSupplier news() {
        return () -> true;
    }

    /** Returns what a leader should append now. */
    default Optional<Sharding> next() {
        return Optional.empty();
    }

    /** Returns why an operator must not make this change of members; empty if nothing here speaks against it. */
    Optional<String> objectionTo(Members change);

    /** Returns the members that a leader is to move this group to. */
    default Optional<Replica.Destination> destination(Replica.Upkeep leader) {
        return Optional.empty();
    }

    AdminReply list(AdminRequest request);

    /**
     * Plans the moves that an operator asks a leader for.
     *
     * @param append writes the plan into the log, and returns false if the leader takes no entry now
     */
    AdminReply move(AdminRequest.MoveShards request, Predicate<Sharding> append);

    /** Removes a set for an operator, in the same way. */
    default AdminReply remove(AdminRequest.RemoveShards request, Predicate<Sharding> append) {
        return Answers.refused(request, "this leader keeps no sets of shards; ask the main group");
    }

    /** Whether a leader has not yet applied all entries of earlier terms. Ask this before reading its usage. */
    static boolean isReplaying(Node leader, AppliedIndex applied) {
        long index = applied.get();
        return index < leader.log().base().index() || leader.log().idAt(index).term() < leader.currentTerm();
    }
}
