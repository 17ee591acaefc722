package io.balsa.platform.lookup;

import io.balsa.InternalApi;
import io.balsa.model.AddressPattern;
import io.balsa.model.NodeId;
import io.balsa.threads.QueuedLogger;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;

/**
 * Finds out which node of an {@link AddressPattern} this machine is. A pod of a StatefulSet has its number in its host
 * name. A replica of a compose service has a random host name, but the name server leads its numbered name to it.
 *
 * @param name the host name; empty when it is unknown
 * @param lookUp says where each of the given hosts is
 * @param pause waits before the look-ups are repeated; false when the time for them is over
 */
@InternalApi
public record ThisHost(String name, Function<Collection<String>, Map<String, Place>> lookUp, BooleanSupplier pause) {
    /** How many names beyond those of the founders are looked up. */
    private static final int BEYOND_FOUNDERS = 16;

    /** Longer than the 10 s for which a JVM remembers an unknown name. */
    private static final Duration REPEAT_FOR = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Logger LOG = QueuedLogger.of(ThisHost.class);

    /** What the name server says about a host. */
    public enum Place {
        HERE,
        ELSEWHERE,
        UNKNOWN,
        NO_ANSWER
    }

    /**
     * @param nodes the nodes that this machine may be; exactly one if the pattern suits it
     * @param unanswered the nodes whose look-up has timed out, so that this machine may be one of them too
     * @param founderKnown whether the name of any founder has an address
     */
    public record Found(List<NodeId> nodes, List<NodeId> unanswered, boolean founderKnown) {
        private boolean isSettled() {
            return !nodes.isEmpty() || (founderKnown && unanswered.isEmpty());
        }
    }

    /** Returns the machine of this process. The time for repeated look-ups begins now. */
    public static ThisHost real() {
        long began = System.nanoTime();
        return new ThisHost(hostName(), ThisHost::places, () -> pauseSince(began));
    }

    /**
     * Finds the nodes that this machine may be. Asks a name server only when the host name does not decide, and asks
     * again for a limited time while a look-up times out or no founder's name is known.
     *
     * @param first the lowest number
     * @param count the number of founders
     */
    public Found find(AddressPattern pattern, int first, int count) {
        Optional<NodeId> named = pattern.nodeOfHost(name);
        if (named.isPresent()) {
            return new Found(List.of(named.get()), List.of(), true);
        }
        Found found = ask(pattern, first, count);
        if (!found.isSettled()) {
            LOG.warn(
                    "the name server does not say yet which node of {} this host is; asking again for up to {} s",
                    pattern.text(),
                    REPEAT_FOR.toSeconds());
        }
        while (!found.isSettled() && pause.getAsBoolean()) {
            found = ask(pattern, first, count);
        }
        return found;
    }

    private Found ask(AddressPattern pattern, int first, int count) {
        Map<NodeId, Place> places = placesOf(pattern, first, count);
        boolean founderKnown = places.containsValue(Place.HERE) || places.containsValue(Place.ELSEWHERE);
        if (!places.containsValue(Place.HERE)) {
            places.putAll(placesOf(pattern, first + count, BEYOND_FOUNDERS));
        }
        return new Found(at(places, Place.HERE), at(places, Place.NO_ANSWER), founderKnown);
    }

    private Map<NodeId, Place> placesOf(AddressPattern pattern, int from, int count) {
        List<Integer> numbers = IntStream.range(from, from + count)
                .filter(pattern::allows)
                .boxed()
                .toList();
        Map<String, Place> hosts =
                lookUp.apply(numbers.stream().map(pattern::host).toList());
        Map<NodeId, Place> places = new LinkedHashMap<>();
        numbers.forEach(number -> places.put(pattern.node(number), hosts.get(pattern.host(number))));
        return places;
    }

    private static List<NodeId> at(Map<NodeId, Place> places, Place place) {
        return places.keySet().stream()
                .filter(node -> places.get(node) == place)
                .toList();
    }

    private static Map<String, Place> places(Collection<String> hosts) {
        Map<String, Place> places = new LinkedHashMap<>();
        hosts.forEach(host -> places.put(host, Place.NO_ANSWER));
        Addresses.answers(hosts)
                .forEach((host, answer) -> places.put(
                        host,
                        answer.map(address -> Addresses.isHere(address) ? Place.HERE : Place.ELSEWHERE)
                                .orElse(Place.UNKNOWN)));
        return places;
    }

    private static boolean pauseSince(long began) {
        if (System.nanoTime() - began >= REPEAT_FOR.toNanos()) {
            return false;
        }
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Asks the kernel first, because Java gives the name only if it can be resolved. */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException notLinux) {
            return resolvedHostName();
        }
    }

    private static String resolvedHostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unknown) {
            return "";
        }
    }
}
