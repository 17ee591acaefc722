package io.balsa.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.BasicChecks;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.SimSettings;
import io.balsa.sim.server.Tuning;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Simulated nodes with one set of shards, and a client that reaches all of them whatever the network does. */
public final class ShardedCluster {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration ROUND = Duration.ofMillis(100);

    private final SimEnvironment environment;
    private final ShardSet set;
    private final BasicChecks checks = new BasicChecks();

    private final NavigableMap<NodeId, ShardedNode> nodes = new TreeMap<>();
    private final ShardHistories histories = new ShardHistories(checks, nodes::get);
    private final Map<String, GroupChecks> raftChecks = new TreeMap<>();

    /** The position of each is its command, and the number of its request. */
    private final List<Sent> sent = new ArrayList<>();

    /** For each group, the node that has acknowledged a command since the last call of {@link #servedWithin}. */
    private final Map<String, NodeId> served = new TreeMap<>();

    /** The index that each lease read must see. */
    private final List<Integer> required = new ArrayList<>();

    private final Map<String, List<RefusedCommand>> refusals = new TreeMap<>();

    private int firstToCount;
    private ActorRef<ClientReply> client;

    private record Sent(String group, NodeId node) {}

    /** Creates the nodes {@code n1} and up, which do not run yet. */
    public ShardedCluster(long seed, int size, ShardSet set) {
        this(seed, size, set, Tuning.ORDINARY);
    }

    public ShardedCluster(long seed, int size, ShardSet set, Tuning tuning) {
        this.environment = new SimEnvironment(seed);
        this.set = set;
        List<NodeId> ids =
                IntStream.rangeClosed(1, size).mapToObj(n -> NodeId.of("n" + n)).toList();
        for (NodeId id : ids) {
            Settings settings = SimSettings.usual(tuning).of(id, SimEnvironment.configuration(ids));
            nodes.put(
                    id, new ShardedNode(environment, settings, histories, nodes::get, this::checksOf).declare("", set));
        }
        environment
                .system()
                .<ClientReply>boot("client", process -> Behaviors.receiveMessage(this::onReply), ref -> client = ref);
        environment.runtime().drain();
        environment.runtime().silenceDeadProcesses();
        environment.runtime().afterEvery(() -> {
            checks.check();
            nodes.values()
                    .forEach(node -> node.checkIfRunsOn(environment.runtime().lastProcess()));
        });
    }

    private GroupChecks checksOf(String group) {
        return raftChecks.computeIfAbsent(group, first -> new GroupChecks(group, nodes.values()));
    }

    /** Returns how many entries of a group Raft's checks have seen committed. */
    public int checkedCommits(String group) {
        return checksOf(group).safety().reference().committed().size();
    }

    /** Puts the nodes into so many zones, in turn. */
    public ShardedCluster inZones(int count) {
        IntStream.range(0, nodes.size()).forEach(i -> nodes().get(i).declare("z" + i % count, set));
        return this;
    }

    /**
     * Passes messages without encoding them if {@code -Dsim.objects=true}, as in {@code .ci/beside}. That is faster,
     * and the run takes the same course. {@code ShardSeedsTest} encodes the messages of every fourth seed in any case.
     */
    public ShardedCluster withOptionalEncoding() {
        if (Boolean.getBoolean("sim.objects")) {
            environment.network().passObjects();
        }
        return this;
    }

    public SimEnvironment environment() {
        return environment;
    }

    public List<ShardedNode> nodes() {
        return List.copyOf(nodes.values());
    }

    public ShardedNode node(NodeId id) {
        return nodes.get(id);
    }

    public void bootAll() {
        nodes.values().forEach(ShardedNode::boot);
    }

    /** Starts all nodes, and returns the layout when all shards serve. */
    public ShardLayout found() {
        bootAll();
        awaitServed(set.groups());
        return nodes().stream()
                .flatMap(node -> node.layouts().stream())
                .findFirst()
                .orElseThrow();
    }

    /** Sends commands to every shard of the set at every node, for a time. */
    public void load(Duration span) {
        for (long round = span.dividedBy(ROUND); round > 0; round--) {
            sendRound(set.groups());
        }
    }

    /** Requires that each group acknowledges a new command, and returns its leader. */
    public Map<String, NodeId> awaitServed(List<String> groups) {
        Map<String, NodeId> leaders = servedWithin(LIMIT, groups);
        assertThat(nodes()).allSatisfy(node -> assertThat(node.failure()).isEmpty());
        assertThat(leaders).containsOnlyKeys(groups);
        return leaders;
    }

