package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.OwnKeys;
import io.balsa.model.SkipCause;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The timers, stashed commands and events that a typed machine keeps beside its state, as its host sees them. They run
 * through {@link SessionMachine} and {@link Watchable}, as the locks do. These calls tell them what only the host
 * knows. Every replica gets those that affect its state at the same place of the log.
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
    void skip(long index, Optional<SkipCause> cause);

    /** Gives the name that the log has for the state machine, before the first entry. */
    void named(String name);

    /** Sets the rules of the following entries; see {@link HostAware#formatLevel}. */
    void use(Rules rules);

    /**
     * Says whether the next command is one that this node refused before its restart. A newer JDK must not make it
     * readable, because its client was told that it is not applied.
     */
    void replaysRefusal(boolean replays);

    /** Sets the keys that the following requests may have; see {@link HostAware#ownKeys}. */
    void owning(Optional<OwnKeys> keys);

    /** Returns the keys that requests may have; empty if they may have any. Any thread may call this. */
    Optional<OwnKeys> ownKeys();

    /** Returns whether there is anything to report. */
    boolean isInUse();

    /** Says that this server has got a query that may wait so long. It shows that the client of a waiter is there. */
    void onWaitingQuery(byte[] query, Duration wait);

    /** Returns the commands that end the waits whose clients have gone. A leader calls this at most once a second. */
    List<byte[]> findAbandoned(long term);
}
