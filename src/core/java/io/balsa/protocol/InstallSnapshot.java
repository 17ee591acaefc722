package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.model.Sender;

/**
 * Invoked by the leader to send chunks of a snapshot to a follower that needs entries which the leader's log no longer
 * contains (§7, Figure 13).
 */
@InternalApi
public final class InstallSnapshot {
    private InstallSnapshot() {}

    /**
     * @param term the leader's term
     * @param snapshot the last included entry: {@code lastIncludedIndex} and {@code lastIncludedTerm}
     * @param offset of the chunk in the snapshot's file, bytes
     * @param data the bytes of the chunk
     * @param checksum CRC32C of the chunk
     * @param done whether this is the last chunk
     */
    public record Request(
            Sender sender, long term, EntryId snapshot, long offset, byte[] data, int checksum, boolean done)
            implements Rpc.Request {}

    /**
     * @param term the term of the request, or the follower's newer term, for which it refuses the request
     * @param snapshot the same as in the request
     * @param offset the number of bytes of the snapshot that the follower has, which is where the next chunk begins
     * @param state the result of the request
     */
    public record Response(Sender sender, long term, EntryId snapshot, long offset, State state)
            implements Rpc.Response {}

    /** The result of storing a chunk. */
    public enum State {
        /** The chunk was stored. */
        TAKEN,
        /** The chunk was not stored: it was not the next one, was damaged, or there was no room for it. */
        MISSED,
        /** Everything up to the last included entry is on the follower's synced disk. */
        INSTALLED
    }
}
