package io.balsa.shard;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.platform.host.GroupDispatchers;
import io.balsa.protocol.Hello;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.role.Environment;
import io.balsa.role.Hosting;
import io.balsa.role.NodeView;
import io.balsa.role.RaftNode;
import io.balsa.role.peer.Links;
import io.balsa.role.state.HostedShards;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.GuardedDisk;
import io.balsa.storage.StorageException;
import io.balsa.trace.Trace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Creates the servers of a node with shards. Each uses its disk only when it runs, on its own thread.
 *
 * @param node the environment that the node would have without shards
 * @param disks opens the folder of a shard, given the name of its group
 * @param dispatchers returns the section of the configuration that has the dispatchers of a group
 */
@InternalApi
public record GroupServers(
        Environment node, NodeShards shards, Function<String, Disk> disks, UnaryOperator<String> dispatchers) {
    /** @throws IllegalArgumentException when a shard would have the folder of the main group */
    public GroupServers {
        String main = node.settings().group();
        if (shards.groups().stream().anyMatch(main::equalsIgnoreCase)) {
            throw new IllegalArgumentException("raft.group and a shard are both called " + main + ": rename the set");
        }
    }

    /** The servers of a real node, whose actor system needs {@link #withDispatchers}. */
    public static GroupServers production(Environment node, NodeShards shards) {
        return new GroupServers(
                node,
                shards,
                group -> new GuardedDisk(new FileDisk(GroupSettings.folder(node.settings(), group))),
                GroupDispatchers::section);
    }

    /** Adds the dispatchers of all groups to the configuration of an actor system. */
    public Config withDispatchers(Config config) {
        List<String> groups = new ArrayList<>(shards.groups());
        groups.add(node.settings().group());
        return GroupDispatchers.addTo(config, groups);
    }

    Props dispatcherOf(String group) {
        return DispatcherSelector.fromConfig(dispatchers.apply(group) + ".node-dispatcher");
    }

    /**
     * Returns the server of the main group.
     *
     * @param assigned gets the shards of this node: at once those that have a folder, and again all of each layout
     */
    Behavior<RaftMessage> main(Consumer<Assignment> assigned) {
        return Behaviors.setup(context -> {
            Settings settings = GroupSettings.ofMain(node.settings());
            List<String> stored = new ArrayList<>();
            for (ShardSet set : shards.sets()) {
                if (findFolders(set, assigned)) {
                    stored.add(set.name());
                }
            }
            HostedShards hosted = new HostedShards(
                    Optional.of(new Hello.DeclaredShards(shards.sets(), shards.zone(), stored)),
                    committed -> Assignment.of(committed, settings.nodeId()).forEach(assigned));
            return RaftNode.create(ofMain(settings), new Hosting(dispatchers.apply(settings.group()), false, hosted));
        });
    }

    /** Reports the folders of a set that are set up, and returns whether the set has any folder here. */
    private boolean findFolders(ShardSet set, Consumer<Assignment> assigned) {
        boolean any = false;
        try {
            for (String group : set.groups()) {
                any |= folder(group).exists();
                stored(set, group).ifPresent(assigned);
            }
        } catch (IOException failed) {
            throw new StorageException("cannot read the folders of " + set.name(), failed);
        }
        return any;
    }

    /**
     * Returns what a folder was set up for. A shard that has begun takes the addresses of the settings, because an
     * operator changes them there when all nodes have moved. Before that, its founders must agree on the addresses.
     */
    private Optional<Assignment> stored(ShardSet set, String group) throws IOException {
        ShardFolder folder = folder(group);
        Optional<Assignment> found = folder.assignment();
        found.ifPresent(shard -> requireInPlace(shard, set, group));
        return found.isPresent() && folder.hasCommitted() ? found.map(this::atConfiguredAddresses) : found;
    }

    private void requireInPlace(Assignment found, ShardSet declared, String group) {
        Path folder = GroupSettings.folder(node.settings(), group);
        if (!found.group().equals(group)
                || !found.nodes().contains(node.settings().nodeId())) {
            throw new FolderRefusedException(folder + " has a replica of " + found.group() + " for one of "
                    + found.nodes() + ". Move it back to its place; nothing is lost");
        } else if (!found.set().equals(declared)) {
            throw new FolderRefusedException(folder + " belongs to " + found.set() + ", but this node declares "
                    + declared + ". A set cannot be changed, so declare it as before; nothing is lost");
        }
    }

    private Assignment atConfiguredAddresses(Assignment found) {
        Map<NodeId, String> addresses =
                new HashMap<>(node.settings().bootstrap().members());
        node.settings().membership().discovery().ifPresent(numbered -> found.nodes()
                .forEach(replica -> addresses.putAll(numbered.peersOf(replica))));
        return found.at(addresses);
    }

    /** Returns the server of a shard, with a new state machine. */
    Behavior<RaftMessage> shard(Assignment shard) {
        return Behaviors.setup(context -> {
            String group = shard.group();
            StateMachine machine =
                    NamedMachines.of(shards.machines().get(shard.set()).apply(group));
            try {
                boolean founder = folder(group).setUp(shard, RaftNode.options(ofShard(shard, false, machine)));
                return RaftNode.create(
                        ofShard(shard, founder, machine),
                        new Hosting(dispatchers.apply(group), true, HostedShards.NONE));
            } catch (IOException failed) {
                throw new StorageException("cannot set up the folder of " + group, failed);
            }
        });
    }

    private ShardFolder folder(String group) {
        return new ShardFolder(group, disks.apply(group), node.disk());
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

    private Environment ofShard(Assignment shard, boolean founder, StateMachine machine) {
        return new Environment(
                GroupSettings.ofShard(node.settings(), shards.sets().size(), shard, founder),
                disks.apply(shard.group()),
                new GroupLinks(node.links(), false),
                node.nanos(),
                node.random(),
                machine,
                new NodeView(),
                inspection -> {},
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
