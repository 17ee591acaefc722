package io.balsa.sim.shards;

import io.balsa.config.Settings;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.Environment;
import io.balsa.role.NodeView;
import io.balsa.role.RaftNode;
import io.balsa.role.observer.Observer;
import io.balsa.shard.GroupServers;
import io.balsa.shard.NodeShards;
import io.balsa.shard.ShardHost;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimEngine;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.ProcessDisk;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.SimSettings;
import io.balsa.sim.server.Tuning;
import io.balsa.storage.Disk;
import io.balsa.trace.Trace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/** A node with one simulated folder for each group. Its process is the production {@link ShardHost}. */
public final class ShardedNode {
    private final SimEnvironment environment;
    private Settings settings;
    private final ShardHistories histories;
    private final Function<NodeId, ShardedNode> others;
    private final SortedMap<String, SimDisk> folders = new TreeMap<>();
    private NodeShards declared = NodeShards.NONE;
    private Optional<SimProcess> process = Optional.empty();
    private Optional<ActorRef<RaftMessage>> host = Optional.empty();
    private Optional<Observer.Inspection> main = Optional.empty();
    private Optional<Throwable> failure = Optional.empty();

    ShardedNode(
            SimEnvironment environment,
            Settings settings,
            ShardHistories histories,
            Function<NodeId, ShardedNode> others) {
        this.environment = environment;
        this.settings = settings;
        this.histories = histories;
        this.others = others;
    }

    public NodeId id() {
        return settings.nodeId();
    }

    /** Sets what the next process declares. */
    public ShardedNode declare(String zone, ShardSet... sets) {
        Map<ShardSet, Function<String, StateMachine>> machines = new HashMap<>();
        Stream.of(sets).forEach(set -> machines.put(set, histories::machine));
        declared = new NodeShards(machines, zone);
        return this;
    }

    /** Gives the next process a wrong address of a peer in its settings. */
    public ShardedNode misaddress(NodeId peer) {
        Map<NodeId, String> peers = new TreeMap<>(settings.bootstrap().members());
        peers.put(peer, SimEnvironment.address(NodeId.of("elsewhere")));
        settings = SimSettings.usual(Tuning.ORDINARY).of(id(), Configuration.of(peers));
        return this;
    }

    /** Starts a process, unless one runs. */
    public void boot() {
        if (process.isPresent()) {
            return;
        }
        failure = Optional.empty();
        SimProcess started = environment.system().boot(id().name(), this::behavior, ref -> host = Optional.of(ref));
        process = Optional.of(started);
        started.onEnd(cause -> {
            failure = cause.or(() -> Optional.of(new IllegalStateException("it has stopped")));
            kill();
        });
    }

    /** Ends the process as {@code kill -9} does. */
    public void kill() {
        process.ifPresent(environment.system()::kill);
        process = Optional.empty();
        host = Optional.empty();
        main = Optional.empty();
        folders.values().forEach(SimDisk::crashProcess);
    }

    public void cutPower() {
        kill();
        folders.values().forEach(folder -> folder.crashPower(environment.random()));
    }

    /** Kills the process, and deletes the folders of the groups that match. */
    public void lose(Predicate<String> groups) {
        kill();
        folders.keySet().removeIf(groups);
    }

    /** Copies all folders, and returns what puts that copy in their place. */
    public Runnable snapshotOfVolume() {
        SortedMap<String, SimDisk> copy = new TreeMap<>(folders);
        copy.replaceAll((group, folder) -> folder.syncedCopy());
        return () -> {
            lose(any -> true);
            folders.putAll(copy);
        };
    }

    public SimDisk folder(String group) {
        return folders.computeIfAbsent(group, first -> new SimDisk());
    }

    /** Returns the shards of which this node has files. */
    public List<String> storedShards() {
        return folders.keySet().stream()
                .filter(group -> !group.equals(settings.group())
                        && !folder(group).names().isEmpty())
                .toList();
    }

    /** Returns why the last process has ended by itself, if it has. */
    public Optional<Throwable> failure() {
        return failure;
    }

    /** Returns the layouts in the log of its main group. */
    public List<ShardLayout> layouts() {
        return main.map(server -> server.configuration().decisions().layouts()).orElse(List.of());
    }

    void receive(Object message) {
        host.ifPresent(actor -> actor.tell((RaftMessage) message));
    }

    private Behavior<RaftMessage> behavior(SimProcess own) {
        Function<String, Disk> disks = group -> new ProcessDisk(folder(group), environment, own);
        Environment node = new Environment(
                settings,
                disks.apply(settings.group()),
                (peer, address, context) -> message -> send(own, peer, message),
                environment.runtime()::nanos,
                environment.random().split(),
                NamedMachines.of(new KeyValueMachine()),
                new NodeView(),
                inspection -> main = Optional.of(inspection),
                Trace.NONE,
                environment::wallMillis,
                new SimEngine.Provider(SimSettings.TABLE_BYTES));
        return declared.sets().isEmpty()
                ? RaftNode.create(node)
                : ShardHost.create(new GroupServers(node, declared, disks, group -> "raft"));
    }

    private void send(SimProcess sender, NodeId peer, RaftMessage message) {
        if (sender.isUp()) {
            histories.onSent(message);
            environment
                    .network()
                    .send(
                            sender,
                            new SimNetwork.Transmission(new SimRoute(id(), peer), message, false),
                            others.apply(peer)::receive);
        }
    }
}
