package io.balsa.http.access;

import io.balsa.InternalApi;
import io.balsa.config.HttpSettings;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.tls.CredentialFiles;
import io.balsa.tls.PeerCertificate;
import io.balsa.tls.TokenFile;
import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.ReloadedFiles;
import io.balsa.tls.keys.UnusableFileException;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.TlsSessionInfo;

/** Authenticates the sender of a request by token or certificate, and checks the sender's role. Thread-safe. */
@InternalApi
public final class Authenticator {
    private static final String SEND_A_TOKEN =
            "send the header Authorization: Bearer TOKEN, with a token from the node's raft.http.token-file";

    private static final String SCHEME = "Bearer ";

    private final HttpSettings.Access access;
    private final InstantSource clock;
    private final Optional<ReloadedFiles<TokenFile>> tokens;

    /**
     * @throws UnusableFileException when the file of tokens cannot be used
     */
    public Authenticator(HttpSettings.Access access, CredentialFiles files) {
        this(access, files, InstantSource.system());
    }

    public Authenticator(HttpSettings.Access access, CredentialFiles files, InstantSource clock) {
        this.access = access;
        this.clock = clock;
        this.tokens = access.tokens().map(file -> files.tokens(file, access.reload()));
    }

    /**
     * The result for one request.
     *
     * @param who the sender, as far as it is known
     * @param refusal empty if the request is admitted
     */
    public record Decision(Optional<CertificateIdentity> who, Optional<HttpProblem> refusal) {
        Decision(Optional<CertificateIdentity> who, ProblemType type, String why) {
            this(who, Optional.of(HttpProblem.of(type, why)));
        }
    }

    /**
     * @param least the least role that the request needs; empty if it needs none
     */
    public Decision authenticate(HttpRequest request, Optional<CertificateIdentity.Kind> least) {
        if (least.isEmpty() || !access.asks()) {
            return new Decision(Optional.empty(), Optional.empty());
        }
        Optional<String> header = request.getHeader("Authorization").map(HttpHeader::value);
        Optional<CertificateIdentity> who = header.isPresent() ? byToken(header.get()) : byCertificate(request);
        if (who.isEmpty() && (header.isPresent() || needsAuthentication(least.get()))) {
            return new Decision(who, ProblemType.UNAUTHENTICATED, reason(header.isPresent()));
        }
        if (!needsAuthentication(least.get()) || who.orElseThrow().kind().compareTo(least.get()) >= 0) {
            return new Decision(who, Optional.empty());
        }
        String role = CertificateIdentity.word(least.get());
        return new Decision(
                who, ProblemType.FORBIDDEN, who.get() + " may not do this; the request needs the role " + role);
    }

    /** Returns true if this role needs authentication. The configuration may open reads. */
    private boolean needsAuthentication(CertificateIdentity.Kind least) {
        return least != CertificateIdentity.Kind.READ || access.readers();
    }

    private String reason(boolean hasToken) {
        if (hasToken) {
            return "the token is not known here; " + SEND_A_TOKEN;
        }
        if (tokens.isPresent()) {
            return SEND_A_TOKEN;
        }
        return access.tls()
                ? "use the cluster's secret (bin/client.sh --secret-file FILE) or a certificate of this cluster that"
                        + " has not expired, or give the node a raft.http.token-file"
                : "this node is protected, and its HTTP port accepts no credentials; set raft.http.tls = on or a"
                        + " raft.http.token-file";
    }

    private Optional<CertificateIdentity> byToken(String header) {
        boolean bearer = header.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
        return tokens.filter(known -> bearer)
                .flatMap(known ->
                        known.get().owner(header.substring(SCHEME.length()).strip()));
    }

    /**
     * Returns the owner of the client's certificate. Pekko adds this header itself. A header of the same name that a
     * client sends has another class, so it has no effect here.
     */
    private Optional<CertificateIdentity> byCertificate(HttpRequest request) {
        return request.getHeader(TlsSessionInfo.class)
                .map(TlsSessionInfo::getSession)
                .flatMap(PeerCertificate::of)
                .filter(certificate -> !certificate.isExpired(clock.instant()))
                .map(PeerCertificate::owner);
    }
}
