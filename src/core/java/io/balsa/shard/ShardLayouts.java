package io.balsa.shard;

import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.quota.Usage;
import io.balsa.model.Allotment;
import io.balsa.model.Decisions;
import io.balsa.model.NodeId;
import io.balsa.model.RemovedSet;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Members;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.replica.Answers;
import io.balsa.role.replica.PeerReplicas;
import io.balsa.role.replica.Placement;
import io.balsa.role.replica.QuotaPool;
import io.balsa.role.state.Node;
import io.balsa.storage.FolderRefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps the layouts of shards in the log of the main group. Each member declares its sets in its greetings,
 * with the shards that it leads. When all declare the same set, the leader places it. From then on the log
 * decides.
 */
final class ShardLayouts implements Placement {
    /** Every start has obstacles that pass by themselves. They are reported only if a set waits for so long. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Node node;
    private final PeerReplicas others;
    private final AppliedIndex applied;
    private final Host host;
    private final Declarations declarations;
    private final Map<ShardSet, String> loggedObstacles = new HashMap<>();
    private final Map<ShardSet, Long> waitingSince = new HashMap<>();
    private final ShardMoves moves = new ShardMoves();
    private final SetRemoval.FreshSizes freshSizes = new SetRemoval.FreshSizes();
    private final Map<String, ShardReport> lastReports = new HashMap<>();

    /** The last report of each shard whose sizes were those of its whole log. */
    private final Map<String, ShardReport> sizes = new HashMap<>();

    /** Whether a round of greetings has passed since the last {@link #next}. Only greetings bring news. */
    private boolean isDue;

    /** Why the last round has not placed some sets, if this server has led it. */
    private final List<String> unplaced = new ArrayList<>();

    /** The removed sets whose folders this process has looked for. */
    private final Set<ShardSet> searched = new HashSet<>();

    /** Whether the state machine fails on a command, so that the state keeps its size. */
    private boolean isPoisoned;

    private List<Alarm> alarms = List.of();
    private ShardMap lastMap = ShardMap.EMPTY;

    /** The members whose reports {@link #lastMap} has. */
    private Set<NodeId> lastSending = Set.of();

    /** The last map on which no move was planned or under way. */
    private ShardMap settled = ShardMap.EMPTY;

    private Optional<Round> followed = Optional.empty();

    /** All that a round of greetings passes on to the shards. Most rounds repeat the one before, and cost little. */
    private record Round(
            ShardMap map,
            Decisions decisions,
            Usage usage,
            boolean knowsMain,
            List<String> running,
            List<String> unplaced,
            Optional<Alarm> keptFolders) {}

    /**
     * The process of this server.
     *
     * @param storedSets the sets that had a folder at the start
     * @param listener gets each map
     * @param leader that of the main group
     * @param start a random number
     */
    record Host(
            LocalShards shards,
            StoredShards folders,
            List<String> storedSets,
            Consumer<ShardMap> listener,
            Supplier<Optional<NodeId>> leader,
            long start) {
        boolean declaresShards() {
            return !shards.declared().machines().isEmpty();
        }
    }

    ShardLayouts(Node node, PeerReplicas others, AppliedIndex applied, Host host) {
        this.node = node;
        this.others = others;
        this.applied = applied;
        this.host = host;
        this.declarations = new Declarations(node, others, host);
    }

    @Override
    public Optional<Hello.DeclaredShards> declaredTo(NodeId peer) {
        return host.declaresShards() ? Optional.of(declarations.to(peer)) : Optional.empty();
    }

    private Sharding newest() {
        return node.configuration().decisions().sharding();
    }

    /**
     * Returns the sets that exist: those in the log, and those of which a member has folders although the log does
     * not know them.
     */
    @Override
    public Optional<List<ShardSet>> sets() {
        if (!host.declaresShards() && newest().layouts().isEmpty()) {
            return Optional.empty();
        }
        ShardMap map = map();
        Stream<ShardSet> forgotten = map.heard().stream()
                .map(map.declared()::get)
                .flatMap(member -> member.sets().stream()
                        .filter(set -> member.stored().contains(set.name()) && !newest().knows(set.name())));
        return Optional.of(Stream.concat(newest().sets().stream(), forgotten)
                        .distinct()
                        .toList())
                .filter(sets -> !sets.isEmpty());
    }

    @Override
    public double share() {
        return newest().shareOfMain();
    }

