package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.tls.keys.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class ArteryTlsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    private final CertificateAuthority ours = new CertificateAuthority("ours");
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    private ActorSystem system;
    private Credentials credentials;

    @BeforeEach
    void start() throws IOException {
        Config files = ConfigFactory.parseMap(Map.of(
                "raft.tls.key-store",
                        ours.issue(folder.resolve("keys"), "urn:balsa:node:n1").toString(),
                "raft.tls.trust-store", ours.trust(folder.resolve("trust")).toString(),
                "raft.tls.password-file",
                        CertificateAuthority.password(folder.resolve("password"))
                                .toString()));
        Config config = files.withFallback(ConfigFactory.load());
        credentials = OwnCredentials.of(TlsSettings.of(config));
        system = ActorSystem.create("certificates", config);
    }

    @AfterEach
    void stop() {
        system.terminate();
        assertThat(system.getWhenTerminated().toCompletableFuture()).succeedsWithin(LIMIT);
    }

    /** Java does not check certificates when a session is resumed, and they may have expired since it began. */
    @Test
    void anExpiredCertificateOpensNoConnectionByResumingASession() throws SSLException {
        ArteryTls tls = new ArteryTls(system, now::get);
        SSLSession first = new Connected().client();
        Connected resumed = new Connected();
        assertThat(resumed.client().getCreationTime()).as("the same session").isEqualTo(first.getCreationTime());

        assertThat(tls.verifyServerSession("127.0.0.1", resumed.server()).isEmpty())
                .isTrue();
        assertThat(tls.verifyClientSession("127.0.0.1", resumed.client()).isEmpty())
                .isTrue();
        now.set(Instant.now().plus(Duration.ofDays(1)));

        assertThat(tls.verifyServerSession("127.0.0.1", resumed.server()).get()).hasMessageContaining("has expired");
        assertThat(tls.verifyClientSession("127.0.0.1", resumed.client()).get()).hasMessageContaining("has expired");
    }

    /** Both ends of one connection. */
    private final class Connected {
        private final SSLEngine client = credentials.client("127.0.0.1", 7051);
        private final SSLEngine server = credentials.server();

        Connected() throws SSLException {
            server.setNeedClientAuth(true);
            MemoryHandshake.between(client, server);
        }

        SSLSession client() {
            return client.getSession();
        }

        SSLSession server() {
            return server.getSession();
        }
    }
}
