package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine.Origin;
import java.util.function.LongSupplier;

/**
 * The timers, stashed commands and events that a typed machine keeps beside its state, as its host sees them. They run
 * through {@link SessionMachine} and {@link Watchable}, as the locks do. These calls tell them what only the host
 * knows. Every replica gets them at the same place of the log.
 */
@InternalApi
public interface KeptEffects extends Holdings {

    /**
     * Gives the effects a way to ask how much of the machine's quota is used, in percent. That figure depends only on
     * the replicated state.
     */
    void underQuota(LongSupplier percentUsed);

    /**
     * Returns whether a command of a machine on the heap must be refused while the quota is reached, for what it would
     * add to these effects. It changes nothing.
     */
    boolean wouldGrow(Origin origin, byte[] command);

    /**
     * Sets the generation of the following entries; see {@link HostAware#generation}.
     *
     * @param isOver whether the log was restored or recovered, and its next generation has not begun
     */
    void inGeneration(long generation, boolean isOver);

    /** Says that an operator has skipped the entry at this index, which is applied next. */
    void skip(long index);
}
