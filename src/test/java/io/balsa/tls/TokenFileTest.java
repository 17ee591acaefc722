package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.KnownKeys;
import io.balsa.tls.keys.UnusableFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenFileTest {
    private static final String TOKEN = "0123456789abcdef";

    @TempDir
    private Path folder;

    @Test
    void aTokenIsThatOfItsOwnerAndNoOtherIsAnybodys() throws IOException {
        TokenFile tokens = read("# a comment\n\nadmin alice " + TOKEN + "\n  write  bob  ABCDEFGHIJKLMNOP==  \n");

        assertThat(tokens.owner(TOKEN)).contains(new CertificateIdentity(CertificateIdentity.Kind.ADMIN, "alice"));
        assertThat(tokens.owner("ABCDEFGHIJKLMNOP=="))
                .contains(new CertificateIdentity(CertificateIdentity.Kind.WRITE, "bob"));
        assertThat(tokens.owner(TOKEN + "0")).isEmpty();
        assertThat(tokens.owner(TOKEN.substring(1))).isEmpty();
        assertThat(tokens.owner("")).isEmpty();
    }

    /** The file can have the hash instead of the token: printf %s TOKEN | sha256sum. */
    @Test
    void aTokenMayBeWrittenAsItsHash() throws IOException {
        TokenFile tokens = read("read eve sha256:9f9f5111f7b27a781f1f1ddde5ebc2dd2b796bfc7365c9c28b548e564176929f\n");

        assertThat(tokens.owner(TOKEN)).contains(new CertificateIdentity(CertificateIdentity.Kind.READ, "eve"));
        assertThat(tokens.owner("sha256:9f9f5111f7b27a781f1f1ddde5ebc2dd2b796bfc7365c9c28b548e564176929f"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "king alice " + TOKEN,
                "admin alice",
                "admin alice " + TOKEN + " more",
                "admin a/b " + TOKEN,
                "admin alice tooshort",
                "admin alice sha256:0123456789abcdef:",
            })
    void aLineThatMakesNoSenseIsNamedAndNotShown(String line) {
        assertThatThrownBy(() -> read("# first\n" + line + "\n"))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContaining("raft.http.token-file")
                .hasMessageContaining("line 2")
                .hasMessageNotContaining(TOKEN);
    }

    @Test
    void theCauseIsNamed() {
        assertThatThrownBy(() -> read("  # first\nAdmin alice " + TOKEN)).hasMessageContainingAll("line 2", "the role");
        assertThatThrownBy(() -> read("admin a/b " + TOKEN)).hasMessageContaining("the name must be");
        assertThatThrownBy(() -> read("admin alice " + TOKEN + " # ops")).hasMessageContaining("it has 5 words");
    }

    @Test
    void aFileWithoutATokenIsRefused() {
        assertThatThrownBy(() -> read("# nobody yet\n")).hasMessageContaining("holds no token");
        assertThatThrownBy(() -> read(folder.resolve("nowhere"))).hasMessageContaining("is not there");
    }

    /** Windows editors write a byte order mark. */
    @Test
    void aMarkBeforeTheTextIsNoPartOfIt() throws IOException {
        assertThat(read("\uFEFFadmin alice " + TOKEN + "\r\n").owner(TOKEN))
                .contains(new CertificateIdentity(CertificateIdentity.Kind.ADMIN, "alice"));
    }

    @Test
    void anotherEncodingIsNamed() throws IOException {
        Path file = Files.write(folder.resolve("tokens"), "\n# für alle".getBytes(StandardCharsets.ISO_8859_1));

        assertThatThrownBy(() -> read(file)).hasMessageContaining("is no text in UTF-8");
    }

    private TokenFile read(String text) throws IOException {
        return read(Files.writeString(folder.resolve("tokens"), text));
    }

    private static TokenFile read(Path file) {
        return TokenFile.read(file, new KnownKeys(KnownKeys.Kind.TOKEN));
    }
}
