package io.balsa.client.tunnel;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.tls.keys.SecretTrustManager;
import io.balsa.tls.keys.TlsFiles;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Why a tunnel could not be opened, or has ended. The message names the next step, where there is one. */
final class ConnectFailure extends IOException {
    private final transient Optional<Refusal> refusal;

    ConnectFailure(String message) {
        this(message, Optional.empty());
    }

    /**
     * @param refusal present if another attempt will not help
     */
    ConnectFailure(String message, Optional<Refusal> refusal) {
        super(message);
        this.refusal = refusal;
    }

    static ConnectFailure of(Throwable failure) {
        if (failure instanceof ConnectFailure known) {
            return known;
        } else if (failure instanceof UnknownHostException) {
            return new ConnectFailure("neither the hosts file nor a name server knows this host");
        } else if (failure instanceof ConnectException) {
            return new ConnectFailure(failure.getMessage() + "; start the node, or check host and port");
        } else if (failure instanceof SSLException tls) {
            return ofTls(tls);
        }
        return new ConnectFailure(
                failure instanceof IOException ? String.valueOf(failure.getMessage()) : failure.toString());
    }

    /** Returns whether the other end has refused the client for good. */
    static boolean isRefusal(Throwable failure) {
        return of(failure).refusal.isPresent();
    }

    private static ConnectFailure ofTls(SSLException failure) {
        if (failure.getCause() instanceof SecretTrustManager.OtherSecret other) {
            return new ConnectFailure(other.getMessage(), Optional.of(Refusal.DENIED));
        }
        return failure.getCause() instanceof CertificateException untrusted
                ? new ConnectFailure(
                        "its certificate is not accepted: " + untrusted.getMessage() + "; set raft.tls.trust-store to"
                                + " its authority, and use a host name that the certificate has; or set"
                                + " raft.tls.secret-file (--secret-file) if the cluster has a secret",
                        Optional.of(Refusal.DENIED))
                : new ConnectFailure("TLS has failed: " + failure.getMessage()
                        + "; use http:// unless it has raft.http.tls = on, and otherwise check that it trusts the"
                        + " first secret of raft.tls.secret-file, or the certificate in " + TlsFiles.OWN_SETTINGS);
    }

    Optional<Refusal> refusal() {
        return refusal;
    }
}
