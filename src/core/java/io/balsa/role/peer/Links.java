package io.balsa.role.peer;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import java.util.SortedMap;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Opens the links to peers. The simulator has its own implementation. */
@FunctionalInterface
@InternalApi
public interface Links {
    /**
     * Checks whether the actor system can carry these links. Called once, before the server opens its disk.
     *
     * @throws io.balsa.config.BadConfigException naming the settings of the actor system that are wrong
     */
    default void requireSystem(Settings settings, ActorContext<RaftMessage> context) {}

    /**
     * @param peer the server at the other end
     * @param address its actor's path, from the configuration, such as {@code pekko://raft@127.0.0.1:7051/user/raft}
     */
    Link open(NodeId peer, String address, ActorContext<RaftMessage> context);

    /**
     * Announces the members of a new configuration before links to them are opened. Only the member itself may then
     * answer at its address.
     *
     * @param members addresses by member
     */
    default void expect(SortedMap<NodeId, String> members, ActorContext<RaftMessage> context) {}

    /** Lets this actor get {@link io.balsa.protocol.Local.ConnectionClosed} from now on. */
    default void watchConnections(ActorContext<RaftMessage> context) {}
}
