package io.balsa.transport;

import io.balsa.config.system.SelfTest;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.remote.artery.AssociationRegistry;
import org.apache.pekko.remote.artery.AssociationState;
import org.apache.pekko.remote.artery.OutboundHandshake;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * Artery's associations: what it keeps for each other process that it has sent to or heard of. Pekko offers no access
 * to them, so this class uses its internals.
 */
final class Associations {
    /** Artery removes an association without a handshake when it has been unused for a given time. None is this old. */
    private static final FiniteDuration AGE_OF_FORGOTTEN = FiniteDuration.apply(3650, TimeUnit.DAYS);

    /** A stream that is still running may mark the association as used between the two steps of a removal. */
    private static final int ATTEMPTS = 10;

    private static final int LOOKS_AFTER_REMOVAL = 30;

    private final ArteryTransport transport;
    private final AssociationRegistry registry;
    private final String systemName;
    private final boolean inCluster;
    private final boolean watchesAnyProcess;

    /** The associations that were removed lately, and how often each is still looked at. */
    private final Map<Association, Integer> removed = new HashMap<>();

    Associations(ExtendedActorSystem system) {
        RemoteActorRefProvider provider = (RemoteActorRefProvider) system.provider();
        this.transport = (ArteryTransport) provider.transport();
        this.registry = registry(transport);
        this.systemName = system.name();
        this.inCluster = system.settings().HasCluster();
        this.watchesAnyProcess = provider.remoteSettings().UseUnsafeRemoteFeaturesWithoutCluster();
    }

    /** Refuses a Pekko in which the associations cannot be reached. */
    static void selfTest(ExtendedActorSystem system) {
        SelfTest.require("replace dead connections and lift quarantines", () -> {
            Associations associations = new Associations(system);
            associations.registry.removeUnusedQuarantined(AGE_OF_FORGOTTEN);
            return aged().uniqueRemoteAddress().isEmpty() && associations.all() != null;
        });
    }

    private static AssociationRegistry registry(ArteryTransport transport) {
        Field field = Arrays.stream(ArteryTransport.class.getDeclaredFields())
                .filter(candidate -> candidate.getType() == AssociationRegistry.class)
                .findFirst()
                .orElseThrow();
        try {
            field.setAccessible(true);
            return (AssociationRegistry) field.get(transport);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    Iterable<Association> all() {
        return CollectionConverters.asJava(registry.allAssociations());
    }

    /** Returns the id of the other process; empty until the handshake has ended. */
    static Optional<Long> uid(Association association) {
        return OptionConverters.toJava(association.associationState().uniqueRemoteAddress())
                .map(UniqueAddress::uid);
    }

    /**
     * Returns when Artery last sent a handshake request or received the response, in nanoseconds. It sends one among
     * the messages at every {@code inject-handshake-interval}.
     */
    static long usedAt(Association association) {
        return association.associationState().lastUsedTimestamp().get();
    }

    /** Sends a handshake request whose response marks the association as used, unless the process has said goodbye. */
    void ping(Association association) {
        if (uid(association).isPresent() && !association.associationState().isQuarantined()) {
            association.sendControl(
                    new OutboundHandshake.HandshakeReq(transport.localAddress(), association.remoteAddress()));
        }
    }

    /**
     * Returns whether no system messages are exchanged with this process. Only their order needs an association that
     * lasts, and a quarantine. All members of a Pekko Cluster have actor systems of one name.
     */
    boolean mayForget(Address address) {
        return !watchesAnyProcess && !(inCluster && address.system().equals(systemName));
    }

    /**
     * Removes an association, with its streams, timers and quarantine. The next message in either direction creates a
     * new one. A reference that was in use before loses one message, at which it notices the removal.
     */
    void forget(Association association) {
        Optional<Long> uid = uid(association);
        for (int attempt = 0; attempt < ATTEMPTS && isKnown(association, uid); attempt++) {
            if (association.swapState(association.associationState(), aged())) {
                registry.removeUnusedQuarantined(AGE_OF_FORGOTTEN);
            }
        }
        if (!registry.allAssociations().contains(association)) {
            removed.put(association, LOOKS_AFTER_REMOVAL);
        }
    }

    /**
     * Call it once a second. A control stream that another thread was starting during a removal makes the association
     * look alive again, and references would keep using it.
     */
    void completeRemovals() {
        removed.keySet().forEach(Association::removedAfterQuarantined);
        removed.replaceAll((association, looks) -> looks - 1);
        removed.values().removeIf(looks -> looks == 0);
    }

    private boolean isKnown(Association association, Optional<Long> uid) {
        return !association.isRemovedAfterQuarantined()
                || uid.filter(known -> registry.association(known.longValue()) == association)
                        .isPresent();
    }

    private static AssociationState aged() {
        AssociationState state = AssociationState.apply();
        state.lastUsedTimestamp().addAndGet(-AGE_OF_FORGOTTEN.toNanos());
        return state;
    }
}
