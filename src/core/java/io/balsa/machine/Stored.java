package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.ByteSize;
import io.balsa.storage.FolderRefusedException;
import io.balsa.store.FrozenStore;
import io.balsa.store.Space;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.function.Function;

/**
 * A state machine that has its state in the store, or can have it there. Its snapshot has one of two forms: all its
 * pairs, or only their summary beside the files of a checkpoint. It restores both.
 */
@InternalApi
public interface Stored {

    /** What a machine gets from the server. */
    interface Host {

        /** Returns the machine's keys. */
        Space space();

        /** Returns the generation of the applied entries. */
        long generation();

        /** Returns whether the next snapshot has the files of the store. */
        boolean snapshotHasFiles();

        /** Returns whether this server's settings put a {@link #isMovable movable} state on disk. */
        boolean wantsDisk();

        /** Returns how large a state may be that moves to the heap, in bytes. */
        long heapLimit();

        /**
         * Tells the host that the restored snapshot had the other form, so that the host should take a new one soon.
         */
        void moved();

        /** Removes the machine's keys, unless the whole store is about to be dropped. */
        void vacate();
    }

    /** Returns why a server cannot have the key-value store on the heap. */
    static FolderRefusedException tooLargeForHeap(long bytes, long quota) {
        return new FolderRefusedException("the key-value store has been on disk, and would take "
                + ByteSize.rounded(bytes) + " of heap, more than this node's raft.quota of "
                + ByteSize.rounded(quota) + ": set raft.store.key-values = disk, or give the node more heap;"
                + " if keys were deleted since, take a snapshot on disk first; nothing is lost");
    }

    /** Returns whether a server with these settings has any of its machines on disk. */
    static boolean anyOnDisk(StateMachine machines, Settings.Store settings) {
        return HostedMachines.of(machines).all(HostedMachine::stored).stream()
                .anyMatch(machine -> !machine.isMovable() || settings.keyValuesOnDisk());
    }

    /** Is called once, before the machine has applied anything. */
    void attach(Host host);

    /** Returns whether each server chooses between heap and disk. Nothing that replicas compare depends on that. */
    boolean isMovable();

    /** Returns what the state counts towards the quota on disk, wherever this server has it. */
    long storedBytes();

    /** Returns whether applying the command now could make the state grow. It does not change the state. */
    boolean mayGrow(SessionMachine.Origin origin, byte[] command);

    /**
     * Returns a function that answers a query on any thread, from the store as it is now; empty when the query must be
     * answered by {@link StateMachine#query}.
     */
    Optional<Function<FrozenStore, byte[]>> queryInBackground(byte[] query);

    /**
     * Captures the state for a comparison of replicas.
     *
     * @return a function for any thread that returns a hash of the keys and values. If it reads them, it writes them
     *     to its argument, which limits the rate
     */
    ContentHash contentHash();

    /** The hash of a captured state. */
    interface ContentHash {
        long compute(OutputStream pace) throws IOException;
    }
}
