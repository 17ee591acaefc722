package io.balsa.tls;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of TLS, by which nodes and clients authenticate.
 *
 * @param enabled {@code raft.tls.enabled}: whether nodes and clients use TLS between each other
 * @param keyStore {@code raft.tls.key-store}: PKCS12 file with the private key and certificate of this process
 * @param trustStore {@code raft.tls.trust-store}: PKCS12 file with the trusted authorities
 * @param passwordFile {@code raft.tls.password-file}: file whose first line is the password of both stores
 * @param reload {@code raft.tls.reload-interval}: shortest interval between two checks of the files
 * @param handshake {@code raft.tls.handshake-timeout}: time within which the other side of a new connection must
 *     authenticate
 * @param maxHandshakes {@code raft.tls.max-handshakes}: how many connections may be waiting for authentication at once
 */
public record TlsSettings(
        boolean enabled,
        Path keyStore,
        Path trustStore,
        Path passwordFile,
        Duration reload,
        Duration handshake,
        int maxHandshakes) {

    /**
     * Reads {@code raft.tls} from a configuration that was already checked.
     *
     * @param config a configuration with every {@code reference.conf}
     */
    public static TlsSettings of(Config config) {
        Config tls = config.getConfig("raft.tls");
        return new TlsSettings(
                tls.getBoolean("enabled"),
                Path.of(tls.getString("key-store")),
                Path.of(tls.getString("trust-store")),
                Path.of(tls.getString("password-file")),
                tls.getDuration("reload-interval"),
                tls.getDuration("handshake-timeout"),
                tls.getInt("max-handshakes"));
    }
}
