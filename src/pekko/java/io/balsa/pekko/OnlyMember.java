package io.balsa.pekko;

import io.balsa.client.Connection;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;

/** Ends the client of a {@link SingleNode} when its Pekko Cluster gains a member, which has another node. */
final class OnlyMember {
    private static final String REASON = "this Pekko Cluster has several members, but the journal is on a single node"
            + " that only this member sees; on all members, " + SingleNode.NEXT_STEP;

    private OnlyMember() {}

    static void watch(ExtendedActorSystem system, Connection connection) {
        Cluster cluster = Cluster.get(system);
        if (cluster.state().members().size() > 1) { // the first request would overtake the event
            connection.runtime().abort(REASON);
        }
        Behavior<MemberEvent> watcher = Behaviors.receive((context, event) -> {
            if (event.member().uniqueAddress().equals(cluster.selfUniqueAddress())) {
                return Behaviors.same();
            }
            context.getLog().error("Balsa fails all requests until a restart, because {}", REASON);
            connection.runtime().abort(REASON);
            return Behaviors.stopped();
        });
        cluster.subscribe(
                Adapter.toClassic(Adapter.toTyped(system).systemActorOf(watcher, "balsa-only-member", Props.empty())),
                ClusterEvent.initialStateAsEvents(),
                MemberEvent.class);
    }
}
