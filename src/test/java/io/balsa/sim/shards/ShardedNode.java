package io.balsa.sim.shards;

import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.dispatch.ActorLog;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Rpc;
import io.balsa.role.Environment;
import io.balsa.role.NodeView;
import io.balsa.role.observer.Observer;
import io.balsa.shard.GroupServers;
import io.balsa.shard.LocalShards;
import io.balsa.shard.NodeShards;
import io.balsa.shard.ShardDisks;
import io.balsa.shard.ShardHost;
import io.balsa.shard.ShardMachine;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimEngine;
import io.balsa.sim.fixture.SimProcessor;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.ProcessDisk;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.SimServer;
import io.balsa.sim.server.SimSettings;
import io.balsa.sim.server.Tuning;
import io.balsa.storage.Disk;
import io.balsa.storage.RedoLog;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageIdentity;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.ForcedConfiguration;
import io.balsa.trace.Trace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/** A node with one simulated folder for each group. Its process is the production {@link ShardHost}. */
public final class ShardedNode {
    /** The folder of the redo log. */
    public static final String REDO = RedoLog.folderOf(SimEnvironment.GROUP);

    private final SimEnvironment environment;
    private Settings settings;
    private final ShardHistories histories;
    private final Function<NodeId, ShardedNode> others;
    private final SortedMap<String, SimDisk> folders = new TreeMap<>();
    private final List<SimDisk> setAside = new ArrayList<>();
    private final Function<String, GroupChecks> checks;
    private final Map<String, GroupChecks.Server> servers = new TreeMap<>();
    private List<ShardSet> sets = List.of();
    private String zone = "";
    private ShardCode code = ShardCode.USUAL;
    private Optional<Function<ShardSet, ShardMachine>> ofPrograms = Optional.empty();
    private Optional<SimProcess> process = Optional.empty();
    private Optional<ActorRef<RaftMessage>> host = Optional.empty();

    private Optional<Throwable> failure = Optional.empty();
    private Predicate<Object> dropped = message -> false;
    private LocalShards shards;
    private LongUnaryOperator processor = LongUnaryOperator.identity();
    private final Map<String, Duration> hangs = new HashMap<>();
    private Duration syncTime = Duration.ZERO;
    private Duration applyTime = Duration.ZERO;

    ShardedNode(
            SimEnvironment environment,
            Settings settings,
            ShardHistories histories,
            Function<NodeId, ShardedNode> others,
            Function<String, GroupChecks> checks) {
        this.checks = checks;
        this.environment = environment;
        this.settings = settings;
        this.histories = histories;
        this.others = others;
    }

    public NodeId id() {
        return settings.nodeId();
    }

    /** Sets what the next process declares. */
    public ShardedNode declare(String ownZone, ShardSet... declared) {
        zone = ownZone;
        sets = List.of(declared);
        return this;
    }

    /** Restarts the node with this code for its shards. */
    public void restartWith(ShardCode other) {
        kill();
        code = other;
        if (!other.isSound()) {
            sets.stream()
                    .flatMap(set -> set.groups().stream())
                    .forEach(group ->
                            checks.apply(group).safety().replicaChecks().expectDifferences());
        }
        boot();
    }

    /** Gives the shards of its later processes these state machines, and its main group the locks. */
    public ShardedNode run(Function<ShardSet, ShardMachine> machines) {
        ofPrograms = Optional.of(machines);
        return this;
    }

    public String zone() {
        return zone;
    }

    ShardCode code() {
        return code;
    }

    /** Returns the time between two ticks of its server of a group; empty unless that server leads. */
    public Optional<Duration> tickInterval(String group) {
        return inspection(group)
                .filter(now -> now.role().equals("Leader"))
                .map(now -> server(group).leadership().tickInterval());
    }

    GroupChecks.Server server(String group) {
        return servers.computeIfAbsent(group, first -> checks.apply(group).serverOn(id()));
    }

    /** Returns the internal state of its server of a group; empty while none runs. */
    public Optional<Observer.Inspection> inspection(String group) {
        return server(group).inspection();
    }

    /** An actor changes only its own group, so the others need no check. */
    void checkIfRunsOn(SimProcess last) {
        if (process.orElse(null) == last) {
            environment
                    .runtime()
                    .lastActor()
                    .ifPresentOrElse(
                            actor -> Optional.ofNullable(servers.get(groupOf(actor)))
                                    .ifPresent(GroupChecks.Server::check),
                            () -> servers.values().forEach(GroupChecks.Server::check));
        }
    }

