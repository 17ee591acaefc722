package io.balsa.platform;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.InternalApi;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.remote.artery.AssociationRegistry;
import org.apache.pekko.remote.artery.AssociationState;
import org.apache.pekko.remote.artery.EnvelopeBuffer;
import org.apache.pekko.remote.artery.OutboundHandshake;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.serialization.jackson.JacksonSerializer;
import org.apache.pekko.stream.impl.FanIn;
import org.apache.pekko.stream.impl.fusing.ActorGraphInterpreter.BatchingActorInputBoundary;
import org.apache.pekko.stream.impl.fusing.GraphInterpreterShell;
import org.apache.pekko.util.WildcardIndex;
import org.apache.pekko.util.WildcardTree;
import scala.collection.Seq;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * Everything that nodes and clients use of Pekko beyond its public API. It decides nothing. {@link PekkoVersions}
 * checks at the start that these members exist, and each user has a {@link SelfTest} of their effect (decision 33).
 */
@InternalApi
public final class PekkoInternals {
    /** The number of a TLS actor's input from the network. */
    private static final int TRANSPORT = 0;

    private PekkoInternals() {}

    /**
     * Returns the highest version of Artery's envelope; the positions of version, process id, serializer, sender,
     * recipient and class in its header; and the length of the header.
     */
    public static List<Integer> envelopeLayout() {
        return List.of(
                (int) ArteryTransport.HighestVersion(),
                EnvelopeBuffer.VersionOffset(),
                EnvelopeBuffer.UidOffset(),
                EnvelopeBuffer.SerializerOffset(),
                EnvelopeBuffer.SenderActorRefTagOffset(),
                EnvelopeBuffer.RecipientActorRefTagOffset(),
                EnvelopeBuffer.ClassManifestTagOffset(),
                EnvelopeBuffer.MetadataContainerAndLiteralSectionOffset());
    }

    /** Returns the actor that this thread is constructing. */
    public static ActorRef actorUnderConstruction() {
        // While an actor is constructed, Pekko puts null on top of this stack, above the context of that actor.
        Seq<ActorContext> contexts = ActorCell.contextStack().get();
        ActorContext top = contexts.apply(0);
        return (top == null ? contexts.apply(1) : top).self();
    }

    /** Returns whether an actor of this process has stopped. */
    public static boolean hasStopped(ActorRef actor) {
        return actor.isTerminated();
    }

    /** Returns what a closed scheduler throws, in the form that Pekko's repeating timers take for their end. */
    static IllegalStateException closedScheduler() {
        SchedulerException closed = new SchedulerException("cannot enqueue after timer shutdown");
        return new IllegalStateException(closed.getMessage(), closed);
    }

    /** Returns whether the task of a timer has failed because its scheduler or its receiver has stopped. */
    static boolean endsTimer(RuntimeException failure) {
        return failure instanceof SchedulerException || failure.getCause() instanceof SchedulerException;
    }

    /** Returns the message that tells the actor of a TLS stream that its network has failed. */
    public static Object failedNetworkOfTls(Throwable cause) {
        return new FanIn.OnError(TRANSPORT, cause);
    }

    /** Returns the class of the event that Artery publishes at a quarantine. */
    public static Class<?> quarantineEvent() {
        return QuarantinedEvent.class;
    }

    /** Returns the process that a {@link #quarantineEvent} is about; empty for any other message. */
    public static Optional<Address> quarantined(Object message) {
        return message instanceof QuarantinedEvent event
                ? Optional.of(event.uniqueAddress().address())
                : Optional.empty();
    }

    /** The messages of an actor that runs streams. Use it only if {@link PekkoVersions#streamsLink}. */
    public static final class Streams {
        private Streams() {}

        /** Returns what a stage receives from outside; from an actor, a pair of sender and message. Otherwise null. */
        public static Object asyncEvent(Object message) {
            return message instanceof GraphInterpreterShell.AsyncInput input ? input.evt() : null;
        }

        /** Returns the element that another actor of the stream passes on. Otherwise null. */
        public static Object element(Object message) {
            return message instanceof BatchingActorInputBoundary.OnNext next ? next.e() : null;
        }
    }

