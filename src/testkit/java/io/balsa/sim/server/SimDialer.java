package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.client.link.Dialer;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.runtime.SimSystem;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The links of one process with a real client in it. Servers send their replies to actor references. In the one actor
 * system of the simulator these would lead straight to the client; so each request gets the references of forwarders
 * instead, which send the replies over the simulated network.
 */
@InternalApi
public final class SimDialer implements Dialer {
    private final NodeId id;
    private final SimEnvironment environment;
    private final List<SimServer> servers;
    private final Map<NodeId, Forwarders> forwarders = new HashMap<>();

    public SimDialer(NodeId id, SimEnvironment environment, Collection<? extends SimServer> servers) {
        this.id = id;
        this.environment = environment;
        this.servers = List.copyOf(servers);
        servers.forEach(server -> forwarders.put(server.id(), new Forwarders(new SimRoute(server.id(), id))));
    }

    @Override
    public Link dial(String address, ActorContext<?> context) {
        SimServer server = servers.stream()
                .filter(candidate -> SimEnvironment.address(candidate.id()).equals(address))
                .findFirst()
                .orElseThrow();
        return new Directed(server, SimProcess.of(context.getSelf().path()));
    }

    /** Asks a server to take a snapshot now, and ignores its answer. */
    public void triggerSnapshot(SimServer server) {
        ActorRef<AdminReply> nobody = environment.system().actors().ignoreRef();
        new Directed(server, SimProcess.NONE).tell(new AdminRequest.TriggerSnapshot(SimEnvironment.TARGET, 1, nobody));
    }

    /** The actors that forward the replies of one server, and the references that these are for. */
    private final class Forwarders {
        private final SimRoute route;
        private ActorRef<ClientReply> small;
        private ActorRef<ClientReply> bulk;
        private ActorRef<AdminReply> admin;
        private Client client;
        private ActorRef<AdminReply> adminClient;

        Forwarders(SimRoute route) {
            this.route = route;
            SimSystem system = environment.system();
            String name = id.name();
            system.boot(
                    name,
                    process -> forward(
                            ClientReply.class, false, reply -> client.ref().tell(reply)),
                    ref -> small = ref);
            system.boot(
                    name,
                    process -> forward(
                            ClientReply.class, true, reply -> client.bulk().tell(reply)),
                    ref -> bulk = ref);
            system.boot(
                    name,
                    process -> forward(AdminReply.class, true, reply -> adminClient.tell(reply)),
                    ref -> admin = ref);
        }

        private <T> Behavior<T> forward(Class<T> kind, boolean large, Consumer<T> arrive) {
            return Behaviors.receive((same, reply) -> {
                Transmission transmission = new Transmission(route, reply, large);
                environment.network().send(SimProcess.NONE, transmission, arrived -> arrive.accept(kind.cast(arrived)));
                return Behaviors.same();
            });
        }

        Client replace(Client real) {
            client = real;
            return new Client(small, bulk);
        }

        ActorRef<AdminReply> replace(ActorRef<AdminReply> real) {
            adminClient = real;
            return admin;
        }

        boolean areReady() {
            return small != null && bulk != null && admin != null;
        }
    }

    private final class Directed implements Link {
        private final SimServer server;
        private final SimProcess process;

        Directed(SimServer server, SimProcess process) {
            this.server = server;
            this.process = process;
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
            Forwarders replyTo = forwarders.get(server.id());
            if (replyTo.areReady()) {
                Transmission transmission =
                        new Transmission(new SimRoute(id, server.id()), withForwarders(message, replyTo), large);
                environment.network().send(process, transmission, server::receive);
            }
        }
    }

    private static RaftMessage withForwarders(RaftMessage message, Forwarders to) {
        if (message instanceof ClientRequest.Submit submit) {
            return new ClientRequest.Submit(
                    submit.target(),
                    submit.request(),
                    to.replace(submit.client()),
                    submit.session(),
                    submit.firstSequence(),
                    submit.firstUnacknowledged(),
                    submit.commands(),
                    submit.timeoutMillis());
        } else if (message instanceof ClientRequest.Query query) {
            return withClient(query, to.replace(query.client()));
        } else if (message instanceof ClientRequest.OpenSession open) {
            return new ClientRequest.OpenSession(
                    open.target(),
                    open.request(),
                    to.replace(open.client()),
                    open.expireAfterMillis(),
                    open.timeoutMillis());
        } else if (message instanceof ClientRequest.CloseSession close) {
            Client client = to.replace(close.client());
            return new ClientRequest.CloseSession(close.target(), close.request(), client, close.session());
        } else if (message instanceof AdminRequest.GetStatus status) {
            return new AdminRequest.GetStatus(status.target(), status.request(), to.replace(status.replyTo()));
        } else if (message instanceof AdminRequest.TriggerSnapshot ask) {
            return new AdminRequest.TriggerSnapshot(ask.target(), ask.request(), to.replace(ask.replyTo()));
        }
        throw new IllegalArgumentException("no client of a run sends " + message);
    }

    private static ClientRequest.Query withClient(ClientRequest.Query query, Client client) {
        return new ClientRequest.Query(
                query.target(),
                query.request(),
                client,
                query.consistency(),
                query.maxAgeMillis(),
                query.queries(),
                query.waitMillis(),
                query.timeoutMillis(),
                query.marksAllShards());
    }
}
