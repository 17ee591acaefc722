package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.Local;
import io.balsa.protocol.Pulse;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.Environment;
import io.balsa.role.peer.Presence;
import io.balsa.role.time.Pace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Sends the pulses of a node, and tells its shards what has changed in those of other nodes. A node gets pulses if a
 * shard here has it as a voter, or if it asks for them: its shards must learn of a server that no longer counts them as
 * members.
 */
final class Pulses {

    /** The most nodes that get pulses only because they ask. */
    private static final int MOST_ASKING = 64;

    /** A node counts as down after so many missed pulses. One that is busy starting shards misses a few. */
    private static final int MISSED_WHEN_DOWN = 100;

    private final Environment node;
    private final ActorContext<RaftMessage> context;
    private final BiConsumer<String, Local.PeerRow> shards;
    private final Pace pace;
    private final Map<NodeId, PulseLink> links = new TreeMap<>();
    private final Map<String, Presence.State> states = new TreeMap<>();

    /** The voters of the shards, each with all addresses that they have for it. */
    private final Map<NodeId, NavigableSet<String>> voters = new TreeMap<>();

    private boolean haveVotersChanged;
    private long tickedAt;
    private boolean waitedAfterPause;
    private long majorityDelay;

    /** @param shards gives a row to the server of a group, if one runs */
    Pulses(Environment node, ActorContext<RaftMessage> context, BiConsumer<String, Local.PeerRow> shards) {
        this.node = node;
        this.context = context;
        this.shards = shards;
        this.pace = new Pace(
                node.settings().timing(),
                Local.Tick.HEARTBEAT,
                () -> new Pace.Strain(isShortOfCpu() ? majorityDelay : 0, true, false),
                node.nanos().getAsLong());
    }

    /** Sets the row of a shard for the next pulses, or removes it. */
    void show(String group, Optional<Presence.State> state) {
        Presence.State before = state.isPresent() ? states.put(group, state.get()) : states.remove(group);
        haveVotersChanged |=
                !Optional.ofNullable(before).map(Presence.State::peers).equals(state.map(Presence.State::peers));
        links.values().forEach(link -> link.show(group, state));
    }

    /** Tells a server that has just started what the other nodes have said so far. */
    void introduce(String group) {
        links.values().stream().filter(PulseLink::isHeard).forEach(link -> tell(link, Set.of(group)));
    }

    /** Whether a shard relies on pulses, and so many of its voters are down that it cannot elect a leader. */
    boolean lacksMajority(String group) {
        Set<NodeId> others =
                states.containsKey(group) ? states.get(group).peers().keySet() : Set.of();
        long up = others.stream().filter(peer -> !isDown(peer)).count();
        return 2 * (up + 1) <= others.size() + 1;
    }

    private boolean isDown(NodeId peer) {
        PulseLink link = links.get(peer);
        return link != null
                && node.nanos().getAsLong() - link.contact().heardAt()
                        > MISSED_WHEN_DOWN
                                * node.settings().timing().heartbeat().toNanos();
    }

    /** The delay in nanoseconds with which this node reaches half of those that it hears. */
    long majorityDelay() {
        return majorityDelay;
    }

    /**
     * Returns the wall clocks of this node and of those that it hears, each minus the monotonic clock, in milliseconds.
     */
    Map<NodeId, Long> clockOffsets() {
        Map<NodeId, Long> offsets = new TreeMap<>();
        links.forEach((peer, link) -> offsets.put(peer, link.contact().clockOffset()));
        offsets.keySet().removeIf(peer -> !links.get(peer).isHeard());
        offsets.put(
                node.settings().nodeId(),
                node.wallMillis().getAsLong()
                        - TimeUnit.NANOSECONDS.toMillis(node.nanos().getAsLong()));
        return offsets;
    }

    /** Call it at every heartbeat interval. */
    void tick() {
        long now = node.nanos().getAsLong();
        if (haveVotersChanged) {
            findVoters();
        }
        // After a pause of this process, pulses may still be on their way here.
        waitedAfterPause = !waitedAfterPause
                && now - tickedAt > 2 * node.settings().timing().heartbeat().toNanos();
        tickedAt = now;
        List<Long> delays = new ArrayList<>();
        for (NodeId peer : List.copyOf(links.keySet())) {
            PulseLink link = links.get(peer);
            if (!voters.containsKey(peer) && !link.isAsked(now)) {
                tell(link, links.remove(peer).silence());
            } else if (!waitedAfterPause && link.contact().isOverdue(now)) {
                tell(link, link.silence());
            } else if (link.isHeard()) {
                delays.add(link.contact().delay());
            }
        }
        Collections.sort(delays);
        majorityDelay = delays.isEmpty() ? majorityDelay : delays.get((delays.size() - 1) / 2);
        sendIfDue(now);
    }

    /** The pulses go with the tick that is closest to the end of their interval. */
    private void sendIfDue(long now) {
        pace.hasten(now);
        if (pace.untilDue(now) <= node.settings().timing().heartbeat().toNanos() / 2) {
            pace.done(now, 0);
            Duration next = Duration.ofNanos(pace.span());
            links.forEach((peer, link) -> link.send(voters.containsKey(peer), majorityDelay, next));
        }
    }

    boolean isShortOfCpu() {
        return node.view().measures().timers().showsShortage(node.nanos().getAsLong());
    }

    private void findVoters() {
        haveVotersChanged = false;
        voters.clear();
        states.values()
                .forEach(state -> state.peers()
                        .forEach((peer, known) -> voters.computeIfAbsent(peer, first -> new TreeSet<>())
                                .add(known.address())));
        voters.forEach((peer, addresses) -> {
            PulseLink link = links.computeIfAbsent(peer, first -> open(peer, addresses.first()));
            if (!addresses.contains(link.address())) {
                link.moveTo(addresses.first());
            }
        });
    }

    private PulseLink open(NodeId peer, String address) {
        PulseLink link = new PulseLink(node, peer, address, to -> node.links().open(peer, to, context));
        states.forEach((group, state) -> link.show(group, Optional.of(state)));
        return link;
    }

    /** The main group reports a sender that is foreign, because it gets that sender's greetings too. */
    void onPulse(Pulse pulse) {
        NodeId peer = pulse.from();
        Settings own = node.settings();
        if (!pulse.cluster().equals(own.clusterId()) || !pulse.to().equals(own.nodeId()) || peer.equals(own.nodeId())) {
            return;
        }
        if (!links.containsKey(peer)
                && pulse.asks()
                && links.size() < voters.size() + MOST_ASKING
                && PeerAddress.isFull(pulse.address())) {
            links.put(peer, open(peer, pulse.address()));
        }
        PulseLink link = links.get(peer);
        if (link == null) {
            return;
        }
        if (!link.isHeard()
                && voters.getOrDefault(peer, Collections.emptyNavigableSet()).contains(pulse.address())) {
            link.moveTo(pulse.address());
        }
        if (pulse.address().equals(link.address())
                || HostName.canonicalIn(pulse.address()).equals(HostName.canonicalIn(link.address()))) {
            tell(link, link.onPulse(pulse, majorityDelay));
        }
    }

    void onConnectionClosed(Local.ConnectionClosed closed) {
        links.values().stream()
                .filter(link -> closed.concerns(link.address()))
                .forEach(link -> tell(link, link.silence()));
    }

    private void tell(PulseLink link, Set<String> groups) {
        groups.forEach(group -> shards.accept(group, link.rowOf(group)));
    }
}
