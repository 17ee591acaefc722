package io.balsa.role.peer;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides at which address this server reaches each member. The address in the configuration counts, unless the member
 * has moved. A move needs two proofs, because either alone may be wrong:
 *
 * <ul>
 *   <li>This server's settings name the new address. But the settings may be outdated.
 *   <li>The member greets from there with its known data folder, and no longer from the old address. But the sender may
 *       run on a copy of that folder.
 * </ul>
 *
 * <p>The leader then records the new address in the configuration. A voter accepts only the move of another voter,
 * because the folder of a learner is not known: an earlier member of that name could take its place.
 */
@InternalApi
public final class MemberAddresses {
    private final Settings settings;
    private final Clock clock;
    private final Map<NodeId, String> used = new TreeMap<>();

    /** The addresses in the settings that differ from those in the configuration. */
    private final SortedMap<NodeId, String> differing = new TreeMap<>();

    /** The last greeting of each member from the address in use, and from any other. */
    private final Map<NodeId, Greeting> fromUsed = new TreeMap<>();

    private final Map<NodeId, Greeting> fromElsewhere = new TreeMap<>();
    private Configuration configuration = Configuration.NONE;

    private record Greeting(String address, long at) {}

    MemberAddresses(Settings settings, Clock clock) {
        this.settings = settings;
        this.clock = clock;
    }

    static boolean isSame(String address, String other) {
        return address.equals(other) || HostName.canonicalIn(address).equals(HostName.canonicalIn(other));
    }

    void apply(Configuration next) {
        configuration = next;
        Stream.of(used, fromUsed, fromElsewhere)
                .forEach(byMember -> byMember.keySet().retainAll(next.members().keySet()));
        differing.clear();
        next.members()
                .forEach((member, address) -> inSettings(member)
                        .filter(own -> !isSame(own, address))
                        .ifPresent(own -> differing.put(member, own)));
    }

    private Optional<String> inSettings(NodeId member) {
        return Optional.ofNullable(settings.bootstrap().members().get(member))
                .or(() -> settings.membership().discovery().flatMap(pattern -> pattern.addressOf(member)));
    }

    /** The address in use; null for a server that is no member. */
    String of(NodeId member) {
        return used.get(member);
    }

    /** Whether the settings, the configuration and the link agree on where a member is. */
    public boolean isUndisputed(NodeId member) {
        return !differing.containsKey(member)
                && isSame(used.get(member), configuration.members().get(member));
    }

    void use(NodeId member, String address) {
        used.put(member, address);
    }

    /** Whether this member may be reached at another address than that in the configuration. */
    boolean mayFollow(NodeId member) {
        return configuration.isVoter(member) || !configuration.isVoter(settings.nodeId());
    }

    /** The other addresses at which to look for the member while it is silent. */
    List<String> alternatives(NodeId member) {
        Stream<String> own = Stream.ofNullable(differing.get(member)).filter(address -> mayFollow(member));
        return Stream.concat(Stream.of(configuration.members().get(member)), own)
                .filter(address -> !isSame(address, used.get(member)))
                .toList();
    }

    /** Notes an admitted greeting of a member, and returns whether the member has moved to the greeting's address. */
    boolean movesTo(NodeId member, String address) {
        Greeting greeting = new Greeting(address, clock.now());
        if (isSame(address, used.get(member))) {
            fromUsed.put(member, greeting);
            return false;
        }
        boolean moves = isSame(address, configuration.members().get(member))
                || (!isHeardWhereUsed(member)
                        && alternatives(member).stream().anyMatch(other -> isSame(other, address)));
        fromElsewhere.remove(member);
        (moves ? fromUsed : fromElsewhere).put(member, greeting);
        return moves;
    }

    private boolean isHeardWhereUsed(NodeId member) {
        Greeting last = fromUsed.get(member);
        return last != null && isSame(last.address(), used.get(member)) && isRecent(last);
    }

    /**
     * Whether a greeting is recent. The limit includes the probe interval, because a peer that does not hear this
     * server greets it only that often.
     */
    private boolean isRecent(Greeting greeting) {
        return clock.isWithin(clock.timing().quietAfter().plus(clock.timing().probe()), greeting.at());
    }

    /**
     * Returns each member with the address at which only that member may answer. An address that another member may
     * have moved to is left out.
     */
    SortedMap<NodeId, String> exclusive() {
        SortedMap<NodeId, String> all = new TreeMap<>(configuration.members());
        all.putAll(used);
        SortedMap<NodeId, String> exclusive = new TreeMap<>(all);
        exclusive
                .entrySet()
                .removeIf(one -> Stream.of(all, differing, configuration.members())
                        .flatMap(addresses -> addresses.entrySet().stream())
                        .anyMatch(other ->
                                !other.getKey().equals(one.getKey()) && isSame(other.getValue(), one.getValue())));
        return exclusive;
    }

    /** The new addresses that this server must record if it leads: its own, and those of the voters that have moved. */
    public SortedMap<NodeId, String> moved() {
        SortedMap<NodeId, String> moved = new TreeMap<>(differing);
        moved.keySet().removeIf(member -> !member.equals(settings.nodeId()) && !hasMoved(member));
        return moved;
    }

    private boolean hasMoved(NodeId member) {
        return configuration.isVoter(member)
                && isSame(used.get(member), differing.get(member))
                && isHeardWhereUsed(member);
    }

    /** The alarm while the settings, or a member itself, name another address than the configuration. */
    public Optional<Alarm> alarm() {
        List<String> differences = new ArrayList<>();
        differing.forEach((member, address) -> differences.add(
                inData(member) + ", but the settings of " + settings.nodeId() + " say " + shown(address)));
        fromElsewhere.forEach((member, greeting) -> {
            if (isRecent(greeting)
                    && !isSame(greeting.address(), configuration.members().get(member))) {
                differences.add(inData(member) + ", but it also sends hellos from " + shown(greeting.address()));
            }
        });
        return differences.isEmpty()
                ? Optional.empty()
                : Optional.of(new Alarm(
                        Alarm.ADDRESS_DIFFERS,
                        false,
                        "the cluster's data has " + String.join(", and ", differences),
                        "give all nodes the true addresses in raft.peers, restart them, and stop any copy of a node;"
                                + " see members.md#moving-to-other-addresses"));
    }

    private String inData(NodeId member) {
        return member + " at " + shown(configuration.members().get(member));
    }

    private static String shown(String address) {
        return PeerAddress.isFull(address) ? PeerAddress.parse(address).hostAndPort() : address;
    }
}
