package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Shell;
import io.balsa.tls.CertificateAuthority;
import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.KeyFiles;
import io.balsa.tls.keys.SharedSecret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/certs.sh}, run from a shell. */
@Tag("slow-2")
final class CertsIT {
    /** Each keytool would spend half of its processor time on the optimizing compiler. */
    private static final Map<String, String> QUICKLY =
            Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");

    @TempDir
    private Path folder;

    private Path certs;

    @BeforeEach
    void name() {
        certs = folder.resolve("certs");
    }

    @Test
    void nodesAndClientsAcceptItsFiles() throws Exception {
        assertThat(certs("node", "node-1").code()).as("without an authority").isEqualTo(6);
        assertThat(certs("authority").code()).isZero();
        assertThat(certs("node", "node-1", "db1.example", "10.0.0.1").code()).isZero();
        assertThat(certs("--days", "2", "client", "bob", "--role", "write").code())
                .isZero();

        assertThat(read("node-1").identity()).hasToString("node node-1");
        assertThat(read("node-1").certificate().getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)))
                .contains("urn:balsa:node:node-1", "db1.example", "10.0.0.1");
        assertThat(read("bob").identity().kind()).isEqualTo(CertificateIdentity.Kind.WRITE);
        for (String file : List.of("authority.p12", "trust.p12", "password", "node-1.p12", "bob.p12")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(certs.resolve(file))))
                    .as(file)
                    .isEqualTo("rw-------");
        }
        byte[] before = Files.readAllBytes(certs.resolve("node-1.p12"));
        Shell.Result again = certs("node", "node-1");
        assertThat(again.code()).as("it is there already").isEqualTo(7);
        assertThat(again.err()).contains("hint:");
        assertThat(Files.readAllBytes(certs.resolve("node-1.p12"))).isEqualTo(before);
    }

    /**
     * One password opens both stores of a node, so the stores of the next authority must open with the password of the
     * last.
     */
    @Test
    void anExistingPasswordIsKept() throws Exception {
        Files.createDirectories(certs);
        Files.writeString(certs.resolve("password"), "as it was before");

        assertThat(certs("authority").code()).isZero();
        assertThat(certs.resolve("password")).hasContent("as it was before");
        for (String store : List.of("authority.p12", "trust.p12")) {
            assertThat(KeyStore.getInstance(certs.resolve(store).toFile(), "as it was before".toCharArray())
                            .size())
                    .as(store)
                    .isOne();
        }
    }

    @Test
    void aSecretIsClosedToOthersNeverOverwrittenAndHasAPublicAuthority() throws Exception {
        Path secret = folder.resolve("shop secret");
        Shell.Result made = certs("secret", secret.toString());
        String text = Files.readString(secret);

        assertThat(made.text() + made.err()).contains("raft.tls.secret-file").doesNotContain(text.strip());
        assertThat(Files.getPosixFilePermissions(secret)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(certs("secret", secret.toString()).code()).isEqualTo(7);
        assertThat(secret).hasContent(text);
        assertThat(certs("--secret", secret.toString(), "authority").code()).isZero();
        assertThat(certs.resolve("authority.pem")).hasContent(SharedSecret.authoritiesInPem(secret));
        Files.writeString(secret, "password");
        assertThat(certs("--secret", secret.toString(), "authority").code()).isEqualTo(6);
    }

    @Test
    void invalidArgumentsAreAUsageError() throws Exception {
        assertThat(certs().code()).isEqualTo(2);
        assertThat(certs("secret").code()).isEqualTo(2);
        assertThat(certs("king").code()).isEqualTo(2);
        assertThat(certs("node").code()).isEqualTo(2);
        assertThat(certs("node", "a/b").code()).isEqualTo(2);
        assertThat(certs("--days", "soon", "authority").code()).isEqualTo(2);
        assertThat(certs("--help").code()).isZero();
        assertThat(certs).doesNotExist();
    }

    private KeyFiles read(String name) {
        Path keys = certs.resolve(name + ".p12");
        return KeyFiles.read(
                CertificateAuthority.files(keys, certs.resolve("authority.pem"), certs.resolve("password")));
    }

    private Shell.Result certs(String... words) throws Exception {
        List<String> line =
                new ArrayList<>(List.of(Shell.HOME.resolve("bin/certs.sh").toString(), "--dir", certs.toString()));
        line.addAll(List.of(words));
        return Shell.run(QUICKLY, line.toArray(String[]::new));
    }
}
