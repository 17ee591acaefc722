package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.client.dialer.Dialer;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Subscription;
import io.balsa.protocol.link.Link;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimProcess;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The links of one process with a real client in it. Servers send their replies to actor references. In the one actor
 * system of the simulator these would lead straight to the client; so each request gets the references of forwarders
 * instead, which send the replies over the simulated network.
 */
@InternalApi
public final class SimDialer implements Dialer {
    /** The names of a client's subscriber actors begin with this. */
    private static final String SUBSCRIBER = "feed-";

    private final NodeId id;
    private final SimEnvironment environment;
    private final Function<String, Receiver> receivers;
    private final Map<Forwarded, ActorRef<?>> forwarders = new HashMap<>();

    /** The node at an address, and what it does with a message that arrives for that address. */
    public record Receiver(NodeId id, Consumer<RaftMessage> receive) {}

    /** An actor, and the route over which messages must reach it. */
    private record Forwarded(ActorRef<?> actor, SimRoute route, boolean large) {}

    public SimDialer(NodeId id, SimEnvironment environment, Collection<? extends SimServer> servers) {
        this(
                id,
                environment,
                address -> servers.stream()
                        .filter(server -> SimEnvironment.address(server.id()).equals(address))
                        .map(server -> new Receiver(server.id(), server::receive))
                        .findFirst()
                        .orElseThrow());
    }

    public SimDialer(NodeId id, SimEnvironment environment, Function<String, Receiver> receivers) {
        this.id = id;
        this.environment = environment;
        this.receivers = receivers;
    }

    @Override
    public Link dial(String address, ActorContext<?> context) {
        return new Directed(receivers.apply(address), context);
    }

    /** Asks a server to take a snapshot now, and ignores its answer. */
    public void triggerSnapshot(SimServer server) {
        ActorRef<AdminReply> nobody = environment.system().actors().ignoreRef();
        RaftMessage request = new AdminRequest.TriggerSnapshot(SimEnvironment.TARGET, 1, nobody);
        Transmission transmission = new Transmission(new SimRoute(id, server.id()), request, false);
        environment.network().send(SimProcess.NONE, transmission, server::receive);
    }

    private final class Directed implements Link {
        private final Receiver receiver;
        private final ActorContext<?> client;
        private final SimProcess process;

        Directed(Receiver receiver, ActorContext<?> client) {
            this.receiver = receiver;
            this.client = client;
            this.process = SimProcess.of(client.getSelf().path());
        }

        @Override
        public void tell(RaftMessage message) {
            send(message, false);
        }

        @Override
        public void bulk(RaftMessage message) {
            send(message, true);
        }

        private void send(RaftMessage message, boolean large) {
            Object request = withForwarders(message, new SimRoute(receiver.id(), id), client);
            Transmission transmission = new Transmission(new SimRoute(id, receiver.id()), request, large);
            environment
                    .network()
                    .send(process, transmission, arrived -> receiver.receive().accept((RaftMessage) arrived));
        }
    }

    /** Returns a message in which each reference is that of a forwarder over the route back to its sender. */
    private Object withForwarders(Object message, SimRoute back, ActorContext<?> parent) {
        if (message instanceof Client client) {
            return new Client(
                    forwarder(new Forwarded(client.ref(), back, false), parent),
                    forwarder(new Forwarded(client.bulk(), back, true), parent));
        } else if (message instanceof ActorRef<?> actor) {
            return forwarder(new Forwarded(actor, back, true), parent);
        } else if (message instanceof RaftMessage
                || message instanceof Subscription.Deliver
                || message instanceof Subscription.Processed) {
            return copy(message, part -> withForwarders(part, back, parent));
        }
        return message;
    }

    private static Object copy(Object message, UnaryOperator<Object> change) {
        RecordComponent[] components = message.getClass().getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < components.length; i++) {
                types[i] = components[i].getType();
                values[i] = change.apply(components[i].getAccessor().invoke(message));
            }
            return message.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalArgumentException("no client of a run sends " + message, failure);
        }
    }

    private <T> ActorRef<T> forwarder(Forwarded target, ActorContext<?> parent) {
        return forwarders
                .computeIfAbsent(target, first -> parent.spawnAnonymous(forward(target)))
                .unsafeUpcast();
    }

    /**
     * A forwarder ends with its actor, because a server may watch it in place of that actor. That of a subscriber
     * stays: no server watches it, and Pekko notifies more than four watchers in an order that no seed decides.
     */
    private Behavior<Object> forward(Forwarded target) {
        SimRoute back = new SimRoute(target.route().to(), target.route().from());
        ActorRef<Object> actor = target.actor().unsafeUpcast();
        return Behaviors.setup(context -> {
            if (!actor.path().name().startsWith(SUBSCRIBER)) {
                context.watch(actor);
            }
            return Behaviors.receive(Object.class)
                    .onAnyMessage(message -> {
                        Object sent = withForwarders(message, back, context);
                        Transmission transmission = new Transmission(target.route(), sent, target.large());
                        environment.network().send(SimProcess.NONE, transmission, actor::tell);
                        return Behaviors.same();
                    })
                    .onSignal(Terminated.class, ended -> Behaviors.stopped())
                    .build();
        });
    }
}
