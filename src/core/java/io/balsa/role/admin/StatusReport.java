package io.balsa.role.admin;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.role.peer.PeerLink;
import io.balsa.role.replication.Followers;
import io.balsa.role.replication.Progress;
import io.balsa.role.state.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the status of this server for operators. */
@InternalApi
public final class StatusReport {
    private final Node node;
    private final String role;
    private final Optional<NodeId> leader;
    private final boolean quorum;
    private Optional<Followers> followers = Optional.empty();

    public StatusReport(Node node, String role, Optional<NodeId> leader, boolean quorum) {
        this.node = node;
        this.role = role;
        this.leader = leader;
        this.quorum = quorum;
    }

    /** Adds the progress of the followers, which only a leader knows. */
    public StatusReport withProgress(Followers ofLeader) {
        followers = Optional.of(ofLeader);
        return this;
    }

    public AdminReply.Status status(long request) {
        return new AdminReply.Status(
                request,
                node.settings().clusterId(),
                node.settings().group(),
                node.id().name(),
                role,
                node.currentTerm(),
                node.votedFor().map(NodeId::name),
                leader.map(NodeId::name),
                quorum,
                node.log().last(),
                node.log().durable(),
                node.commitIndex(),
                node.commitQueue().applied(),
                node.log().firstIndex(),
                node.logCompaction().last().index(),
                Long.toHexString(node.storageId()),
                peers(),
                Optional.of(new AdminReply.FormatLevels(
                        node.committedConfiguration().formatLevel(),
                        node.replica().formats().newest(),
                        node.replica().formats().agreed())),
                Optional.of(node.replica().status()));
    }

    private List<AdminReply.Peer> peers() {
        Configuration configuration = node.log().configuration();
        List<AdminReply.Peer> peers = new ArrayList<>();
        configuration.members().forEach((member, address) -> {
            boolean voter = configuration.isVoter(member);
            boolean outgoing = voter && !configuration.voters().contains(member);
            peers.add(peer(member, address, voter, outgoing));
        });
        return peers;
    }

    private AdminReply.Peer peer(NodeId member, String address, boolean voter, boolean outgoing) {
        if (member.equals(node.id())) {
            long last = node.log().last().index();
            long durable = node.log().durable().index();
            return new AdminReply.Peer(member.name(), address, voter, outgoing, last + 1, durable, 0, 0, "self");
        }
        PeerLink link = node.peers().link(member);
        Progress known = followers.map(all -> all.get(member)).orElse(null);
        long next = known == null ? 0 : known.nextIndex();
        long match = known == null ? 0 : known.matchIndex();
        long bytes = known == null ? 0 : known.bytesInFlight();
        return new AdminReply.Peer(
                member.name(), address, voter, outgoing, next, match, link.silence(), bytes, state(link, known));
    }

    private String state(PeerLink link, Progress known) {
        // A follower refuses the messages of a voter whose disk was set back, so that voter always seems silent to it.
        // Only the leader can tell the two states apart.
        boolean showsSetBack = known == null || !link.isQuiet();
        if (showsSetBack && node.log().configuration().isSetBack(link.peer())) {
            return AdminReply.Peer.SET_BACK;
        }
        if (link.isQuiet()) {
            return AdminReply.Peer.QUIET;
        }
        if (isDeaf(link.peer())) {
            return AdminReply.Peer.DEAF;
        }
        if (known == null) {
            return "connected";
        }
        return switch (known.state()) {
            case SNAPSHOT -> "installing";
            case PROBE -> "probing";
            case SINGLE, REPLICATE -> "replicating";
        };
    }

    /** A follower that has just started answers its leader sooner than its greetings show that it hears. */
    private boolean isDeaf(NodeId member) {
        return !node.peers().worksBothWays(member)
                && followers.stream().noneMatch(all -> all.reachableMembers().contains(member));
    }
}
