package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.client.link.Dialer;
import io.balsa.config.ClientSettings;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.Link;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The child of a client actor that starts and stops the clients of shards. Each of those has a session of its own. */
final class ShardClients {
    /** {@code large-message-destinations} has patterns for the actors below this name. */
    static final String NAME = "shards";

    private final ActorContext<RaftClient.Command> context;
    private final RaftClient.Setup parent;
    private final String cluster;
    private long spawned;

    /** The client of one shard. */
    record Child(ActorRef<RaftClient.Command> actor, RequestQueue requestQueue) {}

    /** Leaves out the target that the client inside a node gets from its dialer, because that is the main group. */
    private record WithoutTarget(Dialer dialer) implements Dialer {
        @Override
        public Link dial(String address, ActorContext<?> client) {
            return dialer.dial(address, client);
        }
    }

    private ShardClients(ActorContext<RaftClient.Command> context, RaftClient.Setup parent, String cluster) {
        this.context = context;
        this.parent = parent;
        this.cluster = cluster;
    }

    static Behavior<RaftClient.Command> create(RaftClient.Setup parent, String cluster) {
        return Behaviors.setup(context -> {
            ShardClients clients = new ShardClients(context, parent, cluster);
            return Behaviors.receive(RaftClient.Command.class)
                    .onMessage(RaftClient.OpenShards.class, clients::onOpen)
                    .onMessage(RaftClient.CloseShards.class, clients::onClose)
                    .build();
        });
    }

    private Behavior<RaftClient.Command> onOpen(RaftClient.OpenShards request) {
        ShardSet set = request.shards().set();
        List<Child> children = new ArrayList<>();
        for (int shard = 0; shard < set.count(); shard++) {
            children.add(spawn(new RaftClient.Setup(
                    new Target(cluster, set.group(shard)),
                    request.shards().addresses().get(shard),
                    dividedBy(set.count()),
                    parent.nanos(),
                    new WithoutTarget(parent.dialer()),
                    parent.numbers())));
        }
        request.answer().accept(new Outcome.Done<>(children));
        return Behaviors.same();
    }

    private Child spawn(RaftClient.Setup setup) {
        RequestQueue queue = new RequestQueue(setup.settings(), setup.nanos());
        ActorRef<RaftClient.Command> actor = context.spawn(
                RaftClient.create(setup, queue), "client-" + spawned++, DispatcherSelector.sameAsParent());
        context.watch(actor);
        return new Child(actor, queue);
    }

    /** Each shard gets a part of the room for requests, so that one without a leader cannot take it all. */
    private ClientSettings dividedBy(int count) {
        ClientSettings all = parent.settings();
        long least = Math.min(all.maxPendingBytes(), 2L * all.maxCommandBytes());
        return new ClientSettings(
                all.timeout(),
                all.maxInFlight(),
                Math.max(least, all.maxPendingBytes() / count),
                all.maxCommandBytes(),
                all.window(),
                all.readsFromAny(),
                all.clockDriftPercent());
    }

    private Behavior<RaftClient.Command> onClose(RaftClient.CloseShards request) {
        for (Child child : request.clients()) {
            context.unwatch(child.actor());
            context.stop(child.actor());
        }
        return Behaviors.same();
    }
}
