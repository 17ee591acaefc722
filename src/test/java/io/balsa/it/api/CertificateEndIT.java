package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.tls.CertificateAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The end of a running node's certificate reaches its operator in every way, until the file is renewed. */
final class CertificateEndIT {
    private static final String NODE = "urn:balsa:node:n1";
    private static final String ALARM = "raft_alarm{alarm=\"certificate-expiring\"";

    @TempDir
    private Path folder;

    private final CertificateAuthority ours = new CertificateAuthority("ours");
    private final int http = Ports.free();

    @Test
    void theEndIsInMetricsDiagnosisAndLogUntilTheRenewal() throws Exception {
        Instant middle = Instant.now().minus(Duration.ofHours(11));
        Path keys = ours.issue(folder.resolve("keys"), NODE, middle);
        try (LogLines log = new LogLines(Level.INFO);
                Raft raft = start(keys)) {
            Waiting.served(() -> raft.admin().status());
            log.await("n1 raises the alarm certificate-expiring");
            Waiting.await("the metric shows the alarm", () -> metric(ALARM, "") == 1);
            assertThat(metric("raft_certificate_expiry_timestamp_seconds", "use=\"own\""))
                    .isEqualTo((double) middle.plus(Duration.ofHours(12)).getEpochSecond());
            assertThat(Shell.run(Shell.HOME + "/bin/client.sh", "--endpoints", "http://127.0.0.1:" + http, "diagnose")
                            .out())
                    .asString(StandardCharsets.UTF_8)
                    .contains("certificate-expiring", "raft.tls.key-store");

            Files.move(ours.issue(folder.resolve("draft"), NODE), keys, StandardCopyOption.REPLACE_EXISTING);

            log.await("n1 ends the alarm certificate-expiring");
            Waiting.await("the metric shows no alarm", () -> metric(ALARM, "") == 0);
        }
    }

    private Raft start(Path keys) throws IOException {
        String settings = """
                raft { cluster-id = ends, node-id = n1, data-dir = "%s", peers.n1 = "127.0.0.1:%s", warmup = off
                  http { embedded = on, port = %s, protect-reads = off }
                  tls { enabled = on, reload-interval = 100 ms, key-store = "%s", trust-store = "%s" }
                  tls.password-file = "%s" }
                """.formatted(
                        folder.resolve("data"),
                        Ports.free(),
                        http,
                        keys,
                        ours.trust(folder.resolve("trust")),
                        CertificateAuthority.password(folder.resolve("password")));
        return Raft.start(Timeouts.with(ConfigFactory.parseString(settings)), new KeyValueMachine());
    }

    private double metric(String start, String label) throws IOException {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + http + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(start) && line.contains(label))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (ConnectException notListeningYet) {
            return Double.NaN;
        }
    }
}
