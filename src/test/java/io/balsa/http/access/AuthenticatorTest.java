package io.balsa.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.HttpSettings;
import io.balsa.http.handler.ProblemType;
import io.balsa.tls.CertificateAuthority;
import io.balsa.tls.CredentialFiles;
import io.balsa.tls.Credentials;
import io.balsa.tls.MemoryHandshake;
import io.balsa.tls.OwnCredentials;
import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.TlsSessionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthenticatorTest {
    private static final Duration ANY = Duration.ofSeconds(1);

    @TempDir
    private Path folder;

    /** A connection may outlive the certificate, and its TLS session may be resumed. */
    @Test
    void aCertificateIsGoodUntilItExpires() throws IOException {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        HttpSettings.Access tls = new HttpSettings.Access(true, Optional.empty(), ANY, false, false);
        Authenticator authenticator = new Authenticator(tls, new CredentialFiles(ConfigFactory.empty()), now::get);
        HttpRequest request = HttpRequest.create().addHeader(TlsSessionInfo.create(session()));

        assertThat(authenticator
                        .authenticate(request, Optional.of(CertificateIdentity.Kind.ADMIN))
                        .refusal())
                .isEmpty();
        now.set(now.get().plus(Duration.ofDays(1)));

        Authenticator.Decision expired =
                authenticator.authenticate(request, Optional.of(CertificateIdentity.Kind.ADMIN));
        assertThat(expired.refusal().orElseThrow().type()).isEqualTo(ProblemType.UNAUTHENTICATED);
        assertThat(expired.refusal().orElseThrow().getMessage()).contains("has not expired");
    }

    /** Returns the server's TLS session of a connection with an administrator's certificate. */
    private SSLSession session() throws IOException {
        CertificateAuthority ours = new CertificateAuthority("ours");
        Path keys = ours.issue(folder.resolve("keys"), "urn:balsa:admin:alice");
        Path trust = ours.trust(folder.resolve("trust"));
        Path password = CertificateAuthority.password(folder.resolve("password"));
        Credentials alice = OwnCredentials.of(
                new TlsSettings(true, CertificateAuthority.files(keys, trust, password), ANY, ANY, 1));
        SSLEngine server = alice.server();
        server.setWantClientAuth(true);
        MemoryHandshake.between(alice.client("localhost", 8051), server);
        return server.getSession();
    }
}
