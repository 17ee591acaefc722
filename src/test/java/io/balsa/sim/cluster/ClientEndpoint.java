package io.balsa.sim.cluster;

import io.balsa.model.NodeId;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimProcess;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The client's side of the protocol: sends requests over the simulated network, and passes the replies to a listener.
 */
public final class ClientEndpoint {

    private final NodeId id;
    private final ClusterEnvironment environment;
    private final Consumer<ClientReply> listener;
    private final Map<NodeId, ActorRef<ClientReply>> replyRefs = new TreeMap<>();
    private final Map<NodeId, ActorRef<ClientReply>> bulkReplyRefs = new TreeMap<>();
    private long requests;

    /** Creates a client of these servers. It can send as soon as the runtime has run all tasks that are ready now. */
    public ClientEndpoint(
            String name, ClusterEnvironment environment, Iterable<NodeId> servers, Consumer<ClientReply> listener) {
        this.id = NodeId.of(name);
        this.environment = environment;
        this.listener = listener;
        for (NodeId server : servers) {
            SimRoute route = new SimRoute(server, id);
            environment.system().boot(name, process -> forward(route, false), ref -> replyRefs.put(server, ref));
            environment.system().boot(name, process -> forward(route, true), ref -> bulkReplyRefs.put(server, ref));
        }
    }

    /** A number for the next request. */
    public long nextRequest() {
        return ++requests;
    }

    /** Sends a request, which is made from the references for its reply. */
    public void send(ClusterServer server, Function<Client, ClientRequest> request) {
        Client client = new Client(replyRefs.get(server.id()), bulkReplyRefs.get(server.id()));
        RaftMessage message = request.apply(client);
        SimRoute route = new SimRoute(id, server.id());
        environment.network().send(SimProcess.NONE, new Transmission(route, message, true), server::receive);
    }

    /** An actor that sends the replies of one server over the simulated network. */
    private Behavior<ClientReply> forward(SimRoute route, boolean bulk) {
        return Behaviors.receiveMessage(reply -> {
            Transmission transmission = new Transmission(route, reply, bulk);
            environment
                    .network()
                    .send(SimProcess.NONE, transmission, arrived -> listener.accept((ClientReply) arrived));
            return Behaviors.same();
        });
    }
}
