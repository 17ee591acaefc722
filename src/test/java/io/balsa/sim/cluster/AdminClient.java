package io.balsa.sim.cluster;

import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Members;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.SimEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The client of operators: sends requests to single servers over the simulated network, and keeps the answers. */
public final class AdminClient {
    private static final NodeId ID = NodeId.of("operator");

    private final ClusterEnvironment environment;
    private final Map<NodeId, ActorRef<AdminReply>> replyTo = new TreeMap<>();
    private final List<AdminReply> answers = new ArrayList<>();
    private long requests;

    AdminClient(ClusterEnvironment environment, Iterable<NodeId> servers) {
        this.environment = environment;
        for (NodeId server : servers) {
            SimRoute route = new SimRoute(server, ID);
            environment.system().boot(ID.name(), process -> forward(route), replyRef -> replyTo.put(server, replyRef));
        }
    }

    /** Asks a server to hand over, if it leads; returns the number of the request. */
    public long transfer(ClusterServer server, Optional<NodeId> target) {
        long request = ++requests;
        ActorRef<AdminReply> replyRef = replyTo.get(server.id());
        send(server, new AdminRequest.Transfer(SimEnvironment.TARGET, request, replyRef, target.map(NodeId::name)));
        return request;
    }

    /** Asks a server to take a snapshot now; returns the number of the request. */
    public long snapshot(ClusterServer server) {
        long request = ++requests;
        send(server, new AdminRequest.TriggerSnapshot(SimEnvironment.TARGET, request, replyTo.get(server.id())));
        return request;
    }

    /** Asks a server to change the members, if it leads; returns the number of the request. */
    public long change(ClusterServer server, Members members) {
        long request = ++requests;
        send(server, new AdminRequest.ChangeMembers(SimEnvironment.TARGET, request, replyTo.get(server.id()), members));
        return request;
    }

    /** Asks a server to replace its state by the leader's; returns the number of the request. */
    public long refill(ClusterServer server) {
        long request = ++requests;
        send(server, new AdminRequest.Refill(SimEnvironment.TARGET, request, replyTo.get(server.id())));
        return request;
    }

    /** Asks a server to have a command skipped, if it leads; returns the number of the request. */
    public long skip(ClusterServer server, long index) {
        long request = ++requests;
        send(server, new AdminRequest.Skip(SimEnvironment.TARGET, request, replyTo.get(server.id()), index));
        return request;
    }

    /** Asks a server for its status; returns the number of the request. */
    public long status(ClusterServer server) {
        long request = ++requests;
        send(server, new AdminRequest.GetStatus(SimEnvironment.TARGET, request, replyTo.get(server.id())));
        return request;
    }

    private void send(ClusterServer server, RaftMessage message) {
        environment
                .network()
                .send(
                        SimProcess.NONE,
                        new Transmission(new SimRoute(ID, server.id()), message, false),
                        server::receive);
    }

    public Optional<AdminReply> answer(long request) {
        return answers.stream().filter(answer -> answer.request() == request).findFirst();
    }

    private Behavior<AdminReply> forward(SimRoute route) {
        return Behaviors.receiveMessage(reply -> {
            Transmission transmission = new Transmission(route, reply, false);
            environment.network().send(SimProcess.NONE, transmission, arrived -> answers.add((AdminReply) arrived));
            return Behaviors.same();
        });
    }
}
