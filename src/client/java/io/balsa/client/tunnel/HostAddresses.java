package io.balsa.client.tunnel;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The addresses of a host name, which may stand for several nodes, and the one that an attempt dials.
 *
 * @param family the addresses of the same version of IP as the chosen one, which is among them
 */
record HostAddresses(InetAddress chosen, List<InetAddress> family) {

    /**
     * Chooses an address. Consecutive rounds take every address once, however a name server orders its answers. They
     * begin with the version of IP that the JVM prefers, because the other one often does not work.
     *
     * @param found the addresses as the JVM has looked them up
     * @param first a number of the client, so that clients begin at different addresses
     * @param round how often the client has tried this name
     */
    static HostAddresses choose(InetAddress[] found, int first, int round) {
        int preferredLength = found[0].getAddress().length;
        List<InetAddress> preferred = ordered(found, first, preferredLength, true);
        List<InetAddress> others = ordered(found, first, preferredLength, false);
        int index = Math.floorMod(round, preferred.size() + others.size());
        return index < preferred.size()
                ? new HostAddresses(preferred.get(index), preferred)
                : new HostAddresses(others.get(index - preferred.size()), others);
    }

    private static List<InetAddress> ordered(InetAddress[] found, int first, int length, boolean ofThatLength) {
        List<InetAddress> family = Stream.of(found)
                .filter(address -> (address.getAddress().length == length) == ofThatLength)
                .distinct()
                .sorted(Comparator.comparing(InetAddress::getAddress, Arrays::compare))
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.rotate(family, first);
        return List.copyOf(family);
    }
}
