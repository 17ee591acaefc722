package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.model.Sender;

/** Asks whether the sender could win an election, before it raises its term (thesis §9.6). */
@InternalApi
public final class PreVote {
    private PreVote() {}

    /**
     * @param term the term that the sender would campaign in: one above its own
     * @param last the sender's last entry
     */
    public record Request(Sender sender, long term, EntryId last) implements Rpc.Request {}

    /**
     * @param term the proposed term when granted, the voter's own term when refused
     * @param granted whether the voter would now vote for the sender; this is no promise
     */
    public record Response(Sender sender, long term, boolean granted) implements Rpc.Response {}
}
