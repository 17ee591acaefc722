package io.balsa.role.discovery;

import io.balsa.InternalApi;
import io.balsa.config.Discovery;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.role.state.MemberStatus;
import io.balsa.role.state.Node;
import io.balsa.storage.ReplicaFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the nodes of {@code raft.discovery} tell each other in their greetings, so that a new one finds its cluster and
 * asks to join it. {@link JoinRequests} is the leader's side.
 *
 * <p>A server asks from its start with an empty log until it has had a vote. So a voter that an operator has demoted
 * or removed does not ask again.
 *
 * <p>The first configuration of {@code raft.peers} and a forced one name no storage ids. A server that is set to join
 * takes a vote from such a configuration only if its folder has {@link ReplicaFiles#saveVoter proof} that it is meant.
 * A folder without proof may have begun empty under the name of an earlier voter.
 */
@InternalApi
public final class Joining {
    private final Node node;
    private final ReplicaFiles files;
    private final Optional<Discovery> discovery;
    private final SortedMap<NodeId, Hello> greetings = new TreeMap<>();
    private final SortedMap<NodeId, Hello> requests = new TreeMap<>();
    private final DiscoveryWarnings warnings;
    private final boolean joined;
    private boolean asks;
    private boolean reported;

    public Joining(Node node, ReplicaFiles files) {
        this.node = node;
        this.files = files;
        this.discovery = node.settings().membership().discovery();
        if (discovery.isPresent() && hasEmptyLog()) {
            files.saveJoining();
        }
        this.asks = discovery.isPresent() && (hasEmptyLog() || files.isJoining());
        this.warnings = new DiscoveryWarnings(node);
        boolean join = node.settings().membership().join();
        this.joined = join && (hasEmptyLog() || !files.isVoter(node.storageId()));
        if (discovery.isPresent() && !join && !asks && isVoterWithoutStorageId() && !files.isVoter(node.storageId())) {
            // This founder votes already. It keeps its vote when the count is lowered or raft.join is turned on.
            files.saveVoter(node.storageId());
        }
    }

    /** Whether the folder may have begun empty in an existing cluster; see {@link MemberStatus#joined}. */
    public boolean hasJoined() {
        return joined;
    }

    /** Whether the newest configuration names this server as a voter, but not its data folder. */
    boolean isVoterWithoutStorageId() {
        Configuration newest = node.configuration();
        return newest.isVoter(node.id()) && newest.storageOf(node.id()).isEmpty();
    }

    /** The part of this server's greeting to a peer. A peer that is no member is told the voters. */
    public Optional<Hello.Standing> standing(NodeId peer) {
        boolean outside = !hasEmptyLog() && !node.configuration().isMember(peer);
        List<String> voters = outside
                ? node.configuration().voters().stream().map(NodeId::name).toList()
                : List.of();
        return discovery.map(used -> new Hello.Standing(hasEmptyLog(), asks, voters));
    }

    /** Notes the greeting of a peer that has proved who it is. */
    public void onHello(Hello hello) {
        if (discovery.isEmpty()) {
            return;
        }
        NodeId peer = hello.sender().from();
        greetings.put(peer, hello);
        if (hello.standing().filter(Hello.Standing::asks).isPresent()) {
            requests.put(peer, hello);
        } else {
            requests.remove(peer);
        }
        if (asks) {
            hello.standing().ifPresent(standing -> greetVoters(peer, standing.voters()));
        }
    }

    /** Begins to greet the voters that a peer has named, because the leader may be any voter and not only a founder. */
    private void greetVoters(NodeId informant, List<String> voters) {
        voters.stream()
                .filter(NodeId::isOne)
                .map(NodeId::of)
                .forEach(voter -> discovery
                        .flatMap(settings -> settings.addressOf(voter))
                        .ifPresent(address -> node.peers().seek(voter, address)));
        if (!reported && !voters.isEmpty()) {
            reported = true;
            node.logger()
                    .info(
                            "{} asks to join the cluster of {}; its leader needs raft.discovery.allow-join = on",
                            node.id(),
                            informant);
        }
    }

    /** Call it before each round of greetings. */
    public void tick() {
        greetings.keySet().removeIf(peer -> !node.peers().knows(peer));
        requests.keySet().retainAll(greetings.keySet());
        if (asks && hasHadVote()) {
            asks = false;
            files.deleteJoining();
            node.peers().endSeeking();
        }
        discovery.ifPresent(used -> warnings.tick(used, this));
    }

    private boolean hasHadVote() {
        Configuration committed = node.committedConfiguration();
        return node.commitIndex() > 0
                && new MemberStatus(committed, Optional.empty(), node.id(), node.storageId(), joined).isVoter();
    }

    /** Whether this server does not ask to join, and all peers that it hears take it for no member. */
    boolean isLeftOut() {
        List<Hello.Standing> heard = greetings.values().stream()
                .filter(hello -> !node.peers().isQuiet(hello.sender().from()))
                .flatMap(hello -> hello.standing().stream())
                .filter(standing -> !standing.emptyLog())
                .toList();
        return !asks
                && !heard.isEmpty()
                && heard.stream().noneMatch(standing -> standing.voters().isEmpty());
    }

    /** Whether this server is to join a cluster, and no member of one has greeted it. */
    boolean findsNoCluster() {
        return joined && hasEmptyLog() && peerWithLog().isEmpty();
    }

    /** The last greetings of the peers that ask to join. They may have fallen silent since. */
    Map<NodeId, Hello> requests() {
        return requests;
    }

    /** A peer whose last greeting showed that it belongs to a cluster. */
    Optional<NodeId> peerWithLog() {
        return greetings.values().stream()
                .filter(hello -> !hello.standing().map(Hello.Standing::emptyLog).orElse(hello.fresh()))
                .map(hello -> hello.sender().from())
                .findFirst();
    }

    /** Whether the peer is heard, uses discovery, and is a founder with an empty log. */
    boolean isReadyToFound(NodeId peer) {
        Hello hello = greetings.get(peer);
        return hello != null
                && hello.fresh()
                && hello.standing().isPresent()
                && !node.peers().isQuiet(peer);
    }

    private boolean hasEmptyLog() {
        return node.log().last().equals(EntryId.NONE);
    }
}
