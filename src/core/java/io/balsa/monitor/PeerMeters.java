package io.balsa.monitor;

import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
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

    /** One value for each peer. */
    private final class PeerGauge {
        private final LabelledGauge gauge;

        PeerGauge(String name, String what) {
            this.gauge = new LabelledGauge(registry, tags, name, what);
        }

        void read(List<Peer> peers, ToDoubleFunction<Peer> value) {
            gauge.read(
                    peers.stream().collect(Collectors.toMap(peer -> Tags.of("peer", peer.node()), peer -> peer)),
                    value);
        }
    }
}
