package io.balsa.client;

import io.balsa.client.dialer.Dialer;
import io.balsa.client.dialer.LocalLink;
import io.balsa.client.link.Endpoints;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.Link;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The child of a client actor that is the parent of its clients for shards. Any node can say where a shard is, so all
 * these clients use each node that one of them knows: an idle one has heard nothing while the nodes were replaced.
 */
final class ShardClients {
    /** {@code large-message-destinations} has patterns for the actors below this name. */
    static final String NAME = "shards";

    private final ActorContext<RaftClient.Command> context;
    private final RaftClient.Setup parent;
    private final ActorRef<RaftClient.Command> ofMain;
    private final Set<String> nodes = new LinkedHashSet<>();
    private final Map<RequestQueue, ActorRef<RaftClient.Command>> clients = new LinkedHashMap<>();

    record ShardDialer(Dialer dialer, ActorRef<RaftClient.Command> allClients) implements Dialer {
        void share(List<String> addresses) {
            allClients.tell(new RaftClient.NodesKnown(addresses));
        }

        @Override
        public Target target(Target configured) {
            return dialer.target(configured);
        }

        @Override
        public Link dial(String address, ActorContext<?> client) {
            Link link = dialer.dial(address, client);
            // The server of a shard may end before this client, so requests can be lost as on a network.
            return link instanceof LocalLink local ? local.server()::tell : link;
        }
    }

    private ShardClients(
            ActorContext<RaftClient.Command> context, RaftClient.Setup parent, ActorRef<RaftClient.Command> ofMain) {
        this.context = context;
        this.parent = parent;
        this.ofMain = ofMain;
    }

    static Behavior<RaftClient.Command> create(RaftClient.Setup parent, ActorRef<RaftClient.Command> ofMain) {
        return Behaviors.setup(context -> {
            ShardClients clients = new ShardClients(context, parent, ofMain);
            return Behaviors.receive(RaftClient.Command.class)
                    .onMessage(RaftClient.OpenShard.class, clients::onOpen)
                    .onMessage(RaftClient.NodesKnown.class, clients::onNodesKnown)
                    .onMessage(RaftClient.ToShard.class, clients::pass)
                    .onMessage(RaftClient.ConnectionClosed.class, clients::passToAll)
                    .build();
        });
    }

    private Behavior<RaftClient.Command> onOpen(RaftClient.OpenShard open) {
        RaftClient.Setup setup = new RaftClient.Setup(
                open.shard(),
                List.copyOf(nodes),
                open.queue().settings(),
                parent.nanos(),
                new ShardDialer(parent.dialer(), context.getSelf()),
                parent.numbers());
        ActorRef<RaftClient.Command> client = context.spawn(
                RaftClient.create(setup, open.queue()), "client-" + clients.size(), DispatcherSelector.sameAsParent());
        context.watch(client);
        clients.put(open.queue(), client);
        return Behaviors.same();
    }

    private Behavior<RaftClient.Command> onNodesKnown(RaftClient.NodesKnown known) {
        if (!nodes.addAll(known.addresses())) {
            return Behaviors.same();
        }
        while (nodes.size() > Endpoints.MOST) {
            nodes.remove(nodes.iterator().next());
        }
        ofMain.tell(known);
        return passToAll(known);
    }

    private Behavior<RaftClient.Command> pass(RaftClient.ToShard message) {
        clients.get(message.queue()).tell(message.command());
        return Behaviors.same();
    }

    private Behavior<RaftClient.Command> passToAll(RaftClient.Command message) {
        clients.values().forEach(client -> client.tell(message));
        return Behaviors.same();
    }
}
