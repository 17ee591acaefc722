package io.balsa.tls;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of TLS, by which nodes and clients authenticate.
 *
 * @param enabled {@code raft.tls.enabled}: whether nodes and clients use TLS between each other
 * @param files the files with the key, the certificate and the authorities
 * @param reload {@code raft.tls.reload-interval}: shortest interval between two checks of the files
 * @param handshake {@code raft.tls.handshake-timeout}: time within which the other side of a new connection must
 *     authenticate
 * @param maxHandshakes {@code raft.tls.max-handshakes}: how many connections may be waiting for authentication at once
 */
@InternalApi
public record TlsSettings(boolean enabled, TlsFiles files, Duration reload, Duration handshake, int maxHandshakes) {

    /**
     * Reads {@code raft.tls} from a configuration that was already checked.
     *
     * @param config a configuration with every {@code reference.conf}
     */
    public static TlsSettings of(Config config) {
        Config tls = config.getConfig("raft.tls");
        return new TlsSettings(
                tls.getBoolean("enabled"),
                TlsFiles.of(setting -> Path.of(config.getString(setting))),
                tls.getDuration("reload-interval"),
                tls.getDuration("handshake-timeout"),
                tls.getInt("max-handshakes"));
    }
}
