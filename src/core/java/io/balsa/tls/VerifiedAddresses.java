package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.tls.keys.CertificateIdentity;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Records which node has presented its certificate at which address (host and port) when this process last connected to
 * it, and which node is expected there. Any thread may use it.
 */
@InternalApi
public final class VerifiedAddresses implements Extension {
    private static final Id ID = new Id();

    /** Largest number of addresses to remember. Older ones are forgotten first. No cluster needs as many. */
    private static final int MOST = 1000;

    private final Map<String, NodeId> seen = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, NodeId> eldest) {
            return size() > MOST;
        }
    };
    private Map<String, NodeId> expected = Collections.emptyMap();

    private static final class Id extends AbstractExtensionId<VerifiedAddresses> {
        @Override
        public VerifiedAddresses createExtension(ExtendedActorSystem system) {
            return new VerifiedAddresses();
        }
    }

    /** Returns the instance of an actor system. */
    public static VerifiedAddresses of(ActorSystem system) {
        return ID.get(system);
    }

    /** Sets the nodes that are expected at these addresses. Any other is rejected there. */
    synchronized void expect(Map<String, NodeId> members) {
        expected = Map.copyOf(members);
    }

    /** Returns whether this node was the last one to present a certificate at this address. */
    synchronized boolean isVerified(NodeId node, String address) {
        return node.equals(seen.get(address));
    }

    /**
     * Checks the owner of the certificate that was presented at an address, and records it.
     *
     * @return the reason, if the connection must be rejected
     */
    synchronized Optional<String> verify(String dialled, CertificateIdentity identity) {
        String address = HostName.canonicalAuthority(dialled);
        NodeId expectedNode = expected.get(address);
        boolean node = identity.kind() == CertificateIdentity.Kind.NODE;
        if (expectedNode != null && !(node && identity.name().equals(expectedNode.name()))) {
            return Optional.of(identity + " answers at " + address + ", which is the address of " + expectedNode);
        }
        seen.remove(address);
        if (node) {
            seen.put(address, NodeId.of(identity.name()));
        }
        return Optional.empty();
    }
}
