package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts the holders of a shared secret at any address. A host name in a certificate would prove nothing, because each
 * holder writes its own, and checking it would break behind NAT and after a change of address. So Java checks the chain
 * without the connection.
 */
@InternalApi
public final class SecretTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager authorities;

    /** The other side has not signed its certificate with a secret of this process. */
    public static final class OtherSecret extends CertificateException {
        private OtherSecret() {
            super("it has another secret, or uses certificates; give all nodes and clients the same "
                    + SharedSecret.SETTING);
        }
    }

    private interface Validation {
        void run() throws CertificateException;
    }

    SecretTrustManager(X509ExtendedTrustManager authorities) {
        this.authorities = authorities;
    }

    private static void explain(Validation validation) throws OtherSecret {
        try {
            validation.run();
        } catch (CertificateException untrusted) {
            throw new OtherSecret();
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        explain(() -> authorities.checkClientTrusted(chain, exchange));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, exchange);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, exchange);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        explain(() -> authorities.checkServerTrusted(chain, exchange));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, exchange);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, exchange);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
