package io.balsa.transport;

import io.balsa.platform.PekkoInternals.Artery;
import io.balsa.platform.PekkoInternals.Peer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Artery's associations: what it keeps for each other process that it has sent to or heard of.
 */
final class Associations {
    /**
     * How often a removal is tried. It can fail, because a stream that is still running may mark the association as
     * used between its two steps.
     */
    private static final int ATTEMPTS = 10;

    private static final int LOOKS_AFTER_REMOVAL = 30;

    private final Artery artery;
    private final String systemName;

    /**
     * The associations that were removed recently, each with the number of times that {@link #completeRemovals} will
     * still check it.
     */
    private final Map<Peer, Integer> removed = new HashMap<>();

    Associations(ExtendedActorSystem system) {
        this.artery = new Artery(system);
        this.systemName = system.name();
    }

    /** Refuses a Pekko in which the associations cannot be reached. */
    static void selfTest(ExtendedActorSystem system) {
        SelfTest.require("replace dead connections and lift quarantines", () -> new Artery(system).works());
    }

    List<Peer> all() {
        return artery.peers();
    }

    /** Sends a handshake request whose response marks the association as used, unless the process has said goodbye. */
    void ping(Peer association) {
        if (association.uid().isPresent() && !association.isQuarantined()) {
            artery.requestHandshake(association);
        }
    }

    /**
     * Returns whether the association with this process may be removed. It must last, and so must its quarantine, if
     * the two processes exchange system messages, because those must stay in order. They do if an actor here watches a
     * remote one, or if both are in one Pekko Cluster, whose actor systems all have the same name.
     */
    boolean mayForget(Address address) {
        return !artery.watchesAnyProcess()
                && !(artery.isInCluster() && address.system().equals(systemName));
    }

    /**
     * Removes an association, with its streams, timers and quarantine. The next message in either direction creates a
     * new one. A reference that was in use before loses one message, at which it notices the removal.
     */
    void forget(Peer association) {
        Optional<Long> uid = association.uid();
        for (int attempt = 0; attempt < ATTEMPTS && artery.knows(association, uid); attempt++) {
            artery.tryToRemove(association);
        }
        if (!artery.lists(association)) {
            removed.put(association, LOOKS_AFTER_REMOVAL);
        }
    }

    /**
     * Marks the recently removed associations as removed again. Call it once a second. A control stream that another
     * thread was starting during a removal makes the association look alive, and actor references would then keep using
     * it.
     */
    void completeRemovals() {
        removed.keySet().forEach(Peer::markRemoved);
        removed.replaceAll((association, looks) -> looks - 1);
        removed.values().removeIf(looks -> looks == 0);
    }
}
