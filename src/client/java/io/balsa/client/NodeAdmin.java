package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminQuestion.Plain;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The requests behind {@link Admin}: each goes to the node at one address, and returns that node's whole answer. A
 * stage fails with an {@link UnavailableException} when the node does not answer within {@code raft.client.timeout},
 * and nothing was changed. A request that changes something is sent once; if the node may have received it, its stage
 * fails with an {@link OutcomeUnknownException} instead.
 */
@InternalApi
public interface NodeAdmin {
    /** Returns the status of the node, and its view of the cluster. */
    default CompletionStage<AdminReply.Status> status(String address) {
        return ask(address, Plain.STATUS, AdminReply.Status.class);
    }

    /** Returns the state of the host that the node runs on, and the peers whose messages it rejects. */
    default CompletionStage<AdminReply.Condition> condition(String address) {
        return ask(address, Plain.CONDITION, AdminReply.Condition.class);
    }

    /**
     * Returns a page of the node's log, including entries that are not committed. It may end before {@code to}; request
     * the next page from the index after its last entry.
     *
     * @param from index of the first entry, from 1 on
     * @param to index of the last entry
     */
    default CompletionStage<AdminReply.LogPage> log(String address, long from, long to) {
        return ask(address, new AdminQuestion.Log(from, to), AdminReply.LogPage.class);
    }

    /**
     * Asks the leader to transfer leadership to another voter (thesis §3.10).
     *
     * @param to the next leader; if empty, the leader chooses the best target
     * @return the node's answer. The {@link #status} of the nodes shows which one leads after that
     */
    default CompletionStage<AdminReply.Transferred> transfer(String address, Optional<String> to) {
        return ask(address, new AdminQuestion.Transfer(to), AdminReply.Transferred.class);
    }

    /**
     * Asks the node to take a snapshot of its own state now (§7).
     *
     * @return the last entry in its newest snapshot, or the reason why there is none
     */
    default CompletionStage<AdminReply.SnapshotTaken> snapshot(String address) {
        return ask(address, Plain.TAKE_SNAPSHOT, AdminReply.SnapshotTaken.class);
    }

    /** Returns the snapshots of the node. */
    default CompletionStage<AdminReply.Snapshots> snapshots(String address) {
        return ask(address, Plain.SNAPSHOTS, AdminReply.Snapshots.class);
    }

    /**
     * Asks the leader to change the members of the cluster (§6).
     *
     * @return the node's answer, when the new configuration is committed or the change is refused
     */
    default CompletionStage<AdminReply.MembersChanged> changeMembers(String address, Members members) {
        Map<String, String> add = new LinkedHashMap<>(members.add());
        add.replaceAll((id, added) -> PeerAddress.expand(added));
        Members change = new Members(
                add, members.promote(), members.demote(), members.remove(), members.renew(), members.withoutQuorum());
        return ask(address, new AdminQuestion.ChangeMembers(change), AdminReply.MembersChanged.class);
    }

    /** Returns the same requests to the servers of a shard. */
    default NodeAdmin ofShard(String group) {
        throw Admin.refused("only the requests of a connection reach shards");
    }

    /** Asks any question. The stage fails if the answer is of another kind. */
    <T extends AdminReply> CompletionStage<T> ask(String address, AdminQuestion question, Class<T> kind);
}