    /** A node without sets runs the server of the main group as its topmost actor. */
    private static String groupOf(ActorPath actor) {
        for (ActorPath path = actor; !path.name().equals("user"); path = path.parent()) {
            if (path.name().startsWith(ActorLog.SHARD)) {
                return path.name().replace(ActorLog.SHARD, "");
            }
        }
        return SimEnvironment.GROUP;
    }

    /** Gives the next process a wrong address of a peer in its settings. */
    public ShardedNode misaddress(NodeId peer) {
        Map<NodeId, String> peers = new TreeMap<>(settings.bootstrap().members());
        peers.put(peer, SimEnvironment.address(NodeId.of("elsewhere")));
        settings = SimSettings.usual(Tuning.ORDINARY).of(id(), Configuration.of(peers));
        return this;
    }

    /** Gives the next process a quota. */
    public void limitTo(long quotaBytes) {
        SimSettings usual = SimSettings.usual(Tuning.ORDINARY);
        settings = new SimSettings(
                        usual.tuning(),
                        usual.timing(),
                        usual.membership(),
                        new Settings.Replica(quotaBytes, Duration.ZERO, false),
                        usual.store())
                .of(id(), settings.bootstrap());
    }

    /** Gives the next process a deadline for purges, and says where it keeps a key-value store. */
    public ShardedNode purgeWithin(Duration limit, Tuning tuning, boolean onDisk) {
        return purge(new Settings.Purging(limit, false, true), tuning, onDisk);
    }

    public ShardedNode purge(Settings.Purging purging, Tuning tuning, boolean onDisk) {
        SimSettings usual = SimSettings.usual(tuning);
        settings = new SimSettings(
                        tuning,
                        usual.timing(),
                        usual.membership(),
                        new Settings.Replica(0, Duration.ZERO, false, purging),
                        new Settings.Store(onDisk, 1 << 20, 1 << 11, 0, 2, Duration.ZERO, Duration.ofMinutes(1)))
                .of(id(), settings.bootstrap());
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
        started.runOn(processor);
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
        servers.values().forEach(GroupChecks.Server::stopped);
        folders.values().forEach(SimDisk::crashProcess);
    }

    /** Stops the process for a while, as SIGSTOP does. */
    public void pause(Duration span) {
        process.ifPresent(own -> own.pauseUntil(environment.runtime().nanos() + span.toNanos()));
    }

    /** Lets the server of one group hang when it next sends a request or an answer. */
    public void hang(String group, Duration span) {
        hangs.put(group, span);
    }

    /** From now on, each sync in any of its folders takes so long. */
    public void delaySyncs(Duration span) {
        syncTime = span;
    }

    /** From now on, the state machines of its shards take so long for each command. */
    public void delayCommands(Duration span) {
        applyTime = span;
    }

    public void cutPower() {
        kill();
        folders.values().forEach(folder -> folder.crashPower(environment.random()));
    }

    /** Kills the process, and deletes the folders of the groups that match. */
    public void lose(Predicate<String> groups) {
        kill();
        folders.keySet().stream()
                .filter(groups)
                .filter(group -> !group.equals(REDO))
                .map(this::server)
                .forEach(GroupChecks.Server::lostFolder);
        folders.keySet().removeIf(groups);
    }

    /** Copies the folders of the groups that match, and returns what puts that copy in their place. */
    public Runnable snapshotOf(Predicate<String> groups) {
        SortedMap<String, SimDisk> copy = new TreeMap<>(folders);
        copy.keySet().removeIf(groups.negate().or(REDO::equals));
        copy.replaceAll(this::completeCopy);
        return () -> {
            lose(groups);
            folders.putAll(copy);
            copy.keySet().stream().map(checks).forEach(GroupChecks::turnOff);
        };
    }

    /** Returns a copy that does not depend on the redo log. */
    private SimDisk completeCopy(String group, SimDisk folder) {
        SimDisk copy = folder.syncedCopy();
        if (copy.exists("redo")) {
            Storage.open(copy, storageOptions(group)).close();
        }
        return copy.among(this::existing);
    }

    /** Kills the process, and makes this node the only member of a shard, as {@code recover} does. */
    public void recover(String group) {
        kill();
        checks.apply(group).turnOff();
        ForcedConfiguration.recover(folder(group), storageOptions(group), SimEnvironment.configuration(List.of(id())));
    }

    public StorageOptions storageOptions(String group) {
        return new StorageOptions(
                settings.clusterId(), group, id(), true, settings.storage().segmentBytes(), 0, () -> 0);
    }

    /** From now on, the messages that match do not reach this node. */
    public void drop(Predicate<Object> messages) {
        dropped = messages;
    }

    /** Returns what its last process knew of the shards. */
    public LocalShards shards() {
        return shards;
    }

