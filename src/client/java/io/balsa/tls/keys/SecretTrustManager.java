package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.security.cert.CertificateException;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts the holders of a shared secret at any address. A host name in a certificate would prove nothing, because each
 * holder writes its own, and checking it would break behind NAT and after a change of address. So Java checks the chain
 * without the connection.
 */
@InternalApi
public final class SecretTrustManager extends ForwardingTrustManager {
    private final X509ExtendedTrustManager authorities;

    /** The other side has not signed its certificate with a secret of this process. */
    public static final class OtherSecret extends CertificateException {
        private OtherSecret() {
            super("it has another secret, or uses certificates; give all nodes and clients the same "
                    + SharedSecret.SETTING);
        }
    }

    SecretTrustManager(X509ExtendedTrustManager authorities) {
        super(authorities);
        this.authorities = authorities;
    }

    @Override
    protected void check(Peer peer, Validation withHostName) throws OtherSecret {
        try {
            if (peer.isServer()) {
                authorities.checkServerTrusted(peer.chain(), peer.exchange());
            } else {
                authorities.checkClientTrusted(peer.chain(), peer.exchange());
            }
        } catch (CertificateException untrusted) {
            throw new OtherSecret();
        }
    }
}
