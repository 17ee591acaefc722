package io.balsa.config;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.model.HostName;
import io.balsa.platform.lookup.Addresses;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides whether a node may open its ports. Beyond loopback, each port must authenticate its clients, and tokens must
 * be encrypted, unless {@code raft.anybody-on-the-network-may-do-anything} is on.
 */
@InternalApi
public final class Protection {
    private static final String OPT_OUT = HttpClientSettings.OPT_OUT;
    private static final String ARTERY = "pekko.remote.artery.";
    private static final String HTTP_HOST = "raft.http.host";
    private static final String SOURCE = "configuration";

    private static final String NEXT = "To protect this node, run bin/certs.sh secret FILE, or (umask 077; openssl"
            + " rand -hex 32 >FILE), and give all nodes that file in raft.tls.secret-file. A node that joins"
            + " needs the file of its cluster; security.md has the steps for a running one. To stay unprotected, set "
            + OPT_OUT + " = on";

    private Protection() {}

    /**
     * Checks both ports of a node before they are opened.
     *
     * @param listening the host at which the nodes' port will listen; asked only if that port has no protection
     * @param http whether the node serves HTTP
     * @param warnings gets what the opt-out permits
     * @throws BadConfigException naming each port that would serve other hosts without protection
     */
    public static void require(NodeConfig node, Supplier<String> listening, boolean http, Consumer<Problem> warnings) {
        Config config = node.actorSystemConfig();
        List<String> gaps = new ArrayList<>();
        ofNodesPort(config, listening).ifPresent(gaps::add);
        if (http) {
            ofHttp(node.http()).ifPresent(gaps::add);
        }
        requireOptOut(config, gaps);
        gaps.forEach(gap -> warnings.accept(Problem.at(config.getValue(OPT_OUT).origin(), OPT_OUT + " is on: " + gap)));
    }

    /**
     * Checks the port of the actor system that a node was spawned in.
     *
     * @param listening the host at which that system listens
     * @throws BadConfigException when it would serve other hosts without protection
     */
    static void require(Config system, String listening) {
        if (!isOptedOut(system)) {
            requireOptOut(system, ofNodesPort(system, () -> listening).stream().toList());
        }
    }

    /**
     * Returns whether Artery accepts only connections with a trusted certificate. That is not known of a TLS engine
     * that is neither Balsa's nor Pekko's.
     */
    static boolean isMutualTls(Config system) {
        return system.getString(ARTERY + "transport").equals("tls-tcp")
                && switch (system.getString(ARTERY + "ssl.ssl-engine-provider")) {
                    case ActorSystemCheck.TLS_ENGINE,
                            "org.apache.pekko.remote.artery.tcp.ssl.RotatingKeysSSLEngineProvider" -> true;
                    case "org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider" ->
                        PekkoSettings.isSwitchedOn(
                                system, ARTERY + "ssl.config-ssl-engine.require-mutual-authentication");
                    default -> false;
                };
    }

    private static Optional<String> ofNodesPort(Config system, Supplier<String> listening) {
        return isMutualTls(system)
                ? Optional.empty()
                : Optional.of(listening.get())
                        .filter(host -> !leadsToLoopback(host))
                        .map(host -> "the nodes' port listens at " + host + " without mutual TLS, so every host that"
                                + " reaches it can read and change all data");
    }

    /** A name that leads to loopback is not enough, because the checks of a request's host go by the text. */
    private static Optional<String> ofHttp(HttpSettings http) {
        HttpSettings.Access access = http.access();
        if (access.tls() || (HostName.isLoopback(http.host()) && leadsToLoopback(http.host()))) {
            return Optional.empty();
        }
        String listens = "HTTP listens at " + HTTP_HOST + " = " + http.host();
        if (access.tokens().isPresent()) {
            return Optional.of(listens + " with raft.http.tls off, so tokens cross the network unencrypted");
        }
        return access.asks()
                ? Optional.empty()
                : Optional.of(listens + " without TLS, so every host that reaches it can read and change all data");
    }

    /** A name that is not known yet may lead anywhere. */
    private static boolean leadsToLoopback(String host) {
        return Addresses.find(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    private static void requireOptOut(Config config, List<String> gaps) {
        if (!gaps.isEmpty() && !isOptedOut(config)) {
            String next = isMutualTls(config) ? "Set raft.http.tls = on, or else " + OPT_OUT + " = on" : NEXT;
            throw new BadConfigException(List.of(new Problem(SOURCE, 0, String.join(", and ", gaps) + ". " + next)));
        }
    }

    private static boolean isOptedOut(Config config) {
        return PekkoSettings.isSwitchedOn(config, OPT_OUT);
    }
}
