package io.balsa.role.peer;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.Hello;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.role.observer.Recorder;
import io.balsa.role.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The links to the other members, and to a limited number of servers that are no members by this server's newest
 * configuration. This server answers those too, because its configuration may be older or newer than theirs (thesis
 * §4.2).
 */
@InternalApi
public final class Peers {
    private final NavigableMap<NodeId, PeerLink> links = new TreeMap<>();
    private final Map<NodeId, String> unknownAddresses = new TreeMap<>();
    private final MemberAddresses memberAddresses;
    private final Set<NodeId> sought = new TreeSet<>();
    private final NodeId self;
    private final int maxUnknownPeers;
    private final BiFunction<NodeId, String, Link> connect;
    private final BiFunction<NodeId, String, PeerLink> open;
    private final Consumer<SortedMap<NodeId, String>> expect;
    private SortedMap<NodeId, String> members = Collections.emptySortedMap();
    private SortedMap<NodeId, String> seeds = Collections.emptySortedMap();
    private long majorityDelay;

    /**
     * @param connect opens a link to a peer at an address
     * @param wrap makes the {@link PeerLink} of such a link
     */
    public Peers(
            Settings settings,
            Clock clock,
            BiFunction<NodeId, String, Link> connect,
            BiFunction<NodeId, Link, PeerLink> wrap,
            Consumer<SortedMap<NodeId, String>> expect) {
        this.self = settings.nodeId();
        this.maxUnknownPeers = settings.membership().maxUnknownNodes();
        this.memberAddresses = new MemberAddresses(settings, clock);
        this.connect = connect;
        this.open = (peer, address) -> wrap.apply(peer, connect.apply(peer, address));
        this.expect = expect;
    }

    /**
     * Opens links to the servers through which this server is to find its cluster. It greets them until it is a member.
     */
    public void openSeedLinks(SortedMap<NodeId, String> addresses) {
        seeds = addresses;
        addresses.forEach((seed, address) -> {
            if (!seed.equals(self)) {
                replace(open.apply(seed, address));
            }
        });
    }

    /**
     * Opens links to the members that have none or whose address has changed. Other links stay open: a leader that the
     * newest configuration leaves out must still be answered (§6).
     */
    public void applyConfiguration(Configuration configuration) {
        SortedMap<NodeId, String> newMembers = configuration.members();
        if ((Object) newMembers == members) {
            return; // the same object is the common case, and this runs after every append
        }
        keepLinksOfRemoved(newMembers.keySet());
        memberAddresses.apply(configuration);
        List<NodeId> others = newMembers.keySet().stream()
                .filter(member -> !member.equals(self))
                .toList();
        List<NodeId> relinked = new ArrayList<>();
        for (NodeId member : others) {
            if (!newMembers.get(member).equals(members.get(member))) {
                Optional<String> kept = addressToKeep(member, newMembers.get(member));
                memberAddresses.use(member, kept.orElse(newMembers.get(member)));
                kept.ifPresentOrElse(address -> {}, () -> relinked.add(member));
            }
        }
        expect.accept(memberAddresses.exclusive());
        relinked.forEach(this::relink);
        others.forEach(this::search);
        members = newMembers;
        unknownAddresses.keySet().removeAll(members.keySet());
    }

    /**
     * Remembers where the members that leave are reached, so that their next greeting does not replace the link. A
     * new link has a new pass, and a removed leader could neither be answered nor hand over until it had learned
     * that pass.
     */
    private void keepLinksOfRemoved(Set<NodeId> remaining) {
        members.keySet().stream()
                .filter(member -> !member.equals(self) && !remaining.contains(member))
                .forEach(member -> unknownAddresses.put(member, memberAddresses.of(member)));
    }

    /**
     * Returns the address of a working link that must stay open although the configuration names another address; empty
     * if the link is to be replaced. The configuration may just record the move that the link has already made. Or it
     * may be older than the move: a server that catches up passes through old configurations, and would otherwise lose
     * its leader.
     */
    private Optional<String> addressToKeep(NodeId member, String configured) {
        String current = isMember(member) ? memberAddresses.of(member) : unknownAddresses.get(member);
        return lastHello(member)
                .map(Hello::address)
                .filter(address -> address.equals(current) && !isQuiet(member))
                .filter(address -> MemberAddresses.isSame(address, configured)
                        ? isMember(member)
                        : memberAddresses.mayFollow(member));
    }

