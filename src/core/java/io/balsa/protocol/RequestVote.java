package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.model.Sender;

/** Invoked by candidates to gather votes (§5.2). */
@InternalApi
public final class RequestVote {
    private RequestVote() {}

    /**
     * @param term the candidate's term
     * @param last the candidate's last entry: {@code lastLogIndex} and {@code lastLogTerm} (§5.4.1)
     * @param transfer whether the leader itself asked for this election (thesis §3.10); voters then vote although they
     *     hear a leader
     */
    public record Request(Sender sender, long term, EntryId last, boolean transfer) implements Rpc.Request {}

    /**
     * @param term the term of the request, or the voter's newer term, for which it refuses the request
     * @param granted whether the candidate received the vote, which is then on the voter's disk
     */
    public record Response(Sender sender, long term, boolean granted) implements Rpc.Response {}
}
