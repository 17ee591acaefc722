package io.balsa.monitor;

import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Metrics about the other members. Those of former members disappear with the next status. */
final class PeerMeters {
    private final MeterRegistry registry;
    private final Tags tags;
    private final PeerGauge contact;
    private final PeerGauge voter;
    private final PeerGauge quiet;
    private final PeerGauge next;
    private final PeerGauge match;
    private final PeerGauge lag;
    private final PeerGauge inFlight;

    PeerMeters(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
        this.contact =
                new PeerGauge("raft.peer.last.contact.seconds", "Seconds since the peer was last heard; -1 if never");
        this.voter = new PeerGauge("raft.peer.voter", "1 if the peer votes");
        this.quiet = new PeerGauge("raft.peer.quiet", "1 if the peer is silent");
        this.next = new PeerGauge("raft.peer.next.index", "The next entry that a leader will send to the peer");
        this.match =
                new PeerGauge("raft.peer.match.index", "The last entry on the peer's disk, as far as a leader knows");
        this.lag = new PeerGauge("raft.peer.lag.entries", "Entries of a leader's log that are not on the peer's disk");
        this.inFlight = new PeerGauge("raft.peer.in.flight.bytes", "Bytes of entries on their way to the peer");
    }

    /**
     * Updates the metrics. Only a leader knows the progress of the others, and a new leader only of those that have
     * answered it. Elsewhere those metrics have no values.
     */
    void read(Status now) {
        List<Peer> others = now.peers().stream()
                .filter(peer -> !peer.node().equals(now.node()))
                .toList();
        List<Peer> followers = now.role().equals("Leader") ? others : List.of();
        contact.read(others, peer -> peer.lastContactMs() < 0 ? -1 : peer.lastContactMs() / 1000.0);
        voter.read(others, peer -> peer.voter() ? 1 : 0);
        quiet.read(others, peer -> peer.state().equals(Peer.QUIET) ? 1 : 0);
        next.read(followers, Peer::nextIndex);
        inFlight.read(followers, Peer::bytesInFlight);
        List<Peer> known =
                followers.stream().filter(peer -> peer.matchIndex() > 0).toList();
        match.read(known, Peer::matchIndex);
        lag.read(known, peer -> Math.max(0, now.last().index() - peer.matchIndex()));
    }

    void clear() {
        List.of(contact, voter, quiet, next, match, lag, inFlight).forEach(gauge -> gauge.read(List.of(), peer -> 0));
    }

    /** One value for each peer. A series stays registered while its peer does, so a scrape cannot miss it. */
    private final class PeerGauge {
        private final MultiGauge gauge;
        private volatile Map<String, Double> values = Map.of();

        PeerGauge(String name, String what) {
            this.gauge = MultiGauge.builder(name).description(what).tags(tags).register(registry);
        }

        void read(List<Peer> peers, ToDoubleFunction<Peer> value) {
            values = peers.stream().collect(Collectors.toMap(Peer::node, value::applyAsDouble));
            gauge.register(values.keySet().stream()
                    .<MultiGauge.Row<?>>map(peer ->
                            MultiGauge.Row.of(Tags.of("peer", peer), () -> values.getOrDefault(peer, Double.NaN)))
                    .toList());
        }
    }
}
