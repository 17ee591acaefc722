package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.journal.RedoFolder;
import io.balsa.journal.SharedSync;
import io.balsa.machine.NamedMachines;
import io.balsa.model.NodeId;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.role.Environment;
import io.balsa.role.Hosting;
import io.balsa.role.RaftNode;
import io.balsa.role.peer.Links;
import io.balsa.startup.GroupDispatchers;
import io.balsa.storage.GuardedDisk;
import io.balsa.storage.RedoLog;
import io.balsa.trace.Trace;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Creates the servers of a node with shards.
 * @param node the environment that the node would have without shards
 * @param dispatchers returns the section of the configuration that has the dispatchers of a group */
@InternalApi
public record GroupServers(Environment node, LocalShards shards, ShardDisks disks, UnaryOperator<String> dispatchers) {
    /** Returns the actor {@code /user/raft} of a real node, whose actor system needs {@link GroupDispatchers}. */
    public static Behavior<RaftMessage> production(Environment node, LocalShards shards) {
        ShardDisks disks = node.disk() instanceof GuardedDisk main
                ? new FileShardDisks(node.settings(), main::alsoGuard)
                : new FileShardDisks(node.settings());
        return new GroupServers(node, shards, disks, GroupDispatchers::section).behavior();
    }

    /** A node that declares no shards runs only the main group, which may still have to move those of others. */
    public Behavior<RaftMessage> behavior() {
        if (shards.declared().machines().isEmpty()) {
            return RaftNode.create(node, hostingOfMain("raft", List.of(), map -> {}));
        }
        node.engines().shareMemory(node.settings().store().memoryBytes());
        return ShardHost.create(this);
    }

    private Hosting hostingOfMain(String section, List<String> storedSets, Consumer<ShardMap> listener) {
        ShardLayouts.Host host = new ShardLayouts.Host(
                shards,
                stored(),
                storedSets,
                listener,
                node.view()::leader,
                node.random().nextLong());
        return new Hosting(
                section,
                (server, others, applied) -> new ShardLayouts(server, others, applied, host),
                Optional.empty());
    }

    StoredShards stored() {
        return new StoredShards(shards, node.disk(), disks);
    }

    private String nameOfRedoFolder() {
        return RedoLog.folderOf(node.settings().group());
    }

    RedoFolder redoFolder() {
        String name = nameOfRedoFolder();
        return new RedoFolder(
                name, disks.open(name), node.settings().storage().segmentBytes(), node.random()::nextLong);
    }

    Props dispatcherOfRedoLog() {
        return DispatcherSelector.fromConfig(dispatchers.apply(GroupDispatchers.REDO_LOG) + ".journal-dispatcher");
    }

    Props dispatcherOf(String group) {
        return DispatcherSelector.fromConfig(dispatchers.apply(group) + ".node-dispatcher");
    }

    /** Returns the server of the main group. It uses the disk only when it runs, on its own thread.
     * @param found gets the shards that have a folder
     * @param listener gets what the server knows of the shards, at intervals */
    Behavior<RaftMessage> main(Consumer<Assignment> found, Consumer<ShardMap> listener) {
        return Behaviors.setup(context -> {
            Settings settings = GroupSettings.ofMain(node.settings());
            new RedoRecovery(disks, nameOfRedoFolder(), shards.declared().groups()).run();
            return RaftNode.create(
                    ofMain(settings),
                    hostingOfMain(
                            dispatchers.apply(settings.group()),
                            stored().find(shard -> {
                                shards.onFound(shard.group());
                                found.accept(shard);
                            }),
                            listener));
        });
    }

    /** Sets the folder of a shard up, unless that is done. */
    ShardFolder.Claim setUp(Assignment shard) throws IOException {
        ShardMachine machine = shards.declared().machines().get(shard.set());
        stored().check(shard.set(), shard.group());
        machine.recordIn(shard.group());
        return stored().folder(shard.group())
                .setUp(shard, machine.isKeyValues(), RaftNode.options(settingsOf(shard, false), node.random()));
    }

    /** Returns the server for a folder, with a new state machine. */
    Behavior<RaftMessage> shard(ShardFolder.Claim claim, LocalShard local, SharedSync redo) throws IOException {
        Assignment shard = stored().atConfiguredAddresses(claim.assignment());
        Hosting hosting = new Hosting(
                dispatchers.apply(shard.group()),
                (server, others, applied) -> new ShardReplica(server, applied, local),
                Optional.of(new Hosting.Shard(
                        local::hear,
                        local.presence(),
                        shards.declared().groups().size(),
                        redo,
                        dispatchers.apply(sharesApplier(shard) ? GroupDispatchers.KEY_VALUE_SHARDS : shard.group()))));
        return Behaviors.setup(context -> RaftNode.create(ofShard(shard, claim.founder(), local), hosting));
    }

    /** Only code that is Balsa's own, and that waits for no disk, may delay the commands of another shard. */
    private boolean sharesApplier(Assignment shard) {
        return shards.declared().machines().get(shard.set()).isOnlyKeyValuesOnHeap();
    }

    private Settings settingsOf(Assignment shard, boolean founder) {
        return GroupSettings.ofShard(
                node.settings(), shard, founder, shards.declared().sets().size());
    }

    private Environment ofMain(Settings settings) {
        return new Environment(
                settings,
                node.disk(),
                new GroupLinks(node.links(), true),
                node.nanos(),
                node.random(),
                node.machine(),
                node.view(),
                node.observer(),
                node.trace(),
                node.wallMillis(),
                node.engines());
    }

    private Environment ofShard(Assignment shard, boolean founder, LocalShard local) {
        return new Environment(
                settingsOf(shard, founder),
                disks.open(shard.group()),
                new GroupLinks(node.links(), false),
                node.nanos(),
                node.random(),
                NamedMachines.of(local.createMachine()),
                local.view(),
                node.observer().ofShard(shard.group()),
                Trace.NONE,
                node.wallMillis(),
                node.engines());
    }

    /** Leaves the check of the actor system to the {@link ShardHost}, which has the path that peers send to. */
    private record GroupLinks(Links links, boolean isMain) implements Links {
        @Override
        public Link open(NodeId peer, String address, ActorContext<RaftMessage> context) {
            return links.open(peer, address, context);
        }

        /** Only the main group says which node may answer at an address, because it knows all nodes. */
        @Override
        public void expect(SortedMap<NodeId, String> members, ActorContext<RaftMessage> context) {
            if (isMain) {
                links.expect(members, context);
            }
        }
    }
}
