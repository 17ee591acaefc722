package io.balsa.role.replica;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import java.util.Optional;

/**
 * Replaces this server's state by the leader's, because an operator has asked for it, or because a file of the state is
 * damaged. The server applies nothing meanwhile, so that any newer snapshot replaces its state, and it behaves as if
 * suspended. A damaged server never gives its refill up. {@link LeaderUpkeep} is the leader's side.
 */
final class Refill {
    private final Node node;
    private final PeerReplicas others;
    private Optional<RuntimeException> damage = Optional.empty();

    Refill(Node node, PeerReplicas others) {
        this.node = node;
        this.others = others;
    }

    boolean isUnderWay() {
        return node.commitQueue().isPaused();
    }

    /** The index that the leader's snapshot must exceed; -1 when this server wants none. */
    long wantedAfter() {
        return isUnderWay() ? node.commitQueue().sentIndex() : -1;
    }

    /** The damage that has made this refill necessary. */
    Optional<RuntimeException> damage() {
        return damage;
    }

    /** Stops applying entries. The next greeting asks the leader for a newer snapshot. */
    Begun request(AdminRequest request, NodeId leader) {
        node.recorder().adminRequested(request, "refill");
        Hello.Replica source = others.ofMembers().get(leader);
        if (source == null) {
            return Answers.notReady(request);
        }
        if (source.poisonIndex() != 0) {
            return Answers.refused(
                    request,
                    "the leader's machine fails at index " + source.poisonIndex() + "; run client.sh diagnose");
        }
        node.commitQueue().pause();
        return Answers.begun(request, wantedAfter());
    }

    void onDamage(RuntimeException found) {
        if (!hasSource()) {
            throw found;
        }
        damage = Optional.of(found);
        node.commitQueue().pause();
    }

    /**
     * Fails a damaged server if no other server can refill it. It can start again if only its working folder was
     * damaged.
     */
    void requireSource() {
        if (damage.isPresent() && !hasSource()) {
            throw damage.get();
        }
    }

    private boolean hasSource() {
        Configuration now = node.configuration();
        return others.otherMembers().anyMatch(now::isVoter);
    }

    /** Gives the refill up, so that a server whose state is sound may lead again. */
    void cancel() {
        if (isUnderWay() && damage.isEmpty()) {
            node.logger().warn("{} gives its refill up, because it has lost its leader", node.id());
            node.commitQueue().resume();
        }
    }

    /** The leader's snapshot up to this index replaces the state. */
    void complete(long index) {
        node.logger().info("{} is refilled with the leader's state at index {}", node.id(), index);
        damage = Optional.empty();
        node.commitQueue().resume();
    }

    /** The alarm of a server that is suspended or is being refilled. */
    Optional<Alarm> alarm(Optional<String> suspension) {
        return damage.map(found -> "its state on disk is damaged (" + found.getMessage() + ")")
                .or(() -> suspension)
                .or(() -> Optional.of("it is being refilled").filter(why -> isUnderWay()))
                .map(why -> new Alarm(
                        Alarm.REPLICA_SUSPENDED,
                        true,
                        node.id() + " answers no reads and does not lead: " + why,
                        nextStep()));
    }

    private String nextStep() {
        if (damage.isPresent()) {
            return "wait for the leader's snapshot, which replaces the state, and check this disk; if no other voter"
                    + " has a sound state, restore a backup";
        }
        String first = node.configuration().isLearner(node.id()) ? "start it with the code of the voters, and " : "";
        return isUnderWay() ? "wait for the leader's snapshot" : first + "run " + node.command("refill " + node.id());
    }
}
