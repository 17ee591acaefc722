package io.balsa.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.io.Dns;
import org.apache.pekko.io.dns.AAAARecord;
import org.apache.pekko.io.dns.ARecord;
import org.apache.pekko.io.dns.DnsProtocol;
import org.apache.pekko.io.dns.ResourceRecord;
import org.apache.pekko.pattern.Patterns;

/**
 * Finds connections to an address that their host name no longer has. Another process may have taken that address, and
 * would keep such a connection open while it drops all messages. Only the {@link LinkWatch} uses this class.
 */
final class NameCheck {
    private static final Duration LONGEST_LOOK_UP = Duration.ofMinutes(1);

    private final ActorSystem system;
    private final ActorRef watch;
    private final Set<String> underWay = new HashSet<>();

    /** A host name with one of its addresses. */
    record Host(String name, InetAddress address) {
        Host {
            name = name.toLowerCase(Locale.ROOT);
        }
    }

    /** The result of a look-up, which is sent to the watch. It has the sockets whose address the name no longer has. */
    record LookedUp(String name, List<ActorRef> astray) {}

    NameCheck(ActorSystem system, ActorRef watch) {
        this.system = system;
        this.watch = watch;
    }

    /**
     * Looks up the names that these sockets were opened for, each at most once at a time.
     *
     * @param confirmed the addresses from which processes answer, which count as right whatever a name server says
     * @param answering the names and ports of processes that this one is known to reach
     */
    void begin(Map<ActorRef, InetSocketAddress> sockets, Set<Host> confirmed, Set<InetSocketAddress> answering) {
        Set<InetSocketAddress> sound = withOneAddress(sockets.values());
        sound.retainAll(answering);
        Map<String, Map<ActorRef, InetAddress>> doubtful = new HashMap<>();
        sockets.forEach((socket, to) -> {
            Host host = new Host(to.getHostString(), to.getAddress());
            boolean named = !to.getHostString().equals(host.address().getHostAddress());
            if (named && !confirmed.contains(host) && !sound.contains(unresolved(to))) {
                doubtful.computeIfAbsent(to.getHostString(), name -> new HashMap<>())
                        .put(socket, host.address());
            }
        });
        doubtful.forEach((name, open) -> {
            if (underWay.add(name)) {
                lookUp(name, open);
            }
        });
    }

    /**
     * Returns the names and ports whose connections all lead to one address. If any of those connections works, that
     * address is right for all of them.
     */
    private static Set<InetSocketAddress> withOneAddress(Collection<InetSocketAddress> dialled) {
        Map<InetSocketAddress, Long> addresses = dialled.stream()
                .map(to -> Map.entry(unresolved(to), to.getAddress()))
                .distinct()
                .collect(Collectors.groupingBy(Map.Entry::getKey, HashMap::new, Collectors.counting()));
        addresses.values().removeIf(count -> count > 1);
        return addresses.keySet();
    }

    private static InetSocketAddress unresolved(InetSocketAddress to) {
        return InetSocketAddress.createUnresolved(to.getHostString(), to.getPort());
    }

    /** Ends a look-up, and returns the sockets to close. */
    List<ActorRef> end(LookedUp result) {
        underWay.remove(result.name());
        return result.astray();
    }

    /** Asks the resolver that Pekko opens connections with. A name that is not found changes nothing. */
    private void lookUp(String name, Map<ActorRef, InetAddress> open) {
        Patterns.ask(Dns.get(system).manager(), DnsProtocol.resolve(name), LONGEST_LOOK_UP)
                .handleAsync(
                        (answer, failure) -> answer instanceof DnsProtocol.Resolved found
                                ? astray(open, found.getRecords())
                                : List.<ActorRef>of(),
                        Runnable::run)
                .thenAcceptAsync(astray -> watch.tell(new LookedUp(name, astray), ActorRef.noSender()), Runnable::run);
    }

    private static List<ActorRef> astray(Map<ActorRef, InetAddress> open, List<ResourceRecord> records) {
        Set<InetAddress> addresses = new HashSet<>();
        for (ResourceRecord record : records) {
            if (record instanceof ARecord four) {
                addresses.add(four.ip());
            } else if (record instanceof AAAARecord six) {
                addresses.add(six.ip());
            }
        }
        return open.keySet().stream()
                .filter(socket -> !addresses.isEmpty() && !addresses.contains(open.get(socket)))
                .toList();
    }
}
