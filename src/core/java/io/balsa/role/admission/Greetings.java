package io.balsa.role.admission;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.Edition;
import io.balsa.protocol.Hello;
import io.balsa.role.discovery.Joining;
import io.balsa.role.peer.PeerLink;
import io.balsa.role.state.Node;
import io.balsa.role.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tells the peers which server this is, in a {@link Hello}. {@link PeerAdmission} reads the greetings of the peers. */
@InternalApi
public final class Greetings {
    private static final Duration REPORT_OWN_DISK_AFTER = Duration.ofSeconds(3);

    private final Node node;
    private final Joining joining;
    private final Vouching vouching;
    private final long firstMembers;
    private long trustedAt;
    private boolean ownDiskReported;

    public Greetings(Node node, Joining joining, Vouching vouching) {
        this.vouching = vouching;
        this.node = node;
        this.joining = joining;
        this.firstMembers = fingerprint(node.settings().bootstrap());
        this.trustedAt = node.clock().now();
    }

    /** Sends a {@link Hello} to the peers that need one, and returns whether there were any. */
    public boolean greet() {
        warnAboutOwnDisk();
        node.workers().storage().recordFormatLevel(node.committedConfiguration().formatLevel());
        Optional<Edition> own = vouching.edition();
        List<PeerLink> due = node.peers()
                .inUse()
                .filter(link -> vouching.needsGreeting(link, own))
                .toList();
        due.forEach(link -> link.greet(this::greeting, node.peers().majorityDelay()));
        node.peers().reportReachability(node::logger, node.recorder());
        node.recorder().reportCommitIndex();
        return !due.isEmpty();
    }

    public Hello greeting(Sender to) {
        Optional<Edition> edition = vouching.edition(); // first, so that the content is no older
        return new Hello(
                to,
                firstMembers,
                isFresh(),
                node.settings().address(),
                node.replica().priority(),
                0,
                Optional.of(node.replica().formats()),
                Optional.of(node.replica().greetingTo(to.to())),
                joining.standing(to.to()),
                Optional.empty(),
                edition);
    }

    /** The fingerprint of the configured first members. Servers with empty logs must have the same one. */
    long firstMembers() {
        return firstMembers;
    }

    /** Hashes the text that the last release hashes. It is the same however the hosts are written. */
    static long fingerprint(Configuration configured) {
        SortedMap<NodeId, String> members = new TreeMap<>(configured.members());
        members.replaceAll((member, address) -> HostName.canonicalIn(address));
        String text = "Configuration[members=" + members + ", voters=" + members.keySet()
                + ", outgoing=[], leaving=[], storageIds={}]";
        return text.hashCode();
    }

    /**
     * Logs that this server's own disk was set back. Waits a few seconds first, because the log may be out of date
     * while the server catches up.
     */
    private void warnAboutOwnDisk() {
        Clock clock = node.clock();
        if (!node.log().configuration().isSetBack(node.id())) {
            trustedAt = clock.now();
        } else if (!ownDiskReported && !clock.isWithin(REPORT_OWN_DISK_AFTER, trustedAt)) {
            ownDiskReported = true;
            node.logger()
                    .error(
                            "{} has no vote: its disk was set back to an older state after it had acknowledged more;"
                                    + " run {}",
                            node.id(),
                            node.command("member replace " + node.id()));
        }
    }

    /** Whether this server is one of the first members, and its log is still empty. */
    boolean isFresh() {
        return node.log().last().equals(EntryId.NONE)
                && !node.settings().membership().join();
    }
}
