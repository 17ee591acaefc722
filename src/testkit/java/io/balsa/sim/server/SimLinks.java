package io.balsa.sim.server;

import io.balsa.model.NodeId;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.role.peer.Links;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimProcess;
import java.util.function.Function;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** The links of one incarnation of a server: one proxy for each direction, where production has remote references. */
record SimLinks(
        SimEnvironment environment, SimProcess process, NodeId from, Function<NodeId, ? extends SimServer> servers)
        implements Links {

    @Override
    public Link open(NodeId peer, String address, ActorContext<RaftMessage> context) {
        return new Directed(new SimRoute(from, peer));
    }

    private final class Directed implements Link {
        private final SimRoute route;

        Directed(SimRoute route) {
            this.route = route;
        }

        @Override
        public void tell(RaftMessage message) {
            send(new Transmission(route, message, false));
        }

        @Override
        public void bulk(RaftMessage message) {
            send(new Transmission(route, message, true));
        }

        private void arrive(Transmission transmission, Object message) {
            SimServer server = servers.apply(route.to());
            if (!server.isUp()) {
                environment.network().lost(transmission, "no process runs");
            }
            server.receive(message);
        }

        private void send(Transmission transmission) {
            environment.network().send(process, transmission, arrived -> arrive(transmission, arrived));
        }
    }
}
