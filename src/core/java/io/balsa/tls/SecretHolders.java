package io.balsa.tls;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import io.balsa.model.HostName;
import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.SecretHolder;
import io.balsa.tls.keys.TlsSettings;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the name and the hosts for the certificate of an actor system that has the shared secret. */
final class SecretHolders {
    private static final Set<String> ALL_INTERFACES = Set.of("0.0.0.0", "::");

    private SecretHolders() {}

    /** Returns the node of {@code raft.node-id}, or else a client. */
    static SecretHolder of(Config config) {
        String node = config.hasPath("raft.node-id") ? config.getString("raft.node-id") : "";
        return node.isEmpty()
                ? SecretHolder.client()
                : new SecretHolder(new CertificateIdentity(CertificateIdentity.Kind.NODE, node), hosts(config, node));
    }

    private static List<String> hosts(Config config, String node) {
        String listening = HostName.bare(config.getString("raft.http.host"));
        Stream<String> published =
                Optional.ofNullable(config.getObject("raft.http.peers").get(node))
                        .map(ConfigValue::unwrapped)
                        .map(address -> address.toString().replaceFirst(":\\d+$", ""))
                        .stream();
        return Stream.of(
                        Stream.of(config.getString("pekko.remote.artery.canonical.hostname")),
                        published,
                        TlsSettings.extraHosts(config).stream(),
                        ALL_INTERFACES.contains(listening) ? addressesOfThisHost() : Stream.of(listening),
                        Stream.of("localhost", "127.0.0.1", "::1"))
                .flatMap(hosts -> hosts)
                .map(host -> HostName.bare(HostName.canonical(host)))
                .filter(TlsSettings::isHost)
                .distinct()
                .toList();
    }

    private static Stream<String> addressesOfThisHost() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLinkLocalAddress())
                    .map(InetAddress::getHostAddress)
                    .map(address -> address.replaceFirst("%.*", ""));
        } catch (SocketException none) {
            return Stream.empty();
        }
    }
}
