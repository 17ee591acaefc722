package io.balsa.sim;

import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.sim.SimNetwork.Transmission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The client of operators: sends requests to single servers over the simulated network, and keeps the answers. */
final class AdminClient {
    private static final NodeId ID = NodeId.of("operator");

    private final SimEnvironment environment;
    private final Map<NodeId, ActorRef<AdminReply>> replyTo = new TreeMap<>();
    private final List<AdminReply> answers = new ArrayList<>();
    private long requests;

    AdminClient(SimEnvironment environment, Iterable<NodeId> servers) {
        this.environment = environment;
        for (NodeId server : servers) {
            Route route = new Route(server, ID);
            environment.system().boot(ID.name(), process -> forward(route), replyRef -> replyTo.put(server, replyRef));
        }
    }

    /** Asks a server to hand over, if it leads; returns the number of the request. */
    long transfer(SimServer server, Optional<NodeId> target) {
        long request = ++requests;
        ActorRef<AdminReply> replyRef = replyTo.get(server.id());
        send(server, new AdminRequest.Transfer(ClientEndpoint.TARGET, request, replyRef, target.map(NodeId::name)));
        return request;
    }

    /** Asks a server to take a snapshot now; returns the number of the request. */
    long snapshot(SimServer server) {
        long request = ++requests;
        send(server, new AdminRequest.TriggerSnapshot(ClientEndpoint.TARGET, request, replyTo.get(server.id())));
        return request;
    }

    /** Asks a server to change the members, if it leads; returns the number of the request. */
    long change(SimServer server, AdminRequest.Members members) {
        long request = ++requests;
        send(server, new AdminRequest.ChangeMembers(ClientEndpoint.TARGET, request, replyTo.get(server.id()), members));
        return request;
    }

    /** Asks a server to replace its state by the leader's; returns the number of the request. */
    long refill(SimServer server) {
        long request = ++requests;
        send(server, new AdminRequest.Refill(ClientEndpoint.TARGET, request, replyTo.get(server.id())));
        return request;
    }

    /** Asks a server to have a command skipped, if it leads; returns the number of the request. */
    long skip(SimServer server, long index) {
        long request = ++requests;
        send(server, new AdminRequest.Skip(ClientEndpoint.TARGET, request, replyTo.get(server.id()), index));
        return request;
    }

    private void send(SimServer server, RaftMessage message) {
        environment
                .network()
                .send(SimProcess.NONE, new Transmission(new Route(ID, server.id()), message, false), server::receive);
    }

    Optional<AdminReply> answer(long request) {
        return answers.stream().filter(answer -> answer.request() == request).findFirst();
    }

    private Behavior<AdminReply> forward(Route route) {
        return Behaviors.receiveMessage(reply -> {
            Transmission transmission = new Transmission(route, reply, false);
            environment.network().send(SimProcess.NONE, transmission, arrived -> answers.add((AdminReply) arrived));
            return Behaviors.same();
        });
    }
}
