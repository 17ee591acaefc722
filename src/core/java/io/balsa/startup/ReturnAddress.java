package io.balsa.startup;

import io.balsa.InternalApi;
import io.balsa.model.HostName;
import io.balsa.platform.lookup.Addresses;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The address at which servers connect to a client to send answers.
 *
 * @param host the host that servers connect to
 * @param listen the address at which the client listens
 */
@InternalApi
public record ReturnAddress(String host, String listen) {
    private static final String LOOPBACK = "127.0.0.1";

    /**
     * Returns the given address if servers can use it, otherwise the local address of the route to them.
     *
     * @param given {@code pekko.remote.artery.canonical.hostname}, by default {@code <getHostAddress>}
     * @param servers hosts of the servers that the client uses
     */
    public static ReturnAddress of(String given, Collection<String> servers) {
        boolean local = servers.stream().allMatch(HostName::isLoopback);
        boolean useless = HostName.isLoopback(given) && !local;
        boolean free = given.isEmpty() || given.startsWith("<");
        return free || useless ? to(servers) : named(given, servers);
    }

    /**
     * Returns the address for a given host name. If this host does not have the address, the name belongs to a
     * router, or the client has the configuration file of a server.
     */
    private static ReturnAddress named(String given, Collection<String> servers) {
        Optional<InetAddress> own = Addresses.find(given).filter(Addresses::isHere);
        if (own.isEmpty() && servers.contains(given)) {
            return to(servers);
        }
        boolean reachable = own.filter(address -> !address.isLoopbackAddress()).isPresent();
        return new ReturnAddress(given, reachable || HostName.isLoopback(given) ? given : Addresses.ALL);
    }

    /** Returns the local address of the route that leads to most of the servers. */
    private static ReturnAddress to(Collection<String> servers) {
        if (servers.stream().allMatch(HostName::isLoopback)) {
            return new ReturnAddress(LOOPBACK, LOOPBACK);
        }
        List<InetAddress> routes = Addresses.find(servers).values().stream()
                .flatMap(server -> Addresses.localAddressFor(server).stream())
                .filter(address -> !address.isLoopbackAddress())
                .toList();
        String host = routes.stream()
                .max((one, other) -> Collections.frequency(routes, one) - Collections.frequency(routes, other))
                .or(Addresses::externalAddress)
                .map(ReturnAddress::literal)
                .orElse(LOOPBACK);
        return new ReturnAddress(host, host);
    }

    /** Formats an address. An IPv6 address gets brackets, and no scope. */
    private static String literal(InetAddress address) {
        String text = address.getHostAddress();
        return address instanceof Inet6Address ? "[" + text.replaceFirst("%.*", "") + "]" : text;
    }
}
