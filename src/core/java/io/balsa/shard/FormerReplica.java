package io.balsa.shard;

import io.balsa.model.EntryId;
import io.balsa.model.Lineage;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.peer.PeerLink;
import io.balsa.role.state.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Compares a folder that its shard has left with the log of the shard's leader. After a forced recovery, or
 * when other replicas were set back to old copies, the folder may have the only copy of some commands.
 */
final class FormerReplica {
    private final Node node;
    private final LocalShard host;
    private Optional<NodeId> successor = Optional.empty();

    /** What becomes of a folder that its shard has left. */
    enum Fate {
        /** The logs have not been compared yet, or they have parted and an operator must choose. */
        STAY,
        /** The shard has committed every entry of the folder. */
        DELETE,
        /**
         * The folder may have entries that the shard lacks, and no server can tell whether they were acknowledged.
         */
        SET_ASIDE
    }

    FormerReplica(Node node, LocalShard host) {
        this.node = node;
        this.host = host;
    }

    /** Greets the leader. Its earlier greetings prove nothing, because it may have been set back since. */
    void seek() {
        Map<NodeId, String> addresses = host.addresses();
        Optional<NodeId> reported = host.successor().filter(addresses::containsKey);
        if (!reported.equals(successor)) {
            reported.filter(node.peers()::knows).map(node.peers()::link).ifPresent(PeerLink::forgetSameHistory);
            successor = reported;
        }
        node.peers().endSeeking();
        successor.ifPresent(leader -> node.peers().seek(leader, addresses.get(leader)));
    }

    /** A folder of another history stays, so that its alarm lasts. */
    Fate fate(List<Alarm> alarms) {
        if (successor.isPresent() && node.history().isBlank()) {
            return Fate.DELETE;
        }
        return successor
                .filter(node.peers()::knows)
                .filter(leader -> node.otherHistories().differenceOf(leader).isEmpty())
                .flatMap(leader -> node.peers().link(leader).lastOfSameHistory())
                .map(leader -> {
                    Fate byLog = judge(leader);
                    return byLog == Fate.DELETE && isInDoubt(leader, alarms) ? Fate.SET_ASIDE : byLog;
                })
                .orElse(Fate.STAY);
    }

    /**
     * The last entry counts, and not the last committed one, because a server does not know of every commit. A
     * lineage that does not reach back to that entry proves nothing.
     */
    private Fate judge(Hello leader) {
        if (leader.replica().filter(replica -> replica.poisonIndex() != 0).isPresent()) {
            return Fate.SET_ASIDE; // the leader applies nothing more, so no proof would come
        }
        long applied = leader.replica().map(Hello.Replica::appliedIndex).orElse(0L);
        Optional<Lineage> lineage = leader.sender().history().flatMap(node.history()::lineageOf);
        if (lineage.isEmpty() || applied == 0) {
            return Fate.STAY;
        }
        EntryId last = node.log().last();
        if (!node.log().isEmpty() && !lineage.get().termAt(last.index()).equals(OptionalLong.of(last.term()))) {
            return Fate.SET_ASIDE;
        }
        return applied >= last.index() ? Fate.DELETE : Fate.STAY;
    }

    /**
     * The new voters have shown their states before they got their votes, unless the leader of that time was blocked or
     * ran version 1.1. And their code may have differed in a command that came later.
     */
    private boolean isInDoubt(Hello leader, List<Alarm> alarms) {
        List<String> own = alarms.stream().map(Alarm::name).toList();
        boolean differs = host.isDisputed()
                || own.contains(Alarm.REPLICAS_DIFFER)
                || own.contains(Alarm.POISON_COMMAND)
                || host.codeDifference(leader.sender().from()).isPresent();
        return differs && !node.log().isEmpty() && !own.contains(Alarm.REPLICA_SUSPENDED);
    }
}
