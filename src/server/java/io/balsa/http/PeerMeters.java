package io.balsa.http;

import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Metrics about the other members. Each scrape replaces them, so former members disappear. */
final class PeerMeters {
    private final MultiGauge contact;
    private final MultiGauge voter;
    private final MultiGauge quiet;
    private final MultiGauge next;
    private final MultiGauge match;
    private final MultiGauge lag;
    private final MultiGauge inFlight;

    PeerMeters(MeterRegistry registry) {
        this.contact =
                gauge(registry, "raft.peer.last.contact.seconds", "Seconds since the peer was last heard; -1 if never");
        this.voter = gauge(registry, "raft.peer.voter", "1 if the peer votes");
        this.quiet = gauge(registry, "raft.peer.quiet", "1 if the peer is silent and is contacted at a low rate");
        this.next = gauge(registry, "raft.peer.next.index", "The next entry that a leader will send to the peer");
        this.match =
                gauge(registry, "raft.peer.match.index", "The last entry on the peer's disk, as far as a leader knows");
        this.lag =
                gauge(registry, "raft.peer.lag.entries", "Entries of a leader's log that are not on the peer's disk");
        this.inFlight = gauge(registry, "raft.peer.in.flight.bytes", "Bytes of entries on their way to the peer");
    }

    private static MultiGauge gauge(MeterRegistry registry, String name, String what) {
        return MultiGauge.builder(name).description(what).register(registry);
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
        read(contact, others, peer -> peer.lastContactMs() < 0 ? -1 : peer.lastContactMs() / 1000.0);
        read(voter, others, peer -> peer.voter() ? 1 : 0);
        read(quiet, others, peer -> peer.state().equals(Peer.QUIET) ? 1 : 0);
        read(next, followers, Peer::nextIndex);
        read(inFlight, followers, Peer::bytesInFlight);
        List<Peer> known =
                followers.stream().filter(peer -> peer.matchIndex() > 0).toList();
        read(match, known, Peer::matchIndex);
        read(lag, known, peer -> Math.max(0, now.last().index() - peer.matchIndex()));
    }

    private static void read(MultiGauge gauge, List<Peer> peers, ToDoubleFunction<Peer> value) {
        gauge.register(
                peers.stream()
                        .<MultiGauge.Row<?>>map(
                                peer -> MultiGauge.Row.of(Tags.of("peer", peer.node()), value.applyAsDouble(peer)))
                        .toList(),
                true);
    }
}
