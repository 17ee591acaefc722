package io.balsa.replica;

import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Hello;
import io.balsa.role.state.HostedShards;
import io.balsa.role.state.Node;
import io.balsa.storage.FolderRefusedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Agrees on the layouts of shards. Each member of the main group declares its sets in its greetings. When all declare
 * the same set, the leader places it and writes the layout into the configuration. From then on the log decides.
 */
final class ShardLayouts {
    private static final Hello.DeclaredShards NOTHING = new Hello.DeclaredShards(List.of(), "", List.of());

    private final Node node;
    private final PeerReplicas others;
    private final HostedShards hosted;
    private final Map<ShardSet, String> loggedObstacles = new HashMap<>();
    private int reportedLayouts;

    ShardLayouts(Node node, PeerReplicas others, HostedShards hosted) {
        this.node = node;
        this.others = others;
        this.hosted = hosted;
    }

    Optional<Hello.DeclaredShards> declared() {
        return hosted.declared();
    }

    /**
     * Tells the shards of this process of the layouts that are newly committed.
     *
     * @throws FolderRefusedException when this node declares such a set differently, or lacks one that it must run
     */
    void reportCommitted() {
        List<ShardLayout> committed = node.committedConfiguration().decisions().layouts();
        while (reportedLayouts < committed.size()) {
            ShardLayout layout = committed.get(reportedLayouts++);
            requireDeclared(layout);
            hosted.listener()
                    .accept(new HostedShards.Committed(
                            layout, node.configuration().members(), node.storageId()));
        }
    }

    private void requireDeclared(ShardLayout layout) {
        Optional<ShardSet> own = declaredBy(node.id()).sets().stream()
                .filter(set -> set.name().equals(layout.set().name()))
                .findFirst();
        if (!own.map(layout.set()::equals).orElse(layout.shardsOn(node.id()).isEmpty())) {
            throw new FolderRefusedException("the cluster has the shards " + layout.set() + ", but " + node.id()
                    + " declares " + own.map(ShardSet::toString).orElse("no such set")
                    + ". Declare the set as the cluster has it, with its state machine; nothing is lost");
        }
    }

    /** Returns the configuration with one more layout, if a set can be placed now. Logs why the others cannot. */
    Optional<Configuration> withNextSet() {
        Configuration now = node.configuration();
        for (ShardSet set : declaredBy(node.id()).sets()) {
            if (now.decisions().layout(set.name()).isEmpty() && canPlace(set)) {
                List<List<NodeId>> replicas = new ShardPlacement(
                                ofMembers(this::zoneOf), now.decisions().layouts())
                        .place(set);
                return Optional.of(
                        now.with(now.decisions().placing(new ShardLayout(set, replicas, ofMembers(this::founder)))));
            }
        }
        return Optional.empty();
    }

    private boolean canPlace(ShardSet set) {
        Optional<String> obstacle = node.configuration().members().keySet().stream()
                .flatMap(member -> obstacleAt(member, set).stream())
                .findFirst()
                .or(this::oldFormats)
                .or(() -> ShardPlacement.obstacle(set, ofMembers(this::zoneOf)));
        if (obstacle.isPresent() && !obstacle.get().equals(loggedObstacles.put(set, obstacle.get()))) {
            node.logger().warn("{} does not place the shards {}: {}", node.id(), set, obstacle.get());
        }
        return obstacle.isEmpty();
    }

    private Optional<String> obstacleAt(NodeId member, ShardSet set) {
        if (!member.equals(node.id())
                && (node.peers().isQuiet(member)
                        || node.peers().lastHello(member).isEmpty())) {
            return Optional.of("it waits for " + member + ", because all members must be up");
        } else if (declaredBy(member).stored().contains(set.name())) {
            return Optional.of(member + " has folders of them that the log does not know, and a new layout would found"
                    + " them a second time. Bring back the folders of the group "
                    + node.settings().group());
        }
        return declaredBy(member).sets().contains(set)
                ? Optional.empty()
                : Optional.of(member + " declares " + declaredBy(member).sets() + ". Declare the same on all nodes");
    }

    private Optional<String> oldFormats() {
        return node.committedConfiguration().formatLevel() < FormatLevel.FIFTH
                ? Optional.of("it waits for format level 5, which raft.format-level must allow on all nodes")
                : Optional.empty();
    }

    private Hello.DeclaredShards declaredBy(NodeId member) {
        return (member.equals(node.id()) ? declared() : others.of(member).flatMap(Hello.Replica::shards))
                .orElse(NOTHING);
    }

    private String zoneOf(NodeId member) {
        return declaredBy(member).zone();
    }

    private ShardLayout.Founder founder(NodeId member) {
        long storageId = member.equals(node.id())
                ? node.storageId()
                : node.peers().lastHello(member).orElseThrow().sender().storage();
        return new ShardLayout.Founder(node.configuration().members().get(member), storageId);
    }

    private <T> SortedMap<NodeId, T> ofMembers(Function<NodeId, T> value) {
        SortedMap<NodeId, T> values = new TreeMap<>();
        node.configuration().members().keySet().forEach(member -> values.put(member, value.apply(member)));
        return values;
    }
}
