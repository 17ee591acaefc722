package io.balsa.tls;

import io.balsa.tls.keys.CertificateEnd;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Checks certificates like Java, and logs which one was refused and why, which Java does not. */
final class LoggingTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager delegate;
    private final RateLimitedLogger refusals;

    LoggingTrustManager(X509ExtendedTrustManager delegate, RateLimitedLogger refusals) {
        this.delegate = delegate;
        this.refusals = refusals;
    }

    private interface Check {
        void run() throws CertificateException;
    }

    private void checkAndLog(X509Certificate[] chain, String where, Check check) throws CertificateException {
        try {
            check.run();
        } catch (CertificateException refusal) {
            String owner = chain.length == 0 ? "an unknown owner" : CertificateEnd.subjectOf(chain[0]);
            refusals.warn("refused the certificate of " + owner + where + ": " + innermost(refusal));
            throw refusal;
        }
    }

    private static String innermost(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        checkAndLog(chain, " on an incoming connection", () -> delegate.checkClientTrusted(chain, exchange, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        String where = " at " + engine.getPeerHost() + ":" + engine.getPeerPort();
        checkAndLog(chain, where, () -> delegate.checkServerTrusted(chain, exchange, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        checkAndLog(chain, " on an incoming connection", () -> delegate.checkClientTrusted(chain, exchange, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        checkAndLog(chain, "", () -> delegate.checkServerTrusted(chain, exchange, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        checkAndLog(chain, " on an incoming connection", () -> delegate.checkClientTrusted(chain, exchange));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        checkAndLog(chain, "", () -> delegate.checkServerTrusted(chain, exchange));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}