    /**
     * The new link has a new pass, which an earlier member of that name does not know. But while this server is no
     * member itself, it keeps the passes: it is joining, and may be asked to lead before the next greetings.
     */
    private void relink(NodeId member) {
        String address = memberAddresses.of(member);
        PeerLink opened = open.apply(member, address);
        if (!isMember(self) && address.equals(unknownAddresses.get(member))) {
            opened.keepPassesOf(link(member));
        }
        replace(opened);
    }

    private void search(NodeId member) {
        link(member)
                .alsoTry(memberAddresses.alternatives(member).stream()
                        .map(address -> connect.apply(member, address))
                        .toList());
    }

    /** Follows a member that has moved. Call it only with a greeting that was admitted. */
    public void follow(Hello hello) {
        NodeId member = hello.sender().from();
        if (isMember(member) && memberAddresses.movesTo(member, hello.address())) {
            memberAddresses.use(member, hello.address());
            expect.accept(memberAddresses.exclusive());
            link(member).moveTo(connect.apply(member, hello.address()));
            search(member);
        }
    }

    /** The address at which a member is reached; empty for any other server. */
    public Optional<String> addressOf(NodeId peer) {
        return Optional.ofNullable(memberAddresses.of(peer));
    }

    public MemberAddresses addresses() {
        return memberAddresses;
    }

    /**
     * Writes the host of a member in the way that the member itself does, because Pekko drops messages that are
     * addressed in another way. A sender that has not proved to be the member can change this only while the member is
     * silent.
     */
    private void changeSpelling(NodeId member, String address) {
        String before = memberAddresses.of(member);
        boolean differs = !address.equals(before);
        if (differs && MemberAddresses.isSame(address, before) && mayChangeSpelling(member)) {
            memberAddresses.use(member, address);
            replace(open.apply(member, address));
            search(member);
        }
    }

    private boolean mayChangeSpelling(NodeId member) {
        PeerLink link = link(member);
        return link.isValidPass(0) || link.isQuiet();
    }

    /**
     * Learns the address of a peer from the peer itself.
     *
     * <p>Opens a link to a peer that is no member by the newest configuration here, so that it can be answered. When
     * there are too many such links, it replaces the one that has been silent the longest.
     */
    public void learnAddress(NodeId peer, String address) {
        if (isMember(peer)) {
            changeSpelling(peer, address);
        } else if (!address.equals(unknownAddresses.get(peer))
                && (links.containsKey(peer) || dropSilentUnknownPeer())) {
            unknownAddresses.put(peer, address);
            replace(open.apply(peer, address));
        }
    }

    /** Greets a server that is no member here until {@link #endSeeking}, even while it is silent. */
    public void seek(NodeId peer, String address) {
        if (!peer.equals(self) && !knows(peer)) {
            learnAddress(peer, address);
        }
        sought.add(peer);
        sought.retainAll(links.keySet());
    }

    public void endSeeking() {
        sought.clear();
    }

    private boolean dropSilentUnknownPeer() {
        if (unknownPeers() < maxUnknownPeers) {
            return true;
        }
        Optional<NodeId> dropped = longestSilent();
        dropped.ifPresent(links::remove);
        dropped.ifPresent(unknownAddresses::remove);
        return dropped.isPresent();
    }

    private long unknownPeers() {
        return links.keySet().stream().filter(this::isUnknown).count();
    }

    private Optional<NodeId> longestSilent() {
        return links.values().stream()
                .filter(link -> isUnknown(link.peer()) && link.isQuiet())
                .max(Comparator.comparingLong(PeerLink::silence))
                .map(PeerLink::peer);
    }

    public boolean isMember(NodeId peer) {
        return members.containsKey(peer);
    }

    /**
     * Whether the peer is neither a member nor a seed. Seeds do not count toward the limit, because they could
     * otherwise take the place of the leader, which may be unknown here.
     */
    private boolean isUnknown(NodeId peer) {
        return !isMember(peer) && !isSeed(peer);
    }

    private boolean isSeed(NodeId peer) {
        return members.isEmpty() && seeds.containsKey(peer);
    }

    /** Replaces the link to a peer. The new link counts as heard if the old one did. */
    private void replace(PeerLink link) {
        PeerLink before = links.put(link.peer(), link);
        if (before != null && !before.isQuiet()) {
            link.onHeard();
        }
    }

    /** The link to a peer that is {@link #knows known}. */
    public PeerLink link(NodeId peer) {
        return links.get(peer);
    }

    /** Whether one of these peers works both ways and has a higher configured priority as a leader. */
    public boolean isAnyPreferred(int priority, Predicate<NodeId> filter) {
        return links.values().stream()
                .anyMatch(link -> link.priority() > priority && link.worksBothWays() && filter.test(link.peer()));
    }

