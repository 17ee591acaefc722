package io.balsa.tls.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Problems with key files are reported before a node starts, with the setting that names the file. */
@Tag("long")
final class KeyFilesTest {
    private final CertificateAuthority ours = new CertificateAuthority("ours");

    @TempDir
    private Path folder;

    private Path keys;
    private Path trust;
    private Path password;

    @BeforeEach
    void makeAllThatIsNeeded() throws IOException {
        keys = ours.issue(folder.resolve("keys"), "urn:balsa:node:n1");
        trust = ours.trust(folder.resolve("trust"));
        password = CertificateAuthority.password(folder.resolve("password"));
    }

    @Test
    void aCertificateIsThatOfTheOneItIsMadeOutTo() {
        assertThat(read().identity()).isEqualTo(new CertificateIdentity(CertificateIdentity.Kind.NODE, "n1"));
        assertThat(read().identity()).hasToString("node n1");
    }

    @Test
    void eachMustBeNamedAndBeThere() {
        keys = Path.of("");
        refuses("raft.tls.key-store", "must name a file");
        keys = folder.resolve("nowhere");
        refuses("raft.tls.key-store", "is not there", "bin/certs.sh");
        keys = ours.issue(folder.resolve("keys"), "urn:balsa:node:n1");
        password = folder.resolve("nowhere");
        refuses("raft.tls.password-file", "is not there");
    }

    @Test
    void theyMustOpenWithThePassword() throws IOException {
        Files.writeString(password, "another-one\n");
        refuses("raft.tls.key-store", "does not open with the password");
        Files.writeString(password, "");
        refuses("raft.tls.password-file", "is empty");
        Files.writeString(keys, "no store");
        CertificateAuthority.password(password);
        refuses("raft.tls.key-store", "no PKCS12");
    }

    /** A byte order mark does not belong to the password. */
    @Test
    void thePasswordMayHaveBeenSavedOnWindows() throws IOException {
        String saved = "\uFEFF" + Files.readString(password).strip() + "\r\n";
        Files.writeString(password, saved);
        assertThat(read().identity()).hasToString("node n1");
        Files.write(password, saved.getBytes(StandardCharsets.UTF_16LE));
        refuses("raft.tls.password-file", "is no text in UTF-8");
    }

    @Test
    void othersMustBelieveTheCertificate() {
        new CertificateAuthority("theirs").issue(keys, "urn:balsa:node:n1");
        refuses("raft.tls.key-store", "do not confirm");
        ours.issue(keys, "urn:balsa:node:n1", Instant.now().minus(Duration.ofDays(3)));
        refuses("raft.tls.key-store", "has expired");
        ours.issue(keys, "urn:balsa:node:n1", Instant.now().plus(Duration.ofDays(3)));
        refuses("raft.tls.key-store", "is the clock right?");
        ours.trust(keys);
        refuses("raft.tls.key-store", "no key");
    }

    @Test
    void aStoreOfAuthoritiesMustHoldOne() {
        ours.issue(trust, "urn:balsa:node:n1");
        refuses("raft.tls.trust-store", "no certificate of an authority");
    }

    @ParameterizedTest
    @ValueSource(strings = {"urn:balsa:king:n1", "urn:balsa:node:", "urn:balsa:node:a b", "urn:other:node:n1", "n1"})
    void aCertificateWithoutAValidNameHasNoOwner(String urn) {
        ours.issue(keys, urn);
        refuses("raft.tls.key-store", "urn:balsa:KIND:NAME");
    }

    private void refuses(String key, String... words) {
        assertThatThrownBy(this::read)
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContainingAll((CharSequence[]) List.of(words).toArray(String[]::new))
                .hasMessageStartingWith(key)
                .hasMessageNotContaining(CertificateAuthority.PASSWORD);
    }

    private KeyFiles read() {
        return KeyFiles.read(CertificateAuthority.files(keys, trust, password));
    }
}