    @Override
    public Optional<QuotaPool> pool(Allotment.Resource resource) {
        return host.declaresShards() || !newest().layouts().isEmpty()
                ? Optional.of(host.shards().quota(resource))
                : Optional.empty();
    }

    @Override
    public Optional<Alarm> quotaWarning() {
        return Stream.of(Allotment.Resource.values())
                .flatMap(resource -> host.shards().quota(resource).warning().stream())
                .findFirst();
    }

    @Override
    public int priority() {
        return node.settings().membership().priority();
    }

    @Override
    public Optional<String> leftover() {
        return host.shards().leftovers().values().stream().findFirst();
    }

    @Override
    public List<Alarm> alarms() {
        return alarms;
    }

    /**
     * Tells the shards of this process what the main group knows.
     *
     * @throws FolderRefusedException when this node declares a set differently, or lacks one that it must run
     */
    @Override
    public void tick(List<Alarm> raised) {
        freshSizes.onRound();
        isDue = host.declaresShards() || !newest().equals(Sharding.NONE);
        if (!isDue) {
            return;
        }
        isPoisoned = raised.stream().map(Alarm::name).anyMatch(Alarm.POISON_COMMAND::equals);
        ShardMap map = map();
        Round round = new Round(
                map,
                node.configuration().decisions(),
                applied.usage(),
                host.leader().get().filter(map.heard()::contains).isPresent() && usage().isPresent(),
                List.copyOf(host.shards().running().keySet()),
                List.copyOf(unplaced),
                host.shards().keptFolders().alarm());
        if (!followed.equals(Optional.of(round))) {
            follow(round.map(), round.knowsMain());
        }
        followed = Optional.of(round);
        unplaced.clear();
        host.listener().accept(round.map());
    }

    private void follow(ShardMap map, boolean knowsMain) {
        lastReports.putAll(map.leaders());
        map.leaders().values().stream()
                .filter(report -> report.replaying().isEmpty())
                .forEach(report -> sizes.put(report.group(), report));
        if (map.committed()) {
            host.folders().requireDeclared(map.sharding(), map.declared().values());
            map.sharding().removed().stream()
                    .map(RemovedSet::set)
                    .filter(searched::add)
                    .forEach(host.folders()::keepUndeclared);
        }
        alarms = Stream.concat(
                        new PlacementAlarms(map, host.shards().declared()).all(unplaced).stream(),
                        host.shards().keptFolders().alarm().stream())
                .toList();
        host.shards()
                .follow(map, reportedSizes(map, knowsMain), node.configuration().decisions());
    }

    /** A size is current only if its leader hears this node too, so that two leaders agree on being split. */
    private ReportedSizes reportedSizes(ShardMap map, boolean knowsMain) {
        Set<String> current = new HashSet<>(knowsMain ? Set.of(node.settings().group()) : Set.of());
        map.leaders().values().stream()
                .filter(report -> map.heard().contains(report.node()) && sizes.containsKey(report.group()))
                .forEach(report -> current.add(report.group()));
        long unreachable = others.otherMembers()
                .filter(member -> !map.heard().contains(member))
                .count();
        return new ReportedSizes(sizes, current, (int) unreachable);
    }

    private ShardMap map() {
        Map<NodeId, Hello.DeclaredShards> declared = declarations.ofMembers();
        Set<NodeId> sending = new TreeSet<>(declared.keySet());
        sending.removeIf(member -> !member.equals(node.id()) && node.peers().isQuiet(member));
        Set<NodeId> heard = new TreeSet<>(sending);
        heard.removeIf(member -> !member.equals(node.id()) && !node.peers().worksBothWays(member));
        boolean committed =
                newest().equals(node.committedConfiguration().decisions().sharding()) && !mayHaveRemovedSet();
        boolean hasSameReports = sending.equals(lastSending) && declared.equals(lastMap.declared());
        lastSending = sending;
        lastMap = new ShardMap(
                newest(),
                committed,
                node.configuration().members(),
                node.storageId(),
                hasSameReports ? lastMap.leaders() : leaders(sending.stream().map(declared::get)),
                hasSameReports ? lastMap.declared() : declared,
                heard);
        return lastMap;
    }

    private Map<String, ShardReport> leaders(Stream<Hello.DeclaredShards> heard) {
        Map<String, ShardReport> leaders = new LinkedHashMap<>();
        heard.flatMap(member -> member.led().stream())
                .sorted(Comparator.comparing(ShardReport::group))
                .forEach(report -> leaders.merge(
                        report.group(),
                        report,
                        ShardReport.choice(Optional.ofNullable(lastReports.get(report.group())))));
        return leaders;
    }

