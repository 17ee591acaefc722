package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;

/** A request or response of Raft (Figure 2). */
@InternalApi
public sealed interface Rpc extends RaftMessage permits Rpc.Request, Rpc.Response {
    Sender sender();

    /**
     * The term of this message. In pre-vote requests and granted pre-votes it is only a proposed term (thesis §9.6).
     */
    long term();

    default NodeId from() {
        return sender().from();
    }

    /** A request. */
    sealed interface Request extends Rpc
            permits AppendEntries.Request,
                    RequestVote.Request,
                    PreVote.Request,
                    InstallSnapshot.Request,
                    TimeoutNow,
                    ReadIndex.Request {}

    /** A response. Its term is that of the request, or the responder's newer term when it refuses the request. */
    sealed interface Response extends Rpc
            permits AppendEntries.Response,
                    RequestVote.Response,
                    PreVote.Response,
                    InstallSnapshot.Response,
                    ReadIndex.Response {}

    /**
     * A follower asks the leader for a read index: how far it must have applied the log before it may answer reads
     * itself (§8, thesis §6.4).
     */
    final class ReadIndex {
        private ReadIndex() {}

        /**
         * @param number identifies the request; it is random, so that no two requests have the same one, even of
         *     different processes
         */
        public record Request(Sender sender, long term, long number) implements Rpc.Request {}

        /**
         * @param number the same as in the request
         * @param granted whether a majority has confirmed the leader, in a round that began after the request arrived
         * @param readIndex the leader's commit index when that round began; 0 when not granted
         */
        public record Response(Sender sender, long term, long number, boolean granted, long readIndex)
                implements Rpc.Response {}
    }
}
