package io.balsa.node;

import io.balsa.InternalApi;
import io.balsa.config.ClassPath;
import io.balsa.config.NodeConfig;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.Environment;
import io.balsa.shard.LocalShards;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Serves HTTP for a node. The artifact {@code balsa} contains an implementation and registers it as a service; the core
 * itself has no HTTP server.
 */
@InternalApi
public interface HttpProvider {
    /** The name of its actor. */
    String NAME = "http";

    /**
     * An HTTP server that is ready to start.
     *
     * @param listen subscribes to the node's events; called before the raft actor is spawned, so that none is missed
     * @param actor creates the HTTP server's actor for the raft actor
     */
    record Prepared(Consumer<ActorContext<?>> listen, Function<ActorRef<RaftMessage>, Behavior<?>> actor) {}

    Prepared prepare(NodeConfig config, Environment environment, LocalShards shards);

    /** The implementation on the class path, if there is one. */
    static Optional<HttpProvider> find() {
        return ServiceLoader.load(HttpProvider.class, ClassPath.loader()).findFirst();
    }
}