    /** Pekko's Jackson serializer. It reads only the classes that are bound to a serializer of this family. */
    public static class Jackson extends JacksonSerializer {
        /** @param binding the name of its id and of its settings */
        Jackson(ExtendedActorSystem system, String binding, ObjectMapper mapper) {
            super(system, binding, mapper);
        }

        ObjectMapper mapper() {
            return objectMapper();
        }
    }

    /** Matches paths of actors as Artery does for large messages. */
    public static final class PathPatterns {
        private WildcardIndex<Boolean> patterns = new WildcardIndex<>(WildcardTree.apply(), WildcardTree.apply());

        /**
         * @throws IllegalArgumentException when Pekko refuses the pattern
         */
        public void add(String[] steps) {
            patterns = patterns.insert(steps, true);
        }

        public boolean covers(String[] steps) {
            return patterns.find(CollectionConverters.asScala(List.of(steps))).isDefined();
        }
    }

    /** Artery's association with another process. */
    public record Peer(Association association) {
        public Address remoteAddress() {
            return association.remoteAddress();
        }

        /** Returns the id of the other process; empty until the handshake has ended. */
        public Optional<Long> uid() {
            return OptionConverters.toJava(association.associationState().uniqueRemoteAddress())
                    .map(UniqueAddress::uid);
        }

        /**
         * Returns when Artery last sent a handshake request or received the response, in nanoseconds. It sends one
         * among the messages at every {@code inject-handshake-interval}.
         */
        public long usedAt() {
            return association.associationState().lastUsedTimestamp().get();
        }

        public boolean isQuarantined() {
            return association.associationState().isQuarantined();
        }

        /** Makes references that use this association look for a new one. */
        public void markRemoved() {
            association.removedAfterQuarantined();
        }
    }

    /** The transport of an actor system, with its table of associations. */
    public static final class Artery {
        /** Artery removes an association without a handshake that was unused for a given time. None is this old. */
        private static final FiniteDuration AGE_OF_FORGOTTEN = FiniteDuration.apply(3650, TimeUnit.DAYS);

        private final RemoteActorRefProvider provider;
        private final ArteryTransport transport;
        private final AssociationRegistry registry;
        private final boolean inCluster;

        public Artery(ExtendedActorSystem system) {
            this.provider = (RemoteActorRefProvider) system.provider();
            this.transport = (ArteryTransport) provider.transport();
            this.registry = registry(transport);
            this.inCluster = system.settings().HasCluster();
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

        /** Tries the steps of a removal, without removing anything. */
        public boolean works() {
            registry.removeUnusedQuarantined(AGE_OF_FORGOTTEN);
            return aged().uniqueRemoteAddress().isEmpty() && peers() != null;
        }

        public boolean isInCluster() {
            return inCluster;
        }

        /** Returns whether actors may watch those of a process outside a cluster. */
        public boolean watchesAnyProcess() {
            return provider.remoteSettings().UseUnsafeRemoteFeaturesWithoutCluster();
        }

        public List<Peer> peers() {
            return CollectionConverters.asJava(registry.allAssociations()).stream()
                    .map(Peer::new)
                    .toList();
        }

        /** Returns whether the association is among the {@link #peers}. */
        public boolean lists(Peer peer) {
            return CollectionConverters.asJava(registry.allAssociations()).contains(peer.association());
        }

        /** Returns whether the association is in use, or is still found by the id that its process had. */
        public boolean knows(Peer peer, Optional<Long> uid) {
            return !peer.association().isRemovedAfterQuarantined()
                    || uid.filter(known -> registry.association(known.longValue()) == peer.association())
                            .isPresent();
        }

        public void requestHandshake(Peer peer) {
            peer.association()
                    .sendControl(new OutboundHandshake.HandshakeReq(transport.localAddress(), peer.remoteAddress()));
        }

        /** Makes an association look unused, and has Artery remove those that do. */
        public void tryToRemove(Peer peer) {
            if (peer.association().swapState(peer.association().associationState(), aged())) {
                registry.removeUnusedQuarantined(AGE_OF_FORGOTTEN);
            }
        }

        private static AssociationState aged() {
            AssociationState state = AssociationState.apply();
            state.lastUsedTimestamp().addAndGet(-AGE_OF_FORGOTTEN.toNanos());
            return state;
        }
    }
}
