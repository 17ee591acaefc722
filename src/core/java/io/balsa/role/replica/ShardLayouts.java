package io.balsa.role.replica;

import io.balsa.machine.context.AppliedIndex;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.ShardMap;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.role.state.HostedShards;
import io.balsa.role.state.Node;
import io.balsa.storage.FolderRefusedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps the layouts of shards in the log of the main group. Each member declares its sets in its greetings,
 * with the shards that it leads. When all declare the same set, the leader places it. From then on the log
 * decides.
 */
final class ShardLayouts {
    private static final Hello.DeclaredShards NOTHING =
            new Hello.DeclaredShards(List.of(), "", List.of(), 0, 0, List.of());

    private final Node node;
    private final PeerReplicas others;
    private final AppliedIndex applied;
    private final Optional<HostedShards.OfMain> host;
    private final Map<ShardSet, String> loggedObstacles = new HashMap<>();
    private final ShardMoves moves = new ShardMoves();
    private final Map<String, ShardReport> lastReports = new HashMap<>();

    /** Whether a round of greetings has passed since the last {@link #next}. Only greetings bring news. */
    private boolean isDue;

    ShardLayouts(Node node, PeerReplicas others, AppliedIndex applied, Optional<HostedShards.OfMain> host) {
        this.node = node;
        this.others = others;
        this.applied = applied;
        this.host = host;
    }

    Optional<Hello.DeclaredShards> declared() {
        return host.map(HostedShards.OfMain::declared);
    }

    private Sharding newest() {
        return node.configuration().decisions().sharding();
    }

    /**
     * Returns the sets that exist: those in the log, and those of which a member has folders although the log does
     * not know them.
     */
    Optional<List<ShardSet>> sets() {
        if (host.isEmpty() && newest().layouts().isEmpty()) {
            return Optional.empty();
        }
        Stream<ShardSet> forgotten = heard().values().stream().flatMap(member -> member.sets().stream()
                .filter(set -> member.stored().contains(set.name())
                        && newest().layout(set.name()).isEmpty()));
        return Optional.of(Stream.concat(newest().sets().stream(), forgotten)
                        .distinct()
                        .toList())
                .filter(sets -> !sets.isEmpty());
    }

    /** Returns the main group's part of the node's quotas. */
    double share() {
        return newest().layouts().isEmpty() ? 1 : Sharding.SHARE_OF_MAIN;
    }

    /**
     * Tells the shards of this process what the main group knows.
     *
     * @throws FolderRefusedException when this node declares a set differently, or lacks one that it must run
     */
    void tick() {
        isDue = host.isPresent() || !newest().layouts().isEmpty();
        if (isDue) {
            ShardMap map = map();
            lastReports.putAll(map.leaders());
            if (map.committed()) {
                map.sharding().layouts().forEach(this::requireDeclared);
            }
            host.ifPresent(process -> process.show(map));
        }
    }

    private void requireDeclared(ShardLayout layout) {
        Optional<ShardSet> own = declared().orElse(NOTHING).sets().stream()
                .filter(set -> set.name().equals(layout.set().name()))
                .findFirst();
        if (!own.map(layout.set()::equals).orElseGet(() -> layout.countOn(node.id()) == 0)) {
            throw new FolderRefusedException("the cluster has the shards " + layout.set() + ", but " + node.id()
                    + " declares " + own.map(ShardSet::toString).orElse("no such set")
                    + ". Declare the set in raft.shards as the cluster has it; nothing is lost");
        }
    }

    private ShardMap map() {
        Map<String, ShardReport> leaders = new TreeMap<>();
        heard().values().forEach(member -> member.led()
                .forEach(report -> leaders.merge(
                        report.group(),
                        report,
                        ShardReport.choice(Optional.ofNullable(lastReports.get(report.group()))))));
        boolean committed =
                newest().equals(node.committedConfiguration().decisions().sharding());
        return new ShardMap(newest(), committed, node.configuration().members(), node.storageId(), leaders);
    }

