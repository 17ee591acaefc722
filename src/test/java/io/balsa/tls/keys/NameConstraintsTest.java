package io.balsa.tls.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.tls.CertificateAuthority;
import io.balsa.tls.Credentials;
import io.balsa.tls.MemoryHandshake;
import io.balsa.tls.OwnCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates of an intermediate authority with name constraints. They are for localhost and 127.0.0.1. */
@Tag("long")
final class NameConstraintsTest {
    private static final String NODE = "urn:balsa:node:n1";
    private static final String[] CAUSE_AND_STEP = {"CN=team has name constraints on URIs", "request the certificate"};

    private final CertificateAuthority root = new CertificateAuthority("root");
    private final CertificateAuthority ofUris = root.belowForUris("team", ".example");

    @TempDir
    private Path folder;

    private Path keys;
    private Path trust;
    private TlsFiles files;

    @BeforeEach
    void trustTheRoot() throws IOException {
        keys = folder.resolve("keys");
        trust = root.trust(folder.resolve("trust"));
        files = CertificateAuthority.files(keys, trust, CertificateAuthority.password(folder.resolve("password")));
    }

    @Test
    void aNodeNamesTheFileTheAuthorityAndTheNextStep() {
        ofUris.issue(keys, NODE);

        assertThatThrownBy(() -> KeyFiles.read(files))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContaining(keys.toString())
                .hasMessageContainingAll(CAUSE_AND_STEP);
    }

    @Test
    void constraintsOnHostNamesAreAcceptedIfTheCertificateMeetsThem() {
        root.belowForHosts("team", "localhost").issue(keys, NODE);
        assertThat(KeyFiles.read(files).identity()).hasToString("node n1");

        root.belowForHosts("team", "example").issue(keys, NODE);
        assertThatThrownBy(() -> KeyFiles.read(files))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContainingAll(keys.toString(), "name constraints of the authority CN=team", "request the");
    }

    @Test
    void aReloadKeepsTheOldCertificateAndSaysWhy() {
        root.issue(keys, NODE);
        ReloadedFiles<KeyFiles> reloaded = Credentials.files(settings(), Optional.empty(), SecretHolder.client());
        KeyFiles before = reloaded.get();

        ofUris.issue(keys, NODE);

        assertThat(reloaded.get()).isSameAs(before);
        assertThat(reloaded.refusal().orElseThrow()).contains(keys.toString()).contains(CAUSE_AND_STEP);
    }

    @Test
    void aClientNamesItsOwnFile() {
        ofUris.issue(keys, "urn:balsa:admin:alice");

        assertThatThrownBy(() -> client(files))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContaining(keys.toString())
                .hasMessageContainingAll(CAUSE_AND_STEP);
    }

    @Test
    void aClientMayHaveACertificateOfAnAuthorityThatOnlyTheNodesTrust() {
        new CertificateAuthority("other").belowForHosts("team", "localhost").issue(keys, "urn:balsa:admin:alice");

        assertThat(client(files).current().context()).isPresent();
    }

    /** Java ignores the constraints of an authority in the trust store, so this node starts. */
    @Test
    void aHandshakeRefusesTheCertificateOfTheOtherSideWithTheCause() {
        Path none = Path.of("");
        SSLEngine client = client(CertificateAuthority.files(none, trust, folder.resolve("password")))
                .current()
                .context()
                .orElseThrow()
                .createSSLEngine();
        client.setUseClientMode(true);
        ofUris.issue(keys, NODE);
        ofUris.trust(trust);
        SSLEngine server = OwnCredentials.of(settings()).server();

        assertThatThrownBy(() -> MemoryHandshake.between(client, server))
                .isInstanceOf(SSLException.class)
                .hasCauseInstanceOf(CertificateException.class)
                .hasMessageContainingAll(CAUSE_AND_STEP);
    }

    private TlsSettings settings() {
        return new TlsSettings(true, files, Duration.ZERO, Duration.ofSeconds(1), 1);
    }

    private static ClientCredentials client(TlsFiles files) {
        return new ClientCredentials(new ClientCredentials.Sources("", Path.of(""), files, Duration.ofHours(1)), true);
    }
}
