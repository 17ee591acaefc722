package io.balsa.startup;

import io.balsa.InternalApi;
import io.balsa.config.host.MissingAddressException;
import io.balsa.model.HostName;
import io.balsa.platform.lookup.Addresses;
import io.balsa.threads.QueuedLogger;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The address at which a server listens, found by the host that others connect to.
 *
 * @param key the setting that names the host
 * @param host a name, or an address
 * @param remedy the setting with which the user can choose another address to listen at
 */
@InternalApi
public record ListeningAddress(String key, String host, String remedy) {
    /** How long to wait for the address, because a machine that has just started may not have it or its name yet. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Logger LOG = QueuedLogger.of(ListeningAddress.class);

    /**
     * Waits until this machine has the address.
     *
     * @throws MissingAddressException when this machine does not have it in time
     */
    public InetAddress await(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Optional<InetAddress> address = usable();
        if (address.isEmpty()) {
            LOG.warn("{}; waiting for it for {} s", problem(), timeout.toSeconds());
        }
        while (address.isEmpty() && System.nanoTime() < deadline) {
            pause();
            address = usable();
        }
        return address.orElseThrow(() -> new MissingAddressException(problem()));
    }

    /**
     * Returns the host to listen at so that all peers reach this server. That is its own host, with one exception: if
     * its name resolves to loopback on this machine, as on Debian and Ubuntu, and there are peers on other machines, it
     * is the wildcard address.
     *
     * @param own address of this server, as returned by {@link #await}
     * @param peers hosts of the other servers
     */
    public String reachableBy(Collection<String> peers, InetAddress own) {
        if (!isNameOfLoopback(own)) {
            return host;
        }
        if (areElsewhere(peers)) {
            LOG.warn("{}: this node listens at all addresses, unless {} names one", loopback(own), remedy);
            return Addresses.ALL;
        }
        LOG.info("{}: this node is reached from its own host only, unless {} is set", loopback(own), remedy);
        return host;
    }

    /** Returns what {@link #reachableBy} would return now, without waiting for the address and without a log line. */
    String expected(Collection<String> peers) {
        return Addresses.find(host).filter(this::isNameOfLoopback).isPresent() && areElsewhere(peers)
                ? Addresses.ALL
                : host;
    }

    private boolean isNameOfLoopback(InetAddress own) {
        return own.isLoopbackAddress() && !HostName.isLoopback(host);
    }

    /** Returns whether any peer is on another machine. A peer whose name cannot be resolved yet counts as one. */
    private boolean areElsewhere(Collection<String> peers) {
        Map<String, InetAddress> found = Addresses.find(peers);
        return peers.stream()
                .anyMatch(peer -> !found.containsKey(peer) || !found.get(peer).isLoopbackAddress());
    }

    /** Logs a warning if the name of this host resolves to loopback, so that other machines cannot connect. */
    public void warnIfLocal(InetAddress own) {
        if (isNameOfLoopback(own)) {
            LOG.warn("{}: set {} to an address of this host, or to {} for all", loopback(own), remedy, Addresses.ALL);
        }
    }

    private String loopback(InetAddress own) {
        return "%s leads to %s here, where no other host can reach it".formatted(host, own.getHostAddress());
    }

    private Optional<InetAddress> usable() {
        return Addresses.find(host).filter(Addresses::isHere);
    }

    private String problem() {
        String start = "cannot listen at %s, which %s names: ".formatted(host, key);
        return Addresses.find(host)
                .map(address -> start + "this host does not have the address " + address.getHostAddress()
                        + "; in a container or behind a router set " + remedy + " = " + Addresses.ALL)
                .orElseGet(() -> start + "neither the hosts file nor a name server knows this name");
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new MissingAddressException("interrupted while waiting for an address");
        }
    }
}
