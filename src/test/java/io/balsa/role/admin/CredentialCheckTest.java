package io.balsa.role.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.LogLines;
import io.balsa.measure.Measures;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.tls.CertificateAuthority;
import io.balsa.tls.CredentialFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node tells of certificates that end and of files that it refuses. The certificates last for a day. */
@Tag("long")
final class CredentialCheckTest {
    private static final String NODE = "urn:balsa:node:n1";

    @TempDir
    private Path folder;

    private final CertificateAuthority ours = new CertificateAuthority("ours");
    private final Measures measures = new Measures();
    private Instant now = Instant.now();
    private List<Alarm> raised = List.of();
    private CredentialFiles files;
    private CredentialCheck check;

    @BeforeEach
    void start() throws IOException {
        files = new CredentialFiles(ConfigFactory.parseMap(Map.of(
                        "raft.tls.enabled",
                        "on",
                        "raft.tls.reload-interval",
                        "0 s",
                        "pekko.remote.artery.canonical.hostname",
                        "127.0.0.1",
                        "raft.tls.key-store",
                        ours.issue(file("keys"), NODE).toString(),
                        "raft.tls.trust-store",
                        ours.trust(file("trust")).toString(),
                        "raft.tls.password-file",
                        CertificateAuthority.password(file("password")).toString()))
                .withFallback(ConfigFactory.defaultReference()));
        files.keys();
        check = new CredentialCheck(NodeId.of("n1"), folder, files, measures, alarms -> raised = alarms, () -> now);
    }

    private Path file(String name) {
        return folder.resolve(name);
    }

    private void replace(String name, Path draft) throws IOException {
        Files.move(draft, file(name), StandardCopyOption.REPLACE_EXISTING);
    }

    private List<String> alarms() {
        check.run();
        return raised.stream().map(Alarm::name).toList();
    }

    @Test
    void aRenewalEndsTheAlarmWithoutAnyConnection() throws IOException {
        assertThat(alarms()).isEmpty();
        replace("keys", ours.issue(file("draft"), NODE, now.minus(Duration.ofHours(11))));
        assertThat(alarms()).containsExactly(Alarm.CERTIFICATE_EXPIRING);
        assertThat(measures.certificateEnd("own").orElseThrow()).isBetween(now, now.plus(Duration.ofHours(1)));

        now = now.plus(Duration.ofHours(2));
        assertThat(alarms()).containsExactly(Alarm.CERTIFICATE_EXPIRED);

        replace("keys", ours.issue(file("draft"), NODE));
        assertThat(alarms()).isEmpty();
    }

    @Test
    void theAuthorityIsAnnouncedAlthoughTheOwnCertificateLastsLonger() throws IOException {
        now = now.plus(Duration.ofHours(10));
        replace("keys", ours.issue(file("draft"), NODE, now));

        assertThat(alarms()).containsExactly(Alarm.CERTIFICATE_EXPIRING);
        assertThat(raised.get(0).problem()).contains("trusted authority CN=ours");
        assertThat(measures.certificateEnd("authority")).isPresent();
        assertThat(measures.certificateEnd("chain"))
                .as("the chain has only the authority")
                .isEmpty();
    }

    @Test
    void aCertificateBetweenTheOwnOneAndTheAuthorityIsAnnounced() throws IOException {
        CertificateAuthority between = ours.below("between", now.minus(Duration.ofHours(11)));
        replace("keys", between.issue(file("draft"), NODE));

        assertThat(alarms()).containsExactly(Alarm.CERTIFICATE_EXPIRING);
        assertThat(raised.get(0).problem()).contains("CN=between in its chain");
        assertThat(measures.certificateEnd("chain")).isPresent();
    }

    @Test
    void theLogRepeatsTheAlarmMoreOftenNearTheEnd() {
        now = now.plus(Duration.ofHours(8));
        check.run();
        try (LogLines log = new LogLines(CredentialCheck.class)) {
            assertThat(linesInAnHour(log)).isBetween(1, 4);
            now = now.plus(Duration.ofHours(2));
            assertThat(linesInAnHour(log)).isBetween(15, 61);
            assertThat(log.all()).allMatch(line -> line.startsWith("n1 still has the alarm certificate-expir"));
        }
    }

    private int linesInAnHour(LogLines log) {
        log.clear();
        for (int i = 0; i < 360; i++) {
            now = now.plusSeconds(10);
            check.run();
        }
        return log.all().size();
    }

    @ParameterizedTest
    @CsvSource({
        "host, does not name 127.0.0.1",
        "owner, certificate of node n2",
        "expired, has expired",
        "early, is valid from",
        "foreign, do not confirm",
        "garbage, is no PKCS12 store"
    })
    void whatAStartWouldRefuseIsNotTakenIntoUse(String mistake, String reason) throws IOException {
        X509Certificate before = files.keys().get().certificate();
        replace("keys", wrong(mistake, file("draft")));

        assertThat(alarms()).containsExactly(Alarm.RELOAD_REFUSED);
        assertThat(raised.get(0).problem()).contains("raft.tls.key-store", reason);
        assertThat(files.keys().get().certificate()).isEqualTo(before);

        replace("keys", ours.issue(file("draft"), NODE));
        assertThat(alarms()).isEmpty();
        assertThat(files.keys().get().certificate()).isNotEqualTo(before);
    }

    private Path wrong(String mistake, Path draft) throws IOException {
        return switch (mistake) {
            case "host" -> ours.issue(draft, NODE, InetAddress.getByAddress(new byte[] {127, 0, 0, 2}));
            case "owner" -> ours.issue(draft, "urn:balsa:node:n2");
            case "expired" -> ours.issue(draft, NODE, now.minus(Duration.ofDays(1)));
            case "early" -> ours.issue(draft, NODE, now.plus(Duration.ofDays(1)));
            case "foreign" -> new CertificateAuthority("theirs").issue(draft, NODE);
            default -> Files.writeString(draft, "garbage");
        };
    }

    /** With a copy of the file each, tunnels could keep a token that the routes have revoked. */
    @Test
    void aBadFileOfTokensRaisesTheAlarmAndBringsNoRevokedTokenBack() throws IOException {
        Path tokens = Files.writeString(file("tokens"), "admin alice token-of-alice-0123\n");
        files.tokens(tokens, Duration.ZERO);
        replace("tokens", Files.writeString(file("draft"), "admin bob token-of-bob-012345\n"));
        assertThat(alarms()).isEmpty();
        replace("tokens", Files.writeString(file("draft"), "nonsense\n"));

        assertThat(alarms()).containsExactly(Alarm.RELOAD_REFUSED);
        assertThat(files.tokens(tokens, Duration.ZERO).get().owner("token-of-alice-0123"))
                .isEmpty();
        assertThat(files.tokens(tokens, Duration.ZERO).get().owner("token-of-bob-012345"))
                .isPresent();
    }
}
