package io.balsa.role;

import io.balsa.config.Discovery;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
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
 */
final class Joining {
    private final Node node;
    private final ReplicaFiles files;
    private final Optional<Discovery> discovery;
    private final SortedMap<NodeId, Hello> greetings = new TreeMap<>();
    private final SortedMap<NodeId, Hello> requests = new TreeMap<>();
    private boolean asks;
    private boolean reported;

    Joining(Node node, ReplicaFiles files) {
        this.node = node;
        this.files = files;
        this.discovery = node.settings().membership().discovery();
        if (discovery.isPresent() && hasEmptyLog()) {
            files.saveJoining();
        }
        this.asks = discovery.isPresent() && (hasEmptyLog() || files.isJoining());
    }

    /** The part of this server's greeting to a peer. A peer that looks for the cluster is told the voters. */
    Optional<Hello.Standing> standing(NodeId peer) {
        boolean looks = !hasEmptyLog()
                && requests.containsKey(peer)
                && !node.configuration().isMember(peer);
        List<String> voters =
                looks ? node.configuration().voters().stream().map(NodeId::name).toList() : List.of();
        return discovery.map(used -> new Hello.Standing(hasEmptyLog(), asks, voters));
    }

    /** Notes the greeting of a peer that has proved who it is. */
    void onHello(Hello hello) {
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

    /** The leader may be any voter, not only a founder. */
    private void greetVoters(NodeId informant, List<String> voters) {
        voters.stream().filter(NodeId::isOne).map(NodeId::of).forEach(voter -> discovery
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
    void tick() {
        greetings.keySet().removeIf(peer -> !node.peers().knows(peer));
        requests.keySet().retainAll(greetings.keySet());
        if (asks && hasHadVote()) {
            asks = false;
            files.deleteJoining();
            node.peers().endSeeking();
        }
    }

    private boolean hasHadVote() {
        Configuration committed = node.log().configurationAt(node.commitIndex());
        return committed.storageOf(node.id()).equals(Optional.of(node.storageId()));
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
        return node.last().equals(EntryId.NONE);
    }
}
