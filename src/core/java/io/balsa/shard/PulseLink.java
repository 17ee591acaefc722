package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.protocol.Edition;
import io.balsa.protocol.Local;
import io.balsa.protocol.Pulse;
import io.balsa.protocol.link.Link;
import io.balsa.role.Environment;
import io.balsa.role.peer.Presence;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The exchange of pulses with one other node. With TLS, each side proves who it is by a pass that it has got over a
 * verified connection, as the servers of a group do.
 */
final class PulseLink {

    private final Environment node;
    private final NodeId peer;
    private final Function<String, Link> connect;
    private final SentTable<Pulse.Row> sent;
    private final ReceivedTable<Pulse.Row> received = new ReceivedTable<>(Pulse.Row::group);
    private final PulseContact contact;
    private final long pass;
    private String address;
    private Link link;
    private long givenPass;
    private Edition confirmed = Edition.NONE;
    private boolean isHeard;
    private long askedAt;
    private Duration interval;

    PulseLink(Environment node, NodeId peer, String address, Function<String, Link> connect) {
        this.node = node;
        this.peer = peer;
        this.address = address;
        this.connect = connect;
        this.link = connect.apply(address);
        this.pass = link.pass();
        this.interval = node.settings().timing().heartbeat();
        this.sent = new SentTable<>(node.random().nextLong());
        this.askedAt = node.nanos().getAsLong();
        this.contact = new PulseContact(node.settings().timing(), askedAt);
    }

    String address() {
        return address;
    }

    void moveTo(String other) {
        if (!other.equals(address)) {
            address = other;
            link = connect.apply(other);
        }
    }

    boolean isHeard() {
        return isHeard;
    }

    PulseContact contact() {
        return contact;
    }

    /** Whether the peer has recently asked for pulses. */
    boolean isAsked(long now) {
        return now - askedAt < node.settings().timing().firstWord().toNanos();
    }

    void show(String group, Optional<Presence.State> state) {
        state.ifPresentOrElse(now -> sent.put(group, now.rowFor(peer, group)), () -> sent.removeIf(group::equals));
    }

    Local.PeerRow rowOf(String group) {
        return new Local.PeerRow(
                peer, Optional.ofNullable(received.rows().get(group)).filter(any -> isHeard), contact);
    }

    /** @param next the time until the next pulse */
    void send(boolean asks, long majorityDelay, Duration next) {
        interval = next;
        send(givenPass, asks, majorityDelay);
    }

    private void send(long shown, boolean asks, long majorityDelay) {
        Settings own = node.settings();
        Edition.Changes changes = sent.changesAfter(confirmed, received.edition());
        boolean isProven = link.isProven();
        Pulse pulse = new Pulse(
                own.clusterId(),
                own.nodeId(),
                peer,
                own.address(),
                isProven ? shown : 0,
                isProven ? pass : 0,
                asks,
                contact.stamp(node.nanos().getAsLong(), interval, majorityDelay),
                node.wallMillis().getAsLong(),
                changes,
                sent.rowsOf(changes));
        if (isHeard) {
            link.tell(pulse);
        } else {
            link.probe(pulse);
        }
    }

    /** Returns the groups for which {@link #rowOf} has changed. */
    Set<String> onPulse(Pulse pulse, long majorityDelay) {
        if (pulse.pass() != pass) {
            if (pulse.offer() != 0 && link.isProven()) {
                send(pulse.offer(), false, majorityDelay); // only the real peer can read this echo
            }
            return Set.of();
        }
        long now = node.nanos().getAsLong();
        boolean returns = !isHeard;
        isHeard = true;
        givenPass = pulse.offer();
        askedAt = pulse.asks() ? now : askedAt;
        confirmed = pulse.changes().held();
        boolean wasOneWay = contact.isOneWay();
        contact.onPulse(pulse, now);
        Set<String> changed = received.merge(pulse.changes(), pulse.rows());
        return returns || wasOneWay != contact.isOneWay() ? received.rows().keySet() : changed;
    }

    /** Ends all vouching until the next pulse, and returns the groups for which {@link #rowOf} has changed. */
    Set<String> silence() {
        Set<String> groups = isHeard ? received.rows().keySet() : Set.of();
        isHeard = false;
        return groups;
    }
}