    public SimDisk folder(String group) {
        return folders.computeIfAbsent(group, first -> new SimDisk().among(this::existing));
    }

    private Optional<SimDisk> existing(String folder) {
        return Optional.ofNullable(folders.get(folder));
    }

    /** Returns the shards of which this node has files. */
    public List<String> storedShards() {
        return folders.keySet().stream()
                .filter(group -> !group.equals(settings.group())
                        && !group.equals(REDO)
                        && !folder(group).names().isEmpty())
                .toList();
    }

    /** Returns the folders that it has kept under another name. */
    public List<SimDisk> setAside() {
        return List.copyOf(setAside);
    }

    /** Returns why the last process has ended by itself, if it has. */
    public Optional<Throwable> failure() {
        return failure;
    }

    /** Lets the tasks of this process and of later ones take time on this processor, or none without one. */
    public void useProcessor(Optional<SimProcessor> slow) {
        processor = slow.isPresent() ? slow.get()::finish : LongUnaryOperator.identity();
        process.ifPresent(running -> running.runOn(processor));
    }

    /** Returns the layouts in the log of its main group. */
    public List<ShardLayout> layouts() {
        return inspection(settings.group())
                .map(server -> server.configuration().decisions().sharding().layouts())
                .orElse(List.of());
    }

    public void receive(Object message) {
        host.filter(any -> !dropped.test(message)).ifPresent(actor -> actor.tell((RaftMessage) message));
    }

    private Behavior<RaftMessage> behavior(SimProcess own) {
        ShardDisks disks = new Disks(own);
        Map<ShardSet, ShardMachine> machines = new HashMap<>();
        Runnable delay = () -> environment.runtime().stall(applyTime.toNanos());
        sets.forEach(set -> machines.put(
                set, ofPrograms.map(given -> given.apply(set)).orElseGet(() -> code.of(set, histories, delay))));
        shards = new LocalShards(settings, new NodeShards(machines, zone, false));
        Environment node = new Environment(
                settings,
                disks.open(settings.group()),
                (peer, address, context) -> message -> send(own, peer, message),
                environment.runtime()::nanos,
                environment.random().split(),
                ofPrograms.isPresent()
                        ? CoordinationMachines.beside(new KeyValueMachine())
                        : NamedMachines.of(new KeyValueMachine()),
                new NodeView(),
                server(settings.group()),
                Trace.NONE,
                environment::wallMillis,
                new SimEngine.Provider(SimSettings.TABLE_BYTES));
        return SimServer.withProcessorCheck(node, new GroupServers(node, shards, disks, group -> "raft").behavior());
    }

    private void send(SimProcess sender, NodeId peer, RaftMessage message) {
        if (sender.isUp()) {
            SimNetwork.Transmission sent = new SimNetwork.Transmission(new SimRoute(id(), peer), message, false);
            Optional<GroupChecks> group = message instanceof Rpc rpc
                    ? Optional.of(checks.apply(rpc.sender().group()))
                    : Optional.empty();
            if (message instanceof Rpc rpc && hangs.containsKey(rpc.sender().group())) {
                environment.runtime().stall(hangs.remove(rpc.sender().group()).toNanos());
            }
            histories.onSent(message);
            group.ifPresent(raft -> whenItLeaves(sender, () -> raft.onSend(sent)));
            environment.network().send(sender, sent, arrived -> {
                group.ifPresent(raft -> raft.onArrival(sent));
                others.apply(peer).receive(arrived);
            });
        }
    }

    /** A message leaves only after the syncs that its task has waited for. */
    private void whenItLeaves(SimProcess sender, Runnable check) {
        if (!environment.runtime().isStalled()) {
            check.run();
        } else {
            environment
                    .runtime()
                    .after(
                            0,
                            () -> Optional.of(check)
                                    .filter(any -> sender.isUp())
                                    .ifPresent(Runnable::run));
        }
    }

    private final class Disks implements ShardDisks {
        private final SimProcess own;

        Disks(SimProcess own) {
            this.own = own;
        }

        @Override
        public Disk open(String group) {
            ProcessDisk disk = new ProcessDisk(folder(group), environment, own);
            disk.timeSyncs(() -> syncTime.toNanos());
            disk.slowDown();
            return disk;
        }

        @Override
        public List<String> folders() {
            return storedShards();
        }

        @Override
        public void delete(String group) throws IOException {
            histories.onDeleted(group, StorageIdentity.read(open(group)).storageId());
            server(group).lostFolder();
            folders.remove(group);
        }

        @Override
        public void setAside(String group) throws IOException {
            SimDisk folder = folder(group);
            delete(group);
            setAside.add(folder);
        }
    }
}
