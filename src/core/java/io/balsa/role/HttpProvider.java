package io.balsa.role;

import io.balsa.config.ClassPath;
import io.balsa.config.NodeConfig;
import io.balsa.protocol.RaftMessage;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.annotation.InternalApi;

/**
 * Serves HTTP for a node that is embedded in another program. The artifact {@code balsa} contains an implementation and
 * registers it as a service; the core itself has no HTTP server.
 */
@InternalApi
public interface HttpProvider {
    /** The name of its actor. */
    String NAME = "http";

    /**
     * Subscribes to the node's events. Must be called before the node is spawned, or its first events are missed.
     *
     * @param guardian of the actor system that the node will run in
     * @return a function that creates the HTTP server's actor once the node has been spawned
     */
    Function<ActorRef<RaftMessage>, Behavior<?>> prepare(
            ActorContext<?> guardian, NodeConfig config, Environment environment);

    /** The implementation on the class path, if there is one. */
    static Optional<HttpProvider> find() {
        return ServiceLoader.load(HttpProvider.class, ClassPath.loader()).findFirst();
    }
}