    /**
     * A node that catches up passes through the layouts of sets that were removed later, and need not declare those.
     */
    private boolean mayHaveRemovedSet() {
        return !host.shards().declared().sets().containsAll(newest().sets())
                && others.ofMembers().values().stream()
                        .anyMatch(
                                peer -> peer.appliedIndex() > node.log().last().index());
    }

    /** Returns what the state of the main group takes; empty while this server replays its log. */
    private Optional<Usage> usage() {
        return Placement.isReplaying(node, applied) && !isPoisoned ? Optional.empty() : Optional.of(applied.usage());
    }

    private ShardPlanner planner(ShardMap map) {
        return new ShardPlanner(map, new PlannedRoom(map, sizes, usage()));
    }

    @Override
    public AdminReply list(AdminRequest request) {
        return map().list(request.request(), newest());
    }

    /** Returns what a leader should append now: a new set, or the next steps of the moves. */
    @Override
    public Optional<Sharding> next() {
        if (!isDue) {
            return Optional.empty();
        }
        isDue = false;
        return host.shards().declared().sets().stream()
                .filter(set -> !newest().knows(set.name()))
                .flatMap(set -> placing(set).stream())
                .findFirst()
                .or(this::moving);
    }

    private Optional<Sharding> moving() {
        if (lastMap.equals(settled) && settled.sharding().equals(newest())) {
            settled = lastMap;
            return Optional.empty();
        }
        ShardMap map = map();
        Optional<Sharding> next = Optional.of(moves.advanced(map)).filter(advanced -> !advanced.equals(newest()));
        if (next.isEmpty() && newest().shards().values().stream().allMatch(ShardLayout.Shard::isSettled)) {
            settled = map;
        }
        return next;
    }

    /** Returns the layouts with one more set, or logs why it cannot be placed. */
    private Optional<Sharding> placing(ShardSet set) {
        try {
            return Optional.of(planner(map()).place(set, storageIds()));
        } catch (ShardPlanner.Obstacle obstacle) {
            return obstacle.mayPass() ? waiting(set, obstacle.getMessage()) : notPlacing(set, obstacle.getMessage());
        }
    }

    private Optional<Sharding> waiting(ShardSet set, String reason) {
        long since = waitingSince.computeIfAbsent(set, first -> node.clock().now());
        return node.clock().isWithin(PATIENCE, since) ? Optional.empty() : notPlacing(set, reason);
    }

    /** A reason that differs only in a number of bytes is not logged again. */
    private Optional<Sharding> notPlacing(ShardSet set, String reason) {
        unplaced.add("the shards " + set.name() + " are not placed: " + reason);
        String kind = reason.replaceAll("\\d+ bytes", "");
        if (!kind.equals(loggedObstacles.put(set, kind))) {
            node.logger().warn("{} does not place the shards {}: {}", node.id(), set, reason);
        }
        return Optional.empty();
    }

    private SortedMap<NodeId, Long> storageIds() {
        SortedMap<NodeId, Long> ids = new TreeMap<>(Map.of(node.id(), node.storageId()));
        others.otherMembers()
                .forEach(member -> node.peers()
                        .lastHello(member)
                        .ifPresent(hello -> ids.put(member, hello.sender().storage())));
        return ids;
    }

    @Override
    public AdminReply move(AdminRequest.MoveShards request, Predicate<Sharding> append) {
        if (newest().layouts().isEmpty()) {
            return Answers.refused(request, "the group " + node.settings().group() + " keeps no shards; see shards.md");
        }
        try {
            ShardMap map = map();
            Sharding plan = planner(map).move(request);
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

    @Override
    public AdminReply remove(AdminRequest.RemoveShards request, Predicate<Sharding> append) {
        try {
            SetRemoval removal = new SetRemoval(map(), host.shards().declared(), request);
            if (!request.dryRun() && !request.withData() && !freshSizes.areKnownOf(request.set())) {
                return Answers.notReady(request);
            }
            Sharding plan = removal.plan();
            if (request.dryRun() || plan.equals(newest())) {
                return removal.answer();
            }
            node.recorder().adminRequested(request, "remove the shards " + request.set());
            return append.test(plan) ? removal.answer() : Answers.notReady(request);
        } catch (ShardPlanner.Obstacle obstacle) {
            return obstacle.answer(request);
        }
    }

    /** Refuses to remove a member that has shards, by the layout or by the word of their leaders. */
    @Override
    public Optional<String> objectionTo(Members change) {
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
