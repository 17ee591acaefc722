package io.balsa.tls.keys;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.balsa.InternalApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of TLS, by which nodes and clients authenticate.
 *
 * @param enabled {@code raft.tls.enabled}, or a secret: whether nodes and clients use TLS between each other
 * @param files the files with the key, the certificate and the authorities
 * @param reload {@code raft.tls.reload-interval}: shortest interval between two checks of the files
 * @param handshake {@code raft.tls.handshake-timeout}: time within which the other side of a new connection must
 *     authenticate
 * @param maxHandshakes {@code raft.tls.max-handshakes}: how many connections may be waiting for authentication at once
 */
@InternalApi
public record TlsSettings(boolean enabled, TlsFiles files, Duration reload, Duration handshake, int maxHandshakes) {
    /** The setting with more hosts for the certificate that a node makes from the secret. */
    public static final String EXTRA_HOSTS = "raft.tls.extra-hosts";

    /** Returns whether nodes and clients use TLS between each other. */
    public static boolean isOn(Config config) {
        return hasSecret(config) || config.getBoolean("raft.tls.enabled");
    }

    /** Returns whether {@code raft.tls.secret-file} is set. */
    public static boolean hasSecret(Config config) {
        try {
            return !config.getString(SharedSecret.SETTING).isEmpty();
        } catch (ConfigException unreadable) {
            return false; // the check of the settings reports it
        }
    }

    /** Returns {@link #EXTRA_HOSTS}: a list, or a text with commas as a variable has it. */
    public static List<String> extraHosts(Config config) {
        Object value = config.hasPath(EXTRA_HOSTS) ? config.getAnyRef(EXTRA_HOSTS) : "";
        Stream<?> hosts = value instanceof List<?> list
                ? list.stream()
                : Stream.of(value.toString().split(",", -1));
        return hosts.map(host -> String.valueOf(host).strip())
                .filter(host -> !host.isEmpty())
                .toList();
    }

    /** Returns whether a certificate can have this name or address. */
    public static boolean isHost(String host) {
        return host.matches("(\\*\\.)?\\w[\\w.-]*|\\[?[\\p{XDigit}.]*(:[\\p{XDigit}.]*){2,7}]?");
    }

    /**
     * Reads {@code raft.tls} from a configuration that was already checked.
     *
     * @param config a configuration with every {@code reference.conf}
     */
    public static TlsSettings of(Config config) {
        Config tls = config.getConfig("raft.tls");
        return new TlsSettings(
                isOn(config),
                TlsFiles.of(setting -> Path.of(config.getString(setting))),
                tls.getDuration("reload-interval"),
                tls.getDuration("handshake-timeout"),
                tls.getInt("max-handshakes"));
    }
}
