package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.machine.StateMachine;
import io.balsa.protocol.Hello;
import java.util.Optional;

/** The state machine that a node has for a set of shards, and its guard of their folders. */
@InternalApi
public interface ShardMachine {
    /** Creates the state machine of a replica. */
    StateMachine create(String group);

    Hello.SetMachine described();

    boolean isKeyValues();

    /** Returns whether it is the key-value store on the heap, with no state machine of the user beside it. */
    default boolean isOnlyKeyValuesOnHeap() {
        return false;
    }

    /**
     * Checks that a folder has run no other state machine, and changes nothing.
     *
     * @param ranKeyValues whether it was set up for the key-value store; empty for one that was just restored
     * @throws io.balsa.storage.FolderRefusedException with the next step
     */
    default void require(String group, Optional<Boolean> ranKeyValues) {}

    /** Records the state machine in a folder, before it gets a command. */
    default void recordIn(String group) {}
}
