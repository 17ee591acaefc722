package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.tls.keys.TlsSettings;
import java.security.SecureRandom;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.actor.ActorSystem;

/**
 * A link over TLS to one node. It has a token that is sent to the node, by which later messages prove that they come
 * from it.
 */
@InternalApi
public final class AuthenticatedLink implements Link {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Link link;
    private final NodeId peer;
    private final String address;
    private final VerifiedAddresses verifiedAddresses;
    private final long pass;

    private AuthenticatedLink(Link link, NodeId peer, String address, VerifiedAddresses verifiedAddresses) {
        this.link = link;
        this.peer = peer;
        this.address = address;
        this.verifiedAddresses = verifiedAddresses;
        this.pass = randomToken();
    }

    /** Returns an authenticated link if the actor system uses TLS, otherwise the given link. */
    public static Link of(Link link, NodeId peer, String address, ActorSystem system) {
        return isOn(system)
                ? new AuthenticatedLink(link, peer, hostAndPort(address), VerifiedAddresses.of(system))
                : link;
    }

    /** Sets which member is expected at which address, if the actor system uses TLS. */
    public static void expect(SortedMap<NodeId, String> members, ActorSystem system) {
        if (isOn(system)) {
            Map<String, NodeId> expected = new TreeMap<>();
            members.forEach((member, address) -> expected.put(hostAndPort(address), member));
            VerifiedAddresses.of(system).expect(expected);
        }
    }

    private static boolean isOn(ActorSystem system) {
        return TlsSettings.isOn(system.settings().config());
    }

    private static String hostAndPort(String address) {
        return PeerAddress.parse(address).hostAndPort();
    }

    /** Returns a random token. It is never 0, which means no token. */
    private static long randomToken() {
        long token = RANDOM.nextLong();
        return token == 0 ? randomToken() : token;
    }

    @Override
    public void tell(RaftMessage message) {
        link.tell(message);
    }

    @Override
    public void bulk(RaftMessage message) {
        link.bulk(message);
    }

    @Override
    public void probe(RaftMessage message) {
        link.probe(message);
    }

    @Override
    public long pass() {
        return pass;
    }

    @Override
    public boolean isProven() {
        return verifiedAddresses.isVerified(peer, address);
    }
}
