package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.machine.NamedMachines;
import io.balsa.model.NodeId;
import io.balsa.startup.GroupDispatchers;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.ShardMap;
import io.balsa.protocol.link.Link;
import io.balsa.role.Environment;
import io.balsa.role.Hosting;
import io.balsa.role.NodeView;
import io.balsa.role.RaftNode;
import io.balsa.role.peer.Links;
import io.balsa.role.state.HostedShards;
import io.balsa.trace.Trace;
import java.io.IOException;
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
        return shards.declared().machines().isEmpty()
                ? RaftNode.create(node)
                : ShardHost.create(
                        new GroupServers(node, shards, new FileShardDisks(node.settings()), GroupDispatchers::section));
    }

    StoredShards stored() {
        return new StoredShards(node, shards.declared(), disks);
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
            HostedShards hosted =
                    new HostedShards(Optional.of(shards.forMain(stored().find(found), listener)), Optional.empty());
            return RaftNode.create(ofMain(settings), new Hosting(dispatchers.apply(settings.group()), hosted));
        });
    }

    /** Sets the folder of a shard up, unless that is done. */
    ShardFolder.Claim setUp(Assignment shard) throws IOException {
        return stored().folder(shard.group())
                .setUp(
                        shard,
                        shards.declared().keyValues().contains(shard.set()),
                        RaftNode.options(GroupSettings.ofShard(node.settings(), shard, false), node.random()));
    }

    /** Returns the server for a folder, with a new state machine. */
    Behavior<RaftMessage> shard(ShardFolder.Claim claim, LocalShard local) throws IOException {
        Assignment shard = stored().atConfiguredAddresses(claim.assignment());
        Hosting hosting =
                new Hosting(dispatchers.apply(shard.group()), new HostedShards(Optional.empty(), Optional.of(local)));
        return Behaviors.setup(context -> RaftNode.create(ofShard(shard, claim.founder(), local.view()), hosting));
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

    private Environment ofShard(Assignment shard, boolean founder, NodeView view) {
        return new Environment(
                GroupSettings.ofShard(node.settings(), shard, founder),
                disks.open(shard.group()),
                new GroupLinks(node.links(), false),
                node.nanos(),
                node.random(),
                NamedMachines.of(shards.declared().machines().get(shard.set()).apply(shard.group())),
                view,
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
