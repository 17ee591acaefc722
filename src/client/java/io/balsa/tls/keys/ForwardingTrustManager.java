package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Passes the six checks of a trust manager through one method, on their way to another trust manager. */
@InternalApi
public abstract class ForwardingTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager delegate;

    /** The other side of a handshake. */
    public record Peer(X509Certificate[] chain, String exchange, boolean isServer, Optional<SSLEngine> engine) {}

    /** The check of one chain by the other trust manager. */
    public interface Validation {
        void run() throws CertificateException;
    }

    protected ForwardingTrustManager(X509ExtendedTrustManager delegate) {
        this.delegate = delegate;
    }

    protected abstract void check(Peer peer, Validation validation) throws CertificateException;

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        check(new Peer(chain, exchange, false, Optional.empty()), () -> delegate.checkClientTrusted(chain, exchange));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        check(
                new Peer(chain, exchange, false, Optional.ofNullable(engine)),
                () -> delegate.checkClientTrusted(chain, exchange, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        check(
                new Peer(chain, exchange, false, Optional.empty()),
                () -> delegate.checkClientTrusted(chain, exchange, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        check(new Peer(chain, exchange, true, Optional.empty()), () -> delegate.checkServerTrusted(chain, exchange));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        check(
                new Peer(chain, exchange, true, Optional.ofNullable(engine)),
                () -> delegate.checkServerTrusted(chain, exchange, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        check(
                new Peer(chain, exchange, true, Optional.empty()),
                () -> delegate.checkServerTrusted(chain, exchange, socket));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}
