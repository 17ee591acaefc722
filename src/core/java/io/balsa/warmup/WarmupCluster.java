package io.balsa.warmup;

import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.kv.KeyValueMachine;
import io.balsa.model.NodeId;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.Link;
import io.balsa.role.Environment;
import io.balsa.role.NodeView;
import io.balsa.role.RaftNode;
import io.balsa.store.Engine;
import io.balsa.trace.Trace;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Three servers and a client in one actor system of their own. Each server has its disk in memory. */
final class WarmupCluster {
    /** The logger for all messages of the warm-up. */
    static final String LOGGER = "io.balsa.rehearsal";

    private final List<NodeConfig> configs;
    private final UnaryOperator<RaftMessage> wire;
    private final RequestQueue requestQueue;
    private final Map<NodeId, NodeView> views = new ConcurrentHashMap<>();
    private final Map<String, ActorRef<RaftMessage>> servers = new ConcurrentHashMap<>();

    /** What the warm-up does to the leader. */
    enum Fault {
        /** The leader transfers leadership to another server. */
        TRANSFER_LEADERSHIP,
        /** The leader stops without notice, as if its process was killed. */
        STOP_LEADER
    }

    /** @param wire returns a message as its receiver gets it */
    WarmupCluster(List<NodeConfig> configs, UnaryOperator<RaftMessage> wire) {
        this.configs = configs;
        this.wire = wire;
        this.requestQueue = new RequestQueue(configs.getFirst().client(), System::nanoTime);
    }

    /** Returns the queue for commands. */
    RequestQueue requestQueue() {
        return requestQueue;
    }

    /** Returns the leader of the newest term, according to the servers. */
    Optional<NodeId> leader() {
        return views.entrySet().stream()
                .filter(server -> server.getValue().isLeader())
                .max(Comparator.comparingLong(server -> server.getValue().term()))
                .map(Map.Entry::getKey);
    }

    /** Creates the guardian, which spawns the servers and the client. */
    Behavior<Fault> guardian() {
        return Behaviors.setup(context -> {
            for (NodeConfig config : configs) {
                Settings settings = config.settings();
                servers.put(
                        settings.address(),
                        spawn(
                                context,
                                RaftNode.create(environment(settings)),
                                settings.nodeId().name()));
            }
            NodeConfig any = configs.getFirst();
            Target target =
                    new Target(any.settings().clusterId(), any.settings().group());
            RaftClient.Setup setup = new RaftClient.Setup(
                    target,
                    List.copyOf(servers.keySet()),
                    any.client(),
                    System::nanoTime,
                    (address, client) -> link(address),
                    0);
            spawn(context, RaftClient.create(setup, requestQueue), RaftClient.NAME);
            return Behaviors.receive((same, fault) -> {
                leader().flatMap(id -> context.getChild(id.name())).ifPresent(leader -> inject(leader, fault, context));
                return Behaviors.same();
            });
        });
    }

    private static void inject(ActorRef<Void> leader, Fault fault, ActorContext<?> context) {
        if (fault == Fault.STOP_LEADER) {
            context.stop(leader);
        } else {
            leader.<RaftMessage>unsafeUpcast()
                    .tell(new Local.Resign(context.getSystem().ignoreRef()));
        }
    }

    private static <T> ActorRef<T> spawn(ActorContext<?> context, Behavior<T> behavior, String name) {
        Behavior<T> named = Behaviors.setup(own -> {
            own.setLoggerName(LOGGER);
            return behavior;
        });
        return context.spawn(named, name, DispatcherSelector.blocking());
    }

    private Environment environment(Settings settings) {
        NodeView view = views.computeIfAbsent(settings.nodeId(), id -> new NodeView());
        return new Environment(
                settings,
                new MemoryDisk(),
                (peer, address, context) -> link(address),
                System::nanoTime,
                new SplittableRandom(),
                new KeyValueMachine(),
                view,
                inspection -> {},
                Trace.NONE,
                System::currentTimeMillis,
                Engine.Provider.onClassPath());
    }

    private Link link(String address) {
        return message -> {
            ActorRef<RaftMessage> server = servers.get(address);
            if (server != null) {
                server.tell(wire.apply(message));
            }
        };
    }
}
