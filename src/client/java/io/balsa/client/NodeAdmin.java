package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The requests behind {@link Admin}: each goes to the node at one address, and returns that node's whole answer. A
 * stage fails with an {@link UnavailableException} when the node does not answer within {@code raft.client.timeout},
 * and nothing was changed. A request that changes something is sent once; if the node may have received it, its stage
 * fails with an {@link OutcomeUnknownException} instead. Programs do not implement this interface.
 */
@InternalApi
public interface NodeAdmin {
    /** Returns the status of the node, and its view of the cluster. */
    CompletionStage<AdminReply.Status> status(String address);

    /** Returns the state of the host that the node runs on, and the peers whose messages it rejects. */
    CompletionStage<AdminReply.Condition> condition(String address);

    /**
     * Returns a page of the node's log, including entries that are not committed. It may end before {@code to}; request
     * the next page from the index after its last entry.
     *
     * @param from index of the first entry, from 1 on
     * @param to index of the last entry
     */
    CompletionStage<AdminReply.LogPage> log(String address, long from, long to);

    /**
     * Asks the leader to transfer leadership to another voter (thesis §3.10).
     *
     * @param to the next leader; if empty, the leader chooses the best target
     * @return the node's answer. The {@link #status} of the nodes shows which one leads after that
     */
    CompletionStage<AdminReply.Transferred> transfer(String address, Optional<String> to);

    /**
     * Asks the node to take a snapshot of its own state now (§7).
     *
     * @return the last entry in its newest snapshot, or the reason why there is none
     */
    CompletionStage<AdminReply.SnapshotTaken> snapshot(String address);

    /** Returns the snapshots of the node. */
    CompletionStage<AdminReply.Snapshots> snapshots(String address);

    /**
     * Asks the leader to change the members of the cluster (§6).
     *
     * @return the node's answer, when the new configuration is committed or the change is refused
     */
    CompletionStage<AdminReply.MembersChanged> changeMembers(String address, Members members);

    /** Returns the same requests to the servers of a shard. */
    default NodeAdmin ofShard(String group) {
        throw Admin.refused("only the requests of a connection reach shards");
    }

    /** Asks any question. The stage fails if the answer is of another kind. */
    default <T extends AdminReply> CompletionStage<T> ask(String address, AdminQuestion question, Class<T> kind) {
        return CompletableFuture.failedFuture(Admin.refused("only the NodeAdmin of a connection asks " + question));
    }
}
