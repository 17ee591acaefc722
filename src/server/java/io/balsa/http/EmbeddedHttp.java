package io.balsa.http;

import io.balsa.config.NodeConfig;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.Environment;
import io.balsa.role.HttpProvider;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Serves HTTP for an embedded node. The core finds this class as a service, named in {@code META-INF/services}. */
public final class EmbeddedHttp implements HttpProvider {
    @Override
    public Function<ActorRef<RaftMessage>, Behavior<?>> prepare(
            ActorContext<?> guardian, NodeConfig config, Environment environment) {
        EventListener listener = EventListener.of(config);
        listener.listen(guardian);
        HttpServer.Setup setup = new HttpServer.Setup(
                config,
                environment.view(),
                listener,
                NamedMachines.of(environment.machine()).main() instanceof KeyValueMachine);
        return node -> HttpServer.create(setup, node);
    }
}
