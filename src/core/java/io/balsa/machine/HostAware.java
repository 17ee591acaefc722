package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.model.OwnKeys;
import java.util.List;
import java.util.Optional;

/**
 * A state machine of Balsa's own that exchanges more with its host than commands and queries. It overrides the methods
 * that it needs.
 */
@InternalApi
public interface HostAware {
    /** The {@link #newestIndex} of a server that may lag, so that any index may exist. */
    long UNKNOWN = Long.MAX_VALUE;

    /**
     * Sets the format level at which the following commands are applied. Every replica gets this call at the same place
     * of the log. Sessions keep replies as part of the replicated state, so all replicas must produce the same ones,
     * whatever version their node has.
     *
     * @param index index of the entry that sets the level; 0 for the level at which a log begins; for the level of a
     *     snapshot, which is restored after this call, the index of its last entry
     */
    default void formatLevel(int level, long index) {}

    /**
     * Sets the generation of the following commands, for a machine that hands out numbers which a restore or a forced
     * recovery must not make ambiguous. Every replica gets this call at the same place of the log, unless it restores a
     * snapshot of a later place. Before the first call the generation is 0.
     *
     * @param index index of the entry that begins the generation; for the generation of a snapshot, which is restored
     *     after this call, the index of its last entry
     */
    default void generation(long generation, long index) {}

    /**
     * Sets the keys that the following commands may have; empty if they may have any. Every replica gets this call at
     * the same place of the log.
     */
    default void ownKeys(Optional<OwnKeys> keys) {}

    /**
     * Sets the newest index that the sender of the next query can have from this cluster, or {@link #UNKNOWN}. It is
     * not part of the replicated state, and must not affect commands. A client can have a larger index after the
     * cluster was restored from a backup or set up anew, and a machine cannot tell: it sees only its own commands.
     */
    default void newestIndex(long index) {}

    /**
     * Sets the log time at which the next query is answered, in milliseconds: that of the last applied entry, plus the
     * time that has passed on this server since it was applied. The last entry alone can be a minute old on an idle
     * cluster. This time differs between servers, so it must not affect commands.
     */
    default void queryTime(long logTime) {}

    /** Returns whether a reply says that its command is invalid. Subscribers do not get such a command. */
    default boolean isRefusal(byte[] reply) {
        return false;
    }

    /** Sets the limit for the heap that the machine uses besides its replicated state, in bytes. */
    default void limitCache(long bytes) {}

    /** Drops what the machine remembers of the commands up to this index besides its replicated state. */
    default void forgetChanges(long index) {}

    /**
     * Returns the first bytes of each kind of command that a leader accepts even when it is busy. The host asks a named
     * machine once, when the server starts.
     */
    default List<byte[]> urgentCommandPrefixes() {
        return List.of();
    }
}