    /** Returns the groups that acknowledge a new command in time, each with its leader. */
    public Map<String, NodeId> servedWithin(Duration limit, List<String> groups) {
        served.clear();
        firstToCount = sent.size();
        for (long round = limit.dividedBy(ROUND); round > 0 && served.size() < groups.size(); round--) {
            sendRound(groups);
        }
        return Map.copyOf(served);
    }

    /** Sends a command that the state machine fails on. */
    public void poison(String group) {
        nodes.values().forEach(node -> submit(group, node, ShardHistories.POISON));
    }

    /** Sends so many commands at once to a shard at every node. */
    public void burst(String group, int count) {
        burst(group, nodes.keySet(), count);
    }

    void burst(String group, Collection<NodeId> at, int count) {
        at.forEach(node -> IntStream.range(0, count).forEach(any -> submit(group, node(node), sent.size())));
    }

    /** Sends one command to one node, and wakes no other server by that. */
    public void write(String group, ShardedNode node) {
        submit(group, node, sent.size());
    }

    /** Sends a lease read. An answer must have all that is committed now. */
    public void readByLease(String group, ShardedNode node) {
        node.receive(PlainRequests.query(
                new Target(SimEnvironment.CLUSTER, group),
                required.size(),
                new Client(client, client),
                Consistency.LEASE,
                ClientRequest.Query.ANY_AGE,
                new byte[1][1]));
        required.add(checkedCommits(group));
    }

    /** Asks for a status, as the metrics do, and ignores the answer. */
    public void askStatus(String group, ShardedNode node) {
        Target target = new Target(SimEnvironment.CLUSTER, group);
        environment
                .system()
                .<AdminReply>boot(
                        "monitor-" + node.id(),
                        process -> Behaviors.ignore(),
                        monitor -> node.receive(new AdminRequest.GetStatus(target, 1, monitor)));
    }

    /** All other nodes see the connection from this one end. */
    public void reset(ShardedNode from) {
        nodes.values().stream()
                .filter(other -> other != from)
                .forEach(other -> other.receive(ClusterEnvironment.closedConnection(from.id())));
    }

    /** Returns the size of a shard's state. */
    public long sizeOf(String group) {
        return histories.of(group).size() * ShardCode.COMMAND_BYTES;
    }

    /** Returns how many commands were refused for the quota. */
    public int refused() {
        return refusals.values().stream().mapToInt(List::size).sum();
    }

    /** Returns the refusals of one group's commands, the oldest first. */
    public List<RefusedCommand> refusals(String group) {
        return refusals.computeIfAbsent(group, first -> new ArrayList<>());
    }

    /** Turns Raft's own checks off, which cost most of a run. Each shard must still have one history. */
    public void skipRaftChecks() {
        checksOf(SimEnvironment.GROUP).turnOff();
        set.groups().stream().map(this::checksOf).forEach(GroupChecks::turnOff);
    }

    /** Does the same for another set that the nodes declare. */
    public void skipRaftChecks(ShardSet other) {
        other.groups().stream().map(this::checksOf).forEach(GroupChecks::turnOff);
    }

    /** From now on, a node may delete the folder of a voter. */
    public void expectRemoval() {
        histories.expectRemoval();
        set.groups().stream().map(this::checksOf).forEach(GroupChecks::turnOff);
    }

    public ShardSet set() {
        return set;
    }

    private void sendRound(List<String> groups) {
        groups.forEach(group -> nodes.values().forEach(node -> submit(group, node, sent.size())));
        environment.runtime().runFor(ROUND);
    }

    private void submit(String group, ShardedNode node, long command) {
        byte[][] commands = {ByteBuffer.allocate(Long.BYTES).putLong(command).array()};
        node.receive(new ClientRequest.Submit(
                new Target(SimEnvironment.CLUSTER, group),
                sent.size(),
                new Client(client, client),
                0,
                0,
                0,
                commands,
                Optional.empty(),
                Optional.empty()));
        sent.add(new Sent(group, node.id()));
    }

    private Behavior<ClientReply> onReply(ClientReply reply) {
        if (reply instanceof ClientReply.Submitted done
                && RefusedCommand.in(done, 0).isPresent()) {
            refusals(sent.get((int) reply.request()).group())
                    .add(RefusedCommand.in(done, 0).orElseThrow());
        } else if (reply instanceof ClientReply.Queried read
                && read.appliedIndex() < required.get((int) read.request())) {
            checks.report(new Violation("Reads are new enough", "a lease read at index " + read.appliedIndex()));
        } else if (reply instanceof ClientReply.Submitted) {
            Sent command = sent.get((int) reply.request());
            if (!histories.of(command.group()).contains(reply.request())) {
                checks.report(new Violation("An acknowledged command is in its own shard", command.toString()));
            }
            if (reply.request() >= firstToCount) {
                served.put(command.group(), command.node());
            }
        }
        return Behaviors.same();
    }
}
