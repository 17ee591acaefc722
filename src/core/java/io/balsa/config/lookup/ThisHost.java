package io.balsa.config.lookup;

import io.balsa.InternalApi;
import io.balsa.model.AddressPattern;
import io.balsa.model.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds out which node of an {@link AddressPattern} this machine is. A pod of a StatefulSet has its number in its host
 * name. A replica of a compose service has a random host name, but the name server leads its numbered name to it.
 *
 * @param name the host name; empty when it is unknown
 * @param here selects those of the given hosts that lead to this machine
 */
@InternalApi
public record ThisHost(String name, Function<Collection<String>, Set<String>> here) {
    /** How many names beyond those of the founders are looked up. */
    private static final int BEYOND_FOUNDERS = 16;

    /** Returns the machine of this process. */
    public static ThisHost real() {
        return new ThisHost(hostName(), ThisHost::leadingHere);
    }

    /**
     * Returns the nodes that this machine may be; exactly one if the pattern suits it. Asks a name server only when the
     * host name does not decide.
     *
     * @param first the lowest number
     * @param count the number of founders
     */
    public List<NodeId> nodes(AddressPattern pattern, int first, int count) {
        return pattern.nodeOfHost(name).map(List::of).orElseGet(() -> {
            List<NodeId> founders = lookUp(pattern, first, count);
            return founders.isEmpty() ? lookUp(pattern, first + count, BEYOND_FOUNDERS) : founders;
        });
    }

    private List<NodeId> lookUp(AddressPattern pattern, int from, int count) {
        List<Integer> numbers = IntStream.range(from, from + count)
                .filter(pattern::allows)
                .boxed()
                .toList();
        Set<String> own = here.apply(numbers.stream().map(pattern::host).toList());
        return numbers.stream()
                .filter(number -> own.contains(pattern.host(number)))
                .map(pattern::node)
                .toList();
    }

    private static Set<String> leadingHere(Collection<String> hosts) {
        return Addresses.find(hosts).entrySet().stream()
                .filter(found -> Addresses.isHere(found.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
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