    /** Whether the peer is silent, or unknown: a peer that has left the cluster may have been dropped. */
    public boolean isQuiet(NodeId peer) {
        return !knows(peer) || links.get(peer).isQuiet();
    }

    /** Whether the peer is heard, and hears this server too. Only then is what it says a response to the present. */
    public boolean worksBothWays(NodeId peer) {
        return knows(peer) && link(peer).worksBothWays();
    }

    /** The peer's last greeting; empty for an unknown peer, and before the first one. */
    public Optional<Hello> lastHello(NodeId peer) {
        return knows(peer) ? link(peer).lastHello() : Optional.empty();
    }

    /** Whether the peer works both ways and its priority allows it to lead. */
    public boolean mayLead(NodeId peer) {
        return worksBothWays(peer) && links.get(peer).priority() > 0;
    }

    /**
     * Finds the delay with which this server reaches the quickest majority of the voters that it hears and that hear
     * it. While there is no such majority, the last figure stays.
     *
     * @param hasLeader whether a leader is known. Without one, only the latest delays count: the memory of earlier
     *     delays serves to keep a working leader in place, and would now only slow the election down
     */
    public void measureMajority(Configuration configuration, boolean hasLeader) {
        ToLongFunction<PeerLink> delay = hasLeader ? PeerLink::delay : PeerLink::latestDelay;
        long negated = configuration.quorumReached(voter ->
                voter.equals(self) ? 0 : worksBothWays(voter) ? -delay.applyAsLong(link(voter)) : Long.MIN_VALUE);
        majorityDelay = negated == Long.MIN_VALUE ? majorityDelay : -negated;
    }

    /** The result of {@link #measureMajority}, in nanoseconds. */
    public long majorityDelay() {
        return majorityDelay;
    }

    /** Whether a peer has been silent for much longer than its last delay explains. */
    public boolean isOverdue(NodeId peer) {
        return knows(peer) && link(peer).isOverdue();
    }

    /**
     * The delay in nanoseconds with which a server reaches a majority, as far as this server knows. Its own stands in
     * for that of an overdue peer.
     */
    public long majorityDelayOf(NodeId server) {
        return server.equals(self) || isOverdue(server)
                ? majorityDelay
                : knows(server) ? link(server).announcedDelay() : 0;
    }

    /** The recent delay of the link to a peer in nanoseconds; 0 for a peer that is unknown or gone. */
    public long delayTo(NodeId peer) {
        return knows(peer) && !link(peer).isGone() ? link(peer).delay() : 0;
    }

    /** Sends entries or a part of a snapshot, if the peer is known; see {@link PeerLink#sendData}. */
    public void sendData(NodeId peer, Function<Sender, RaftMessage> message, boolean bulk) {
        Optional.ofNullable(links.get(peer)).ifPresent(link -> link.sendData(message, bulk));
    }

    /** Sends a small message, if the peer is known. */
    public void tell(NodeId peer, Function<Sender, RaftMessage> message) {
        Optional.ofNullable(links.get(peer)).ifPresent(link -> link.tell(message));
    }

    public boolean knows(NodeId peer) {
        return links.containsKey(peer);
    }

    /** Sends a small message to the members that match. */
    public void tellAll(Predicate<NodeId> filter, Function<Sender, RaftMessage> message) {
        links.values().stream()
                .filter(link -> isMember(link.peer()) && filter.test(link.peer()))
                .forEach(link -> link.tell(message));
    }

    /**
     * The links to all members, to the seeds while this server looks for its cluster, and to other peers that are
     * heard.
     */
    public Stream<PeerLink> inUse() {
        return links.values().stream()
                .filter(link -> isMember(link.peer())
                        || !link.isQuiet()
                        || isSeed(link.peer())
                        || sought.contains(link.peer()));
    }

    public Collection<PeerLink> all() {
        return Collections.unmodifiableCollection(links.values());
    }

    /** What pulses say about a peer; nothing about an unknown one. */
    public Vouch vouchFor(NodeId peer) {
        return knows(peer) ? link(peer).vouch() : new Vouch();
    }

    /** Logs and publishes once when a peer has fallen silent, and once when it is heard again. */
    public void reportReachability(Supplier<Logger> log, Recorder recorder) {
        for (PeerLink link : links.values()) {
            if (!link.hasReachabilityChanged() || !isMember(link.peer())) {
                continue;
            }
            recorder.reachabilityChanged(link.peer(), link.isReportedDown());
            if (link.isReportedDown()) {
                log.get().warn("{}: {} is silent; it gets no entries until it is heard", self, link.peer());
            } else {
                log.get().info("{}: {} is heard", self, link.peer());
            }
        }
    }
}
