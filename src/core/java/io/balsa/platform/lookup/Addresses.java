package io.balsa.platform.lookup;

import io.balsa.InternalApi;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.TimerThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Resolves host names, and finds the addresses of this machine. */
@InternalApi
public final class Addresses {
    /** The wildcard address: all addresses of this machine, including IPv6 and later ones. */
    public static final String ALL = "0.0.0.0";

    /** Time limit for resolving the names of other hosts, all of them together. */
    private static final Duration LOOK_UP = Duration.ofSeconds(2);

    private Addresses() {}

    /** Returns the address that Pekko uses for this host. May wait for a name server. */
    public static Optional<InetAddress> find(String host) {
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (UnknownHostException unknown) {
            return Optional.empty();
        }
    }

    /** Returns the addresses of those hosts that can be resolved within {@link #LOOK_UP}. */
    public static Map<String, InetAddress> find(Collection<String> hosts) {
        return find(hosts, Addresses::find, LOOK_UP);
    }

    static Map<String, InetAddress> find(
            Collection<String> hosts, Function<String, Optional<InetAddress>> resolver, Duration limit) {
        Map<String, InetAddress> found = new LinkedHashMap<>();
        answers(hosts, resolver, limit).forEach((host, answer) -> answer.ifPresent(it -> found.put(host, it)));
        return found;
    }

    /** Returns the answers that arrive within {@link #LOOK_UP}. An empty one says that the host is unknown. */
    static Map<String, Optional<InetAddress>> answers(Collection<String> hosts) {
        return answers(hosts, Addresses::find, LOOK_UP);
    }

    static Map<String, Optional<InetAddress>> answers(
            Collection<String> hosts, Function<String, Optional<InetAddress>> resolver, Duration limit) {
        List<CompletableFuture<Map<String, Optional<InetAddress>>>> lookUps = hosts.stream()
                .distinct()
                .map(host -> CompletableFuture.supplyAsync(() -> Map.of(host, resolver.apply(host)), Addresses::run))
                .map(lookUp -> TimerThread.completeAfter(lookUp, Map.of(), limit))
                .toList();
        Map<String, Optional<InetAddress>> answers = new LinkedHashMap<>();
        lookUps.forEach(lookUp -> answers.putAll(lookUp.join()));
        return answers;
    }

    /** Returns whether the host can be resolved within {@link #LOOK_UP}. */
    public static boolean isKnown(String host) {
        return !find(List.of(host)).isEmpty();
    }

    /** Returns all addresses of a host; none if it cannot be resolved within {@link #LOOK_UP}. */
    public static List<InetAddress> findAll(String host) {
        CompletableFuture<List<InetAddress>> lookUp = CompletableFuture.supplyAsync(() -> all(host), Addresses::run);
        return TimerThread.completeAfter(lookUp, List.of(), LOOK_UP).join();
    }

    private static List<InetAddress> all(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }

    /** Runs a look-up on a daemon thread, because it cannot be interrupted and must not keep the process alive. */
    private static void run(Runnable lookUp) {
        OwnThreads.named("look-up").newThread(lookUp).start();
    }

    /**
     * Returns whether this machine can listen at an address. It tries, because no interface lists addresses such as
     * 127.0.0.2, which work too.
     */
    public static boolean isHere(InetAddress address) {
        return freePort(address, 0).isPresent();
    }

    /** Returns the port if this host can listen there now; for 0, any such port. */
    public static OptionalInt freePort(InetAddress address, int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, address)) {
            return OptionalInt.of(socket.getLocalPort());
        } catch (IOException takenOrNotHere) {
            return OptionalInt.empty();
        }
    }

    /** Returns any free port of the loopback address. */
    public static int freeLoopbackPort() {
        return freePort(InetAddress.getLoopbackAddress(), 0)
                .orElseThrow(() -> new IllegalStateException("no port of the loopback address is free"));
    }

    /** Returns the local address of the route to another machine. Sends nothing. */
    public static Optional<InetAddress> localAddressFor(InetAddress remote) {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(remote, 9));
            return Optional.of(((InetSocketAddress) channel.getLocalAddress()).getAddress());
        } catch (IOException noRoute) {
            return Optional.empty();
        }
    }

    /**
     * Returns an address of this host that others may reach, from its first interface that has one, IPv4 if
     * possible.
     */
    public static Optional<InetAddress> externalAddress() {
        try {
            Predicate<InetAddress> inner = InetAddress::isLoopbackAddress;
            return NetworkInterface.networkInterfaces()
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(inner.or(InetAddress::isLinkLocalAddress).negate())
                    .min(Comparator.comparingInt(address -> address.getAddress().length));
        } catch (SocketException none) {
            return Optional.empty();
        }
    }
}