    /** Returns what this server declares, and each member that it hears. */
    private Map<NodeId, Hello.DeclaredShards> heard() {
        Map<NodeId, Hello.DeclaredShards> heard = new TreeMap<>();
        others.ofMembers()
                .forEach((member, replica) -> heard.put(member, replica.shards().orElse(NOTHING)));
        heard.keySet().removeIf(node.peers()::isQuiet);
        heard.put(node.id(), declared().orElse(NOTHING));
        return heard;
    }

    AdminReply list(AdminRequest request) {
        return map().list(request.request(), newest());
    }

    /** Returns what a leader should append now: a new set, or the next steps of the moves. */
    Optional<Sharding> next() {
        if (!isDue) {
            return Optional.empty();
        }
        isDue = false;
        return declared().orElse(NOTHING).sets().stream()
                .filter(set -> newest().layout(set.name()).isEmpty())
                .flatMap(set -> placing(set).stream())
                .findFirst()
                .or(() -> Optional.of(moves.advanced(map(), heard().keySet())).filter(next -> !next.equals(newest())));
    }

    /** Returns the layouts with one more set, or logs why it cannot be placed. */
    private Optional<Sharding> placing(ShardSet set) {
        try {
            Sharding next = new ShardPlanner(map(), heard(), lastReports).place(set, storageIds(), applied.usage());
            return node.committedConfiguration().formatLevel() >= FormatLevel.FIFTH
                    ? Optional.of(next)
                    : notPlacing(set, "it waits for format level 5, which raft.format-level must allow on all nodes");
        } catch (ShardPlanner.Obstacle obstacle) {
            return notPlacing(set, obstacle.getMessage());
        }
    }

    /** A reason that differs only in a number of bytes is not logged again. */
    private Optional<Sharding> notPlacing(ShardSet set, String reason) {
        String kind = reason.replaceAll("\\d+ bytes", "");
        if (!kind.equals(loggedObstacles.put(set, kind))) {
            node.logger().warn("{} does not place the shards {}: {}", node.id(), set, reason);
        }
        return Optional.empty();
    }

    private SortedMap<NodeId, Long> storageIds() {
        SortedMap<NodeId, Long> ids = new TreeMap<>(Map.of(node.id(), node.storageId()));
        others.otherMembers().forEach(member -> node.peers()
                .lastHello(member)
                .ifPresent(hello -> ids.put(member, hello.sender().storage())));
        return ids;
    }

    /** Plans the moves that an operator asks for.
     * @param append writes the plan into the log, and returns false if the leader takes no entry now */
    AdminReply move(AdminRequest.MoveShards request, Predicate<Sharding> append) {
        if (newest().layouts().isEmpty()) {
            return Answers.refused(request, "the group " + node.settings().group() + " keeps no shards; see shards.md");
        }
        try {
            ShardMap map = map();
            Sharding plan = new ShardPlanner(map, heard(), lastReports).move(request);
            AdminReply.ShardList answer = map.list(request.request(), plan);
            if (request.dryRun() || !answer.changed()) {
                return answer;
            }
            node.recorder().adminRequested(request, "move shards, with none on " + plan.drained());
            return append.test(plan) ? answer : Answers.notReady(request);
        } catch (ShardPlanner.Obstacle obstacle) {
            return obstacle.answer(request);
        }
    }

    /** Refuses to remove a member that has shards, by the layout or by the word of their leaders. */
    Optional<String> objectionTo(AdminRequest.Members change) {
        return node.configuration().members().keySet().stream()
                .filter(member -> change.remove().contains(member.name()) && hasShards(member))
                .findFirst()
                .map(member -> member + " still has shards: first run client.sh shard drain " + member);
    }

    private boolean hasShards(NodeId member) {
        return map().list(0, newest()).shards().stream().anyMatch(shard -> shard.concerns(member.name()))
                || map().leaders().values().stream()
                        .anyMatch(report -> report.voters().contains(member));
    }
}
